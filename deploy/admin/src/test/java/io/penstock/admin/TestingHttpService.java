package io.penstock.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.penstock.admin.support.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Gives each route its answers in turn, repeats the last, and notes the calls. A route is a method and a path below the
 * base. Without an answer a GET gets 404 and a change 204.
 */
public final class TestingHttpService implements AutoCloseable {
    public record Call(String route, String body, Headers headers) {}

    private record Answer(int status, String body) {}

    private final Map<String, Deque<Answer>> answers = new HashMap<>();
    private final List<Call> calls = new ArrayList<>();
    private final String base;
    private final HttpServer server;

    public TestingHttpService(String base) {
        this.base = base;
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/", this::serve);
        server.start();
    }

    /** Reads JSON that is written with single quotes. */
    public static JsonNode json(String text) {
        return parse(text.replace('\'', '"'));
    }

    private static JsonNode parse(String text) {
        try {
            return Json.MAPPER.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    public void answer(String route, String body) {
        answer(route, 200, json(body));
    }

    public synchronized void answer(String route, int status, JsonNode body) {
        answers.computeIfAbsent(route, _ -> new ArrayDeque<>()).add(new Answer(status, body.toString()));
    }

    public synchronized void forget(String route) {
        answers.remove(route);
    }

    public synchronized List<Call> calls() {
        return List.copyOf(calls);
    }

    public List<JsonNode> bodies(String route) {
        return calls().stream()
                .filter(call -> call.route().equals(route))
                .map(call -> parse(call.body()))
                .toList();
    }

    private synchronized void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String method = exchange.getRequestMethod();
            String route = (method + " " + exchange.getRequestURI()).replace(" " + base, " ");
            calls.add(new Call(
                    route, new String(exchange.getRequestBody().readAllBytes(), UTF_8), exchange.getRequestHeaders()));
            Deque<Answer> left = answers.get(route);
            if (left == null) {
                exchange.sendResponseHeaders(method.equals("GET") ? 404 : 204, -1);
                return;
            }
            Answer answer = left.size() > 1 ? left.remove() : left.element();
            byte[] body = answer.body().getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(answer.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
