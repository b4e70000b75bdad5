package io.penstock.support.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The order in which an account's streams are copied, since each is frozen at its own moment. Pure.
 *
 * <ul>
 *   <li>A mirror comes before its origin, because a mirror that is ahead of a restored origin stalls.
 *   <li>A stream with sources comes after them, because a work queue gives up what was copied.
 *   <li>Streams for dead letters come last, for the same reason.
 * </ul>
 */
public final class CopyOrder {
    private CopyOrder() {}

    public static boolean isMirror(JsonNode info) {
        return info.path("config").hasNonNull("mirror");
    }

    public static List<JsonNode> of(List<JsonNode> infos) {
        Map<String, JsonNode> configs = new HashMap<>();
        infos.forEach(info -> configs.put(info.at("/config/name").asText(), info.path("config")));
        Map<String, Integer> depths = new HashMap<>();
        configs.keySet().forEach(name -> depth(name, configs, depths));
        return infos.stream()
                .sorted(Comparator.<JsonNode, Boolean>comparing(
                                info -> info.at("/config/metadata").has("penstock.dead_letters"))
                        .thenComparingInt(
                                info -> depths.get(info.at("/config/name").asText()) * (isMirror(info) ? -1 : 1)))
                .toList();
    }

    /** How many copies lie between a stream and its furthest origin. */
    private static int depth(String name, Map<String, JsonNode> configs, Map<String, Integer> depths) {
        JsonNode config = configs.get(name);
        // Sources may form a cycle, so a stream counts as 0 while its depth is being found.
        Integer known = config == null ? Integer.valueOf(0) : depths.putIfAbsent(name, 0);
        if (known != null) {
            return known;
        }
        Iterable<JsonNode> origins =
                config.hasNonNull("mirror") ? List.of(config.get("mirror")) : config.path("sources");
        int depth = 0;
        for (JsonNode origin : origins) {
            int behind = origin.hasNonNull("external")
                    ? 0
                    : depth(origin.path("name").asText(), configs, depths);
            depth = Math.max(depth, 1 + behind);
        }
        depths.put(name, depth);
        return depth;
    }
}
