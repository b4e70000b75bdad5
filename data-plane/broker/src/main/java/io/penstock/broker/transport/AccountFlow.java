package io.penstock.broker.transport;

import io.penstock.broker.memory.MemoryHolder;
import io.penstock.broker.memory.MemoryShare;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * The output of one account on a connection that many accounts share. It is charged to the account, and slows only the
 * account's publishers. At its limit the account loses messages and the connection stays.
 * Any thread, unless a method says otherwise.
 */
public final class AccountFlow extends Backlog {
    /** How its output is ordered with that of the connection's other flows. */
    public enum Order {
        /** The flows take turns, and each keeps its own order. */
        IN_TURNS,
        /** All output of the connection keeps its order. */
        AS_SENT
    }

    final Order order;
    private final SocketConnection connection;
    private final MemoryShare share;
    private volatile long maxPending;
    private final LongConsumer onDropped;
    private final Backpressure backpressure;

    /** One for each lane; a slot is touched by its lane only. */
    private final Outbox[] outboxes;

    private final AtomicLong pending = new AtomicLong();

    // These three belong to the connection's loop.

    /** Operations that go before the messages and are never dropped. */
    private final ArrayDeque<Transfer> ahead = new ArrayDeque<>(2);

    private final ArrayDeque<Transfer> messages = new ArrayDeque<>(2);
    private long aheadBytes;

    /** The bytes that it may still send in this turn; negative after a large message. {@link FlowTurns} owns it. */
    long credit;

    /** Whether {@link FlowTurns} lists it. */
    boolean listed;

    private final MemoryHolder holder = new MemoryHolder() {
        @Override
        public long charged() {
            return weight();
        }

        @Override
        public void evict(Runnable done) {
            connection.lane.loop.execute(() -> {
                connection.lane.takeInbox();
                connection.outbound.dropMessages(AccountFlow.this);
                done.run();
            });
        }
    };

    /** @param onDropped hears the number of messages that are not sent for want of room */
    public AccountFlow(
            Lanes lanes, SocketConnection connection, MemoryShare share, Order order, LongConsumer onDropped) {
        this.connection = connection;
        this.share = share;
        this.order = order;
        this.onDropped = onDropped;
        this.outboxes = new Outbox[lanes.count()];
        this.backpressure = new Backpressure(connection, connection.holds(), this);
        share.add(holder);
    }

    /**
     * Sets the bytes that may wait; before the first message, and after a reload.
     *
     * @param stalls whether publishers wait for a flow that is nearly full, rather than lose messages
     */
    public void limit(long bytes, boolean stalls) {
        maxPending = bytes;
        backpressure.apply(bytes, !stalls);
    }

    /** As {@link SocketConnection#takesMore}. */
    public boolean takesMore(Lane from, SocketConnection publisher) {
        if (pending.get() <= maxPending && backpressure.admits(from, publisher)) {
            return true;
        }
        onDropped.accept(1);
        return false;
    }

    Outbox outbox(Lane from) {
        Outbox outbox = outboxes[from.index];
        if (outbox == null) {
            outbox = new Outbox(connection, this, from);
            outboxes[from.index] = outbox;
        }
        return outbox;
    }

    @Override
    public long pending() {
        return pending.get();
    }

    @Override
    MemoryShare share() {
        return share;
    }

    @Override
    boolean isPatient() {
        return true;
    }

    /** A transfer was completed, or released for a negative number. */
    void count(int bytes) {
        pending.addAndGet(bytes);
        if (bytes < 0) {
            backpressure.written();
        }
    }

    /** Gives up its place in the account's budget; what it still holds is released with its transfers. */
    public void close() {
        share.remove(holder);
        backpressure.releaseAll();
    }

    // On the connection's loop.

    /** Sends whole operations before the messages that wait. */
    public void sendAhead(byte[] bytes) {
        Transfer transfer = Transfer.of(connection, this, bytes);
        transfer.complete(0, 0, null);
        connection.outbound.add(transfer);
    }

    /** Bytes of {@link #sendAhead} that the channel has not been given. */
    public long aheadBytes() {
        return aheadBytes;
    }

    void add(Transfer transfer) {
        if (transfer.messages() == 0) {
            ahead.add(transfer);
            aheadBytes += transfer.size();
        } else {
            messages.add(transfer);
        }
    }

    boolean isEmpty() {
        return ahead.isEmpty() && messages.isEmpty();
    }

    Transfer poll() {
        Transfer transfer = ahead.poll();
        if (transfer == null) {
            return messages.poll();
        }
        aheadBytes -= transfer.size();
        return transfer;
    }

    /** Drops the messages that the channel has not been given, and returns their bytes. */
    long dropMessages() {
        long bytes = 0;
        Transfer transfer;
        while ((transfer = messages.poll()) != null) {
            bytes += drop(transfer);
        }
        return bytes;
    }

    /** Releases a transfer that is not sent, and returns its bytes. */
    int drop(Transfer transfer) {
        onDropped.accept(transfer.messages());
        transfer.release();
        return transfer.size();
    }
}
