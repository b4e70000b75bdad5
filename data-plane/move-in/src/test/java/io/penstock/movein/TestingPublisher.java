package io.penstock.movein;

import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.PublishOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;

/** Publishes numbers, each with an id, and repeats each until it is acknowledged. */
final class TestingPublisher implements AutoCloseable {
    private static final long PAUSE_NANOS = 5_000_000;

    private final Map<Long, String> acknowledged = new ConcurrentSkipListMap<>();
    private final Thread thread;
    private volatile boolean stopping;
    private volatile boolean abandoned;

    TestingPublisher(Connection connection, String subject) throws IOException {
        JetStream jetStream = connection.jetStream(
                JetStreamOptions.builder().requestTimeout(Duration.ofSeconds(1)).build());
        thread = Thread.ofPlatform().daemon().start(() -> {
            for (int number = 0; !stopping; number++) {
                publish(jetStream, subject, "load" + number);
            }
        });
    }

    private void publish(JetStream jetStream, String subject, String body) {
        PublishOptions id = PublishOptions.builder().messageId(body).build();
        while (!abandoned) {
            LockSupport.parkNanos(PAUSE_NANOS);
            try {
                long sequence = jetStream
                        .publish(subject, body.getBytes(StandardCharsets.UTF_8), id)
                        .getSeqno();
                acknowledged.merge(sequence, body, (first, second) -> first + " and " + second);
                return;
            } catch (IOException | JetStreamApiException | IllegalStateException _) {
                // The stream is being cut over.
            }
        }
    }

    void awaitMore() {
        int before = acknowledged.size();
        await().atMost(Duration.ofMinutes(1)).until(() -> acknowledged.size() > before + 10);
    }

    /** Ends the load, and answers the bodies by their sequences. */
    Map<Long, String> finish() throws InterruptedException {
        awaitMore();
        stopping = true;
        thread.join(Duration.ofMinutes(1));
        return acknowledged;
    }

    @Override
    public void close() {
        stopping = true;
        abandoned = true;
    }
}
