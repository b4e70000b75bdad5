package io.penstock.storage.segment;

import java.io.IOException;
import java.io.Serial;
import java.io.UncheckedIOException;

/** A page of a segment's index file cannot be read, or is not what it was when the file was verified. */
public final class UnreadableIndexException extends UncheckedIOException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final boolean damaged;

    UnreadableIndexException(IOException cause, boolean damaged) {
        super(cause);
        this.damaged = damaged;
    }

    /** True when the file is missing, short or changed; false when the disk gave an error. */
    public boolean damaged() {
        return damaged;
    }
}
