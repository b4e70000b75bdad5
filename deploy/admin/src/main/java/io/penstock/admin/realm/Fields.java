package io.penstock.admin.realm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Compares and merges Keycloak's representations. Pure. */
final class Fields {
    private Fields() {}

    /** Writes the wanted fields into {@code present}, also in nested objects, and returns the names of those that differed. */
    static List<String> merge(ObjectNode present, JsonNode wanted) {
        List<String> changed = new ArrayList<>();
        for (Map.Entry<String, JsonNode> field : wanted.properties()) {
            if (field.getValue().isObject()) {
                changed.addAll(merge(present.withObjectProperty(field.getKey()), field.getValue()));
            } else if (!field.getValue().equals(present.get(field.getKey()))) {
                present.set(field.getKey(), field.getValue());
                changed.add(field.getKey());
            }
        }
        return changed;
    }

    /** The element of a list whose field has this text. */
    static Optional<ObjectNode> with(JsonNode list, String field, String value) {
        for (JsonNode element : list) {
            if (value.equals(element.path(field).asText())) {
                return Optional.of((ObjectNode) element);
            }
        }
        return Optional.empty();
    }

    static List<String> texts(JsonNode list) {
        List<String> texts = new ArrayList<>();
        list.forEach(element -> texts.add(element.asText()));
        return texts;
    }
}
