package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import io.penstock.schema.Definition;
import io.penstock.schema.SchemaException;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.Findings;
import io.penstock.schema.format.JsonSource;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the keywords that look like rules but have no effect in a schema's draft. */
public final class IgnoredKeywords {
    private static final String LATEST = "https://json-schema.org/draft/2020-12/schema";
    private static final String USE_LATEST = "To check it, set \"$schema\": \"" + LATEST + "\".";

    /** The last draft in which {@code items} may be a list. */
    private static final String WITH_OLD_TUPLES = "https://json-schema.org/draft/2019-09/schema";

    /** The draft that introduced each keyword. 2019-09 counts as 8 and 2020-12 as 9. */
    private static final Map<String, Integer> SINCE = Map.ofEntries(
            Map.entry("const", 6),
            Map.entry("contains", 6),
            Map.entry("propertyNames", 6),
            Map.entry("if", 7),
            Map.entry("dependentRequired", 8),
            Map.entry("dependentSchemas", 8),
            Map.entry("maxContains", 8),
            Map.entry("minContains", 8),
            Map.entry("unevaluatedItems", 8),
            Map.entry("unevaluatedProperties", 8),
            Map.entry("prefixItems", 9));

    private static final Set<String> WITH_NAMED_SCHEMAS =
            words("properties patternProperties definitions $defs dependencies dependentSchemas");
    private static final Set<String> WITH_SCHEMAS = words("items prefixItems additionalItems additionalProperties"
            + " contains propertyNames allOf anyOf oneOf not if then else unevaluatedItems unevaluatedProperties");
    private static final Set<String> OTHER_RULES = words("properties patternProperties required enum const pattern"
            + " minimum maximum exclusiveMinimum exclusiveMaximum multipleOf minLength maxLength minItems maxItems"
            + " uniqueItems minProperties maxProperties");

    private final JsonNode root;
    private final int draft;
    private final String reading;

    /** One warning for each keyword, at its first place. */
    private final Map<String, String> warnings = new LinkedHashMap<>();

    /** The schema that has the first of them. */
    private JsonNode first;

    private boolean hasOldTuples;

    private final Set<JsonNode> visited = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The {@code $ref}s within the document that are not followed yet. Their targets may be under any key. */
    private final Deque<String> references = new ArrayDeque<>();

    private IgnoredKeywords(JsonSource source) {
        root = source.root();
        JsonNode declared = root.path("$schema");
        Dialect dialect =
                MetaSchemas.dialect(declared.asText(Dialects.getDraft7().getId()), source);
        draft = draftOf(dialect);
        reading = declared.isTextual()
                ? "the schema is draft " + (draft == 9 ? "2020-12" : draft == 8 ? "2019-09" : String.valueOf(draft))
                : "the schema is valid only as draft 7";
        visit(root, "$");
        // Other documents refer to these in one that comes from OpenAPI or AsyncAPI.
        root.at("/components/schemas")
                .forEachEntry((name, one) -> visit(one, Findings.child("$.components.schemas", name)));
        while (!references.isEmpty()) {
            String reference = references.remove();
            visit(targetOf(reference), "$" + reference.substring(1).replace('/', '.'));
        }
    }

    /**
     * Names those without effect in the drafts that {@link JsonCompiler} uses.
     *
     * @param content the normalised form of {@code shown}, which nodes compile
     */
    public static List<String> warnings(JsonSource shown, String content, Map<String, Definition> imports) {
        Optional<JsonSource> later = withNeededDraft(shown);
        if (later.isEmpty() && imports.values().stream().noneMatch(IgnoredKeywords::needsLaterDraft)) {
            return List.copyOf(new IgnoredKeywords(shown).warnings.values());
        }
        Budget budget = new Budget(Budget.MAX_COMPILE_STEPS);
        JsonCompiler.Reading reading;
        try {
            reading = Budget.bounded(
                    "compile", () -> JsonCompiler.read(JsonSource.read(content, budget), imports, budget));
        } catch (SchemaException e) {
            return List.of(e.getMessage());
        }
        JsonSource read = later.filter(reading.infers()).orElse(shown);
        Stream<String> together = reading.obstacle().stream()
                .map(cause -> "the schema and its references are checked as draft 7 where they have no $schema,"
                        + " because a later draft fails: " + cause);
        return Stream.concat(together, new IgnoredKeywords(read).warnings.values().stream())
                .toList();
    }

    private static int draftOf(Dialect dialect) {
        return switch (dialect.getSpecificationVersion()) {
            case DRAFT_4 -> 4;
            case DRAFT_6 -> 6;
            case DRAFT_7 -> 7;
            case DRAFT_2019_09 -> 8;
            case DRAFT_2020_12 -> 9;
        };
    }

