package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.route.ClusterView;
import io.penstock.broker.testing.TestingSide;
import io.penstock.broker.transport.ErrorText;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node answers to greetings on its route port. They name no port, so it dials nobody. */
class RouteGreetingTest {
    private static final String CONNECT = "CONNECT {\"name\":\"x\",\"cluster\":\"TEST\"}\r\n";

    @AutoClose
    private static TestingEmbeddedNodes nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = TestingEmbeddedNodes.start(1, cluster -> cluster.authTimeout(Duration.ofMinutes(1)), _ -> {});
    }

    private static String info(String id, String name, String more) {
        return "INFO {'server_id':'%s','server_name':'%s','cluster':'TEST',%s}\r\n"
                .formatted(id, name, more)
                .replace('\'', '"');
    }

    private static RawClient greet(String text) throws IOException {
        RawClient raw = new RawClient(nodes.get(0).broker().clusterAddress().getPort());
        raw.send(text);
        return raw;
    }

    private static String refusal(String text) throws IOException {
        try (RawClient raw = greet(text)) {
            return raw.line();
        }
    }

    @Test
    void refusesANatsServerItselfAndASecondConnect() throws Exception {
        assertThat(refusal(CONNECT + info("NX", "old", "'go':'go1.25','version':'2.12.0'")))
                .startsWith("-ERR 'Rejecting route, server \"old\" is nats-server 2.12.0 ");
        String own = nodes.get(0).broker().identity().id();
        assertThat(refusal(CONNECT + info(own, "x", "'host':'127.0.0.1'") + "PING\r\n"))
                .isEqualTo("-ERR '" + ErrorText.DUPLICATE_ROUTE + "'");
        assertThat(refusal(CONNECT + CONNECT)).isEqualTo("-ERR 'Unknown Protocol Operation'");
    }

    @Test
    void refusesANodeOfTheFirstReleaseAndSaysHowToUpgrade() throws Exception {
        assertThat(refusal(CONNECT + info("NX", "old", "'route_pool_size':3")))
                .contains("server \"old\" runs a release before 0.6.0: upgrade all nodes to 0.6.0 first");
    }

    @Test
    void namesTheFeaturesThatTheLastReleaseAsksFor() throws Exception {
        try (RawClient raw = greet("")) {
            assertThat(raw.info).contains("\"queue_relay\":true", "\"traces\":true", "\"leaf_origins\":true");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "restarted, 127.0.0.1, 127.0.0.1, true",
        "elsewhere, 127.0.0.1, localhost, false",
        "unknown, 0.0.0.0, 0.0.0.0, false"
    })
    void aNewIdTakesOverANameOnlyAtTheSameAddress(String name, String before, String after, boolean replaces)
            throws Exception {
        ClusterView view = nodes.get(0).broker().cluster();
        try (RawClient first = greet(CONNECT + info("N1" + name, name, "'host':'" + before + "'") + "PING\r\n")) {
            assertThat(first.line()).isEqualTo("PONG");
            try (RawClient second = greet(CONNECT + info("N2" + name, name, "'host':'" + after + "'") + "PING\r\n")) {
                assertThat(second.line())
                        .isEqualTo(replaces ? "PONG" : "-ERR 'Remote server has a duplicate name: \"" + name + "\"'");
                if (replaces) {
                    TestingSide.await(() -> view.nodes().values().stream()
                            .anyMatch(node -> node.serverId().equals("N2" + name)));
                }
            }
        }
    }
}
