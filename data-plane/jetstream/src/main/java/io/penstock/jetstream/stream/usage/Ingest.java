package io.penstock.jetstream.stream.usage;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.PublishWindow;
import io.penstock.protocol.jetstream.StorageType;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What waits to be stored in one stream. It is charged to the account's memory. Above a window, publishers are paused;
 * above a hard bound, which only those reach that cannot be paused, messages are refused. Any thread.
 */
public final class Ingest {

    /** Heap for a waiting message beside its bytes, rounded up so that a window holds some 7,000 small messages. */
    private static final int MESSAGE_WEIGHT = 512;

    /** The counters that all streams share change in steps of 4 KiB, so that small messages seldom touch them. */
    private static final long STEP_MASK = -4096L;

    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final PublishWindow window = new PublishWindow(PublishWindow.STREAM_BYTES);
    private final AccountContext account;
    private final long maxMessages;
    private final long maxBytes;

    /** What waits in all streams of the account that share the kind of storage. */
    private final AtomicLong accountBytes;

    public Ingest(AccountContext account, StorageType storage) {
        this.account = account;
        this.accountBytes = account.shared().ledger().waiting(storage);
        this.maxMessages = account.loopContext().options().ingestMessages();
        this.maxBytes = account.loopContext().options().ingestBytes();
    }

    /** Takes a message into account; false when there is no room for it. */
    public boolean admit(int size) {
        if (messages.get() >= maxMessages
                || bytes.get() >= maxBytes
                || (window.isFull() && account.memoryRefusal(size) != null)) {
            return false;
        }
        add(1, size);
        return true;
    }

    /** Takes a record of the leader into account, which bounds its own. */
    public void force(int size) {
        add(1, size);
    }

    /** A message that waits turns out to count for more. */
    public void grow(int size) {
        add(0, size);
    }

    /** Pauses the publisher of this message if the stream or the account has enough to do. */
    public void slowDown(InboundMessage message) {
        PublishWindow full = window.isFull() ? window : account.shared().window();
        if (full.isFull()) {
            full.resumeLater(message.pausePublisher());
        }
    }

    /** Takes messages of an open atomic batch out of the window: they wait for their publisher, who must not pause. */
    public void stage(int count, long size) {
        long weight = weight(count, size);
        account.shared().memory().charge(weight);
        occupy(-weight);
    }

    public void unstage(int count, long size) {
        stage(-count, -size);
    }

    public long messages() {
        return messages.get();
    }

    public long bytes() {
        return bytes.get();
    }

    public void done(int size) {
        done(1, size);
    }

    public void done(int count, long size) {
        add(-count, -size);
    }

    private void add(int count, long size) {
        messages.addAndGet(count);
        bytes.addAndGet(size);
        accountBytes.addAndGet(size);
        occupy(weight(count, size));
    }

    private static long weight(int count, long size) {
        return size + (long) count * MESSAGE_WEIGHT;
    }

    private void occupy(long weight) {
        long after = window.add(weight);
        long steps = (after & STEP_MASK) - ((after - weight) & STEP_MASK);
        if (steps != 0) {
            account.shared().window().add(steps);
            account.shared().memory().charge(steps);
        }
    }
}
