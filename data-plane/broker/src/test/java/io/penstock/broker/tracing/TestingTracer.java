package io.penstock.broker.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.testing.TestingSide;
import io.penstock.broker.testing.TestingWire;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Publishes traced messages, and reads their events on {@code tr} and {@code acct}. */
record TestingTracer(TestingWire events) {
    static final ObjectMapper JSON = new ObjectMapper();
    static final String DEST = "Nats-Trace-Dest: tr";
    static final String ONLY = "Nats-Trace-Only: true";
    static final String PARENT = "traceparent: 00-a-b-01";

    static TestingWire client(int port, String user, String name, String... subscriptions) throws IOException {
        TestingWire wire =
                TestingWire.connect(port, "\"user\":\"%s\",\"name\":\"%s\",\"echo\":false".formatted(user, name));
        for (int i = 0; i < subscriptions.length; i++) {
            wire.send("SUB " + subscriptions[i] + " " + i);
        }
        wire.flush();
        return wire;
    }

    /** @param target the subject, and a reply subject after a blank */
    static void publish(TestingWire from, String target, String... headers) throws IOException {
        String block = "NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
        from.send("HPUB " + target + " " + block.length() + " " + (block.length() + 2) + "\r\n" + block + "hi");
    }

    /** The steps of all servers, each with its server's name and without times and ids, in no particular order. */
    List<String> trace(TestingWire from, String target, String... headers) throws IOException {
        publish(from, target, headers);
        List<String> steps = new ArrayList<>();
        // The events of two servers may overtake each other; the first server's has no hop header.
        boolean first = false;
        for (int missing = 1; missing != 0 || !first; missing--) {
            JsonNode event = JSON.readTree(events.message().payload());
            first |= event.at("/events/0/kind").asInt() == 0;
            missing += event.path("hops").asInt();
            assertThat(event.at("/events/0/type").asText()).isEqualTo("in");
            event.path("events")
                    .forEach(step -> steps.add(event.at("/server/name").asText() + " " + describe(step)));
        }
        return steps;
    }

    private static String describe(JsonNode step) {
        assertThat(Instant.parse(step.path("ts").asText())).isAfter(Instant.EPOCH);
        assertThat(step.has("cid")).isEqualTo(step.has("kind"));
        ObjectNode copy = step.deepCopy();
        String type = copy.remove("type").asText();
        List<String> fields = copy.without(List.of("ts", "cid")).properties().stream()
                .map(field -> field.getKey() + "=" + field.getValue().asText())
                .sorted()
                .toList();
        return type + " " + String.join(" ", fields);
    }

    /** Interest crosses to another server in order, so the earlier subscriptions are known when the last one is. */
    static void awaitInterest(TestingWire subscriber, TestingWire other) throws IOException {
        String subject = "ready." + UUID.randomUUID();
        subscriber.send("SUB " + subject + " 90");
        subscriber.flush();
        other.send("SUB probe 91");
        TestingSide.await(() -> TestingSide.hasResponder(other, subject, "probe"));
        assertThat(subscriber.message().subject()).isEqualTo(subject);
        subscriber.send("UNSUB 90");
        other.send("UNSUB 91");
    }
}
