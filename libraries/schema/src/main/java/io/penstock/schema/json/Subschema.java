package io.penstock.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.networknt.schema.Schema;
import com.networknt.schema.keyword.KeywordValidator;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.Mismatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A place in a compiled JSON Schema, showing only the keywords that validation applies. A missing node allows anything. */
record Subschema(JsonType document, JsonNode node) {
    @Override
    public boolean equals(Object other) {
        return other instanceof Subschema that && node == that.node;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(node);
    }

    boolean isFalse() {
        return node.isBoolean() && !node.booleanValue();
    }

    List<String> keywords() {
        Schema schema = document.compiled(node);
        return schema == null
                ? List.of()
                : schema.getValidators().stream()
                        .map(KeywordValidator::getKeyword)
                        .filter(name -> !name.equals("format"))
                        .toList();
    }

    boolean has(String keyword) {
        return node.has(keyword) && keywords().contains(keyword);
    }

    JsonNode get(String keyword) {
        return has(keyword) ? node.get(keyword) : MissingNode.getInstance();
    }

    Subschema at(JsonNode child) {
        return new Subschema(document, child);
    }

    Subschema target() {
        return at(document.target(node));
    }

    List<Subschema> branches(String keyword) {
        return get(keyword).valueStream().map(this::at).toList();
    }

    List<String> names(String keyword) {
        JsonNode names = get(keyword);
        return names.isObject()
                ? names.propertyStream().map(Map.Entry::getKey).toList()
                : names.valueStream().map(JsonNode::asText).toList();
    }

    boolean accepts(JsonNode value, Budget budget) {
        budget.spend(4);
        Schema schema = document.compiled(node);
        try {
            return schema == null
                    ? !isFalse()
                    : Evaluation.errors(schema, value, budget).isEmpty();
        } catch (Mismatch _) {
            return false;
        }
    }

    /** Returns the schemas that apply to a property. */
    List<Subschema> property(String name, Budget budget) {
        budget.spend(8);
        List<Subschema> all = new ArrayList<>();
        if (get("properties").has(name)) {
            all.add(at(node.get("properties").get(name)));
        }
        get("patternProperties").forEachEntry((pattern, schema) -> {
            if (document.matches(pattern, name, budget)) {
                all.add(at(schema));
            }
        });
        return all.isEmpty() ? additional() : all;
    }

    /** Returns the schema for undeclared properties, or nothing if the object is open. */
    List<Subschema> additional() {
        JsonNode schema = get("additionalProperties");
        return schema.isMissingNode() || schema.booleanValue() ? List.of() : List.of(at(schema));
    }

    /** Returns the schemas of the leading items, in any draft's spelling. */
    JsonNode tuple() {
        return get("items").isArray() ? get("items") : get("prefixItems");
    }

    Subschema item(int index) {
        if (index < tuple().size()) {
            return at(tuple().path(index));
        }
        return at(get("items").isArray() || has("additionalItems") ? node.path("additionalItems") : get("items"));
    }
}
