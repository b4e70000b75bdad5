package io.penstock.server.monitor;

import static io.penstock.server.monitor.TestingSource.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.Broker;
import io.penstock.broker.ServerIdentity;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages over a broker in this process. */
class PagesTest {
    private static final String CONFIGURATION = """
            server_tags: [az:a]
            accounts {
                A { users: [ {user: a, password: a} ] }
                B { users: [ {user: b, password: b} ], rate_limits { messages: 5000, connects: 70 } }
            }
            """;

    /** A publishes more messages and gets more bytes; B gets more messages and publishes more bytes. */
    private static final String OF_A = "SUB x 1\r\nPUB x 7\r\n1234567\r\n" + "PUB none 0\r\n\r\n".repeat(3);

    private static final String OF_B = "SUB y.* 1\r\nSUB y.z 2\r\nPUB y.z 1\r\n1\r\nPUB none 9\r\n123456789\r\n";

    @TempDir
    private Path directory;

    @AutoClose
    private TestingSource source;

    private Broker broker;
    private Pages pages;

    @BeforeEach
    void start() throws Exception {
        source = new TestingSource(directory, "test", CONFIGURATION);
        broker = source.broker();
        pages = new Pages(source);
    }

    private JsonNode page(String name, Map<String, String> query) throws PageException {
        return pages.page(name).answer(new HttpQuery(query::get));
    }

    @Test
    void showsTheServer() throws Exception {
        try (Socket client = source.connect("a", "PUB x 5\r\nhello\r\n")) {
            JsonNode varz = page("varz", Map.of());

            assertThat(client.isConnected()).isTrue();
            assertThat(varz.get("server_name").asText()).isEqualTo("test");
            assertThat(varz.get("version").asText()).isEqualTo(ServerIdentity.PROTOCOL_VERSION);
            assertThat(varz.get("penstock_version").asText()).isEqualTo("1.2.3");
            assertThat(varz.get("port").asInt())
                    .isEqualTo(broker.clientAddress().getPort());
            assertThat(varz.get("auth_required").asBoolean()).isTrue();
            assertThat(varz.get("connections").asInt()).isEqualTo(1);
            assertThat(varz.get("in_msgs").asLong()).isEqualTo(1);
            assertThat(varz.get("in_bytes").asLong()).isEqualTo(5);
            assertThat(varz.get("tags").get(0).asText()).isEqualTo("az:a");
            assertThat(varz.get("http_req_stats").get("/varz").asLong()).isEqualTo(3);
        }
    }

    @Test
    void listsConnectionsOfOneAccountOnly() throws Exception {
        try (Socket first = source.connect("a", "SUB foo 1\r\nSUB bar q 2\r\n");
                Socket second = source.connect("b", "")) {
            JsonNode all = page("connz", Map.of("sort", "subs"));
            JsonNode one = page("connz", Map.of("acc", "A", "auth", "1", "subs", "detail"));

            assertThat(first.isConnected() && second.isConnected()).isTrue();
            assertThat(all.get("total").asInt()).isEqualTo(2);
            assertThat(all.get("connections").get(0).get("name").asText()).isEqualTo("of a");
            assertThat(one.get("total").asInt()).isEqualTo(1);
            JsonNode connection = one.get("connections").get(0);
            assertThat(connection.get("authorized_user").asText()).isEqualTo("a");
            assertThat(connection.get("account").asText()).isEqualTo("A");
            assertThat(connection.get("subscriptions_list_detail")).hasSize(2);
        }
    }

    @Test
    void remembersClosedConnections() throws Exception {
        source.connect("a", "").close();

        Awaitility.await()
                .until(() ->
                        page("connz", Map.of("state", "closed")).get("total").asInt() == 1);
        JsonNode closed = page("connz", Map.of("state", "closed", "sort", "stop"))
                .get("connections")
                .get(0);
        assertThat(closed.get("reason").asText()).isEqualTo("Client Closed");
        assertThat(closed.has("stop")).isTrue();
    }

