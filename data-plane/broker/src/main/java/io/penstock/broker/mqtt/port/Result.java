package io.penstock.broker.mqtt.port;

/** The answer to a request of a session. */
public sealed interface Result<T> {
    Result<Void> OK = new Done<>(null);

    record Done<T>(T value) implements Result<T> {}

    /** @param reason a short text for the client and the log */
    record Failed<T>(Failure failure, String reason) implements Result<T> {}
}
