package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.account.AccountContext;
import java.util.concurrent.atomic.AtomicLong;

/** The memory in which one stream's mirror or sources hold messages until they are stored. It is charged to the account. Any thread. */
final class BufferBudget {
    /** For all sources of a stream. The flow-control window of nats-server grows to 32 MiB, and arrays have spare room. */
    static final long MAX_BYTES = 48 << 20;

    /** A stream may always hold this much, so that it advances while its account is near the bound of its memory. */
    private static final long ALWAYS_BYTES = 1 << 20;

    /** What is left to the account's publishers. */
    private static final long HEADROOM_BYTES = 16 << 20;

    private final AccountContext account;
    private final AtomicLong bytes = new AtomicLong();

    BufferBudget(AccountContext account) {
        this.account = account;
    }

    boolean hasRoom() {
        long held = bytes.get();
        return held < ALWAYS_BYTES || (held < MAX_BYTES && account.memoryRefusal(HEADROOM_BYTES) == null);
    }

    /** A negative amount gives memory back. */
    void charge(long amount) {
        bytes.addAndGet(amount);
        account.shared().memory().charge(amount);
    }
}
