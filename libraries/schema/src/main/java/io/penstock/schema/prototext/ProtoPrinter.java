package io.penstock.schema.prototext;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Writes a normalised file as {@code .proto} text that reads back to the same descriptor. */
public final class ProtoPrinter {
    private final StringBuilder out = new StringBuilder();
    private final boolean proto3;
    private int level;

    private ProtoPrinter(boolean proto3) {
        this.proto3 = proto3;
    }

    public static String print(FileDescriptor file) {
        ProtoPrinter printer = new ProtoPrinter(file.toProto().getSyntax().equals("proto3"));
        printer.file(file);
        return printer.out.toString();
    }

    private void file(FileDescriptor file) {
        statement("syntax = " + quote(proto3 ? "proto3" : "proto2"));
        if (!file.getPackage().isEmpty()) {
            statement("package " + file.getPackage());
        }
        for (FileDescriptor imported : file.getDependencies()) {
            statement("import " + (file.getPublicDependencies().contains(imported) ? "public " : "")
                    + quote(imported.getName()));
        }
        optionStatements(file.getOptions());
        file.getMessageTypes().forEach(this::message);
        file.getEnumTypes().forEach(this::enumeration);
        file.getExtensions().forEach(this::extension);
        file.getServices()
                .forEach(service -> block(
                        "service " + service.getName(),
                        () -> service.getMethods().forEach(this::method)));
    }

    private void method(MethodDescriptor method) {
        statement("rpc %s(%s%s) returns (%s%s)"
                .formatted(
                        method.getName(),
                        method.isClientStreaming() ? "stream " : "",
                        method.toProto().getInputType(),
                        method.isServerStreaming() ? "stream " : "",
                        method.toProto().getOutputType()));
    }

    private void message(Descriptor message) {
        block("message " + message.getName(), () -> {
            optionStatements(message.getOptions());
            Map<Descriptor, FieldDescriptor> maps = new HashMap<>();
            for (FieldDescriptor field : message.getFields()) {
                if (isMap(field)) {
                    maps.put(field.getMessageType(), field);
                } else if (field.getRealContainingOneof() == null) {
                    field(label(field) + type(field), field);
                }
            }
            for (OneofDescriptor oneof : message.getRealOneofs()) {
                block("oneof " + oneof.getName(), () -> oneof.getFields().forEach(field -> field(type(field), field)));
            }
            // A map stands where its entry type does, which keeps the message indexes.
            for (Descriptor nested : message.getNestedTypes()) {
                if (maps.containsKey(nested)) {
                    field(
                            "map<" + type(nested.findFieldByNumber(1)) + ", " + type(nested.findFieldByNumber(2)) + ">",
                            maps.get(nested));
                } else {
                    message(nested);
                }
            }
            message.getEnumTypes().forEach(this::enumeration);
            message.getExtensions().forEach(this::extension);
            DescriptorProto proto = message.toProto();
            proto.getExtensionRangeList().forEach(range -> range("extensions", range.getStart(), range.getEnd() - 1));
            proto.getReservedRangeList().forEach(range -> range("reserved", range.getStart(), range.getEnd() - 1));
            proto.getReservedNameList().forEach(name -> statement("reserved " + quote(name)));
        });
    }

    private static boolean isMap(FieldDescriptor field) {
        return field.isMapField()
                && field.getMessageType().getContainingType() == field.getContainingType()
                && field.getMessageType().getName().equals(ProtoNormaliser.entryName(field.getName()));
    }

    private void extension(FieldDescriptor field) {
        block("extend " + field.toProto().getExtendee(), () -> field(label(field) + type(field), field));
    }

    private void enumeration(EnumDescriptor type) {
        block("enum " + type.getName(), () -> {
            optionStatements(type.getOptions());
            type.getValues()
                    .forEach(value -> numbered(value.getName(), value.getNumber(), options(value.getOptions())));
            type.toProto().getReservedRangeList().forEach(range -> range("reserved", range.getStart(), range.getEnd()));
            type.toProto().getReservedNameList().forEach(name -> statement("reserved " + quote(name)));
        });
    }

    private void field(String type, FieldDescriptor field) {
        List<String> options = options(field.getOptions());
        if (field.toProto().hasJsonName()) {
            options.add("json_name = " + quote(field.getJsonName()));
        }
        if (field.hasDefaultValue()) {
            String value = field.toProto().getDefaultValue();
            options.add("default = "
                    + switch (field.getType()) {
                        case STRING -> quote(value);
                        case BYTES -> '"' + value + '"';
                        default -> value;
                    });
        }
        numbered(type + " " + field.getName(), field.getNumber(), options);
    }

    private String label(FieldDescriptor field) {
        if (field.isRepeated() || field.isRequired()) {
            return field.isRepeated() ? "repeated " : "required ";
        }
        return !proto3 || field.toProto().getProto3Optional() ? "optional " : "";
    }

    private static String type(FieldDescriptor field) {
        return field.toProto().hasTypeName()
                ? field.toProto().getTypeName()
                : field.getType().name().toLowerCase(Locale.ROOT);
    }

    private static List<String> options(Message options) {
        List<String> all = new ArrayList<>();
        options.getAllFields()
                .forEach((option, value) ->
                        all.add(option.getName() + " = " + (value instanceof String text ? quote(text) : value)));
        return all;
    }

    private static String quote(String text) {
        return '"'
                + TextFormat.escapeDoubleQuotesAndBackslashes(text)
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                        .replace("\0", "\\000")
                + '"';
    }

    private void optionStatements(Message options) {
        options(options).forEach(option -> statement("option " + option));
    }

    private void numbered(String declaration, int number, List<String> options) {
        statement(declaration + " = " + number + (options.isEmpty() ? "" : " [" + String.join(", ", options) + "]"));
    }

    private void range(String keyword, int first, int last) {
        statement(keyword + " " + first + (first == last ? "" : " to " + last));
    }

    private void statement(String text) {
        out.repeat("  ", level).append(text).append(";\n");
    }

    private void block(String head, Runnable body) {
        out.append(level == 0 ? "\n" : "").repeat("  ", level++).append(head).append(" {\n");
        body.run();
        out.repeat("  ", --level).append("}\n");
    }
}
