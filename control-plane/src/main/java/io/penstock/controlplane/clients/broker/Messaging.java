package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Publishes and subscribes on a tenant's own subjects, as its clients do. Calls block; failures are `ProblemException`s. */
public interface Messaging {
    /** A message to send. */
    record Outgoing(String subject, Map<String, List<String>> headers, byte[] payload) {}

    /** What came of a request. */
    sealed interface Answer {
        Duration elapsed();

        /** The first reply. */
        record Replied(Duration elapsed, RawMessage reply) implements Answer {}

        /** Nobody subscribes to the subject. */
        record NoResponders(Duration elapsed) implements Answer {}

        /** Somebody got the request and did not reply in time. */
        record TimedOut(Duration elapsed) implements Answer {}
    }

    /** Gets the messages of a subscription on a thread of the connection. Must not block. */
    interface Receiver {
        /**
         * @param reply null without one
         * @param message builds the message, for a receiver that wants more than its subject
         */
        void receive(String subject, String reply, long bytes, Supplier<RawMessage> message);
    }

    /** A subscription with a connection of its own. */
    interface Feed extends AutoCloseable {
        /** Whether the receiver has missed messages: they came too fast, or the connection is lost. */
        boolean isBroken();

        @Override
        void close();
    }

    /** Returns once the node has the message. */
    void publish(String accountId, Outgoing message);

    /** Publishes and waits for a stream's acknowledgement; empty when nobody listens. */
    Optional<JsonNode> store(String accountId, Outgoing message);

    /** Publishes all, and then passes on the acknowledgements in order. Throws at the first message that gets none. */
    void storeAll(String accountId, List<Outgoing> messages, Consumer<JsonNode> acknowledgements);

    Answer request(String accountId, Outgoing message, Duration timeout);

    /** The subscription makes no consumer deliver. It works for nine minutes at least. */
    Feed subscribe(String accountId, String subject, Receiver receiver);
}
