package io.penstock.controlplane.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.clients.billing.Billing;
import io.quarkus.arc.Unremovable;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Billing with the answers that a test gives it. It is not configured until a test says so; {@link #reset} undoes everything. */
@Alternative
@Unremovable
@ApplicationScoped
public class TestingBilling implements Billing {
    private static final ObjectMapper JSON = new ObjectMapper();

    private record Route(String method, Pattern path, Function<Call, Answer> handler) {}

    private final List<Route> routes = new CopyOnWriteArrayList<>();
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();
    private volatile boolean configured;
    private volatile boolean down;

    public void configured(boolean value) {
        configured = value;
    }

    @Override
    public boolean configured() {
        return configured;
    }

    public void down(boolean value) {
        down = value;
    }

    /** Answers calls whose path matches the regular expression. The handler added last wins; without any the answer is 404. */
    public void on(String method, String path, Function<Call, Answer> handler) {
        routes.addFirst(new Route(method, Pattern.compile(path), handler));
    }

    /** The calls that reached billing, oldest first. */
    public List<Call> calls() {
        return List.copyOf(calls);
    }

    /** The highest value of a field that the usage reports have had for an account's public key. */
    public long reported(String publicKey, String field) {
        return calls.stream()
                .filter(call -> call.path().equals("/usage-reports"))
                .flatMap(call -> parse(call.body()).path("accounts").valueStream())
                .filter(account -> account.path("account").asText().equals(publicKey))
                .mapToLong(account -> account.path(field).asLong())
                .max()
                .orElse(0);
    }

    private static JsonNode parse(byte[] body) {
        try {
            return JSON.readTree(body);
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    public void reset() {
        configured = false;
        down = false;
        routes.clear();
        calls.clear();
    }

    @Override
    public Answer call(Call call) {
        if (!configured) {
            throw Billing.notConfigured();
        }
        if (down) {
            throw Billing.away();
        }
        calls.add(call);
        return routes.stream()
                .filter(route -> route.method().equals(call.method())
                        && route.path().matcher(call.path()).matches())
                .findFirst()
                .map(route -> route.handler().apply(call))
                .orElseGet(() -> problem(404, "not_found", "There is nothing at this address."));
    }

    /** {@code body} is a map, a list or a JSON node. */
    public static Answer json(int status, Object body) {
        byte[] bytes = JSON.valueToTree(body).toString().getBytes(StandardCharsets.UTF_8);
        return new Answer(status, Map.of("content-type", "application/json"), bytes);
    }

    public static Answer noContent() {
        return new Answer(204, Map.of(), new byte[0]);
    }

    public static Answer problem(int status, String code, String detail) {
        return json(status, Map.of("status", status, "code", code, "detail", detail));
    }
}