    @Test
    void findsSubscriptionsThatMatchASubject() throws Exception {
        try (Socket client = source.connect("a", "SUB foo.* 1\r\nSUB bar 2\r\n")) {
            JsonNode matching = page("subsz", Map.of("acc", "A", "test", "foo.x", "subs", "1"));

            assertThat(client.isConnected()).isTrue();
            assertThat(matching.get("total").asInt()).isEqualTo(1);
            assertThat(matching.get("subscriptions_list").get(0).get("subject").asText())
                    .isEqualTo("foo.*");
        }
        assertThatThrownBy(() -> page("subsz", Map.of("acc", "Z"))).hasMessage("Account Z does not exist");
        assertThatThrownBy(() -> page("subsz", Map.of("test", "a..b"))).hasMessageContaining("invalid test subject");
    }

    @Test
    void saysThatJetStreamIsOff() throws Exception {
        assertThat(page("jsz", Map.of()).get("disabled").asBoolean()).isTrue();
        assertThat(pages.health().answer(new HttpQuery(name -> null)).code()).isEqualTo(200);
    }

    @Test
    void isAliveButNotHealthyBeforeTheListenersAreOpen() throws Exception {
        source.ready = false;

        Healthz.Health health = new Healthz(source).answer(new HttpQuery(name -> null));

        assertThat(health.code()).isEqualTo(503);
        assertThat(health.body().get("status").asText()).isEqualTo("unavailable");
        Map<String, String> alive = Map.of("js-server-only", "true");
        assertThat(new Healthz(source).answer(new HttpQuery(alive::get)).code())
                .as("but alive")
                .isEqualTo(200);
    }

    @Test
    void writesMetrics() throws Exception {
        try (Socket client = source.connect("a", "PUB x 5\r\nhello\r\n")) {
            String metrics = Metrics.of(source);

            assertThat(client.isConnected()).isTrue();
            assertThat(metrics)
                    .contains("penstock_connections 1\n")
                    .contains("penstock_account_received_messages_total{account=\"A\"} 1\n")
                    .endsWith("# EOF\n");
        }
    }

    @Test
    void showsWhatAnAccountHoldsOfTheMemoryBudgets() throws Exception {
        try (Socket _ = source.connect("a", "SUB x 1\r\n")) {
            assertThat(Metrics.of(source))
                    .contains("penstock_memory_budget_bytes{budget=\"input\"} "
                            + broker.options().maxInputMemory())
                    .contains("penstock_memory_refusals_total{budget=\"subscriptions\"} 0\n")
                    .containsPattern("penstock_account_memory_bytes\\{account=\"A\",budget=\"subscriptions\"} [1-9]");
        }
    }

    @Test
    void sortsFiltersAndPagesConnections() throws Exception {
        try (Socket _ = source.connect("a", OF_A);
                Socket _ = source.connect("b", OF_B)) {
            JsonNode second = source.page("connz", "user=b&subs=1").at("/connections/0");
            Map<String, String> expected = Map.ofEntries(
                    Map.entry("sort=subs", "b a"),
                    Map.entry("sort=msgs_to", "b a"),
                    Map.entry("sort=msgs_from", "a b"),
                    Map.entry("sort=bytes_to", "a b"),
                    Map.entry("sort=bytes_from", "b a"),
                    Map.entry("limit=1", "a"),
                    Map.entry("offset=1", "b"),
                    Map.entry("offset=3", ""),
                    Map.entry("user=a", "a"),
                    Map.entry("cid=" + second.get("cid"), "b"),
                    Map.entry("acc=B&filter_subject=y.q", "b"),
                    Map.entry("acc=A&filter_subject=y.q", ""),
                    Map.entry("mqtt_client=of a", ""),
                    Map.entry("state=closed", ""));

            for (Map.Entry<String, String> one : expected.entrySet()) {
                JsonNode page = source.page("connz", "auth=1&" + one.getKey());
                assertThat(String.join(" ", page.findValuesAsText("authorized_user")))
                        .as(one.getKey())
                        .isEqualTo(one.getValue());
            }
            assertThat(valuesOf(second, "in_msgs in_bytes out_msgs out_bytes subscriptions account"))
                    .isEqualTo("2 10 2 2 2 B");
            assertThat(second.get("subscriptions_list")).map(JsonNode::asText).containsOnly("y.*", "y.z");
            JsonNode plain = source.page("connz", "limit=1");
            assertThat(valuesOf(plain, "num_connections total offset limit")).isEqualTo("1 2 0 1");
            assertThat(valuesOf(plain.at("/connections/0"), "in_msgs in_bytes out_msgs out_bytes"))
                    .isEqualTo("4 7 1 7");
            assertThat(plain.toString()).doesNotContain("authorized_user", "subscriptions_list");
        }
        assertThatThrownBy(() -> source.page("connz", "sort=reason")).hasMessageContaining("only valid on closed");
        assertThatThrownBy(() -> source.page("connz", "filter_subject=x")).hasMessageContaining("with account");
    }