    /** Refuses compiled schemas that have any. A walk of one document misses what only an address leads to. */
    static void requireNone(Collection<Schema> compiled) {
        Optional<String> ignored =
                compiled.stream().flatMap(IgnoredKeywords::ignoredIn).min(Comparator.naturalOrder());
        if (ignored.isPresent()) {
            throw SchemaException.invalid(
                    ignored.get() + " is not checked in the draft of its document. " + USE_LATEST);
        }
    }

    private static Stream<String> ignoredIn(Schema schema) {
        int draft = draftOf(schema.getSchemaContext().getDialect());
        JsonNode node = schema.getSchemaNode();
        return node.propertyStream()
                .map(Map.Entry::getKey)
                .filter(keyword ->
                        SINCE.getOrDefault(keyword, 0) > draft || (draft <= 7 && node.has("$ref") && isRule(keyword)))
                .map(keyword ->
                        keyword + " at " + schema.getSchemaLocation().toString().replace(JsonCompiler.BASE, ""));
    }

    private static boolean isRule(String keyword) {
        return OTHER_RULES.contains(keyword) || WITH_SCHEMAS.contains(keyword);
    }

    static boolean needsLaterDraft(Definition schema) {
        return withNeededDraft(JsonSource.read(schema.content(), new Budget(Long.MAX_VALUE)))
                .isPresent();
    }

    /** Whether {@link #requireNone} would change or refuse the schema. */
    public static boolean hasAny(JsonSource source) {
        return new IgnoredKeywords(source).first != null;
    }

    /** A copy with {@code $schema}, if the schema has none and its keywords need a later draft than 7. */
    static Optional<JsonSource> withNeededDraft(JsonSource source) {
        if (!(source.root() instanceof ObjectNode root) || root.has("$schema")) {
            return Optional.empty();
        }
        IgnoredKeywords found = new IgnoredKeywords(source);
        return found.first == null
                ? Optional.empty()
                : Optional.of(new JsonSource(
                        source.text(),
                        root.objectNode().<ObjectNode>setAll(root).put("$schema", found.neededDraft())));
    }

    private String neededDraft() {
        return hasOldTuples ? WITH_OLD_TUPLES : LATEST;
    }

    /** Adds to a schema without {@code $schema} the draft that its keywords need, and refuses one that still has any without effect. */
    public static void requireNone(JsonSource source) {
        IgnoredKeywords found = new IgnoredKeywords(source);
        if (found.first != null && source.root() instanceof ObjectNode root && !root.has("$schema")) {
            root.put("$schema", found.neededDraft());
            found = new IgnoredKeywords(source);
        }
        if (found.first != null) {
            throw source.mistake(found.first, found.warnings.values().iterator().next());
        }
    }

    private static Set<String> words(String text) {
        return Set.of(text.split(" ", -1));
    }

    private void visit(JsonNode schema, String path) {
        if (!visited.add(schema)) {
            return;
        }
        if (schema.path("$ref").asText().startsWith("#/")) {
            references.add(schema.get("$ref").asText());
        }
        for (int i = 0; schema.isArray() && i < schema.size(); i++) {
            visit(schema.get(i), path + "[" + i + "]");
        }
        schema.forEachEntry((keyword, argument) -> {
            hasOldTuples |= keyword.equals("items") && argument.isArray();
            if (SINCE.getOrDefault(keyword, 0) > draft) {
                warn(schema, keyword, path, "", USE_LATEST);
            } else if (draft == 9 && keyword.equals("additionalItems")) {
                warn(schema, keyword, path, "", "Beside prefixItems, it is called items.");
            } else if (draft <= 7
                    && schema.has("$ref")
                    && (isRule(keyword) || (keyword.equals("type") && addsAType(schema)))) {
                warn(schema, keyword, path, " beside $ref", USE_LATEST);
            }
            if (WITH_NAMED_SCHEMAS.contains(keyword)) {
                argument.forEachEntry((name, one) -> visit(one, Findings.child(path + "." + keyword, name)));
            } else if (WITH_SCHEMAS.contains(keyword)) {
                visit(argument, path + "." + keyword);
            }
        });
    }

    private JsonNode targetOf(String reference) {
        try {
            return root.at(URLDecoder.decode(reference.substring(1).replace("+", "%2B"), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException _) {
            return root.at(reference.substring(1));
        }
    }

    /** Generators repeat the type of a reference beside it, so it counts only if this document shows that the target has another. */
    private boolean addsAType(JsonNode schema) {
        String reference = schema.path("$ref").asText();
        JsonNode target = reference.startsWith("#/") ? root.at(reference.substring(1)) : null;
        return target != null
                && target.isObject()
                && !target.has("$ref")
                && !target.path("type").equals(schema.get("type"));
    }

    private void warn(JsonNode schema, String keyword, String path, String place, String remedy) {
        first = first == null ? schema : first;
        warnings.computeIfAbsent(
                keyword,
                _ -> "%s%s at %s is not checked, because %s. %s".formatted(keyword, place, path, reading, remedy));
    }
}
