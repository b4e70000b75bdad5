package io.penstock.admin.backup.store;

import java.io.IOException;

/** An object exceeds what the store can hold. Another attempt would fail too. */
public final class TooLargeException extends IOException {
    private static final long serialVersionUID = 1L;

    public TooLargeException(String message) {
        super(message);
    }
}
