package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.AccountLimits;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client of a cluster is told when its first connection is refused. */
class RefusedClientsTest {
    private static final String FULL = "-ERR 'maximum account active connections exceeded'";

    @AutoClose
    private static TestingEmbeddedNodes nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = TestingEmbeddedNodes.start(
                2,
                UnaryOperator.identity(),
                broker -> broker.accounts().getOrCreate("A").updateLimits(new AccountLimits(0, 0, -1, -1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nats.js", "nats.ws"})
    void natsJsForgetsTheOtherNodesBeforeTheError(String language) throws Exception {
        assertThat(refusal(language, "\"user\":\"a\"").lines())
                .satisfiesExactly(
                        info -> assertThat(info).startsWith("INFO ").doesNotContain("connect_urls"),
                        error -> assertThat(error).isEqualTo(FULL));
    }

    @Test
    void otherLibrariesGetOnlyTheError() throws Exception {
        assertThat(refusal("go", "\"user\":\"a\"")).isEqualTo(FULL + "\r\n");
    }

    @Test
    void anAuthorizationViolationComesAlone() throws Exception {
        assertThat(refusal("nats.js", "\"user\":\"nobody\"")).isEqualTo("-ERR 'Authorization Violation'\r\n");
    }

    private static String refusal(String language, String fields) throws Exception {
        int port = nodes.get(0).broker().clientAddress().getPort();
        try (RawClient client = RawClient.connect(port, "\"lang\":\"" + language + "\"," + fields)) {
            assertThat(client.info).contains("connect_urls");
            return client.untilClosed();
        }
    }
}
