package io.penstock.controlplane.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.keycloak.admin.client.Keycloak;

/** Gives prepared answers to calls such as {@code GET /users/1}. Without one, a read is a 404 and a change succeeds. */
public final class TestingKeycloak implements AutoCloseable {
    public static final String REALM = "realm";

    private final HttpServer server;
    private final Map<String, Deque<String>> answers = new HashMap<>();
    private final Map<String, String> bodies = new HashMap<>();
    private final List<String> changes = new ArrayList<>();

    public TestingKeycloak() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Works only in a running application. */
    public Keycloak client() {
        return Keycloak.getInstance(url(), REALM, "client", "token");
    }

    /** Each answer is a status, then any JSON with single quotes. The last one repeats. */
    public synchronized void on(String call, String... inTurn) {
        answers.put(call, new ArrayDeque<>(List.of(inTurn)));
    }

    /** All calls but reads, in order. */
    public synchronized List<String> changes() {
        return List.copyOf(changes);
    }

    /** Of the latest such call. */
    public synchronized String body(String call) {
        return bodies.get(call);
    }

    public JsonNode json(String call) {
        return SampleOf.json("body:" + body(call)).path("body");
    }

    private synchronized void answer(HttpExchange exchange) throws IOException {
        boolean read = exchange.getRequestMethod().equals("GET");
        String call = exchange.getRequestMethod() + " "
                + exchange.getRequestURI().getPath().replace("/admin/realms/" + REALM, "");
        bodies.put(call, new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        if (!read) {
            changes.add(call);
        }
        Deque<String> left = answers.getOrDefault(call, new ArrayDeque<>(List.of(read ? "404" : "204")));
        String answer = left.size() > 1 ? left.remove() : left.element();
        byte[] body = answer.substring(3).replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.getResponseHeaders().add("Connection", "close");
        exchange.sendResponseHeaders(Integer.parseInt(answer.substring(0, 3)), body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body);
        }
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
