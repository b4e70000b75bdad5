package io.penstock.controlplane.tenants.plan;

import static io.penstock.controlplane.PlanTest.createAccount;
import static io.penstock.controlplane.PlanTest.succeeded;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.AuthHandler;
import io.nats.client.Nats;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Registry;
import io.penstock.controlplane.testing.Tenant;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Finds out how much of a limit a tenant can have, by asking the real node or the API for more until one refuses. */
final class LimitProbes implements Closeable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ARCHIVE_TAG = "penstock.archive_bytes:";

    private final Tenant tenant;
    private final AuthHandler user;
    private final List<Wire> open = new ArrayList<>();
    private String exporter;
    private int made;

    LimitProbes(Tenant tenant) {
        this.tenant = tenant;
        Answer issued = tenant.api()
                .post(tenant.accountPath() + "/credentials", Map.of("name", "probe"), "Idempotency-Key", "probe");
        user = Nats.staticCredentials(succeeded(issued).text("creds").getBytes(UTF_8));
    }

    /** The probes count in this unit. */
    static long unit(String name) {
        return switch (name) {
            case "storage_bytes", "memory_bytes", "archive_bytes" -> 1 << 20;
            default -> name.contains("bytes") ? 1 << 16 : 1;
        };
    }

    /** Whether what the tenant has made stays under a lower limit. */
    static boolean stays(Limit limit) {
        return switch (limit) {
            case SUBSCRIPTIONS, PAYLOAD_BYTES, MAX_ACK_PENDING, ARCHIVE_BYTES, CONNECTIONS, LEAF_NODES -> false;
            case ACCOUNTS, PROJECTS, MEMBERS, CONNECTORS, SCHEMA_VERSIONS, IMPORTS, EXPORTS -> true;
            case STREAMS, CONSUMERS, STORAGE_BYTES, MEMORY_BYTES -> true;
        };
    }

    /** Creates what the probe of this limit builds on. */
    void prepare(Limit limit) {
        switch (limit) {
            case ACCOUNTS, PROJECTS, MEMBERS -> made = 1;
            case CONSUMERS, CONNECTORS, MAX_ACK_PENDING ->
                succeeded(post(tenant.accountPath() + "/streams", Map.of("name", "S", "subjects", List.of("s.>"))));
            case IMPORTS -> {
                exporter =
                        succeeded(createAccount(tenant, "exporter", Map.of())).text("id");
                RealClient.until(tenant.api(), "/v1/accounts/" + exporter, "sync.state", "synced");
                succeeded(post(
                        "/v1/accounts/" + exporter + "/exports",
                        Map.of("name", "open", "subject", "open.>", "type", "stream", "token_required", false)));
            }
            default -> {}
        }
    }

    /** How many units the tenant can have now, if it asks for {@code wanted}. */
    int reach(Limit limit, int wanted) throws IOException {
        if (!stays(limit)) {
            hangUp();
            made = 0;
        }
        while (made < wanted && grants(limit, made + 1)) {
            made++;
        }
        return made;
    }

    private boolean grants(Limit limit, int nth) throws IOException {
        String name = "n" + nth;
        String account = tenant.accountPath();
        long amount = nth * unit(limit.code());
        return switch (limit) {
            case ACCOUNTS -> granted(createAccount(tenant, name, Map.of()), limit);
            case PROJECTS -> granted(post("/v1/orgs/" + tenant.org() + "/projects", Map.of("name", name)), limit);
            case MEMBERS ->
                granted(
                        post(
                                "/v1/orgs/" + tenant.org() + "/invitations",
                                Map.of("email", UUID.randomUUID() + "@members.test", "role", "viewer")),
                        limit);
            case CONNECTORS -> granted(post(account + "/connectors", connector(name)), limit);
            case SCHEMA_VERSIONS -> granted(new Registry(tenant).register(name, Registry.avro(name)), limit);
            case EXPORTS ->
                granted(post(account + "/exports", Map.of("name", name, "subject", name, "type", "stream")), limit);
            case IMPORTS -> granted(post(account + "/imports", imported(name)), limit);
            case STREAMS -> creates("STREAM.CREATE." + name, Map.of("name", name), 10027);
            case STORAGE_BYTES ->
                creates("STREAM.CREATE." + name, Map.of("name", name, "max_bytes", amount / nth), 10047);
            case MEMORY_BYTES ->
                creates(
                        "STREAM.CREATE." + name,
                        Map.of("name", name, "max_bytes", amount / nth, "storage", "memory"),
                        10028);
            case CONSUMERS -> creates("CONSUMER.CREATE.S." + name, consumer(name, 1), 10026);
            case MAX_ACK_PENDING -> delivers(nth);
            case ARCHIVE_BYTES -> archiveLimit() >= amount;
            case CONNECTIONS -> connect().accepts("");
            case LEAF_NODES -> dial(RealBrokerResource.leafPort()).login().accepts("");
            case SUBSCRIPTIONS -> (nth == 1 ? connect() : open.getLast()).accepts("SUB a " + nth + "\r\n");
            case PAYLOAD_BYTES -> connect().accepts(publish("a", "", "x".repeat((int) amount)));
        };
    }

    /** Exceeds the rate, and returns the limit that the node then names. A node names each rate only now and then. */
    long rate(String name) throws IOException {
        Wire listener = connect();
        assertThat(listener.accepts("SUB $PENSTOCK.ADVISORY.RATE_LIMITED 1\r\n"))
                .isTrue();
        String large = publish("a", "", "x".repeat((int) unit("bytes"))).repeat(40);
        switch (name) {
            case "messages_per_second" -> connect().send(publish("a", "", "").repeat(100));
            case "api_calls_per_second" ->
                connect().send(publish("$JS.API.INFO", "r", "").repeat(100));
            case "bytes_per_second" -> connect().sendInBackground(large);
            case "egress_bytes_per_second" -> {
                Wire reader = connect();
                assertThat(reader.accepts("SUB a 1\r\n")).isTrue();
                Thread.startVirtualThread(reader::drain);
                connect().sendInBackground(large);
            }
            case "connects_per_second" -> {
                List<Wire> waiting = new ArrayList<>();
                while (waiting.size() < 40) {
                    waiting.add(dial(RealBrokerResource.nodePort()));
                }
                waiting.forEach(Wire::login);
            }
            default -> throw new AssertionError("no probe exceeds " + name);
        }
        JsonNode advisory = JSON.readTree(listener.message());
        assertThat(advisory.path("rate").asText() + "_per_second").isEqualTo(name);
        return advisory.path("limit").asLong();
    }

    /** Whether the node lets a stream use the archive. */
    boolean archives(String name) throws IOException {
        return creates(
                "STREAM.CREATE." + name,
                Map.of("name", name, "metadata", Map.of("penstock.archive_after", "1h")),
                10052);
    }

    /** Filling an archive takes whole blocks, so this reads the limit from the claims that the node has stored. */
    private long archiveLimit() throws IOException {
        String key = tenant.api().get(tenant.accountPath()).text("public_key");
        try {
            return JwtDecoder.decodeAccount(RealBrokerResource.accountJwt(key)).tags().stream()
                    .filter(tag -> tag.startsWith(ARCHIVE_TAG))
                    .mapToLong(tag -> Amounts.fromWire(Long.parseLong(tag.substring(ARCHIVE_TAG.length()))))
                    .sum();
        } catch (InvalidTokenException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    /** Whether a consumer that asks for far more gets this many messages without acknowledging one. */
    private boolean delivers(int count) throws IOException {
        String name = UUID.randomUUID().toString();
        ask("s.a", Map.of());
        assertThat(creates("CONSUMER.CREATE.S." + name, consumer(name, 100), 0)).isTrue();
        Wire wire = connect();
        wire.send("SUB r 1\r\n"
                + publish(
                        "$JS.API.CONSUMER.MSG.NEXT.S." + name, "r", "{\"batch\":" + count + ",\"expires\":500000000}"));
        int delivered = 0;
        while (delivered < count && wire.message().equals("{}")) {
            delivered++;
        }
        return delivered == count;
    }

    private boolean creates(String operation, Map<String, ?> body, int refusal) throws IOException {
        JsonNode answer = ask("$JS.API." + operation, body);
        assertThat(answer.at("/error/err_code").asInt(refusal)).as("%s", answer).isEqualTo(refusal);
        return !answer.has("error");
    }

    private JsonNode ask(String subject, Map<String, ?> body) throws IOException {
        Wire wire = connect();
        String inbox = UUID.randomUUID().toString();
        wire.send("SUB " + inbox + " 1\r\n" + publish(subject, inbox, JSON.writeValueAsString(body)));
        return JSON.readTree(wire.message());
    }

    private static boolean granted(Answer answer, Limit limit) {
        if (answer.status() >= 300) {
            assertThat(answer.text("params.limit")).as("%s", answer.body()).isEqualTo(limit.code());
        }
        return answer.status() < 300;
    }

    private Answer post(String path, Map<String, ?> body) {
        return tenant.api().post(path, body);
    }

    private Map<String, ?> imported(String name) {
        return Map.of("name", name, "type", "stream", "subject", "open." + name, "remote_account_id", exporter);
    }

    /** No worker runs in these tests, so nothing is dialled. */
    private static Map<String, ?> connector(String name) {
        Map<String, ?> kafka = Map.of("bootstrap_servers", List.of("kafka.test"), "topic", name);
        return Map.of("name", name, "type", "kafka_in", "stream", "S", "subject_prefix", "s." + name, "kafka", kafka);
    }

    private static Map<String, ?> consumer(String name, int pending) {
        return Map.of(
                "stream_name",
                "S",
                "config",
                Map.of("durable_name", name, "ack_policy", "explicit", "max_ack_pending", pending));
    }

    private static String publish(String subject, String reply, String payload) {
        return "PUB " + subject + " " + reply + " " + payload.length() + "\r\n" + payload + "\r\n";
    }

    private Wire connect() throws IOException {
        return dial(RealBrokerResource.nodePort()).login();
    }

    private Wire dial(int port) throws IOException {
        open.add(new Wire(port, user));
        return open.getLast();
    }

    /** Closes the connections, and waits until the node has closed them too. */
    private void hangUp() throws IOException {
        for (Wire wire : open) {
            wire.hangUp();
        }
        close();
    }

    @Override
    public void close() throws IOException {
        for (Wire wire : open) {
            wire.socket.close();
        }
        open.clear();
    }

    /** A plain connection, because client libraries check some limits themselves and cannot be leaf nodes. */
    private static final class Wire {
        private final Socket socket;
        private final BufferedReader in;
        private final String login;

        Wire(int port, AuthHandler user) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout((int) RealClient.PATIENCE.toMillis());
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            String nonce = JSON.readTree(in.readLine().substring("INFO ".length()))
                    .path("nonce")
                    .asText();
            String signature = Base64.getUrlEncoder().withoutPadding().encodeToString(user.sign(nonce.getBytes(UTF_8)));
            login = "CONNECT "
                    + JSON.createObjectNode()
                            .put("jwt", new String(user.getJWT()))
                            .put("sig", signature)
                            .put("name", UUID.randomUUID().toString())
                            .put("verbose", false)
                            .put("headers", true)
                    + "\r\n";
        }

        Wire login() {
            send(login);
            return this;
        }

        void send(String text) {
            try {
                socket.getOutputStream().write(text.getBytes(UTF_8));
            } catch (IOException _) {
                // The next read shows that the node has closed the connection.
            }
        }

        void sendInBackground(String text) {
            Thread.startVirtualThread(() -> send(text));
        }

        boolean accepts(String operations) throws IOException {
            send(operations + "PING\r\n");
            try {
                String line = in.readLine();
                while (line != null && !line.equals("PONG") && !line.startsWith("-ERR")) {
                    line = in.readLine();
                }
                return "PONG".equals(line);
            } catch (SocketException _) {
                return false;
            }
        }

        /** The first line of the next message. */
        String message() throws IOException {
            for (String line = in.readLine(); line != null && !line.startsWith("-ERR"); line = in.readLine()) {
                if (line.matches("H?MSG .*")) {
                    return in.readLine();
                }
            }
            throw new AssertionError("the node refused the client");
        }

        void hangUp() {
            try {
                socket.shutdownOutput();
            } catch (IOException _) {
                // The node has closed it already.
            }
            drain();
        }

        void drain() {
            try {
                in.skip(Long.MAX_VALUE);
            } catch (IOException _) {
                // Either side has closed it.
            }
        }
    }
}
