package io.penstock.chaos.regions;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.PublishOptions;
import io.nats.client.api.PublishAck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Publishes numbered messages on one subject, and repeats each with its id until it is acknowledged. */
final class RegionPublisher implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** Where a message is stored, by its acknowledgement. */
    record Ack(String value, String stream, long sequence) {}

    private final List<Ack> acks = Collections.synchronizedList(new ArrayList<>());
    private final Thread thread;
    private volatile boolean stopping;

    /** @param rate messages a second, at most */
    RegionPublisher(Connection nats, String name, String subject, int rate) throws IOException {
        JetStream jetStream = nats.jetStream(
                JetStreamOptions.builder().requestTimeout(PATIENCE).build());
        this.thread =
                Thread.ofPlatform().daemon().unstarted(() -> publish(jetStream, name, subject, 1_000_000_000L / rate));
    }

    void start() {
        thread.start();
    }

    private void publish(JetStream jetStream, String name, String subject, long pauseNanos) {
        while (!stopping) {
            String value = name + "-" + acks.size();
            try {
                PublishAck ack = jetStream.publish(
                        subject,
                        value.getBytes(StandardCharsets.UTF_8),
                        PublishOptions.builder().messageId(value).build());
                acks.add(new Ack(value, ack.getStream(), ack.getSeqno()));
                LockSupport.parkNanos(pauseNanos);
            } catch (IOException | JetStreamApiException | IllegalStateException _) {
                LockSupport.parkNanos(PATIENCE.toNanos() / 10);
            }
        }
    }

    int count() {
        return acks.size();
    }

    /** A copy, in the order of the messages. */
    List<Ack> acks() {
        return List.copyOf(acks);
    }

    /** Waits for the publish that is under way. */
    void finish() throws InterruptedException {
        close();
        thread.join();
    }

    @Override
    public void close() {
        stopping = true;
    }
}
