package io.penstock.schema.protobuf;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.Input;
import io.penstock.schema.format.Mismatch;
import io.penstock.schema.format.PayloadType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/** Checks the wire format of one Protobuf message type without building the message. */
final class MessageType implements PayloadType {
    /** What the check needs of a field, read from its descriptor once. */
    private record Field(
            String name,
            int wireType,
            boolean packable,
            boolean text,
            int requiredIndex,
            EnumDescriptor closedEnum,
            MessageType message) {}

    private enum Purpose {
        CHECK,
        /** Skips unknown fields, and pays for the objects that decoding will build. */
        DECODE
    }

    private final Descriptor descriptor;
    private final int[] numbers;
    private final Field[] fields;
    private final List<String> required = new ArrayList<>();

    MessageType(Descriptor descriptor) {
        this.descriptor = descriptor;
        numbers = descriptor.getFields().stream()
                .mapToInt(FieldDescriptor::getNumber)
                .sorted()
                .toArray();
        fields = new Field[numbers.length];
    }

    /** Completes construction once all types exist, since they can refer to each other. */
    void link(Map<Descriptor, MessageType> types) {
        for (int i = 0; i < numbers.length; i++) {
            FieldDescriptor field = descriptor.findFieldByNumber(numbers[i]);
            fields[i] = new Field(
                    field.getName(),
                    field.getLiteType().getWireType(),
                    field.isPackable(),
                    field.getType() == FieldDescriptor.Type.STRING,
                    field.isRequired() ? required.size() : -1,
                    hasClosedEnum(field) ? field.getEnumType() : null,
                    field.getType() == FieldDescriptor.Type.MESSAGE ? types.get(field.getMessageType()) : null);
            if (field.isRequired()) {
                required.add(field.getName());
            }
        }
    }

    static boolean hasClosedEnum(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.ENUM && field.legacyEnumFieldTreatedAsClosed();
    }

    @Override
    public String messageType() {
        return descriptor.getFullName();
    }

    @Override
    public void check(Input payload, Budget budget) {
        walk(payload, budget, 1, Purpose.CHECK);
    }

    @Override
    public void writeJson(Input payload, Budget budget, JsonGenerator out) throws IOException {
        budget.spendBytes(payload.remaining());
        walk(payload.duplicate(), budget, 1, Purpose.DECODE);
        try {
            ProtoJson.write(DynamicMessage.parseFrom(descriptor, payload.copy()), out);
        } catch (InvalidProtocolBufferException e) {
            throw new Mismatch(e.getMessage());
        }
    }

    private void walk(Input in, Budget budget, int level, Purpose purpose) {
        budget.spend(purpose == Purpose.DECODE ? fields.length : 0);
        BitSet seen = required.isEmpty() ? null : new BitSet(required.size());
        while (in.remaining() > 0) {
            budget.spend(1);
            long tag = in.readVarint();
            if (tag < 8 || tag >>> Integer.SIZE != 0) {
                throw new Mismatch("a field number is out of range");
            }
            int number = (int) (tag >>> 3);
            int wireType = (int) (tag & 7);
            Field field = find(number);
            if (field == null) {
                if (purpose == Purpose.CHECK && !descriptor.isExtensionNumber(number)) {
                    throw new Mismatch(descriptor.getName() + " has no field number " + number);
                }
                budget.spend(purpose == Purpose.DECODE ? 8 : 0);
                skip(in, wireType);
                continue;
            }
            try {
                value(field, wireType, in, budget, level, purpose);
            } catch (Mismatch e) {
                throw e.inField(field.name);
            }
            if (field.requiredIndex >= 0) {
                seen.set(field.requiredIndex);
            }
        }
        if (seen != null && seen.nextClearBit(0) < required.size()) {
            throw new Mismatch("required field '" + required.get(seen.nextClearBit(0)) + "' is missing");
        }
    }

    private Field find(int number) {
        if (number <= numbers.length && numbers[number - 1] == number) {
            return fields[number - 1];
        }
        int index = Arrays.binarySearch(numbers, number);
        return index < 0 ? null : fields[index];
    }

    private static void value(Field field, int wireType, Input in, Budget budget, int level, Purpose purpose) {
        if (field.packable && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            Input packed = in.take(in.readVarint());
            while (packed.remaining() > 0) {
                budget.spend(1);
                scalar(field, packed);
            }
        } else if (wireType != field.wireType) {
            throw new Mismatch("wire type " + wireType + " found, " + field.wireType + " expected");
        } else if (field.message != null) {
            field.message.walk(in.take(in.readVarint()), budget, Budget.deeper(level), purpose);
        } else if (field.text) {
            in.take(in.readVarint()).requireUtf8(budget);
        } else {
            scalar(field, in);
        }
    }

    private static void scalar(Field field, Input in) {
        if (field.closedEnum == null) {
            skip(in, field.wireType);
        } else if (field.closedEnum.findValueByNumber((int) in.readVarint()) == null) {
            throw new Mismatch("enum " + field.closedEnum.getName() + " has no such value");
        }
    }

    private static void skip(Input in, int wireType) {
        switch (wireType) {
            case WireFormat.WIRETYPE_VARINT -> in.readVarint();
            case WireFormat.WIRETYPE_FIXED32 -> in.skip(Integer.BYTES);
            case WireFormat.WIRETYPE_FIXED64 -> in.skip(Long.BYTES);
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> in.skip(in.readVarint());
            default -> throw new Mismatch("wire type " + wireType + " is not supported");
        }
    }
}
