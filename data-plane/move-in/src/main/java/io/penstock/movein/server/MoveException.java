package io.penstock.movein.server;

/** Ends the command. The message is shown to the user as it is. */
public class MoveException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MoveException(String message) {
        super(message);
    }

    public MoveException(String message, Throwable cause) {
        super(message, cause);
    }

    public static MoveException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new MoveException("interrupted", cause);
    }
}
