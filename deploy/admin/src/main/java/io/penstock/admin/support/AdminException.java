package io.penstock.admin.support;

import java.nio.file.NoSuchFileException;

/** A failure that the operator can act on. The command prints its message and exits with 1. */
public class AdminException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public AdminException(String message) {
        super(message);
    }

    public AdminException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Restores the thread's interrupt flag. */
    public static AdminException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new AdminException("interrupted", cause);
    }

    /** A failure as text for a message. The JDK's file errors often name only the file, so these get their kind. */
    public static String reason(Throwable failure) {
        return switch (failure) {
            case NoSuchFileException missing -> missing.getFile() + " does not exist";
            case java.nio.file.AccessDeniedException denied -> "no permission for " + denied.getFile();
            case java.nio.file.FileAlreadyExistsException taken -> taken.getFile() + " exists already";
            case java.net.ConnectException refused when refused.getMessage() == null -> "no connection";
            default -> failure.getMessage() == null ? failure.toString() : failure.getMessage();
        };
    }
}
