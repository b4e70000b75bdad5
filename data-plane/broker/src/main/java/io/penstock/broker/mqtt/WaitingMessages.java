package io.penstock.broker.mqtt;

import io.penstock.broker.client.UserConnection;
import io.penstock.broker.mqtt.SubscriptionChanges.Source;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Lane;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Delays live messages, in order, until the queue has delivered those that were routed before them, or until a change of
 * subscriptions has decided whether the queue delivers them itself. At a bound they are sent regardless, so a message can
 * come early or twice but is not lost. Any lane may add, and the connection's loop sends.
 */
final class WaitingMessages {
    /** Above this, messages stop waiting for the queue's deliveries. */
    private static final int MAX_ORDERED_BYTES = 256 * 1024;

    /** Above this, messages stop waiting for anything. */
    private static final int MAX_WAITING_BYTES = 1024 * 1024;

    /** Lanes that get this far ahead of the loop write their messages themselves. */
    private static final int MAX_BYTES = 2 * MAX_WAITING_BYTES;

    private static final int ENTRY_BYTES = 160;
    private static final Duration MAX_ORDERED_WAIT = Duration.ofSeconds(1);

    /**
     * @param after the queued message that must be sent first
     * @param sequence of a message whose source is undecided, else 0
     */
    private record Entry(MqttMessage message, String reply, Match match, boolean own, long after, long sequence) {
        int size() {
            return ENTRY_BYTES + message.size() + (reply == null ? 0 : reply.length());
        }
    }

    private final AttachedClient client;
    private final UserConnection connection;
    private final SubscriptionChanges changes;
    private final PublishEncoder encoder;
    private final Queue<Entry> added = new ConcurrentLinkedQueue<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** The highest sequence whose live copy was skipped. */
    private final AtomicLong expected = new AtomicLong();

    /** {@link #sent} as other lanes may rely on it: the output up to it has been handed to the socket's queue. */
    private volatile long handedOver;

    private final ArrayDeque<Entry> waiting = new ArrayDeque<>(0);

    /** The highest sequence that the queue has delivered, or that messages no longer wait for. */
    private long sent;

    /** The highest sequence among the waiting messages that turned out to be the queue's. */
    private long dropped;

    private Future<?> timer;

    WaitingMessages(AttachedClient client, SubscriptionChanges changes) {
        this.client = client;
        this.connection = client.connection();
        this.changes = changes;
        this.encoder = new PublishEncoder(client);
    }

    /** Notes that the queue delivers this message, which later live messages must follow; from any lane. */
    void expect(long sequence) {
        expected.accumulateAndGet(sequence, Math::max);
    }

    /**
     * Returns false if the caller has to send the message now; from any lane.
     *
     * @param undecided the message's sequence if its source is undecided, else 0
     */
    boolean add(Lane from, Envelope message, Match match, long undecided) {
        long ahead = bytes.get();
        long after = expected.get();
        if ((ahead == 0 && undecided == 0 && after <= handedOver) || ahead > MAX_BYTES) {
            return false;
        }
        MqttMessage copy = new MqttMessage(message.subject(), message.headers(), message.payload());
        Entry entry = new Entry(copy, message.reply(), match, message.connection() == connection, after, undecided);
        from.spend(16 + entry.size() / 64);
        from.outbox(connection).passFrom(0);
        bytes.addAndGet(entry.size());
        added.add(entry);
        if (scheduled.compareAndSet(false, true)) {
            client.events().execute(() -> {
                scheduled.set(false);
                release(false);
            });
        }
        return true;
    }

    /** Notes that the session's message was written or withheld. {@link #release} has to follow in the same turn. */
    void delivered(long sequence) {
        sent = Math.max(sent, sequence);
        if (bytes.get() > 0) {
            release(false);
        }
    }

    /** @param undecidedToo whether to send the messages whose source will never be known */
    void release(boolean undecidedToo) {
        takeAdded();
        long left = bytes.get();
        long released = 0;
        while (!waiting.isEmpty()) {
            Entry entry = waiting.peek();
            Source source = entry.sequence == 0 || undecidedToo
                    ? Source.LIVE
                    : changes.sourceOf(entry.message.subject(), entry.sequence, entry.own);
            if (source == Source.QUEUE) {
                dropped = Math.max(dropped, entry.sequence);
                expect(entry.sequence);
            } else if (!undecidedToo && mustWait(entry, source, left - released)) {
                break;
            } else {
                write(entry);
            }
            released += waiting.remove().size();
        }
        connection.outbox(connection.lane).passFrom(0);
        handedOver = sent;
        bytes.addAndGet(-released);
        watchTime();
    }

    private void takeAdded() {
        int before = waiting.size();
        for (Entry entry = added.poll(); entry != null; entry = added.poll()) {
            waiting.add(entry);
        }
        if (waiting.size() > before) {
            // What their lanes wrote earlier goes first.
            connection.lane.takeInbox();
        }
    }

    private boolean mustWait(Entry entry, Source source, long heldBytes) {
        return source == Source.UNDECIDED
                ? heldBytes <= MAX_WAITING_BYTES
                : Math.max(entry.after, dropped) > sent && heldBytes <= MAX_ORDERED_BYTES;
    }

    private void write(Entry entry) {
        MessageProperties properties = MessageProperties.of(entry.message.headers());
        int firstByte = PublishEncoder.firstByte(0, false, entry.match.retainAsPublished() && properties.retain());
        encoder.write(firstByte, 0, entry.message, properties, entry.reply, entry.match);
    }

    /** The queue may have dropped the expected message, or the client's window may stay full. */
    private void watchTime() {
        if (timer == null && !waiting.isEmpty()) {
            long overdue = expected.get();
            timer = client.events().after(MAX_ORDERED_WAIT, () -> {
                timer = null;
                sent = Math.max(sent, overdue);
                release(false);
            });
        }
    }

    long heldBytes() {
        return bytes.get();
    }
}
