package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.schema.format.Budget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tells whether two schemas say the same, ignoring annotations and following references. One instance, one question. */
final class Equivalence {
    private record Pair(Subschema left, Subschema right) {}

    private final Budget budget;
    private final Set<Pair> visited = new HashSet<>();
    private final Deque<Pair> pending = new ArrayDeque<>();

    private Equivalence(Budget budget) {
        this.budget = budget;
    }

    static boolean ofSchemas(Subschema left, Subschema right, Budget budget) {
        Equivalence check = new Equivalence(budget);
        return check.schemas(left, right) && check.drain();
    }

    static boolean ofKeyword(String keyword, Subschema left, Subschema right, Budget budget) {
        Equivalence check = new Equivalence(budget);
        return right.has(keyword) && check.keyword(keyword, left, right) && check.drain();
    }

    private boolean drain() {
        while (!pending.isEmpty()) {
            Pair pair = pending.remove();
            if (!schemas(pair.left, pair.right)) {
                return false;
            }
        }
        return true;
    }

    private boolean schemas(Subschema left, Subschema right) {
        budget.spend(10);
        List<String> keywords = left.keywords();
        List<String> others = right.keywords();
        return left.isFalse() == right.isFalse()
                && keywords.size() == others.size()
                && others.containsAll(keywords)
                && keywords.stream().allMatch(keyword -> keyword(keyword, left, right));
    }

    private boolean keyword(String keyword, Subschema left, Subschema right) {
        JsonNode a = left.node().path(keyword);
        JsonNode b = right.node().path(keyword);
        return switch (keyword) {
            case "$ref" -> nested(left.target(), right.target());
            case "if" -> members(left, right, "if", "then", "else");
            case "items" -> members(left, right, "items", "additionalItems");
            case "contains" -> members(left, right, keyword, "minContains", "maxContains");
            case "minimum" -> literal(a, b) && members(left, right, "exclusiveMinimum");
            case "maximum" -> literal(a, b) && members(left, right, "exclusiveMaximum");
            case "enum", "const" -> literal(a, b);
            case "properties", "patternProperties", "dependencies", "dependentSchemas", "dependentRequired" ->
                a.size() == b.size()
                        && a.propertyStream().allMatch(member -> members(left.at(a), right.at(b), member.getKey()));
            default -> members(left, right, keyword);
        };
    }

    private boolean members(Subschema left, Subschema right, String... names) {
        return Stream.of(names)
                .allMatch(name -> nested(
                        left.at(left.node().path(name)), right.at(right.node().path(name))));
    }

    /** Compares lists and literals at once, and queues schemas. */
    private boolean nested(Subschema left, Subschema right) {
        budget.spend(4);
        JsonNode a = left.node();
        JsonNode b = right.node();
        if (a.isArray() && b.isArray()) {
            return a.size() == b.size()
                    && IntStream.range(0, a.size()).allMatch(i -> nested(left.at(a.get(i)), right.at(b.get(i))));
        }
        if (!a.isObject() || !b.isObject()) {
            return literal(a, b);
        }
        Pair pair = new Pair(left, right);
        if (visited.add(pair)) {
            pending.add(pair);
        }
        return true;
    }

    private boolean literal(JsonNode a, JsonNode b) {
        return a.getNodeType() == b.getNodeType()
                && ValueKeywords.key(a, budget).equals(ValueKeywords.key(b, budget));
    }
}
