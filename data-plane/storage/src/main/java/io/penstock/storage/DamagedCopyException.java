package io.penstock.storage;

import java.io.IOException;
import java.io.Serial;

/** A copy is refused because messages in it cannot be read at its source, which knows that by now. */
public final class DamagedCopyException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    public DamagedCopyException(String file, String detail) {
        super(file + " is damaged at its source: " + detail);
    }
}
