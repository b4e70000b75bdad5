package io.penstock.storage;

import java.io.IOException;

/** A copy from another replica does not fit on this disk now. What it has fetched is kept for the next attempt. */
public final class NoRoomException extends IOException {
    private static final long serialVersionUID = 1L;

    public NoRoomException(String message) {
        super(message);
    }
}
