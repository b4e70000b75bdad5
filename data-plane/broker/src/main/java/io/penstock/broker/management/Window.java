package io.penstock.broker.management;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * This node's part of a page. Rows have keys that are unique in the cluster, so the asker merges the parts by key.
 *
 * @param after the last key of the page before, or null
 */
record Window(String after, boolean descending, int limit) {
    static final int MAX_ROWS = 1001;

    static Window of(JsonNode question) {
        return new Window(
                question.path("after").textValue(),
                question.path("descending").asBoolean(),
                Math.clamp(question.path("limit").asInt(), 0, MAX_ROWS));
    }

    <T> ObjectNode page(List<T> matches, Function<T, String> keyOf, Function<T, ObjectNode> show) {
        Comparator<String> order = descending ? Comparator.reverseOrder() : Comparator.naturalOrder();
        TreeMap<String, T> first = new TreeMap<>(order);
        for (T match : matches) {
            String key = keyOf.apply(match);
            if (after == null || order.compare(key, after) > 0) {
                first.put(key, match);
                if (first.size() > limit) {
                    first.pollLastEntry();
                }
            }
        }
        ObjectNode page = JsonNodeFactory.instance.objectNode().put("total", matches.size());
        ArrayNode rows = page.putArray("rows");
        for (Map.Entry<String, T> row : first.entrySet()) {
            rows.add(show.apply(row.getValue()).put("key", row.getKey()));
        }
        return page;
    }
}
