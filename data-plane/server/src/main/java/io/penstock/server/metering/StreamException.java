package io.penstock.server.metering;

/** A request about the usage stream was refused or got no answer. */
final class StreamException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int code;

    StreamException(String message) {
        this(0, message);
    }

    StreamException(int code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    /** JetStream's error code; 0 when JetStream did not answer. */
    int code() {
        return code;
    }
}
