package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.protocol.jetstream.ApiError;
import java.util.concurrent.atomic.AtomicLong;

/** The memory in which one stream's mirror or sources hold messages until they are stored. It is charged to the account. Any thread. */
final class BufferBudget {
    /** For all sources of a stream. The flow-control window of nats-server grows to 32 MiB, and arrays have spare room. */
    static final long MAX_BYTES = 48 << 20;

    /** What is left of the account's memory for its publishers, and for the records that empty the buffers. */
    private static final long HEADROOM_BYTES = 16 << 20;

    /** A stream that holds less than this leaves only a quarter of that, so that large buffers of others do not stop it. */
    private static final long SMALL_BYTES = 1 << 20;

    private final AccountContext account;
    private final AtomicLong bytes = new AtomicLong();

    BufferBudget(AccountContext account) {
        this.account = account;
    }

    boolean hasRoom() {
        return bytes.get() < MAX_BYTES && refusal() == null;
    }

    /** Why the account has no memory for more; null when it has. */
    ApiError refusal() {
        return account.memoryRefusal(bytes.get() < SMALL_BYTES ? HEADROOM_BYTES / 4 : HEADROOM_BYTES);
    }

    /** A negative amount gives memory back. */
    void charge(long amount) {
        bytes.addAndGet(amount);
        account.shared().memory().charge(amount);
    }
}
