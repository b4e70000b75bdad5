package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Message;
import io.penstock.movein.plan.Amounts;
import io.penstock.movein.plan.ConsumerMove;
import io.penstock.movein.plan.Marks;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.RefusedException;
import io.penstock.movein.server.Server;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JsError;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A stream's consumers at the target. Each stays paused until the target takes the writes, which tells a later run what is left.
 * Arguments are the infos of the origin's consumers.
 */
final class TargetConsumers {
    private final Server target;
    private final String stream;
    private final Function<JsonNode, List<Long>> unfinished;
    private final Consumer<String> say;
    private final Map<String, ConsumerMove> placed = new HashMap<>();
    private final Map<Search, Long> starts = new HashMap<>();

    private record Search(List<String> filters, long floor, Instant created, boolean perSubject) {}

    /** @param unfinished gives a consumer's pending messages, or none if it is to go on behind its ack floor */
    TargetConsumers(Server target, String stream, Function<JsonNode, List<Long>> unfinished, Consumer<String> say) {
        this.unfinished = unfinished;
        this.target = target;
        this.stream = stream;
        this.say = say;
    }

    /** Sets the consumers to the origin's positions. A further call handles only changes. One that is at work is left alone. */
    void place(List<JsonNode> atOrigin) {
        Map<String, JsonNode> existing = byName(target.consumers(stream));
        Map<String, JsonNode> wanted = byName(atOrigin);
        existing.forEach((name, there) -> {
            if (Marks.isHeld(there) && !wanted.containsKey(name)) {
                request("DELETE", name, null);
            }
        });
        JsonNode copy = target.stream(stream);
        wanted.forEach((name, consumer) -> {
            JsonNode there = existing.get(name);
            if (there == null || Marks.isHeld(there)) {
                place(name, consumer, there != null, copy);
                passFinished(name, consumer, copy);
            }
        });
    }

    private void place(String name, JsonNode consumer, boolean exists, JsonNode copy) {
        ConsumerMove move = ConsumerMove.of(consumer, copy, () -> firstOwed(consumer, copy));
        ConsumerMove before = placed.put(name, move);
        if (exists && move.equals(before)) {
            return;
        }
        if (!exists || before == null || !before.config().equals(move.config()) || move.resetTo() < before.resetTo()) {
            create(name, move.config(), exists);
        }
        try {
            if (move.resetTo() > 0) {
                request("RESET", name, Server.object().put("seq", move.resetTo()));
            }
        } catch (RefusedException e) {
            if (!e.is(JsError.CONSUMER_INVALID_RESET)) {
                throw e;
            }
            // The position lies before the configured start. Any other consumer is owed nothing in between.
            if (ConsumerMove.startsEarly(consumer)) {
                create(name, ConsumerMove.startingAt(move.config().deepCopy(), move.resetTo()), true);
            }
        }
    }

    private void passFinished(String name, JsonNode consumer, JsonNode copy) {
        List<Long> jobs = unfinished.apply(consumer);
        long delivered = consumer.at("/delivered/stream_seq").asLong();
        if (jobs.isEmpty() || delivered > copy.at("/state/last_seq").asLong()) {
            return;
        }
        ObjectNode body = Server.object().put("seq", delivered + 1);
        jobs.forEach(body.putArray("unfinished")::add);
        try {
            request("RESET", name, body);
        } catch (RefusedException e) {
            if (!e.is(JsError.CONSUMER_INVALID_RESET)) {
                throw e;
            }
            say.accept(stream + " > " + name + ": it goes on behind its ack floor: " + e.description());
        }
    }

    /** Deletes the consumers of a restored backup that do not move. An interest stream would keep messages for them. */
    void deleteUnmoved(boolean queue) {
        byName(target.consumers(stream)).forEach((name, there) -> {
            if (!ConsumerMove.moves(there, queue)) {
                unlessGone(() -> request("DELETE", name, null));
            }
        });
    }

    /** A consumer's inactive threshold may pass at any time. */
    private static void unlessGone(Runnable request) {
        try {
            request.run();
        } catch (RefusedException e) {
            if (!e.is(JsError.CONSUMER_NOT_FOUND)) {
                throw e;
            }
        }
    }

