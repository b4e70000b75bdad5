package io.penstock.schema.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.Input;
import io.penstock.schema.format.JsonTrees;
import io.penstock.schema.format.PayloadType;
import io.penstock.schema.pattern.BoundedPattern;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** A compiled JSON Schema. */
public final class JsonType implements PayloadType {
    private final Schema root;
    private final IdentityHashMap<JsonNode, Schema> schemas;
    private final IdentityHashMap<JsonNode, JsonNode> targets;
    private final Map<String, BoundedPattern> patterns;

    JsonType(
            Schema root,
            IdentityHashMap<JsonNode, Schema> schemas,
            IdentityHashMap<JsonNode, JsonNode> targets,
            Map<String, BoundedPattern> patterns) {
        this.root = root;
        this.schemas = schemas;
        this.targets = targets;
        this.patterns = patterns;
    }

    @Override
    public void check(Input payload, Budget budget) {
        List<Error> errors = Evaluation.errors(root, JsonTrees.readPayload(payload, budget), budget);
        if (!errors.isEmpty()) {
            throw Evaluation.describe(errors);
        }
    }

    /** Writes any well-formed JSON, so that a message which breaks the schema can still be read. */
    @Override
    public void writeJson(Input payload, Budget budget, JsonGenerator out) throws IOException {
        JsonTrees.readPayload(payload, budget);
        out.writeRawValue(new String(payload.copy(), StandardCharsets.UTF_8));
    }

    Subschema root() {
        return new Subschema(this, root.getSchemaNode());
    }

    /** Returns null for a schema without keywords. */
    Schema compiled(JsonNode schema) {
        return schema.isObject() ? schemas.get(schema) : null;
    }

    JsonNode target(JsonNode schemaWithRef) {
        return targets.get(schemaWithRef);
    }

    boolean matches(String pattern, String name, Budget budget) {
        return patterns.get(pattern).matches(name, budget);
    }
}
