package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import io.penstock.schema.format.Budget;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Speeds up an {@code anyOf} or {@code oneOf} whose branches each demand another string, as the value or as one of its
 * properties. Generators write enums and tagged unions that way. Only the branch with the value's string can match, so
 * the others are not tried. The library decides all other values.
 */
final class UnionKeyword implements KeywordValidator {
    private static final int MAX_REFERENCES = 8;

    private final KeywordValidator library;
    private final JsonNode branches;

    /** The property that holds the string, or null for the value itself. Set while compiling, as {@link #byTag}. */
    private String property;

    private Map<String, Schema> byTag = Map.of();

    UnionKeyword(KeywordValidator library, JsonNode branches) {
        this.library = library;
        this.branches = branches;
    }

    /** Looks for the strings, once all references are resolved. */
    void index(JsonType document, Budget budget) {
        List<Subschema> all = branches.valueStream()
                .map(node -> new Subschema(document, node))
                .toList();
        if (all.size() < 2 || !branches.isArray() || indexBy(null, all, budget)) {
            return;
        }
        for (String name : resolved(all.getFirst(), budget).names("properties")) {
            if (indexBy(name, all, budget)) {
                return;
            }
        }
    }

    private boolean indexBy(String name, List<Subschema> all, Budget budget) {
        Map<String, Schema> found = new HashMap<>();
        for (Subschema branch : all) {
            Subschema holder = resolved(branch, budget);
            if (name != null) {
                holder = resolved(holder.at(holder.get("properties").path(name)), budget);
            }
            JsonNode tag = holder.get("enum").size() == 1 ? holder.get("enum").path(0) : holder.get("const");
            if (!tag.isTextual() || found.put(tag.textValue(), branch.document().compiled(branch.node())) != null) {
                return false;
            }
        }
        property = name;
        byTag = found;
        return true;
    }

    private static Subschema resolved(Subschema schema, Budget budget) {
        Subschema target = schema;
        for (int i = 0; i < MAX_REFERENCES && target.has("$ref"); i++) {
            budget.spend(4);
            target = target.target();
        }
        budget.spend(4L + target.node().path("properties").size() / 8);
        return target;
    }

    @Override
    public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
        JsonNode tag = property == null ? value : value.path(property);
        Schema only = null;
        if (tag.isTextual() && !byTag.isEmpty()) {
            ((Evaluation) context).budget.spendBytes(tag.textValue().length());
            only = byTag.get(tag.textValue());
        }
        if (only == null) {
            // The library builds the error of oneOf without passing it to the context.
            ((Evaluation) context)
                    .budget.spend(
                            getKeyword().equals("oneOf")
                                    ? Evaluation.ERROR_STEPS + 2L * branches.size()
                                    : branches.size());
            library.validate(context, value, root, at);
        } else {
            only.validate(context, value, root, at);
        }
    }

    @Override
    public String getKeyword() {
        return library.getKeyword();
    }

    @Override
    public SchemaLocation getSchemaLocation() {
        return library.getSchemaLocation();
    }
}
