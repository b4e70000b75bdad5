package io.penstock.storage;

import java.io.Serial;

/** The record of a stream's message does not match its checksum, or is missing from its file. */
public final class DamagedMessageException extends CorruptRecordException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final long sequence;

    public DamagedMessageException(String file, long offset, String detail, long sequence) {
        super(file, offset, detail);
        this.sequence = sequence;
    }

    public long sequence() {
        return sequence;
    }

    /** What a client is told; names no file. */
    public String description() {
        return "message " + sequence + " is damaged in storage";
    }
}
