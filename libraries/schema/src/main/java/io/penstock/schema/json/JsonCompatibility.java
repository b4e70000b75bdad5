package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.schema.Incompatibility;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.Findings;
import io.penstock.schema.json.Alternative.Kind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/** Proves that a reader's JSON Schema accepts every value of a writer's. What it cannot prove, it reports. */
public final class JsonCompatibility {
    private static final int MAX_DEPTH = 200;
    private static final int FINDING_STEPS = 200;

    private record Pair(Subschema reader, Set<Subschema> writer) {}

    private final boolean declaredOnly;
    private final Budget budget;

    /** Pairs that are proved or being proved. A failure withdraws those that may have relied on it. */
    private final SequencedSet<Pair> assumed = new LinkedHashSet<>();

    private final Map<Pair, Findings> refuted = new HashMap<>();
    private int depth;

    private JsonCompatibility(boolean declaredOnly, Budget budget) {
        this.declaredOnly = declaredOnly;
        this.budget = budget;
    }

    /** With {@code declaredOnly}, writers are assumed to put only declared properties into an open object. */
    public static List<Incompatibility> canRead(JsonType reader, JsonType writer, boolean declaredOnly, Budget budget) {
        return new JsonCompatibility(declaredOnly, budget)
                .compare(reader.root(), List.of(writer.root()), "$")
                .list();
    }

    private Findings compare(Subschema reader, List<Subschema> writer, String path) {
        budget.spend(20L + writer.size());
        Pair pair = new Pair(reader, Set.copyOf(writer));
        if (refuted.containsKey(pair)) {
            return refuted.get(pair);
        }
        Findings findings = new Findings();
        int before = assumed.size();
        if ((!reader.isFalse() && reader.keywords().isEmpty()) || !assumed.add(pair) || isAmong(reader, writer)) {
            return findings;
        }
        for (Kind kind : Kind.values()) {
            for (Alternative alternative : Alternative.split(kind, writer, budget)) {
                Optional<List<JsonNode>> values = alternative.values(budget);
                if (values.isEmpty()) {
                    findings.addAll(accept(reader, alternative, path));
                }
                for (JsonNode value : values.orElse(List.of())) {
                    if (!reader.accepts(value, budget)) {
                        report(findings, path, "the writer allows " + value + ", and the reader does not");
                    }
                }
            }
        }
        if (!findings.isEmpty()) {
            while (assumed.size() > before) {
                assumed.removeLast();
            }
            // Booleans are shared nodes, so their findings could carry another place's path.
            if (reader.node().isObject()) {
                budget.spend(FINDING_STEPS);
                refuted.put(pair, findings);
            }
        }
        return findings;
    }

    private boolean isAmong(Subschema reader, List<Subschema> writer) {
        return writer.stream().anyMatch(part -> Equivalence.ofSchemas(reader, part, budget));
    }

    private Findings accept(Subschema reader, Alternative writer, String path) {
        if (++depth > MAX_DEPTH) {
            throw new Budget.Exhausted("more than " + MAX_DEPTH + " nested schemas");
        }
        budget.spend(10);
        Findings findings = new Findings();
        if (reader.isFalse() || !writer.kind().isAllowedBy(reader.get("type"))) {
            reportType(findings, writer, path);
        } else if (!isAmong(reader, writer.parts())) {
            for (String keyword : reader.keywords()) {
                if (appliesTo(keyword, writer.kind())) {
                    budget.spend(10L * (1 + writer.parts().size()));
                    keyword(keyword, reader, writer, path, findings);
                }
            }
            if (writer.kind() == Kind.OBJECT) {
                properties(reader, writer, path, findings);
            } else if (writer.kind() == Kind.ARRAY) {
                items(reader, writer, path, findings);
            }
        }
        depth--;
        return findings;
    }

    private static boolean appliesTo(String keyword, Kind kind) {
        return switch (keyword) {
            case "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf" ->
                kind == Kind.INTEGER || kind == Kind.NUMBER;
            case "minLength", "maxLength", "pattern" -> kind == Kind.STRING;
            case "minItems", "maxItems", "uniqueItems", "contains", "unevaluatedItems" -> kind == Kind.ARRAY;
            case "minProperties",
                    "maxProperties",
                    "required",
                    "patternProperties",
                    "propertyNames",
                    "unevaluatedProperties" -> kind == Kind.OBJECT;
            default -> true;
        };
    }

