package io.penstock.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.ChaosNode;
import io.penstock.chaos.host.Client;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Features that an earlier release cannot replicate are refused until the last node is upgraded, and accepted then. */
public final class NewFeatures {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final int UNAVAILABLE = 503;
    private static final int WORKERS_VERSION = 10;
    private static final Pattern NODE_VERSION = Pattern.compile("(?m)^penstock_node_version\\S* (\\d+)");

    private static final List<String> OF_STREAMS = List.of(
            "'mirror':{'name':'X'}",
            "'sources':[{'name':'X'}]",
            "'allow_msg_counter':true",
            "'allow_msg_schedules':true");
    private static final List<String> OF_CONSUMERS = List.of(
            "'ack_policy':'flow_control','deliver_subject':'nobody'",
            "'ack_policy':'explicit','priority_policy':'overflow','priority_groups':['g']",
            "'ack_policy':'explicit','metadata':{'penstock.dead_letter_subject':'dead'}",
            "'ack_policy':'explicit','metadata':{'penstock.key_token':'1'}");
    private static final List<String> OF_WORKERS = List.of(
            "'ack_policy':'explicit','metadata':{'penstock.hold':'15m'}",
            "'ack_policy':'explicit','metadata':{'penstock.nak_delay':'1s 10s'}");

    private final List<String> missingOfStreams = new ArrayList<>();
    private final List<String> missingOfConsumers = new ArrayList<>();
    private final ChaosCluster cluster;
    private final Violations violations;

    public NewFeatures(ChaosCluster cluster, Violations violations) {
        this.cluster = cluster;
        this.violations = violations;
    }

    /** Notes the features that the running release lacks. */
    public void findMissing() {
        // Older releases accept the workers' settings as plain metadata, so only the version tells.
        Matcher version = NODE_VERSION.matcher(cluster.nodes().getFirst().get("/metrics"));
        if (!version.find() || Integer.parseInt(version.group(1)) < WORKERS_VERSION) {
            missingOfConsumers.addAll(OF_WORKERS);
        }
        try (Client client = cluster.connect("app")) {
            if (refuses(createStream(client.nats(), "NEW_0", OF_STREAMS.getFirst()))) {
                missingOfStreams.addAll(OF_STREAMS);
                missingOfConsumers.addAll(OF_CONSUMERS);
            }
        }
    }

    /**
     * Asks for each feature, with an upgraded node as the leader of the metadata and of the consumers' stream.
     *
     * @param last whether no node of the earlier release is left
     */
    public void check(ChaosNode upgraded, boolean last) {
        String stream = "ON_" + upgraded.name();
        try (Client client = cluster.connect("app");
                Client system = cluster.connect("sys")) {
            Connection nats = client.nats();
            leadMetadata(system.nats(), upgraded);
            String placement = "'placement':{'tags':['%s']}".formatted(upgraded.zone());
            expect(true, "a plain stream", () -> createStream(nats, stream, placement));
            for (String feature : missingOfStreams) {
                expect(last, feature, () -> createStream(nats, "NEW_" + OF_STREAMS.indexOf(feature), feature));
            }
            for (String feature : missingOfConsumers) {
                String name = "c" + missingOfConsumers.indexOf(feature);
                String body = "{'stream_name':'%s','config':{'durable_name':'%s',%s}}".formatted(stream, name, feature);
                expect(last, feature, () -> ask(nats, "CONSUMER.CREATE." + stream + "." + name, body));
            }
            // Its node may be restarted again, and a stream with one replica would then be away.
            ask(nats, "STREAM.DELETE." + stream, "");
        }
    }

    private void leadMetadata(Connection system, ChaosNode node) {
        Duration led = ChaosCluster.await(LIMIT, () -> {
            if (Api.parse(node.get("/jsz")).at("/meta_cluster/leader").asText().equals(node.name())) {
                return true;
            }
            ask(system, "META.LEADER.STEPDOWN", "{'placement':{'preferred':'%s'}}".formatted(node.name()));
            return false;
        });
        if (led == null) {
            violations.stuck(node.name() + " does not become the leader of the metadata");
        }
    }

    /** Repeats a request that should succeed, since the cluster notes the last upgrade a moment later. */
    private void expect(boolean accepted, String feature, Supplier<JsonNode> request) {
        JsonNode[] answer = new JsonNode[1];
        ChaosCluster.await(LIMIT, () -> {
            answer[0] = request.get();
            return answer[0].has("config") || (!accepted && refuses(answer[0]));
        });
        if (accepted ? !answer[0].has("config") : !refuses(answer[0])) {
            violations.add(
                    "upgrade", "%s should be %s: %s".formatted(feature, accepted ? "accepted" : "refused", answer[0]));
        }
    }

    private static boolean refuses(JsonNode answer) {
        return answer.has("error") && answer.at("/error/code").asInt() != UNAVAILABLE;
    }

    private static JsonNode createStream(Connection nats, String name, String settings) {
        return ask(nats, "STREAM.CREATE." + name, "{'name':'%s',%s}".formatted(name, settings));
    }

    private static JsonNode ask(Connection nats, String subject, String body) {
        return Api.ask(nats, subject, body.replace('\'', '"'), PATIENCE);
    }
}
