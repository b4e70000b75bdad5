package io.penstock.storage.subject;

import java.io.IOException;
import java.io.Serial;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** A page of a run is damaged, missing, or the disk fails to read it. */
final class UnreadableRunException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final String file;
    private final long offset;

    UnreadableRunException(Path file, long offset, IOException cause) {
        super(cause instanceof NoSuchFileException ? "the file is missing" : cause.getMessage(), cause);
        this.file = file.toString();
        this.offset = offset;
    }

    String file() {
        return file;
    }

    long offset() {
        return offset;
    }
}
