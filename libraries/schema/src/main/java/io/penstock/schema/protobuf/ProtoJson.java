package io.penstock.schema.protobuf;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.List;

/**
 * Writes a message as JSON for reading and searching. Unlike Protobuf's JSON mapping, it keeps the declared field names,
 * writes 64-bit integers as numbers and includes zero values.
 */
final class ProtoJson {
    private ProtoJson() {}

    static void write(Message message, JsonGenerator out) throws IOException {
        out.writeStartObject();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!field.hasPresence() || message.hasField(field)) {
                out.writeFieldName(field.getName());
                writeField(field, message.getField(field), out);
            }
        }
        int[] unknown = message.getUnknownFields().asMap().keySet().stream()
                .mapToInt(Integer::intValue)
                .toArray();
        if (unknown.length > 0) {
            out.writeFieldName("@unknown_fields");
            out.writeArray(unknown, 0, unknown.length);
        }
        out.writeEndObject();
    }

    private static void writeField(FieldDescriptor field, Object value, JsonGenerator out) throws IOException {
        if (field.isMapField()) {
            FieldDescriptor keys = field.getMessageType().findFieldByNumber(1);
            FieldDescriptor values = field.getMessageType().findFieldByNumber(2);
            out.writeStartObject();
            for (Object entry : (List<?>) value) {
                out.writeFieldName(text(keys, ((Message) entry).getField(keys)));
                writeValue(values, ((Message) entry).getField(values), out);
            }
            out.writeEndObject();
        } else if (field.isRepeated()) {
            out.writeStartArray();
            for (Object item : (List<?>) value) {
                writeValue(field, item, out);
            }
            out.writeEndArray();
        } else {
            writeValue(field, value, out);
        }
    }

    private static void writeValue(FieldDescriptor field, Object value, JsonGenerator out) throws IOException {
        switch (value) {
            case Message message -> write(message, out);
            case String text -> out.writeString(text);
            case ByteString bytes -> out.writeBinary(bytes.toByteArray());
            case Boolean flag -> out.writeBoolean(flag);
            case Float number -> out.writeNumber(number);
            case Double number -> out.writeNumber(number);
            case EnumValueDescriptor unknown when unknown.getIndex() < 0 -> out.writeNumber(unknown.getNumber());
            case EnumValueDescriptor symbol -> out.writeString(symbol.getName());
            default -> out.writeNumber(text(field, value));
        }
    }

    private static String text(FieldDescriptor field, Object value) {
        return switch (field.getType()) {
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            default -> value.toString();
        };
    }
}
