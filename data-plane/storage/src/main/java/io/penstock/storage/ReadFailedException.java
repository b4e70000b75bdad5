package io.penstock.storage;

import java.io.IOException;
import java.io.Serial;

/** The disk gave an error when a message was read. The message is still held, and a later read may succeed. */
public final class ReadFailedException extends StorageException {
    @Serial
    private static final long serialVersionUID = 1L;

    public ReadFailedException(String file, IOException cause) {
        super("cannot read " + file + ": " + cause.getMessage(), cause);
    }

    /** What a client is told; names no file. */
    public String description() {
        return "message cannot be read from storage: disk read error";
    }
}
