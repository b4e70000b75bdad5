package io.penstock.storage;

import java.io.Serial;

/** The message exists, but it is archived and not in memory. The caller prefetches it and loads again. */
public final class NotCachedException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final long sequence;

    public NotCachedException(long sequence) {
        super("archived message " + sequence + " is not cached");
        this.sequence = sequence;
    }

    public long sequence() {
        return sequence;
    }
}
