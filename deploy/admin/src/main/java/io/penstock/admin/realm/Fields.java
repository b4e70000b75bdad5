package io.penstock.admin.realm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.keycloak.util.JsonSerialization;

/** Compares and merges Keycloak's representations. Pure. */
final class Fields {
    private Fields() {}

    static ObjectNode tree(Object representation) {
        return JsonSerialization.mapper.valueToTree(representation);
    }

    /** Refuses a field that the class lacks. */
    static <T> T typed(JsonNode tree, Class<T> type) {
        return JsonSerialization.mapper.convertValue(tree, type);
    }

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

    /** The element whose field has this text. Keycloak gives null for an empty list. */
    static <T> Optional<T> with(List<T> list, Function<T, String> field, String value) {
        return Stream.ofNullable(list)
                .flatMap(List::stream)
                .filter(element -> value.equals(field.apply(element)))
                .findFirst();
    }

    static List<String> texts(JsonNode list) {
        List<String> texts = new ArrayList<>();
        list.forEach(element -> texts.add(element.asText()));
        return texts;
    }
}
