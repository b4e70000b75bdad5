package io.penstock.server.monitor;

import static io.penstock.server.monitor.TestingSource.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages and metrics of routes, leaf links and gateways, between two brokers in this process. */
class LinkPagesTest {
    private static final String ACCOUNTS = """
            no_system_account: true
            accounts { A { users: [{user: a, password: a}] }, B {} }
            """;
    private static final String LISTEN = "listen: \"127.0.0.1:-1\", authorization { timeout: 30 }";
    private static final String SUBSCRIBE = "SUB x 1\r\nSUB y q 2\r\n";
    private static final String PUBLISH = "PUB x 3\r\nabc\r\nPUB x 2\r\nde\r\n";
    private static final String TRAFFIC = "in_msgs in_bytes out_msgs out_bytes";

    @TempDir
    private Path directory;

    @AutoClose
    private TestingSource near;

    @AutoClose
    private TestingSource far;

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(assertion);
    }

    private static JsonNode routeOfA(TestingSource source, String query) throws PageException {
        JsonNode routes = source.page("routez", query).get("routes");
        assertThat(routes.findValuesAsText("account")).contains("A");
        return routes.valueStream()
                .filter(route -> route.path("account").asText().equals("A"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void showsRoutes() throws Exception {
        String cluster = ACCOUNTS + "cluster { name: c, pool_size: 1, accounts: [A], " + LISTEN + ", %s }";
        near = new TestingSource(directory, "near", cluster.formatted("permissions { export { deny: hidden } }"));
        String address = "127.0.0.1:" + near.broker().clusterAddress().getPort();
        far = new TestingSource(directory, "far", cluster.formatted("routes: [\"nats://" + address + "\"]"));

        try (Socket _ = far.connect("a", SUBSCRIBE)) {
            eventually(() -> assertThat(routeOfA(near, "subs=1").path("subscriptions_list"))
                    .map(JsonNode::asText)
                    .contains("x", "y"));
            assertThat(routeOfA(near, "subs=detail").findValuesAsText("sid")).contains("A x", "A y q");
            near.connect("a", PUBLISH).close();

            eventually(() -> assertThat(valuesOf(routeOfA(far, ""), TRAFFIC)).isEqualTo("2 5 0 0"));
            eventually(() -> assertThat(valuesOf(routeOfA(near, ""), TRAFFIC)).isEqualTo("0 0 2 5"));
        }
        assertThat(valuesOf(routeOfA(far, ""), "remote_id remote_name did_solicit is_configured"))
                .isEqualTo("Nnear near true true");
        assertThat(near.page("routez", "").at("/export/deny/0").asText()).isEqualTo("hidden");
        assertThat(far.page("varz", "").at("/cluster/urls/0").asText()).isEqualTo(address);
        assertThat(near.samples())
                .contains("cluster_nodes 2", "route_sent_messages_total 2", "route_sent_bytes_total 5");
        assertThat(far.samples()).contains("route_received_messages_total 2", "route_received_bytes_total 5");
    }

    private static JsonNode leaf(TestingSource source) throws PageException {
        return source.page("leafz", "acc=A&subs=1").at("/leafs/0");
    }

    @Test
    void showsLeafLinks() throws Exception {
        near = new TestingSource(directory, "near", ACCOUNTS + "leafnodes { " + LISTEN + " }");
        String address = "127.0.0.1:" + near.broker().leaves().address().getPort();
        far = new TestingSource(directory, "far", ACCOUNTS + """
                leafnodes { remotes: [{ url: "nats://a:a@%s", account: A, deny_imports: i, deny_exports: e }] }
                """.formatted(address));

        try (Socket _ = far.connect("a", SUBSCRIBE)) {
            eventually(() -> assertThat(leaf(near).path("subscriptions_list"))
                    .map(JsonNode::asText)
                    .contains("x", "y"));
            near.connect("a", PUBLISH).close();

            eventually(() -> assertThat(valuesOf(leaf(far), TRAFFIC)).isEqualTo("2 5 0 0"));
            eventually(() -> assertThat(valuesOf(leaf(near), TRAFFIC)).isEqualTo("0 0 2 5"));
        }
        assertThat(valuesOf(leaf(near), "name is_spoke account user")).isEqualTo("far false A a");
        assertThat(valuesOf(leaf(far), "name is_spoke")).isEqualTo("near true");
        assertThat(valuesOf(near.page("leafz", "acc=B"), "leafnodes")).isEqualTo("0");
        assertThat(near.page("leafz", "").toString())
                .contains("\"leafnodes\":1")
                .doesNotContain("subscriptions_list");
        JsonNode remote = far.page("varz", "").at("/leaf/remotes/0");
        assertThat(remote.get("deny")).hasToString("{\"exports\":[\"e\"],\"imports\":[\"i\"]}");
        assertThat(remote.get("urls")).map(JsonNode::asText).containsExactly(address);
        assertThat(near.samples()).contains("leaf_links 1", "leaf_sent_messages_total 2", "leaf_sent_bytes_total 5");
        assertThat(far.samples()).contains("leaf_received_messages_total 2", "leaf_received_bytes_total 5");
    }

    private JsonNode toFar(String query) throws PageException {
        return near.page("gatewayz", query).at("/outbound_gateways/far");
    }

    @Test
    void showsGateways() throws Exception {
        far = new TestingSource(directory, "far", ACCOUNTS + "gateway { name: far, " + LISTEN + " }");
        near = new TestingSource(
                directory,
                "near",
                ACCOUNTS
                        + """
                gateway { name: near, %s, gateways: [{ name: far, url: "nats://127.0.0.1:%d" }] }
                """.formatted(LISTEN, far.broker().regions().address().getPort()));

        try (Socket _ = far.connect("a", SUBSCRIBE)) {
            eventually(() -> assertThat(toFar("acc_name=A&subs=1").at("/accounts/0/subscriptions_list"))
                    .map(JsonNode::asText)
                    .contains("x", "y"));
            assertThat(toFar("acc_name=A&subs=detail").findValuesAsText("qgroup"))
                    .containsExactly("q");
            assertThat(toFar("acc_name=A").get("accounts"))
                    .map(account -> valuesOf(account, "name num_queue_subs"))
                    .containsExactly("A 1");
            eventually(() -> assertThat(near.samples()).contains("gateway_connected{region=\"far\"} 1"));
            near.connect("a", PUBLISH).close();

            eventually(() -> assertThat(far.samples())
                    .contains("gateway_received_messages_total 2", "gateway_received_bytes_total 5"));
            eventually(() ->
                    assertThat(valuesOf(toFar("").get("connection"), TRAFFIC)).isEqualTo("0 0 2 5"));
        }
        assertThat(valuesOf(far.page("gatewayz", "").at("/inbound_gateways/near/0/connection"), "name " + TRAFFIC))
                .isEqualTo("Nnear 2 5 0 0");
        assertThat(valuesOf(toFar("gw_name=far"), "configured")).isEqualTo("true");
        assertThat(toFar("gw_name=other").isMissingNode()).isTrue();
        assertThat(toFar("").has("accounts")).isFalse();
        assertThat(valuesOf(near.page("varz", "").get("gateway"), "name port auth_timeout"))
                .isEqualTo("near " + near.broker().regions().address().getPort() + " 30.0");
        assertThat(near.samples()).contains("gateway_sent_messages_total 2", "gateway_sent_bytes_total 5");
    }
}
