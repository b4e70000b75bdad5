package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.keyword.ItemsLegacyValidator;
import com.networknt.schema.keyword.ItemsValidator;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.NonValidationKeyword;
import com.networknt.schema.keyword.PrefixItemsValidator;
import com.networknt.schema.keyword.RefValidator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Gives every document the keywords of all drafts. Its own draft decides only how it names and finds subschemas. */
final class AllDrafts {
    private static final Set<String> UNCHECKED = Set.of(
            "format",
            "contentEncoding",
            "contentMediaType",
            "readOnly",
            "writeOnly",
            "discriminator",
            "notAllowed",
            "propertyDependencies");

    private static final List<Keyword> ADDED = List.of(
            KeywordType.CONST,
            KeywordType.CONTAINS,
            KeywordType.MIN_CONTAINS,
            KeywordType.MAX_CONTAINS,
            KeywordType.PROPERTY_NAMES,
            KeywordType.IF_THEN_ELSE,
            KeywordType.DEPENDENT_REQUIRED,
            KeywordType.DEPENDENT_SCHEMAS,
            KeywordType.PREFIX_ITEMS,
            KeywordType.UNEVALUATED_ITEMS,
            KeywordType.UNEVALUATED_PROPERTIES,
            KeywordType.DYNAMIC_REF,
            KeywordType.RECURSIVE_REF,
            new NonValidationKeyword("$defs"),
            new NonValidationKeyword("additionalItems"));

    private AllDrafts() {}

    /** It counts as 2019-09, in which the library applies keywords beside a {@code $ref} and knows the old tuples. */
    static Dialect dialect(Dialect draft, UnaryOperator<Keyword> wrap) {
        Map<String, Keyword> keywords = new HashMap<>(draft.getKeywords());
        ADDED.forEach(keyword -> keywords.putIfAbsent(keyword.getValue(), keyword));
        keywords.putIfAbsent("$anchor", new AnnotationKeyword("$anchor"));
        for (String name : List.of("true", "false", "exclusiveMinimum", "exclusiveMaximum")) {
            keywords.put(name, Dialects.getDraft7().getKeywords().get(name));
        }
        keywords.keySet().removeAll(UNCHECKED);
        if (!draft.getIdKeyword().equals("id")) {
            // After draft 4, "id" is an unknown keyword like any other, but the library refuses it.
            keywords.remove("id");
        }
        return Dialect.builder(draft.getId())
                .specificationVersion(SpecificationVersion.DRAFT_2019_09)
                .idKeyword(draft.getIdKeyword())
                .unknownKeywordFactory((name, _) -> wrap.apply(new AnnotationKeyword(name)))
                .keywords(keywords.values().stream().map(wrap).toList())
                .build();
    }

    /** Whether the draft itself gives the keyword no meaning in this schema. */
    static boolean isBorrowed(String keyword, JsonNode schema, Dialect draft) {
        return keyword.equals("additionalItems")
                ? schema.path("prefixItems").isArray() && !schema.has("items")
                : !draft.getKeywords().containsKey(keyword)
                        && ADDED.stream().anyMatch(added -> added.getValue().equals(keyword));
    }

    /** Whether a borrowed keyword has the kind of value that it takes. One such as {@code "prefixItems": 5} forbids nothing. */
    static boolean statesARule(String keyword, JsonNode argument) {
        return switch (keyword) {
            case "const" -> true;
            case "prefixItems" -> argument.isArray() && !argument.isEmpty();
            case "dependentRequired", "dependentSchemas" -> argument.isObject();
            case "$dynamicRef", "$recursiveRef" -> argument.isTextual();
            default -> argument.isObject() || argument.isBoolean();
        };
    }

    /** Creates the library's validator, choosing among the forms of tuples by what the schema holds. */
    static KeywordValidator validator(
            Keyword keyword, Dialect draft, SchemaLocation at, JsonNode argument, Schema parent) throws Exception {
        SchemaContext context = parent.getSchemaContext();
        JsonNode schema = parent.getSchemaNode();
        return switch (keyword.getValue()) {
            case "$ref" -> new RefValidator(at, argument, baseOf(argument.asText(), parent, draft), context);
            case "prefixItems" ->
                new PrefixItemsValidator(at, argument, parent, context) {
                    // The unevaluatedItems of 2019-09 looks for a tuple under this name.
                    @Override
                    public String getKeyword() {
                        return "items";
                    }
                };
            case "items" ->
                schema.path("prefixItems").isArray() && !argument.isArray()
                        ? new ItemsValidator(at, argument, parent, context)
                        : new ItemsLegacyValidator(at, argument, parent, context);
            case String name
            when name.equals("additionalItems") && isBorrowed(name, schema, draft) ->
                new ItemsValidator(at, argument, parent, context);
            default -> keyword.newValidator(at, argument, parent, context);
        };
    }

    /** Up to draft 7, an {@code $id} beside a {@code $ref} does not change where it leads, unless it points inwards. */
    private static Schema baseOf(String reference, Schema holder, Dialect draft) {
        boolean inwards = reference.equals("#")
                || (reference.startsWith("#/")
                        && holder.getSchemaNode().has(reference.split("/", -1)[1]));
        boolean early = draft.getSpecificationVersion().getOrder() <= SpecificationVersion.DRAFT_7.getOrder();
        return early && !inwards && holder.getId() != null && holder.getParentSchema() != null
                ? holder.getParentSchema()
                : holder;
    }
}
