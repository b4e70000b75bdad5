package io.penstock.jetstream.cluster.leadership;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.api.JsApi;
import io.penstock.jetstream.backup.Sessions;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.stream.StreamLeader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Every node hears a request; one that hears it late, once it took over, must not do again what is done. */
class LateRequestTest {
    private final TestingSimCluster nodes = new TestingSimCluster(3);

    @Test
    void whoLeadsOnlySinceARequestWasHeardLeavesItAlone() {
        nodes.create("S", "\"subjects\":[\"s.>\"]");
        nodes.publish("s.1", "x", "id");
        StreamLeader stream = nodes.stream("S");
        purge(stream.since() - 1);
        assertThat(messages()).isEqualTo(1);
        purge(stream.since());
        assertThat(messages()).isZero();
    }

    private void purge(long heard) {
        JetStreamOptions options =
                JetStreamOptions.builder(Path.of("unused"), "any").build();
        new JsApi(options, new Sessions())
                .handle(new ApiCall(
                        nodes.awaitLeader().host.account("A"),
                        "$JS.API.STREAM.PURGE.S",
                        null,
                        new byte[0],
                        new byte[0],
                        null,
                        heard));
        nodes.cluster.run(SECOND);
    }

    private int messages() {
        return nodes.api("STREAM.INFO.S", "").at("/state/messages").asInt(-1);
    }
}