    @Test
    void countsTrafficForTheServerAndForEachAccount() throws Exception {
        try (Socket _ = source.connect("a", OF_A);
                Socket _ = source.connect("b", OF_B)) {
            assertThat(valuesOf(
                            source.page("varz", ""), "in_client_msgs in_client_bytes out_client_msgs out_client_bytes"))
                    .isEqualTo("6 17 3 9");
            assertThat(source.samples())
                    .contains(
                            "connections_accepted_total 2",
                            "mqtt_connections 0",
                            "cluster_nodes 1",
                            "received_messages_total 6",
                            "received_bytes_total 17",
                            "sent_messages_total 3",
                            "sent_bytes_total 9",
                            "account_received_messages_total{account=\"A\"} 4",
                            "account_received_bytes_total{account=\"B\"} 10",
                            "account_sent_messages_total{account=\"A\"} 1",
                            "account_sent_bytes_total{account=\"B\"} 2",
                            "account_unrouted_messages_total{account=\"A\"} 3",
                            "account_connections{account=\"B\"} 1",
                            "account_rate_limit{account=\"B\",rate=\"messages\"} 5000",
                            "account_rate_limited_total{account=\"B\",rate=\"messages\"} 0",
                            "account_refused_connects_total{account=\"B\"} 0")
                    .noneMatch(sample -> sample.matches("account_(rate|refused).*(\"A\"|\"bytes\").*"));
        }
    }

    @Test
    void showsAnIdleAccountOnlyOnRequest() throws Exception {
        try (Socket _ = source.connect("a", "")) {
            assertThat(source.page("accstatz", "").findValuesAsText("acc"))
                    .contains("A")
                    .doesNotContain("B");
            assertThat(source.page("accstatz", "unused=1").findValuesAsText("acc"))
                    .contains("A", "B");
            assertThat(source.page("accountz", "acc=B").findValuesAsText("account_name"))
                    .containsExactly("B");
        }
    }

    @Test
    void showsTheSettingsInTheUnitsOfNatsServer() throws Exception {
        try (TestingSource other = new TestingSource(directory, "other", """
                max_connections: 1, max_subscriptions: 2, ping_interval: "3s", ping_max: 4, max_control_line: 500
                max_payload: 600, max_pending: 700, write_deadline: "8s", http_base_path: m
                authorization { token: hush, timeout: 9 }
                websocket { listen: "127.0.0.1:-1", no_tls: true, handshake_timeout: 1, authorization { timeout: 7 } }
                """)) {
            JsonNode varz = other.page("varz", "");

            assertThat(valuesOf(varz, "max_connections max_subscriptions ping_interval ping_max max_control_line"))
                    .isEqualTo("1 2 3000000000 4 500");
            assertThat(valuesOf(
                            varz, "max_payload max_pending write_deadline auth_timeout http_base_path auth_required"))
                    .isEqualTo("600 700 8000000000 9.0 /m true");
            assertThat(valuesOf(varz.get("websocket"), "no_tls handshake_timeout auth_timeout"))
                    .isEqualTo("true 1000000000 7.0");
            assertThat(varz.toString()).doesNotContain("hush", "tls_required");
        }
    }
}
