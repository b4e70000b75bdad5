package io.penstock.admin.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.backup.work.Progress;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Formats one region's plan for a terminal. */
final class PlanText {
    private PlanText() {}

    static String of(JsonNode cluster) {
        String title = "Region " + text(cluster, "region") + ": ";
        JsonNode plan = cluster.path("balancer");
        if (plan.isMissingNode()) {
            return title + text(cluster, "problem");
        }
        Stream<String> parts = Stream.of(
                title
                        + "%s (moves: %s running, %s waiting)"
                                .formatted(
                                        text(plan, "state"), text(plan, "moves_running"), text(plan, "moves_waiting")),
                table(
                        plan.path("nodes"),
                        PlanText::node,
                        "NODE",
                        "ZONE",
                        "STATE",
                        "STORAGE",
                        "BUSY",
                        "REPLICAS",
                        "LEADERS",
                        "R1 STREAMS"),
                table(plan.path("moves"), PlanText::move, "MOVE", "FROM", "TO", "SIZE", "REASON", "STATE"),
                table(
                        plan.path("obstacles"),
                        one -> List.of(text(one, "kind"), text(one, "message")),
                        "OBSTACLE",
                        "DETAILS"));
        return parts.filter(part -> !part.isEmpty()).collect(Collectors.joining("\n\n"));
    }

    private static List<String> node(JsonNode node) {
        boolean online = node.path("capacity_bytes").asLong() > 0;
        String drain = text(node, "drain");
        return List.of(
                text(node, "name"),
                text(node, "zone"),
                text(node, "state") + (drain.equals("none") ? "" : ", " + drain),
                online ? size(node, "used_bytes") + " of " + size(node, "capacity_bytes") : "-",
                online ? text(node, "busy_percent") + "%" : "-",
                text(node, "replicas"),
                text(node, "leaders"),
                text(node, "single_replica_streams"));
    }

    private static List<String> move(JsonNode move) {
        return List.of(
                text(move, "kind") + " " + text(move, "subject"),
                text(move, "from"),
                text(move, "to"),
                size(move, "bytes"),
                text(move, "reason"),
                move.path("running").asBoolean() ? "running" : "waiting");
    }

    private static String table(JsonNode items, Function<JsonNode, List<String>> row, String... header) {
        if (items.isEmpty()) {
            return "";
        }
        List<List<String>> rows = Stream.concat(
                        Stream.of(List.of(header)), items.valueStream().map(row))
                .toList();
        String format = IntStream.range(0, header.length)
                .map(column -> rows.stream()
                        .mapToInt(cells -> cells.get(column).length())
                        .max()
                        .orElseThrow())
                .mapToObj(width -> "%-" + width + "s")
                .collect(Collectors.joining("  "));
        return rows.stream()
                .map(cells -> format.formatted(cells.toArray()).stripTrailing())
                .collect(Collectors.joining("\n"));
    }

    private static String text(JsonNode object, String field) {
        String text = object.path(field).asText();
        return text.isEmpty() ? "-" : text;
    }

    private static String size(JsonNode object, String field) {
        return Progress.size(object.path(field).asLong());
    }
}
