package io.penstock.movein;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.NUID;
import io.nats.client.api.ServerInfo;
import io.penstock.movein.plan.Side;
import io.penstock.movein.plan.StreamConfigs;
import io.penstock.movein.plan.StreamMove;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.RefusedException;
import io.penstock.movein.server.Server;
import io.penstock.protocol.jetstream.JsError;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Asks the servers what a plan needs. It changes nothing. */
final class Survey {
    private static final Duration ACCOUNT_PATIENCE = Duration.ofSeconds(5);

    private Survey() {}

    static Side of(Server server, boolean withConsumers) {
        ServerInfo info = server.nats().getServerInfo();
        if (!info.isJetStreamAvailable()
                && Objects.toString(info.getCluster(), "").isEmpty()) {
            throw new MoveException("the " + server.role() + " does not run JetStream");
        }
        JsonNode usage = server.api("INFO", null);
        List<JsonNode> streams = server.streams();
        Map<String, List<JsonNode>> consumers = new HashMap<>();
        for (JsonNode stream : streams) {
            if (withConsumers && stream.at("/state/consumer_count").asLong() > 0) {
                consumers.put(StreamConfigs.name(stream), server.consumers(StreamConfigs.name(stream)));
            }
        }
        JsonNode user = Server.parse(server.request("$SYS.REQ.USER.INFO", null, new byte[0], ACCOUNT_PATIENCE));
        return new Side(
                info.getVersion(),
                user.at("/data/account").asText(""),
                !Objects.toString(info.getCluster(), "").isEmpty(),
                info.getMaxPayload(),
                usage,
                streams,
                consumers);
    }

    /** Why the target would refuse a stream's configuration. It judges an update before it finds that the stream does not exist. */
    static Optional<String> refusal(Server target, StreamMove move) {
        String unused = "MOVE_IN_CHECK_" + NUID.nextGlobal();
        ObjectNode config =
                StreamConfigs.atTarget(move.origin(), move.replicas()).put("name", unused);
        try {
            target.api("STREAM.UPDATE." + unused, config);
            return Optional.empty();
        } catch (RefusedException e) {
            return e.is(JsError.STREAM_NOT_FOUND)
                    ? Optional.empty()
                    : Optional.of(move.name() + ": the target does not accept its configuration: " + e.description());
        }
    }
}
