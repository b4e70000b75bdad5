package io.penstock.chaos.edge;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.PublishOptions;
import io.penstock.chaos.check.CopyCheck;
import io.penstock.chaos.check.Entry;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.Client;
import io.penstock.chaos.workload.Stored;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** One direction over the link: a stream with a publisher on one side, and a mirror and a source of it on the other. */
final class Flow implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String FILLER = "x".repeat(200);

    /** One side of the link. */
    record End(Client client, String domain, int replicas) {
        Connection nats() {
            return client.nats();
        }
    }

    private final String name;
    private final End origin;
    private final End holder;
    private final Thread publisher;
    private volatile boolean stopping;
    private volatile long acknowledged;

    /** @param rate messages a second, at most */
    Flow(String name, End origin, End holder, int rate) {
        this.name = name;
        this.origin = origin;
        this.holder = holder;
        this.publisher = Thread.ofPlatform().daemon().unstarted(() -> publish(1_000_000_000L / rate));
    }

    String name() {
        return name;
    }

    List<String> copies() {
        return List.of(name + "_MIRROR", name + "_SOURCE");
    }

    void start() throws IOException {
        String external = "{\"name\":\"%s\",\"external\":{\"api\":\"$JS.%s.API\"}}".formatted(name, origin.domain);
        create(origin, name, "\"subjects\":[\"%s\"],\"duplicate_window\":3600000000000".formatted(name));
        create(holder, copies().getFirst(), "\"mirror\":" + external);
        create(holder, copies().getLast(), "\"sources\":[" + external + "]");
        publisher.start();
    }

    private static void create(End end, String stream, String rest) throws IOException {
        String config = "{\"name\":\"%s\",\"num_replicas\":%d,%s}".formatted(stream, end.replicas, rest);
        if (ChaosCluster.await(
                        LIMIT,
                        () -> Api.ask(end.nats(), "STREAM.CREATE." + stream, config, Duration.ofSeconds(10))
                                .has("config"))
                == null) {
            throw new IOException("cannot create " + stream);
        }
    }

    /** Message n is repeated with its id until it is acknowledged, so it must get sequence n. */
    private void publish(long pauseNanos) {
        while (!stopping) {
            long next = acknowledged + 1;
            try {
                origin.nats()
                        .jetStream(JetStreamOptions.builder()
                                .requestTimeout(PATIENCE)
                                .build())
                        .publish(
                                name,
                                body(next).getBytes(StandardCharsets.UTF_8),
                                PublishOptions.builder().messageId("m" + next).build());
                acknowledged = next;
                LockSupport.parkNanos(pauseNanos);
            } catch (IOException | JetStreamApiException | IllegalStateException _) {
                LockSupport.parkNanos(PATIENCE.toNanos() / 10);
            }
        }
    }

    private static String body(long number) {
        return number + " " + FILLER;
    }

    long acknowledged() {
        return acknowledged;
    }

    JsonNode copyInfo(String copy) {
        return Api.ask(holder.nats(), "STREAM.INFO." + copy, "", Duration.ofMillis(250));
    }

    /** 0 while the copy does not answer. */
    long copied(String copy) {
        return copyInfo(copy).at("/state/last_seq").asLong();
    }

    /** Ends the load, waits for the copies, and compares them with the origin. Answers the origin's messages. */
    long check(Violations violations) throws IOException, JetStreamApiException, InterruptedException {
        stopping = true;
        publisher.join();
        List<Entry> stored = Stored.read(origin.nats(), name);
        if (stored.size() < acknowledged) {
            violations.add(
                    "I1", "%s holds %d of %d acknowledged messages".formatted(name, stored.size(), acknowledged));
        }
        stored.stream()
                .filter(entry -> !entry.value().equals(body(entry.sequence())))
                .forEach(entry -> violations.add("I3", name + " holds " + entry));
        for (String copy : copies()) {
            if (ChaosCluster.await(LIMIT, () -> copied(copy) >= stored.size()) == null) {
                violations.stuck(copy + " has not caught up");
            }
            List<Entry> held = Stored.read(holder.nats(), copy);
            if (copy.equals(copies().getLast())) {
                int all = held.size();
                held = CopyCheck.sourcedFrom(name, held);
                if (held.size() != all) {
                    violations.add("I6", copy + " holds messages that are not from " + name);
                }
            }
            CopyCheck.check(stored, held, copy, violations);
        }
        return stored.size();
    }

    @Override
    public void close() {
        stopping = true;
    }
}
