package io.penstock.connectors.worker;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.nats.client.NKey;
import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectorapi.Grant;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.Report;
import io.penstock.connectorapi.TestRequest;
import io.penstock.connectorapi.TestResult;
import io.penstock.statement.StatementRejectedException;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import io.penstock.statement.StatementVerifier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Stands in for the control plane and account-service over HTTP. A lease ends only when its worker leaves or the test expires it. */
public final class TestingServices implements AutoCloseable {
    final String heartbeatSecret = secret();
    final String grantSecret = secret();

    private final HttpServer server;
    private final String credentials;
    private final Map<String, Row> rows = new LinkedHashMap<>();
    private final List<TestRequest> tests = new ArrayList<>();
    private final Map<Long, CompletableFuture<TestResult>> results = new HashMap<>();

    private static final class Row {
        final Instant since = Instant.now();
        String account;
        Definition definition;
        ConnectorSecrets secrets;
        String holder;
        long epoch;
        Report report;
    }

    public TestingServices() throws IOException, GeneralSecurityException {
        credentials = credentials(NKey.createUser(new SecureRandom()));
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    /** For a broker that is not in operator mode, which ignores the JWT. */
    public static String credentials(NKey user) {
        return """
                -----BEGIN NATS USER JWT-----
                unused
                ------END NATS USER JWT------

                -----BEGIN USER NKEY SEED-----
                %s
                ------END USER NKEY SEED------
                """.formatted(new String(user.getSeed()));
    }

    public static Definition webhook(String stream, String origin) {
        return new Definition(
                ConnectorType.WEBHOOK_OUT,
                stream,
                Definition.Start.ALL,
                Definition.OnError.STALL,
                null,
                null,
                List.of(),
                new Definition.Tls(false, null, null),
                null,
                null,
                new Definition.Webhook(origin, 1, null));
    }

    /** Creates or changes a connector. The caller creates the consumer of an outbound one. */
    public synchronized void put(String id, String account, Definition definition, ConnectorSecrets secrets) {
        Row row = rows.computeIfAbsent(id, _ -> new Row());
        row.account = account;
        row.definition = definition;
        row.secrets = secrets;
        row.epoch++;
    }

    public synchronized void remove(String id) {
        rows.remove(id);
    }

    /** Null before the first report. */
    public synchronized Report report(String id) {
        return rows.get(id).report;
    }

    /** The id of the worker with the lease, or null. */
    public synchronized String holder(String id) {
        return rows.get(id).holder;
    }

    /** The next worker that sends a heartbeat gets this one's connectors. */
    public synchronized void expire(String worker) {
        rows.values().stream().filter(row -> worker.equals(row.holder)).forEach(row -> row.holder = null);
    }

    public synchronized CompletableFuture<TestResult> test(String id) {
        long number = results.size();
        tests.add(new TestRequest(id, rows.get(id).account, number, rows.get(id).definition));
        return results.computeIfAbsent(number, _ -> new CompletableFuture<>());
    }

    @Override
    public void close() {
        server.stop(0);
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getRawPath();
        String id = path.split("/")[4];
        byte[] body = exchange.getRequestBody().readAllBytes();
        boolean isHeartbeat = path.equals(Heartbeat.path(id));
        try {
            new StatementVerifier(
                            ConnectorNames.ISSUER,
                            StatementSecret.parse("secret", isHeartbeat ? heartbeatSecret : grantSecret),
                            Duration.ofMinutes(1),
                            Duration.ofSeconds(5))
                    .verify(
                            exchange.getRequestHeaders().getFirst(StatementSigner.HEADER),
                            new StatementVerifier.Request("POST", path, null, body),
                            Instant.now());
            Object answer = isHeartbeat
                    ? heartbeat(id, ConnectorJson.MAPPER.readValue(body, Heartbeat.class))
                    : grant(id, ConnectorJson.MAPPER.readValue(body, Grant.Request.class));
            exchange.sendResponseHeaders(answer == null ? 409 : 200, 0);
            ConnectorJson.MAPPER.writeValue(exchange.getResponseBody(), answer);
        } catch (StatementRejectedException e) {
            exchange.sendResponseHeaders(401, -1);
        } finally {
            exchange.close();
        }
    }

    private synchronized Heartbeat.Reply heartbeat(String worker, Heartbeat heartbeat) {
        for (Report report : heartbeat.reports()) {
            Row row = rows.get(report.id());
            if (row != null && row.epoch == report.epoch()) {
                row.report = report;
            }
        }
        heartbeat.testResults().forEach(result -> results.get(result.number()).complete(result));
        if (heartbeat.leaving()) {
            expire(worker);
            return new Heartbeat.Reply(List.of(), List.of());
        }
        List<Assignment> assignments = new ArrayList<>();
        rows.forEach((id, row) -> {
            if (row.holder == null) {
                row.holder = worker;
                row.epoch++;
            }
            if (row.holder.equals(worker)) {
                assignments.add(new Assignment(
                        id,
                        row.account,
                        row.epoch,
                        0,
                        row.since,
                        row.definition,
                        row.report == null ? Map.of() : row.report.positions()));
            }
        });
        Heartbeat.Reply reply = new Heartbeat.Reply(assignments, List.copyOf(tests));
        tests.clear();
        return reply;
    }

    private synchronized Grant grant(String id, Grant.Request request) {
        Row row = rows.get(id);
        boolean allowed = row != null
                && (request.test() || (request.worker().equals(row.holder) && request.epoch() == row.epoch));
        return allowed ? new Grant(row.secrets, credentials, Instant.now().plus(Duration.ofDays(1))) : null;
    }

    static String secret() {
        byte[] bytes = new byte[32];
        new SecureRandom().nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
