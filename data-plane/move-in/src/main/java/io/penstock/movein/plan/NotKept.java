package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What a move does not keep. Each line names the streams or consumers that it applies to. */
public final class NotKept {
    private final Map<String, List<String>> names = new LinkedHashMap<>();

    private NotKept() {}

    public static List<String> of(List<StreamMove> moves, Side origin) {
        NotKept all = new NotKept();
        for (StreamMove move : moves) {
            if (move.awaitsCutOver()) {
                all.addStream(move, origin);
                origin.consumers().getOrDefault(move.name(), List.of()).forEach(one -> all.addConsumer(move, one));
            }
        }
        return all.names.entrySet().stream()
                .map(line -> String.join(", ", line.getValue()) + ": " + line.getKey())
                .toList();
    }

    private void addStream(StreamMove move, Side origin) {
        String name = move.name();
        boolean mirrored = move.method() == StreamMove.Method.MIRROR;
        add(name, "the ids of messages that are no longer stored. A publish that repeats such an id is stored again.");
        if (mirrored) {
            add(name, "the headers Nats-Expected-* and Nats-Batch-* of stored messages.");
        }
        if (!move.consumers().isEmpty() && (mirrored || origin.clustered())) {
            add(name, "delivery counts, nak delays and deadlines of unfinished messages.");
        }
        if (!move.consumers().isEmpty() && !mirrored && origin.clustered()) {
            add(
                    name,
                    "the start of a consumer that has not acknowledged its first delivery. It may get earlier messages.");
        }
        if (move.origin().at("/config/subject_delete_marker_ttl").asLong() > 0) {
            add(name, "the delete marker of a message that expires during the write pause.");
        }
    }

    private void addConsumer(StreamMove move, JsonNode consumer) {
        String name = move.name() + " > " + consumer.path("name").asText();
        if (ConsumerMove.feedsCopy(consumer)) {
            add(name, "the consumer of a mirror or source. The target keeps no messages for it.");
        } else if (!ConsumerMove.moves(consumer, move.isQueue())) {
            add(name, "consumers without a durable name. Their clients have to create them at the target.");
        } else if (consumer.at("/config/deliver_policy").asText().equals("last_per_subject")) {
            add(
                    name,
                    "which values an unfinished first pass of last_per_subject skips. Superseded values may come too.");
        }
    }

    private void add(String name, String text) {
        names.computeIfAbsent(text, _ -> new ArrayList<>()).add(name);
    }
}
