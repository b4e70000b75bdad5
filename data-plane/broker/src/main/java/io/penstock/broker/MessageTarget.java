package io.penstock.broker;

/** A subscriber that is a function of the server: service imports, system services, JetStream. */
@FunctionalInterface
public interface MessageTarget {
    /**
     * Takes a message on the publisher's event loop (or thread); must not block or keep the message.
     *
     * @return how many receivers it reached in the end; 0 lets the publisher learn that there was no responder
     */
    int deliver(RoutedMessage message);

    /** Whether it carries messages into another account; it then never gets the control plane's requests. */
    default boolean leavesAccount() {
        return false;
    }

    /** Whether it carries a message into this other account under the same subject. */
    default boolean carries(String subject, Account to) {
        return false;
    }

    /** Whether it stores messages in a stream. */
    default boolean isStream() {
        return false;
    }

    /** Whether it is a stream, a mirror or a source. */
    default boolean stores() {
        return isStream();
    }

    /** Whether it records its step in a trace. Only then does it get messages that must not be delivered. */
    default boolean takesTraces() {
        return false;
    }
}
