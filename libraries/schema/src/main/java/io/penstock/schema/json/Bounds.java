package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.schema.json.Alternative.Kind;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;

/** Compares the limits on numbers, lengths and counts. */
final class Bounds {
    /** A lower limit. An upper limit is stored negated. */
    private record Limit(BigDecimal value, boolean exclusive) {
        Limit forIntegers() {
            return new Limit(
                    exclusive
                            ? value.setScale(0, RoundingMode.FLOOR).add(BigDecimal.ONE)
                            : value.setScale(0, RoundingMode.CEILING),
                    false);
        }

        boolean implies(Limit other) {
            int order = value.compareTo(other.value);
            return order > 0 || (order == 0 && (exclusive || !other.exclusive));
        }
    }

    private Bounds() {}

    /** Whether every value of the writer keeps the reader's limit. */
    static boolean holds(String keyword, Subschema reader, Alternative writer) {
        List<String> related = switch (keyword) {
            case "minimum", "exclusiveMinimum" -> List.of("minimum", "exclusiveMinimum");
            case "maximum", "exclusiveMaximum" -> List.of("maximum", "exclusiveMaximum");
            default -> List.of(keyword);
        };
        Limit wanted = limit(keyword, reader, writer.kind());
        if (related.size() == 1 && keyword.startsWith("min") && wanted.value.signum() <= 0) {
            return true;
        }
        return writer.parts().stream()
                .anyMatch(part -> related.stream()
                        .anyMatch(name -> part.get(name).isNumber()
                                && limit(name, part, writer.kind()).implies(wanted)));
    }

    private static Limit limit(String keyword, Subschema schema, Kind kind) {
        BigDecimal value = schema.get(keyword).decimalValue();
        Limit limit = new Limit(isUpper(keyword) ? value.negate() : value, isExclusive(keyword, schema.node()));
        return kind == Kind.INTEGER ? limit.forIntegers() : limit;
    }

    static boolean isUpper(String keyword) {
        return keyword.startsWith("max") || keyword.equals("exclusiveMaximum");
    }

    /** Draft 4 marks an exclusive limit with a boolean beside it. */
    static boolean isExclusive(String keyword, JsonNode schema) {
        return switch (keyword) {
            case "minimum" -> schema.path("exclusiveMinimum").booleanValue();
            case "maximum" -> schema.path("exclusiveMaximum").booleanValue();
            default -> keyword.startsWith("exclusive");
        };
    }
}
