package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.penstock.schema.format.Budget;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The values of one JSON type that satisfy all the parts. A schema's alternatives together cover at least the values
 * that it allows.
 */
record Alternative(Kind kind, List<Subschema> parts) {
    private static final int MAX_ALTERNATIVES = 4_096;
    private static final int MAX_PARTS = 256;

    enum Kind {
        NULL,
        BOOLEAN,
        INTEGER,
        /** A number with a fraction. */
        NUMBER,
        STRING,
        ARRAY,
        OBJECT;

        private final String label = name().toLowerCase(Locale.ROOT);

        String label() {
            return label;
        }

        static Kind of(JsonNode value) {
            return value.isNumber() && value.canConvertToExactIntegral()
                    ? INTEGER
                    : valueOf(value.getNodeType().name());
        }

        boolean isAllowedBy(JsonNode type) {
            if (type.isArray()) {
                return type.valueStream().limit(values().length).anyMatch(this::isAllowedBy);
            }
            return type.isMissingNode() || type.asText().equals(label) || (this == INTEGER && NUMBER.isAllowedBy(type));
        }
    }

    /** Splits the values of a kind that satisfy all the schemas along {@code anyOf} and {@code oneOf}. */
    static List<Alternative> split(Kind kind, List<Subschema> schemas, Budget budget) {
        List<Alternative> all = List.of(new Alternative(kind, List.of()));
        for (Subschema schema : schemas) {
            all = narrow(all, schema, budget, 0);
        }
        return all;
    }

    private static List<Alternative> narrow(List<Alternative> given, Subschema schema, Budget budget, int level) {
        budget.spend(4);
        if (given.isEmpty() || schema.isFalse() || !given.getFirst().kind.isAllowedBy(schema.get("type"))) {
            return List.of();
        }
        List<Alternative> all = given.stream()
                .map(alternative -> alternative.with(schema, budget))
                .toList();
        if (schema.has("$ref")) {
            all = narrow(all, schema.target(), budget, Budget.deeper(level));
        }
        for (Subschema branch : schema.branches("allOf")) {
            all = narrow(all, branch, budget, Budget.deeper(level));
        }
        for (String keyword : List.of("anyOf", "oneOf")) {
            if (schema.has(keyword)) {
                List<Alternative> union = new ArrayList<>();
                for (Subschema branch : schema.branches(keyword)) {
                    union.addAll(narrow(all, branch, budget, Budget.deeper(level)));
                    if (union.size() > MAX_ALTERNATIVES) {
                        throw new Budget.Exhausted("more than " + MAX_ALTERNATIVES + " alternatives for one value");
                    }
                }
                all = union;
            }
        }
        return all;
    }

    private Alternative with(Subschema part, Budget budget) {
        budget.spend(10L + parts.size());
        if (parts.size() >= MAX_PARTS) {
            throw new Budget.Exhausted("more than " + MAX_PARTS + " schemas for one value");
        }
        return parts.contains(part)
                ? this
                : new Alternative(
                        kind, Stream.concat(parts.stream(), Stream.of(part)).toList());
    }

    /** Lists the values, if they can be listed. */
    Optional<List<JsonNode>> values(Budget budget) {
        Iterable<JsonNode> candidates = switch (kind) {
            case NULL -> List.of(NullNode.instance);
            case BOOLEAN -> List.of(BooleanNode.TRUE, BooleanNode.FALSE);
            default -> null;
        };
        for (Subschema part : parts) {
            if (part.has("const") || part.has("enum")) {
                candidates = part.has("const") ? List.of(part.get("const")) : part.get("enum");
            }
        }
        if (candidates == null) {
            return Optional.empty();
        }
        List<JsonNode> values = new ArrayList<>();
        for (JsonNode value : candidates) {
            budget.spend(1 + ValueKeywords.numberSteps(value));
            if (Kind.of(value) == kind && parts.stream().allMatch(part -> part.accepts(value, budget))) {
                values.add(value);
            }
        }
        return Optional.of(values);
    }

    Set<String> names(String keyword, Budget budget) {
        Set<String> names = new LinkedHashSet<>();
        for (Subschema part : parts) {
            budget.spend(4L + part.get(keyword).size());
            names.addAll(part.names(keyword));
        }
        return names;
    }

    List<Subschema> property(String name, Budget budget) {
        return parts.stream()
                .flatMap(part -> part.property(name, budget).stream())
                .distinct()
                .toList();
    }

    /** Whether no value satisfies the schema, as shown by its type or by a required property with listed values. */
    boolean isDisjointFrom(Subschema schema, Budget budget) {
        return split(kind, List.of(schema), budget).stream()
                .allMatch(other -> other.isEmpty(budget) || (kind == Kind.OBJECT && conflicts(other, budget)));
    }

    private boolean conflicts(Alternative other, Budget budget) {
        Alternative both = new Alternative(
                kind, Stream.concat(parts.stream(), other.parts.stream()).toList());
        return both.names("required", budget).stream()
                .map(name -> both.property(name, budget))
                .anyMatch(schemas -> Stream.of(Kind.values())
                        .flatMap(type -> split(type, schemas, budget).stream())
                        .allMatch(alternative -> alternative.isEmpty(budget)));
    }

    private boolean isEmpty(Budget budget) {
        return values(budget).filter(List::isEmpty).isPresent();
    }
}
