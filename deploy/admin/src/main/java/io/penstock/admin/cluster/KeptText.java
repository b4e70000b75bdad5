package io.penstock.admin.cluster;

import static io.penstock.admin.cluster.Words.count;
import static io.penstock.admin.cluster.Words.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.backup.work.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Formats kept items for a terminal. */
final class KeptText {
    private static final String MISSING = "missing_stream";
    private static final String DIVERGED = "diverged_copy";

    private KeptText() {}

    /** @param nameRegion whether the text and its commands must say which region they are for */
    static String of(JsonNode listing, boolean nameRegion) {
        String region = nameRegion ? text(listing, "region") : "";
        JsonNode items = listing.path("items");
        List<String> parts = new ArrayList<>();
        if (!listing.path("answered").isEmpty()) {
            parts.add(summary(listing));
        }
        items.forEach(item -> parts.add(describe(item) + "\n" + commands(item, region)));
        gap(listing).ifPresent(parts::add);
        return (nameRegion ? "Region " + region + ": " : "") + String.join("\n\n", parts);
    }

    private static String summary(JsonNode listing) {
        String nodes = Words.names(listing.path("answered"));
        long total = listing.path("total").asLong();
        int shown = listing.path("items").size();
        if (total == 0) {
            return "No kept items on " + nodes + ".";
        }
        return count(total, "kept item") + " on " + nodes + "."
                + (shown < total ? " Only " + shown + " are shown; the others follow once these are dealt with." : "")
                + " Add your connection options to the commands below.";
    }

    /** Says which nodes a listing lacks; empty if it is complete. */
    static Optional<String> gap(JsonNode listing) {
        if (listing.has("problem")) {
            return Optional.of(text(listing, "problem"));
        }
        if (!listing.path("silent").isEmpty()) {
            return Optional.of("No answer from " + Words.names(listing.path("silent"))
                    + ". A node does not answer while it is down.");
        }
        return listing.path("answered").isEmpty()
                ? Optional.of("No node with JetStream answers. Check the region's name, and that the user belongs to"
                        + " the system account.")
                : Optional.empty();
    }

    static String describe(JsonNode item) {
        List<String> lines = new ArrayList<>();
        lines.add((item.path("urgent").asBoolean() ? "URGENT  " : "") + text(item, "node") + "  " + text(item, "id"));
        lines.add("  What:     " + what(item));
        lines.add("  Why:      " + text(item, "reason"));
        if (!text(item, "kind").equals(MISSING)) {
            lines.add("  Size:     " + size(item));
        }
        if (!text(item, "path").isEmpty()) {
            lines.add("  Folder:   " + text(item, "path"));
        }
        return String.join("\n", lines);
    }

    private static String what(JsonNode item) {
        String stream = Words.stream(item);
        return switch (text(item, "kind")) {
            case MISSING -> stream + ", offline because this node lacks its files or cannot open them";
            case "unknown_stream" -> stream + ", which the cluster's metadata does not have";
            case DIVERGED -> "a copy of " + stream + " that differed from the other replicas";
            default -> text(item, "stream").isEmpty() ? "files that are not served" : "files of " + stream;
        };
    }

    private static String size(JsonNode item) {
        long messages = item.path("messages").asLong();
        long bytes = item.path("bytes").asLong();
        String size = bytes < 0 ? "unknown" : Progress.size(bytes);
        return messages < 0 ? size : count(messages, "message") + (bytes < 0 ? "" : ", " + size);
    }

    private static String commands(JsonNode item, String region) {
        String target = Words.argument(text(item, "node")) + " " + Words.argument(text(item, "id"))
                + (region.isEmpty() ? "" : " --region " + Words.argument(region));
        String restore = "";
        if (item.path("restorable").asBoolean()) {
            restore = "  Restore:  penstock-admin store restore " + target
                    + (text(item, "kind").equals(DIVERGED) ? " --as NEW_NAME" : "") + "\n";
        } else if (text(item, "kind").equals(MISSING)) {
            restore = "  Restore:  stop the node, put its store or the stream's files back, and start it\n";
        }
        return restore + "  Discard:  penstock-admin store discard " + target;
    }

    /** What is lost by discarding the item. */
    static String loss(JsonNode item) {
        if (text(item, "kind").equals(MISSING)) {
            return "Discarding gives up the stream's messages for good and starts it empty. If its old store or files"
                    + " still exist, put them back instead.";
        }
        return "Discarding deletes this data for good."
                + (item.path("urgent").asBoolean()
                        ? " It may hold acknowledged messages that no served stream has."
                        : "");
    }

    static String discarded(JsonNode item) {
        return text(item, "kind").equals(MISSING)
                ? "The " + Words.stream(item) + " starts empty."
                : text(item, "node") + " has deleted " + text(item, "id") + ".";
    }
}
