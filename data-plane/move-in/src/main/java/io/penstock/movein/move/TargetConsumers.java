package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.movein.plan.ConsumerMove;
import io.penstock.movein.plan.Marks;
import io.penstock.movein.server.Server;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Starts a stream's consumers at the target. Each stays paused until its position is set, which tells a later run what is left. */
final class TargetConsumers {
    private final Server target;
    private final String stream;

    TargetConsumers(Server target, String stream) {
        this.target = target;
        this.stream = stream;
    }

    /** Makes the consumers at their ack floors. One that is at work at the target already is left alone. */
    void recreate(List<JsonNode> atOrigin) {
        Map<String, JsonNode> existing = target.consumers(stream).stream()
                .collect(Collectors.toMap(consumer -> consumer.path("name").asText(), consumer -> consumer));
        for (JsonNode consumer : atOrigin) {
            String name = consumer.path("name").asText();
            JsonNode there = existing.get(name);
            if (there != null && !Marks.isHeld(there)) {
                continue;
            }
            ConsumerMove move = ConsumerMove.of(consumer);
            if (there == null) {
                ObjectNode request = Server.object().put("stream_name", stream);
                target.api("CONSUMER.CREATE." + stream + "." + name, request.set("config", move.config()));
            }
            if (move.resetTo() > 0) {
                target.api(
                        "CONSUMER.RESET." + stream + "." + name, Server.object().put("seq", move.resetTo()));
            }
            boolean pausedByOwner = consumer.path("paused").asBoolean() && !Marks.isHeld(consumer);
            pause(
                    target,
                    consumer,
                    pausedByOwner ? consumer.at("/config/pause_until").asText() : null);
        }
    }

    /** Resumes the consumers that a backup has brought along. */
    void resume() {
        target.consumers(stream).stream().filter(Marks::isHeld).forEach(consumer -> pause(target, consumer, null));
    }

    /** @param until null to resume the consumer */
    static void pause(Server server, JsonNode consumer, String until) {
        server.api(
                "CONSUMER.PAUSE." + consumer.path("stream_name").asText() + "."
                        + consumer.path("name").asText(),
                until == null ? null : Server.object().put("pause_until", until));
    }
}
