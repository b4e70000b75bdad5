package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.JsonSource;
import io.penstock.schema.format.Mismatch;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The supported drafts of JSON Schema, and the check of a schema against its draft. */
public final class MetaSchemas {
    private static final Map<String, Schema> LOADED = new ConcurrentHashMap<>();

    /** The forms of the keywords that a document may borrow from another draft. */
    private static final String BORROWED = """
            {"definitions": {
               "schema": {"$ref": "http://json-schema.org/draft-07/schema#"},
               "count": {"type": "integer", "minimum": 0}},
             "properties": {
               "prefixItems": {"type": "array", "minItems": 1, "items": {"$ref": "#/definitions/schema"}},
               "dependentRequired": {
                 "type": "object", "additionalProperties": {"type": "array", "items": {"type": "string"}}},
               "dependentSchemas": {"type": "object", "additionalProperties": {"$ref": "#/definitions/schema"}},
               "minContains": {"$ref": "#/definitions/count"},
               "maxContains": {"$ref": "#/definitions/count"},
               "$dynamicRef": {"type": "string"},
               "$recursiveRef": {"type": "string"},
               "$defs": true,
               "const": true},
             "additionalProperties": {"$ref": "#/definitions/schema"}}
            """;

    private MetaSchemas() {}

    static Dialect dialect(String id, JsonSource source) {
        return switch (id.replaceFirst("^https?://json-schema\\.org/", "").replaceFirst("#$", "")) {
            case "draft-04/schema" -> Dialects.getDraft4();
            case "draft-06/schema" -> Dialects.getDraft6();
            case "draft-07/schema", "schema" -> Dialects.getDraft7();
            case "draft/2019-09/schema" -> Dialects.getDraft201909();
            case "draft/2020-12/schema" -> Dialects.getDraft202012();
            default ->
                throw source.mistake(
                        source.root().path("$schema"),
                        "unknown $schema '" + id + "'; use draft 4, 6, 7, 2019-09 or 2020-12");
        };
    }

    private static SchemaRegistry registry(Dialect standard) {
        Dialect.Builder builder = Dialect.builder(standard.getId())
                .specificationVersion(standard.getSpecificationVersion())
                .idKeyword(standard.getIdKeyword())
                .unknownKeywordFactory((name, _) -> new AnnotationKeyword(name));
        standard.getKeywords().values().forEach(builder::keyword);
        Dialect dialect = builder.keyword(new UniqueItems()).build();
        return SchemaRegistry.builder()
                .defaultDialectId(dialect.getId())
                .dialectRegistry((_, _) -> dialect)
                .build();
    }

    /** Replaces the library's keyword, which takes seconds for a long {@code enum} whose hashes collide. */
    private static final class UniqueItems implements Keyword {
        @Override
        public String getValue() {
            return "uniqueItems";
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation at, JsonNode argument, Schema parent, SchemaContext context) {
            return new ValueKeywords(getValue(), parent.getSchemaNode(), at, new Budget(Budget.MAX_COMPILE_STEPS));
        }
    }

    public static void check(JsonSource source, Budget budget) {
        Dialect dialect = dialect(
                source.root().path("$schema").asText(Dialects.getDraft7().getId()), source);
        Schema meta =
                LOADED.computeIfAbsent(dialect.getId(), id -> registry(dialect).getSchema(SchemaLocation.of(id)));
        check(meta, source.root(), source, budget);
    }

    /** Checks a keyword of a subschema that the draft of its document does not know. */
    static void checkBorrowed(String keyword, JsonNode schema, JsonSource source, Budget budget) {
        Schema meta = LOADED.computeIfAbsent(
                BORROWED, text -> registry(Dialects.getDraft7()).getSchema(text));
        check(meta, JsonNodeFactory.instance.objectNode().set(keyword, schema.get(keyword)), source, budget);
    }

    private static void check(Schema meta, JsonNode schema, JsonSource source, Budget budget) {
        List<Error> errors = Evaluation.errors(meta, schema, budget);
        if (errors.isEmpty()) {
            return;
        }
        NodePath path = Evaluation.deepest(errors).getInstanceLocation();
        JsonNode at = schema.at(path.toString());
        if ((at.isBoolean() || at.isNull()) && path.getParent() != null) {
            at = schema.at(path.getParent().toString());
        }
        Mismatch mismatch = Evaluation.describe(errors);
        throw source.mistake(at, mismatch.path() + ": " + mismatch.getMessage());
    }
}
