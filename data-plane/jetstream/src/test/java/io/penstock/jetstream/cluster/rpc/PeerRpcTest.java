package io.penstock.jetstream.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.TestingCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Requests between a node of this release and others. */
class PeerRpcTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final PeerRequest.AccountUsage NEW = new PeerRequest.AccountUsage("A");

    private final TestingCluster cluster = new TestingCluster(1, "n1", "n2");
    private final List<String> handled = new ArrayList<>();
    private final List<Object> outcomes = new ArrayList<>();
    private final PeerRpc n1 = serve("n1");

    PeerRpcTest() {
        cluster.loss(0);
        serve("n2");
    }

    private PeerRpc serve(String node) {
        PeerRpc rpc = new PeerRpc(node, cluster.links(node), cluster.loop(node), Runnable::run);
        rpc.onRequest(PeerRequest.AccountUsage.class, (peer, request, reply) -> {
            handled.add(node);
            reply.accept(new PeerRequest.AccountUsageReply(Map.of()));
        });
        rpc.onRequest(
                PeerRequest.Member.class,
                (peer, request, reply) -> reply.accept(new PeerRequest.MemberReply(true, null, null, null)));
        rpc.serve(() -> {});
        return rpc;
    }

    private Object ask(String peer, PeerRequest<?> request) {
        cluster.loop("n1")
                .execute(() -> n1.ask(
                        peer,
                        request,
                        TIMEOUT,
                        (reply, failure) -> outcomes.add(reply != null ? reply : failure.getMessage())));
        cluster.run(2 * SECOND);
        return outcomes.removeFirst();
    }

    private Object askRaw(String json) {
        var _ = cluster.links("n1")
                .request("n2", "metadata", json.getBytes(StandardCharsets.UTF_8), TIMEOUT)
                .whenComplete((reply, failure) -> outcomes.add(failure == null ? "answered" : failure.getMessage()));
        cluster.run(2 * SECOND);
        return outcomes.removeFirst();
    }

    @Test
    void aPeerOfThisReleaseAndTheNodeItselfAnswerANewRequest() {
        assertThat(ask("n2", NEW)).isEqualTo(new PeerRequest.AccountUsageReply(Map.of()));
        assertThat(ask("n1", NEW)).isEqualTo(new PeerRequest.AccountUsageReply(Map.of()));
        assertThat(handled).containsExactly("n2", "n1");
    }

    @Test
    void saysWhyItCannotReadARequest() {
        assertThat(askRaw("{\"ask\":\"later\"}")).asString().contains("nobody answers later");
        assertThat(askRaw("{\"ask\":\"hello\"}")).asString().contains("nobody answers hello");
        assertThat(askRaw("{\"ask\":\"member?\",\"group\":[]}")).asString().contains("not a request");
    }
}
