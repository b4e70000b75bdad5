package io.penstock.storage;

import java.io.IOException;
import java.io.Serial;

/** The disk or the archive gave an error when a message was read. The message is still held, and a later read may succeed. */
public final class ReadFailedException extends StorageException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final String reason;

    public ReadFailedException(String file, IOException cause) {
        this(file, cause, "disk read error");
    }

    private ReadFailedException(String file, IOException cause, String reason) {
        super("cannot read " + file + ": " + cause.getMessage(), cause);
        this.reason = reason;
    }

    public static ReadFailedException ofArchive(String object, IOException cause) {
        return new ReadFailedException(object, cause, "the archive is unavailable");
    }

    /** What a client is told; names no file. */
    public String description() {
        return "message cannot be read from storage: " + reason;
    }
}
