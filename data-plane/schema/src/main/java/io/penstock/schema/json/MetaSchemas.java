package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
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

    public static void check(JsonSource source, Budget budget) {
        Dialect dialect = dialect(
                source.root().path("$schema").asText(Dialects.getDraft7().getId()), source);
        Schema meta = LOADED.computeIfAbsent(
                dialect.getId(),
                id -> SchemaRegistry.withDefaultDialect(dialect).getSchema(SchemaLocation.of(id)));
        List<Error> errors = Evaluation.errors(meta, source.root(), budget);
        if (errors.isEmpty()) {
            return;
        }
        NodePath path = Evaluation.deepest(errors).getInstanceLocation();
        JsonNode at = source.root().at(path.toString());
        if ((at.isBoolean() || at.isNull()) && path.getParent() != null) {
            at = source.root().at(path.getParent().toString());
        }
        Mismatch mismatch = Evaluation.describe(errors);
        throw source.mistake(at, mismatch.path() + ": " + mismatch.getMessage());
    }
}