    private void keyword(String keyword, Subschema reader, Alternative writer, String path, Findings findings) {
        switch (keyword) {
            case "type", "properties", "additionalProperties", "items", "additionalItems" -> {}
            case String _
            when keyword.equals("prefixItems") && !reader.get("items").isArray() -> {}
            case "$ref" -> findings.addAll(accept(reader.target(), writer, path));
            case "allOf" -> {
                for (Subschema branch : reader.branches(keyword)) {
                    findings.addAll(accept(branch, writer, path));
                }
            }
            case "anyOf", "oneOf" -> {
                if (!isUnchanged(keyword, reader, writer)) {
                    findings.addAll(union(keyword, reader.branches(keyword), writer, path));
                }
            }
            case "enum", "const" ->
                report(findings, path, "the reader allows only the values of its '" + keyword + "'");
            case "required" -> {
                Set<String> sent = writer.names(keyword, budget);
                for (String name : reader.names(keyword)) {
                    if (!sent.contains(name)) {
                        report(
                                findings,
                                Findings.child(path, name),
                                "property '" + name + "' is required by the reader, but not by the writer");
                    }
                }
            }
            case "minimum",
                    "maximum",
                    "exclusiveMinimum",
                    "exclusiveMaximum",
                    "minLength",
                    "maxLength",
                    "minItems",
                    "maxItems",
                    "minProperties",
                    "maxProperties" -> {
                if (!Bounds.holds(keyword, reader, writer)) {
                    report(
                            findings,
                            path,
                            "the reader's " + keyword + " of " + reader.get(keyword)
                                    + " is stricter than the writer's schema");
                }
            }
            case "unevaluatedProperties", "unevaluatedItems" ->
                report(findings, path, "a changed schema with '" + keyword + "' cannot be proved compatible");
            default -> {
                if (!isUnchanged(keyword, reader, writer)) {
                    report(findings, path, "the added or changed '" + keyword + "' cannot be proved compatible");
                }
            }
        }
    }

    private boolean isUnchanged(String keyword, Subschema reader, Alternative writer) {
        return writer.parts().stream().anyMatch(part -> Equivalence.ofKeyword(keyword, reader, part, budget));
    }

    private Findings union(String keyword, List<Subschema> branches, Alternative writer, String path) {
        List<Subschema> candidates = branches.stream()
                .filter(branch -> !writer.isDisjointFrom(branch, budget))
                .toList();
        Findings findings = new Findings();
        if (keyword.equals("oneOf") && candidates.size() > 1) {
            report(
                    findings,
                    path,
                    "a changed 'oneOf' whose branches may overlap cannot be proved compatible; use 'anyOf'");
            return findings;
        }
        if (candidates.isEmpty()) {
            // Branches of the same type can name the property that differs.
            candidates = branches.stream()
                    .filter(branch -> !Alternative.split(writer.kind(), List.of(branch), budget)
                            .isEmpty())
                    .toList();
        }
        for (Subschema branch : candidates) {
            Findings ofBranch = accept(branch, writer, path);
            if (ofBranch.isEmpty()) {
                return ofBranch;
            }
            findings.addAll(ofBranch);
        }
        if (candidates.isEmpty()) {
            reportType(findings, writer, path);
        }
        return findings;
    }

    private void properties(Subschema reader, Alternative writer, String path, Findings findings) {
        Set<String> required = writer.names("required", budget);
        Set<String> names = writer.names("properties", budget);
        names.addAll(required);
        names.addAll(reader.names("properties"));
        for (String name : names) {
            List<Subschema> written = writer.property(name, budget);
            boolean undeclared = written.isEmpty() && !required.contains(name);
            if (undeclared && declaredOnly) {
                continue;
            }
            String child = Findings.child(path, name);
            for (Subschema expected : reader.property(name, budget)) {
                Findings inner = compare(expected, written, child);
                if (!inner.isEmpty() && undeclared) {
                    report(
                            findings,
                            child,
                            "property '" + name
                                    + "' is new in an open object, where the writer may send any value for it; "
                                    + "close the writer's object with \"additionalProperties\": false, or set compatibilityPolicy to LENIENT");
                } else if (!inner.isEmpty() && expected.isFalse()) {
                    report(findings, child, "the writer may send property '" + name + "', which the reader forbids");
                } else {
                    findings.addAll(inner);
                }
            }
        }
        for (Subschema expected : reader.additional()) {
            otherProperties(expected, new HashSet<>(reader.names("patternProperties")), writer, path, findings);
        }
    }

    /** Compares the properties that neither side names and that match none of the reader's patterns. */
    private void otherProperties(
            Subschema expected, Set<String> patterns, Alternative writer, String path, Findings findings) {
        boolean samePatterns = patterns.containsAll(writer.names("patternProperties", budget));
        List<Subschema> written = writer.parts().stream()
                .filter(part -> patterns.containsAll(part.names("patternProperties")))
                .flatMap(part -> part.additional().stream())
                .distinct()
                .toList();
        if (declaredOnly && written.isEmpty() && samePatterns) {
            return;
        }
        Findings inner = compare(expected, written, path + ".*");
        if (!inner.isEmpty() && expected.isFalse()) {
            report(findings, path, "the writer allows additional properties, and the reader does not");
        } else {
            findings.addAll(inner);
        }
    }

    private void items(Subschema reader, Alternative writer, String path, Findings findings) {
        int leading = writer.parts().stream()
                .mapToInt(part -> part.tuple().size())
                .reduce(reader.tuple().size(), Math::max);
        for (int i = 0; i <= leading; i++) {
            int index = i;
            budget.spend(10L * writer.parts().size());
            List<Subschema> written = writer.parts().stream()
                    .map(part -> part.item(index))
                    .distinct()
                    .toList();
            findings.addAll(compare(reader.item(i), written, path + (i < leading ? "[" + i + "]" : "[*]")));
        }
    }

    private void reportType(Findings findings, Alternative writer, String path) {
        report(findings, path, "the writer allows type " + writer.kind().label() + ", and the reader does not");
    }

    private void report(Findings findings, String path, String reason) {
        budget.spend(FINDING_STEPS + reason.length() / 4);
        findings.add(path, reason);
    }
}
