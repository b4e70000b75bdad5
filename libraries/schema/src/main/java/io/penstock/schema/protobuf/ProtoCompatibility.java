package io.penstock.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.penstock.schema.Incompatibility;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.Findings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Compares messages by name and their fields by number, following fields into imported files. */
public final class ProtoCompatibility {
    private static final int PAIR_STEPS = 50;

    private record Pair(Descriptor reader, Descriptor writer) {}

    private final Budget budget;
    private final Findings findings = new Findings();
    private final Deque<Pair> pending = new ArrayDeque<>();
    private final Set<Pair> visited = new HashSet<>();

    private ProtoCompatibility(Budget budget) {
        this.budget = budget;
    }

    public static List<Incompatibility> canRead(FileDescriptor reader, FileDescriptor writer, Budget budget) {
        if (!reader.getPackage().equals(writer.getPackage())) {
            return List.of(new Incompatibility(
                    "package",
                    "the writer's package is '" + writer.getPackage() + "', the reader's '" + reader.getPackage()
                            + "'"));
        }
        return new ProtoCompatibility(budget).compareFiles(reader, writer);
    }

    private List<Incompatibility> compareFiles(FileDescriptor reader, FileDescriptor writer) {
        Map<String, Descriptor> readable = new HashMap<>();
        ProtoFile.messages(reader).forEach(message -> readable.put(message.getFullName(), message));
        for (Descriptor written : ProtoFile.messages(writer)) {
            if (written.getOptions().getMapEntry()) {
                continue;
            }
            if (readable.containsKey(written.getFullName())) {
                visit(new Pair(readable.get(written.getFullName()), written));
            } else {
                findings.add(written.getFullName(), "the reader lacks message '" + written.getName() + "'");
            }
        }
        while (!pending.isEmpty()) {
            Pair pair = pending.remove();
            compareMessages(pair.reader, pair.writer);
        }
        return findings.list();
    }

    private void visit(Pair pair) {
        if (visited.add(pair)) {
            budget.spend(PAIR_STEPS
                    + 2L
                            * (pair.reader.getFields().size()
                                    + pair.writer.getFields().size()));
            pending.add(pair);
        }
    }

    private void compareMessages(Descriptor reader, Descriptor writer) {
        for (FieldDescriptor field : reader.getFields()) {
            FieldDescriptor written = writer.findFieldByNumber(field.getNumber());
            if (field.isRequired() && (written == null || !written.isRequired())) {
                report(field, "is required by the reader, but not by the writer");
            }
            if (written != null) {
                compareFields(field, written);
            }
        }
        for (FieldDescriptor written : writer.getFields()) {
            FieldDescriptor field = reader.findFieldByNumber(written.getNumber());
            if (written.isRequired() && (field == null || !field.isRequired())) {
                report(written, "is required by the writer, but not by the reader");
            }
            if (field == null && written.getRealContainingOneof() != null) {
                report(written, "is in the writer's oneof, and the reader lacks it");
            }
        }
        for (OneofDescriptor oneof : reader.getRealOneofs()) {
            long independent = oneof.getFields().stream()
                    .map(field -> writer.findFieldByNumber(field.getNumber()))
                    .filter(Objects::nonNull)
                    .map(field -> field.getContainingOneof() == null ? field : field.getContainingOneof())
                    .distinct()
                    .count();
            if (independent > 1) {
                findings.add(oneof.getFullName(), "the reader's oneof merges fields that the writer can set together");
            }
        }
    }

    private void compareFields(FieldDescriptor reader, FieldDescriptor writer) {
        boolean textAsBytes =
                reader.getType() == FieldDescriptor.Type.BYTES && writer.getType() == FieldDescriptor.Type.STRING;
        if (!holdsEveryValue(reader.getType(), writer.getType()) && !textAsBytes) {
            report(reader, "is written as " + typeName(writer) + " and cannot be read as " + typeName(reader));
        } else if (writer.isRepeated() && !reader.isRepeated()) {
            report(reader, "is repeated for the writer, but not for the reader");
        } else if (reader.getType() == FieldDescriptor.Type.MESSAGE) {
            visit(new Pair(reader.getMessageType(), writer.getMessageType()));
        } else if (MessageType.hasClosedEnum(reader)) {
            compareClosedEnum(reader, writer);
        }
    }

    private void compareClosedEnum(FieldDescriptor reader, FieldDescriptor writer) {
        if (!MessageType.hasClosedEnum(writer)) {
            report(reader, "is a proto2 enum for the reader, and the writer can send any number");
            return;
        }
        for (EnumValueDescriptor value : writer.getEnumType().getValues()) {
            budget.spend(1);
            if (reader.getEnumType().findValueByNumber(value.getNumber()) == null) {
                report(reader, "can be " + value.getName() + ", which the reader's proto2 enum lacks");
                return;
            }
        }
    }

    /** Protobuf reads any number of the same encoding, but it cuts a large one and may change its sign. */
    private static boolean holdsEveryValue(FieldDescriptor.Type reader, FieldDescriptor.Type writer) {
        return switch (writer) {
            case BOOL ->
                switch (reader) {
                    case BOOL, INT32, ENUM, UINT32, INT64, UINT64 -> true;
                    default -> false;
                };
            case INT32, ENUM ->
                reader == FieldDescriptor.Type.INT32
                        || reader == FieldDescriptor.Type.ENUM
                        || reader == FieldDescriptor.Type.INT64;
            case UINT32 ->
                reader == writer || reader == FieldDescriptor.Type.INT64 || reader == FieldDescriptor.Type.UINT64;
            case SINT32 -> reader == writer || reader == FieldDescriptor.Type.SINT64;
            default -> reader == writer;
        };
    }

    private static String typeName(FieldDescriptor field) {
        return field.getType().name().toLowerCase(Locale.ROOT);
    }

    private void report(FieldDescriptor field, String reason) {
        findings.add(field.getFullName(), "field '" + field.getName() + "' (" + field.getNumber() + ") " + reason);
    }
}
