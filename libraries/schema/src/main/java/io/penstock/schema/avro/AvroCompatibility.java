package io.penstock.schema.avro;

import io.penstock.schema.Incompatibility;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.Findings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.Schema;

/**
 * Applies Avro's rules of schema resolution. Avro's own checker hides the reason inside a union, and its list of
 * reasons doubles with each record that uses another twice.
 */
public final class AvroCompatibility {
    private record Pair(Schema reader, Schema writer, String path) {}

    private final Budget budget;
    private final Findings findings = new Findings();
    private final Deque<Pair> pending = new ArrayDeque<>();
    private final Set<String> visited = new HashSet<>();

    private AvroCompatibility(Budget budget) {
        this.budget = budget;
    }

    public static List<Incompatibility> canRead(Schema reader, Schema writer, Budget budget) {
        AvroCompatibility check = new AvroCompatibility(budget);
        check.compare(reader, writer, "$");
        while (!check.pending.isEmpty()) {
            check.compareFields(check.pending.remove());
        }
        return check.findings.list();
    }

    private void compare(Schema expected, Schema writer, String path) {
        budget.spend(4);
        if (writer.isUnion()) {
            writer.getTypes().forEach(branch -> compare(expected, branch, path));
            return;
        }
        Schema reader = choose(expected, writer);
        if (reader == null) {
            findings.add(
                    path,
                    "the writer's " + writer.getFullName() + " cannot be read as "
                            + (expected.isUnion() ? "any branch of the reader's union" : expected.getFullName()));
            return;
        }
        if (reader.getObjectProp(AvroType.DECIMAL_SCALE) instanceof Integer read
                && writer.getObjectProp(AvroType.DECIMAL_SCALE) instanceof Integer written
                && !read.equals(written)) {
            findings.add(path, "the writer's decimal has scale " + written + ", the reader's " + read);
        }
        String readUnit = reader.getProp(AvroType.UNIT);
        String writtenUnit = writer.getProp(AvroType.UNIT);
        if (readUnit != null && writtenUnit != null && !readUnit.equals(writtenUnit)) {
            findings.add(path, "the writer's " + writtenUnit + " would be read as " + readUnit);
        }
        switch (reader.getType()) {
            case ARRAY -> compare(reader.getElementType(), writer.getElementType(), path + "[*]");
            case MAP -> compare(reader.getValueType(), writer.getValueType(), path + ".*");
            case ENUM -> compareSymbols(reader, writer, path);
            case FIXED -> {
                if (reader.getFixedSize() != writer.getFixedSize()) {
                    findings.add(
                            path,
                            "the writer has " + writer.getFixedSize() + " bytes, the reader " + reader.getFixedSize());
                }
            }
            case RECORD -> {
                String names = reader.getFullName() + " " + writer.getFullName();
                budget.spend(names.length() + path.length());
                if (visited.add(names)) {
                    pending.add(new Pair(reader, writer, path));
                }
            }
            default -> {}
        }
    }

    /** Returns the reader's type or branch that takes the writer's values, or null. */
    private Schema choose(Schema reader, Schema writer) {
        if (!reader.isUnion()) {
            return matches(reader, writer) ? reader : null;
        }
        Integer exact = reader.getIndexNamed(writer.getFullName());
        if (exact != null && matches(reader.getTypes().get(exact), writer)) {
            return reader.getTypes().get(exact);
        }
        return reader.getTypes().stream()
                .filter(branch -> matches(branch, writer))
                .findFirst()
                .orElse(null);
    }

    private boolean matches(Schema reader, Schema writer) {
        budget.spend(1);
        Schema.Type from = writer.getType();
        boolean integer = from == Schema.Type.INT || from == Schema.Type.LONG;
        return switch (reader.getType()) {
            case LONG -> integer;
            case FLOAT -> integer || from == Schema.Type.FLOAT;
            case DOUBLE -> integer || from == Schema.Type.FLOAT || from == Schema.Type.DOUBLE;
            case STRING, BYTES -> from == Schema.Type.STRING || from == Schema.Type.BYTES;
            case RECORD, ENUM, FIXED ->
                from == reader.getType() && (reader.getName().equals(writer.getName()) || isAlias(reader, writer));
            default -> from == reader.getType();
        };
    }

    private boolean isAlias(Schema reader, Schema writer) {
        Set<String> aliases = reader.getAliases();
        budget.spend(aliases.size());
        return aliases.contains(writer.getFullName());
    }

    private void compareSymbols(Schema reader, Schema writer, String path) {
        budget.spend(writer.getEnumSymbols().size());
        for (String symbol : writer.getEnumSymbols()) {
            if (reader.getEnumDefault() == null && !reader.hasEnumSymbol(symbol)) {
                findings.add(path, "the reader's enum lacks the symbol " + symbol + " and has no default");
            }
        }
    }

    private void compareFields(Pair pair) {
        for (Schema.Field field : pair.reader.getFields()) {
            budget.spend(4L + field.aliases().size());
            String path = Findings.child(pair.path, field.name());
            List<Schema.Field> written = Stream.concat(Stream.of(field.name()), field.aliases().stream())
                    .distinct()
                    .map(pair.writer::getField)
                    .filter(Objects::nonNull)
                    .toList();
            if (written.size() == 1) {
                compare(field.schema(), written.getFirst().schema(), path);
            } else if (!written.isEmpty()) {
                findings.add(path, "field '" + field.name() + "' and its aliases match several of the writer's fields");
            } else if (!AvroParser.hasDefault(field)) {
                findings.add(path, "field '" + field.name() + "' has no default, and the writer does not have it");
            }
        }
    }
}
