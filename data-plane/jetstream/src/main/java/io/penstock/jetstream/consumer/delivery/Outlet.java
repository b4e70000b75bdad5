package io.penstock.jetstream.consumer.delivery;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.HoldAck;
import io.penstock.broker.internal.HoldAck.Stage;
import io.penstock.broker.internal.HoldMark;
import io.penstock.broker.internal.InternalClient.Outcome;
import io.penstock.broker.internal.Recipient;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ConsumerConfig;
import java.util.ArrayDeque;

/**
 * The way from one consumer to its receivers. Usually everything goes at once. With a key token, a message goes only when
 * the log has its delivery, and so the acknowledgement of the key's message before: a new leader then knows every message
 * that is in flight. Status messages keep their place behind such messages. Owned by the loop.
 */
final class Outlet {
    /** No further message is handed out while so much waits for the log. */
    private static final long MOST_WAITING_BYTES = 1 << 20;

    private static final int ITEM_BYTES = 160;

    /** @param mark null unless the message is to be held */
    private record Item(Authority authority, long recipient, String route, Outgoing message, HoldMark mark) {}

    private final AccountContext account;
    private final ProgressWriter progress;
    private final Runnable wake;

    /** Null until something has to wait. */
    private ArrayDeque<Item> waiting;

    private long waitingBytes;

    Outlet(AccountContext account, ProgressWriter progress, Runnable wake) {
        this.account = account;
        this.progress = progress;
        this.wake = wake;
    }

    /** If the message is received, the caller notes the delivery within this turn. */
    Outcome deliver(Authority authority, long recipient, String route, Outgoing plain, int deliveries) {
        ConsumerFeatures features = progress.features();
        HoldMark mark = features.holds() ? mark(plain, deliveries) : null;
        Outgoing message = mark == null ? plain : plain.marked(mark);
        if (waitingBytes == 0 && features.keyToken() == 0) {
            return message.deliver(account, authority, recipient, route);
        }
        if (!account.hasInterest(route)) {
            return Outcome.NO_RECEIVER;
        }
        queue(new Item(authority, recipient, route, message.copy(), mark));
        return Outcome.RECEIVED;
    }

    private HoldMark mark(Outgoing message, int deliveries) {
        ConsumerConfig config = progress.live().config();
        return new HoldMark(
                message.reply(),
                progress.live().ackWait(deliveries),
                progress.features().holdNanos(),
                progress.generation(),
                config.deliverSubject().isEmpty() ? 0 : HoldMark.groupOf(Subjects.fromUtf8(config.deliverGroup())));
    }

    /** Sends a message that has only a status and header lines. */
    void status(Authority authority, String route, String reply, byte[] headers) {
        if (waitingBytes == 0) {
            account.send(authority, route, reply, headers, Headers.NONE);
        } else {
            queue(new Item(authority, Recipient.ANY, route, new Outgoing(route, reply, headers, Outgoing.EMPTY), null));
        }
    }

    private void queue(Item item) {
        if (waiting == null) {
            waiting = new ArrayDeque<>();
        }
        ArrayDeque<Item> queue = waiting;
        queue.add(item);
        waitingBytes += bytes(item);
        progress.afterLogged(() -> {
            // The queue is empty when it was given up.
            if (!queue.isEmpty()) {
                boolean wasFull = isFull();
                send(queue.remove());
                if (wasFull) {
                    wake.run();
                }
            }
        });
    }

    private void send(Item item) {
        waitingBytes -= bytes(item);
        Outcome outcome = item.message.deliver(account, item.authority, item.recipient, item.route);
        String reply = item.message.reply();
        if (outcome == Outcome.NO_RECEIVER && reply != null && reply.startsWith("$JS.ACK.")) {
            // The worker left while the message waited for the log.
            byte[] body = item.mark == null ? HoldAck.Return.UNHELD.body() : item.mark.nak(Stage.UNSENT);
            account.request(reply, null, Headers.NONE, body);
        }
    }

    private static long bytes(Item item) {
        return (long) ITEM_BYTES
                + item.message.headers().length
                + item.message.payload().remaining();
    }

    boolean isFull() {
        return waitingBytes >= MOST_WAITING_BYTES;
    }

    /** Gives up the messages that wait; the log may or may not get their deliveries. Status messages are sent. */
    void abandon() {
        while (waiting != null && !waiting.isEmpty()) {
            Item item = waiting.remove();
            if (item.message.reply() == null) {
                send(item);
            }
        }
        waiting = null;
        waitingBytes = 0;
    }

    long memoryBytes() {
        return waitingBytes;
    }
}
