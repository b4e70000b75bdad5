package io.penstock.localstack.drill;

import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.PullRequestOptions;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;

/**
 * Publishes and pulls at a steady rate, on a thread of its own. It waits for no answer, so a late acknowledgement still
 * counts and no request timeout lengthens a pause.
 */
final class Load {
    private static final long TICK_NANOS = Duration.ofMillis(5).toNanos();

    /** The usual timeout of clients. A publish that is not acknowledged by then has failed, and is sent again. */
    private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();

    private static final int MAX_RETRIES_PER_TICK = 4;
    private static final int TICKS_PER_PULL = 20;
    private static final String PULL_SUBJECT =
            "$JS.API.CONSUMER.MSG.NEXT." + DrillStream.NAME + "." + DrillStream.CONSUMER;
    private static final PullRequestOptions PULL =
            PullRequestOptions.builder(500).expiresIn(500).build();

    private record Attempt(int message, long nanos) {}

    private final Connection connection;
    private final Tally tally;
    private final String ackPrefix;
    private final String deliveryInbox;
    private final Queue<Attempt> attempts = new ArrayDeque<>();
    private boolean draining;
    private boolean stopped;
    private volatile String lastRefusal = "none";

    Load(Connection connection, Tally tally) {
        this.connection = connection;
        this.tally = tally;
        ackPrefix = connection.createInbox() + ".";
        deliveryInbox = connection.createInbox();
    }

    void start() {
        Dispatcher dispatcher = connection.createDispatcher();
        dispatcher.subscribe(ackPrefix + "*", this::onAnswer);
        dispatcher.subscribe(deliveryInbox, this::onDelivery);
        Thread.ofPlatform().daemon().name("drill-load").start(this::run);
    }

    /** Publishes no new message after this returns. Retries and pulls go on. */
    synchronized void drain() {
        draining = true;
    }

    synchronized void stop() {
        stopped = true;
    }

    String lastRefusal() {
        return lastRefusal;
    }

    private void run() {
        for (long count = 0; tick(count); count++) {
            LockSupport.parkNanos(TICK_NANOS);
        }
    }

    /** Returns whether to go on. */
    private synchronized boolean tick(long count) {
        if (stopped) {
            return false;
        }
        if (!draining) {
            publish(tally.nextMessage());
        }
        retry();
        if (count % TICKS_PER_PULL == 0) {
            connection.publish(PULL_SUBJECT, deliveryInbox, PULL.serialize());
        }
        return true;
    }

    private void retry() {
        int retries = 0;
        while (retries < MAX_RETRIES_PER_TICK
                && !attempts.isEmpty()
                && System.nanoTime() - attempts.element().nanos() > RETRY_NANOS) {
            int message = attempts.remove().message();
            if (!tally.isAcknowledged(message)) {
                tally.onError(message);
                publish(message);
                retries++;
            }
        }
    }

    private void publish(int message) {
        attempts.add(new Attempt(message, System.nanoTime()));
        Headers headers = new Headers().put("Nats-Msg-Id", Integer.toString(message));
        connection.publish(DrillStream.SUBJECT, ackPrefix + message, headers, DrillStream.payload(message));
    }

    private void onAnswer(Message answer) {
        int message = Integer.parseInt(answer.getSubject().substring(ackPrefix.length()));
        if (answer.isStatusMessage()) {
            tally.onError(message);
            lastRefusal = answer.getStatus().getMessage();
            return;
        }
        try {
            tally.onAck(message, new PublishAck(answer).getSeqno(), System.nanoTime());
        } catch (IOException | JetStreamApiException e) {
            tally.onError(message);
            lastRefusal = e.getMessage();
        }
    }

    private void onDelivery(Message delivery) {
        if (delivery.isJetStream()) {
            DrillStream.number(delivery.getData()).ifPresent(message -> tally.onDelivery(message, System.nanoTime()));
            delivery.ack();
        }
    }
}
