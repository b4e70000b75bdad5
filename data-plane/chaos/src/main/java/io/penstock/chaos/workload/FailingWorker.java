package io.penstock.chaos.workload;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.chaos.check.Outcomes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Pulls from a consumer with dead letters. Of ten messages it terminates one, always refuses one and acknowledges the rest. */
final class FailingWorker implements Routine.Step {
    static final int MAX_DELIVER = 3;

    private static final int BATCH = 50;
    private static final Duration PATIENCE = Duration.ofMillis(500);
    private static final byte[] PULL = bytes("{\"batch\":" + BATCH + ",\"expires\":200000000}");

    private final String pullSubject;

    /** Guarded by this, like the three below. */
    private final Set<Long> acked = new HashSet<>();

    private final Set<Long> ackedEarly = new HashSet<>();
    private final Map<Long, Long> termSent = new HashMap<>();
    private final Map<Long, Long> termAnswered = new HashMap<>();
    private final Duration ackWait;

    FailingWorker(String stream, String consumer, Duration ackWait) {
        this.pullSubject = "$JS.API.CONSUMER.MSG.NEXT." + stream + "." + consumer;
        this.ackWait = ackWait;
    }

    synchronized Outcomes outcomes() {
        return new Outcomes(Set.copyOf(acked), Set.copyOf(ackedEarly), Map.copyOf(termSent), Map.copyOf(termAnswered));
    }

    @Override
    public void run(Connection connection, int round) {
        try {
            Subscription inbox = connection.subscribe(connection.createInbox());
            try {
                pull(connection, inbox);
            } finally {
                inbox.unsubscribe();
            }
        } catch (IllegalStateException e) {
            // The connection takes nothing at the moment. What was delivered comes again.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void pull(Connection connection, Subscription inbox) throws InterruptedException {
        long pulled = System.nanoTime();
        connection.publish(pullSubject, inbox.getSubject(), PULL);
        for (int left = BATCH; left > 0; left--) {
            Message message = inbox.nextMessage(PATIENCE);
            if (message == null || !message.isJetStream() || !reply(connection, message, pulled)) {
                return;
            }
        }
    }

    /** False when the reply got no answer. */
    private boolean reply(Connection connection, Message message, long pulled) throws InterruptedException {
        long sequence = message.metaData().streamSequence();
        if (sequence % 10 == 3) {
            message.nak();
            return true;
        }
        boolean terminate = sequence % 10 == 7;
        sent(sequence, terminate);
        if (connection.request(message.getReplyTo(), bytes(terminate ? "+TERM bad" : "+ACK"), PATIENCE) == null) {
            return false;
        }
        // An acknowledgement is also answered when it comes too late. A step of the clock can shorten the wait of a new
        // leader, but only the last delivery makes a dead letter when it times out.
        boolean early = message.metaData().deliveredCount() == 1 && System.nanoTime() - pulled < ackWait.toNanos();
        answered(sequence, terminate, early);
        return true;
    }

    private synchronized void sent(long sequence, boolean terminate) {
        if (terminate) {
            termSent.putIfAbsent(sequence, System.nanoTime());
        } else {
            acked.add(sequence);
        }
    }

    private synchronized void answered(long sequence, boolean terminate, boolean early) {
        if (terminate) {
            termAnswered.putIfAbsent(sequence, System.nanoTime());
        } else if (early) {
            ackedEarly.add(sequence);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
