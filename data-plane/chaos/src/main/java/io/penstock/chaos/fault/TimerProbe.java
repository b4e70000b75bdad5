package io.penstock.chaos.fault;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.MessageHandler;
import io.penstock.chaos.check.ClockCheck;
import io.penstock.chaos.check.ClockCheck.Timer;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Two timers of one node, on a stream that lies there alone: the {@code ack_wait} of a delivery and the expiry of a pull. */
final class TimerProbe {
    private static final Duration DUE = Duration.ofSeconds(1);
    private static final Duration ANSWER = Duration.ofSeconds(3);
    private static final int EXPIRED = 408;

    private final Connection client;
    private final ChaosNode node;
    private final String stream;
    private Dispatcher dispatcher;
    private long set;
    private CompletableFuture<Long> redelivered;
    private CompletableFuture<Long> expired;

    TimerProbe(Connection client, ChaosNode node) {
        this.client = client;
        this.node = node;
        this.stream = "TIMERS_" + node.name();
    }

    /** Makes stream and consumers; whether they are there. */
    boolean prepare() {
        String consumer = """
                {"stream_name":"%s","config":{"durable_name":"%s","ack_policy":"explicit","ack_wait":%d,"filter_subject":"%s"}}""";
        try {
            Api.require(client, "STREAM.CREATE." + stream, """
                    {"name":"%s","subjects":["%s.*"],"max_msgs":1,"placement":{"tags":["%s"]}}""".formatted(stream, stream, node.zone()));
            for (String name : List.of("busy", "idle")) {
                Api.require(
                        client,
                        "CONSUMER.DURABLE.CREATE." + stream + "." + name,
                        consumer.formatted(stream, name, DUE.toNanos(), stream + "." + name));
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Sets both timers, and returns when they run. */
    void set() throws InterruptedException {
        CompletableFuture<Long> first = new CompletableFuture<>();
        CompletableFuture<Long> second = new CompletableFuture<>();
        CompletableFuture<Long> end = new CompletableFuture<>();
        redelivered = second;
        expired = end;
        dispatcher = client.createDispatcher();
        set = System.nanoTime();
        long sequence =
                Api.request(client, stream + ".busy", "", ANSWER).path("seq").asLong();
        pull("idle", 1, DUE, message -> {
            if (message.isStatusMessage() && message.getStatus().getCode() == EXPIRED) {
                end.complete(System.nanoTime());
            }
        });
        // Long enough to outlast any step: its own expiry is not what is looked at.
        pull("busy", 2, Duration.ofHours(2), message -> {
            if (message.isJetStream() && message.metaData().streamSequence() == sequence) {
                (message.metaData().deliveredCount() == 1 ? first : second).complete(System.nanoTime());
            }
        });
        fired(first, ANSWER);
    }

    private void pull(String consumer, int batch, Duration expires, MessageHandler handler) {
        String inbox = client.createInbox();
        dispatcher.subscribe(inbox, handler);
        String request = "{\"batch\":%d,\"expires\":%d}".formatted(batch, expires.toNanos());
        client.publish(
                "$JS.API.CONSUMER.MSG.NEXT." + stream + "." + consumer,
                inbox,
                request.getBytes(StandardCharsets.UTF_8));
    }

    /** Waits for both, as long as they may take. */
    List<Timer> await() throws InterruptedException {
        Duration limit = DUE.plus(ClockCheck.TOLERANCE);
        List<Timer> timers = List.of(
                new Timer("ack_wait on " + node.name(), DUE, fired(redelivered, limit)),
                new Timer("expiry of a pull on " + node.name(), DUE, fired(expired, limit)));
        client.closeDispatcher(dispatcher);
        return timers;
    }

    /** Both times count from when the timers were set; null when it did not come within the limit. */
    private Duration fired(CompletableFuture<Long> event, Duration limit) throws InterruptedException {
        try {
            return Duration.ofNanos(event.get(set + limit.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS) - set);
        } catch (ExecutionException | TimeoutException e) {
            return null;
        }
    }
}
