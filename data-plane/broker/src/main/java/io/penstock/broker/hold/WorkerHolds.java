package io.penstock.broker.hold;

import io.penstock.broker.Account;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.HoldMark;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.memory.MemoryHolder;
import io.penstock.broker.memory.MemoryShare;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends the acks of one connection's {@link HoldTable}, and charges the table to the account. Any lane may add a
 * delivery, so the monitor guards all state. Acks are sent on the connection's loop, outside the monitor.
 */
public final class WorkerHolds implements MemoryHolder {
    private static final int ACKS_PER_SLICE = 256;
    private static final long SLICE_PAUSE_NANOS = 1_000_000L;

    /** Under memory pressure a connection holds only so many, which leaves room for the account's subscriptions. */
    private static final int HELD_UNDER_PRESSURE = 16;

    /** After any other close the worker probably lives, and can acknowledge once it has reconnected. */
    private static final Set<ClosedReason> WORKER_GONE = Set.of(
            ClosedReason.CLIENT_CLOSED,
            ClosedReason.READ_ERROR,
            ClosedReason.WRITE_ERROR,
            ClosedReason.STALE_CONNECTION,
            ClosedReason.KICKED);

    private static final byte[] NO_HEADERS = {};

    private final ScheduledExecutorService loop;

    /** Null until a message is held, and after the table was dropped. */
    private HoldTable table;

    /** Null until the table's first ack is due. */
    private RaisedHolds raised;

    private Account account;
    private ScheduledFuture<?> timer;
    private long timerAt = Long.MAX_VALUE;

    /** Null while the connection is open. */
    private ClosedReason closed;

    /** Written under the monitor. */
    private volatile long charged;

    public WorkerHolds(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    /** Holds a delivery before the client gets it. Returns false if the account has no memory for that. */
    public synchronized boolean add(Account owner, String sid, HoldMark mark) {
        if (closed != null && !WORKER_GONE.contains(closed)) {
            return true;
        }
        if (!owner.equals(account)) {
            drop();
            account = owner;
        }
        long cost = HoldTable.cost(sid, mark);
        boolean many = table != null && table.size() >= HELD_UNDER_PRESSURE;
        if ((many && share().isUnderPressure()) || !share().tryCharge(cost)) {
            return false;
        }
        if (table == null) {
            table = new HoldTable();
            share().add(this);
        }
        long now = System.nanoTime();
        table.add(sid, mark, now);
        releaseUnused(charged + cost);
        schedule(now);
        return true;
    }

    /** Takes note of the client's own ack, nak, term or progress ack. */
    public synchronized void answered(String subject, byte[] body) {
        if (table == null) {
            return;
        }
        if (HoldTable.isProgress(body)) {
            table.renew(subject, System.nanoTime());
        } else {
            table.remove(subject);
            releaseUnused(charged);
        }
    }

    /** The ack subject of a subscription's last delivery, or null if none of its messages is held. */
    public synchronized String lastDelivery(String sid) {
        return table == null ? null : table.lastDelivery(sid);
    }

    public synchronized void close(ClosedReason reason) {
        closed = reason;
        if (table != null && WORKER_GONE.contains(reason)) {
            schedule(System.nanoTime());
        } else {
            drop();
        }
    }

    private void schedule(long now) {
        if (closed != null) {
            table.abandon();
        }
        long due = Math.max(table.nextDue(now), now + SLICE_PAUSE_NANOS);
        if (table.size() == 0) {
            drop();
        } else if (due < timerAt) {
            cancelTimer();
            timerAt = due;
            timer = loop.schedule(this::sendDue, due - now, TimeUnit.NANOSECONDS);
        }
    }

    private void sendDue() {
        List<HoldTable.Ack> acks;
        InternalClient client;
        RaisedHolds inbox;
        synchronized (this) {
            if (table == null) {
                return;
            }
            long now = System.nanoTime();
            acks = table.takeDue(now, ACKS_PER_SLICE);
            client = account.internalClient(ConnectionKind.ACCOUNT);
            if (raised == null) {
                raised = new RaisedHolds(client, this::raise);
            }
            inbox = raised;
            releaseUnused(charged);
            cancelTimer();
            schedule(now);
        }
        acks.forEach(
                ack -> client.publish(Authority.COMMAND, ack.subject(), inbox.replyTo(ack), NO_HEADERS, ack.body()));
        client.flush();
    }

    private synchronized void raise(String subject, long boundNanos) {
        if (table != null) {
            table.raise(subject, boundNanos);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
        timerAt = Long.MAX_VALUE;
    }

    private void releaseUnused(long paid) {
        charged = table == null ? 0 : table.bytes();
        if (paid > charged) {
            share().release(paid - charged);
        }
    }

    /** Forgets all messages, so that their ack_wait applies. */
    private synchronized void drop() {
        if (table != null) {
            table = null;
            cancelTimer();
            releaseUnused(charged);
            share().remove(this);
        }
        if (raised != null) {
            loop.execute(raised::close);
            raised = null;
        }
    }

    private MemoryShare share() {
        return account.memory().subscriptions();
    }

    @Override
    public long charged() {
        return charged;
    }

    @Override
    public void evict(Runnable done) {
        loop.execute(() -> {
            drop();
            done.run();
        });
    }
}