    private void create(String name, ObjectNode config, boolean exists) {
        if (exists) {
            request("DELETE", name, null);
        }
        request("CREATE", name, Server.object().put("stream_name", stream).set("config", config));
    }

    private void request(String verb, String name, JsonNode body) {
        target.api("CONSUMER." + verb + "." + stream + "." + name, body);
    }

    private long firstOwed(JsonNode consumer, JsonNode copy) {
        Search search = new Search(
                ConsumerMove.filters(consumer),
                ConsumerMove.floor(consumer),
                GoTime.parse(consumer.path("created").asText()),
                consumer.at("/config/deliver_policy").asText().equals("last_per_subject"));
        return starts.computeIfAbsent(search, _ -> find(search, copy));
    }

    /** The first message above the floor that was not superseded when the consumer was created. */
    private long find(Search search, JsonNode copy) {
        Map<String, Long> latest = new HashMap<>();
        long last = copy.at("/state/last_seq").asLong();
        try (StreamReader reader = new StreamReader(target, copy, search.filters, search.floor, last, false)) {
            Message message = reader.next();
            while (message != null
                    && !message.metaData().timestamp().toInstant().isAfter(search.created)) {
                latest.put(
                        search.perSubject ? message.getSubject() : "",
                        message.metaData().streamSequence());
                message = reader.next();
            }
        }
        return latest.values().stream().min(Long::compare).orElse(search.floor + 1);
    }

    /** Fails if a consumer would miss a message at the target, and reports one that gets more than it is owed. */
    void compare(List<JsonNode> atOrigin) {
        Map<String, JsonNode> existing = atOrigin.isEmpty() ? Map.of() : byName(target.consumers(stream));
        byName(atOrigin).forEach((name, consumer) -> {
            JsonNode there = existing.get(name);
            if (there == null) {
                throw new MoveException(stream + " > " + name + ": the target lacks this consumer");
            }
            String counts = "%s > %s: it is owed %s at the origin and %,d at the target"
                    .formatted(stream, name, Amounts.count(owed(consumer), "message"), owed(there));
            // The origin's count stays too high after some purges, so a lower one alone proves no loss.
            if (owed(there) < owed(consumer) && skips(consumer, there)) {
                throw new MoveException(
                        counts + ". Delete it at the target, or let its workers catch up at the origin");
            }
            if (owed(there) > owed(consumer)) {
                say.accept(counts + "; see \"Not kept\"");
            }
        });
    }

    private boolean skips(JsonNode consumer, JsonNode there) {
        List<String> filters = ConsumerMove.filters(consumer);
        return !filters.equals(ConsumerMove.filters(there))
                || target.hasMessage(stream, filters, ConsumerMove.floor(consumer), ConsumerMove.floor(there));
    }

    private static long owed(JsonNode consumer) {
        return consumer.path("num_pending").asLong()
                + consumer.path("num_ack_pending").asLong();
    }

    /** Ends the command's pause. A pause that the owner has set at the origin goes on. */
    void resume(List<JsonNode> atOrigin) {
        Map<String, JsonNode> originals = byName(atOrigin);
        for (JsonNode there : target.consumers(stream)) {
            if (Marks.isHeld(there)) {
                JsonNode original = originals.getOrDefault(there.path("name").asText(), there);
                boolean pausedByOwner = original.path("paused").asBoolean() && !Marks.isHeld(original);
                pause(
                        target,
                        there,
                        pausedByOwner ? original.at("/config/pause_until").asText() : null);
            }
        }
    }

    private static Map<String, JsonNode> byName(List<JsonNode> consumers) {
        Map<String, JsonNode> named = new HashMap<>();
        consumers.forEach(consumer -> named.put(consumer.path("name").asText(), consumer));
        return named;
    }

    /** @param until null to resume the consumer */
    static void pause(Server server, JsonNode consumer, String until) {
        unlessGone(() -> server.api(
                "CONSUMER.PAUSE." + consumer.path("stream_name").asText() + "."
                        + consumer.path("name").asText(),
                until == null ? null : Server.object().put("pause_until", until)));
    }
}
