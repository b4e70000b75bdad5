package io.penstock.protocol.mqtt;

/** A topic or filter maps to no subject. The message names the cause. */
public final class InvalidTopicException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    InvalidTopicException(String message) {
        super(message);
    }
}
