package io.penstock.broker.internal;

import java.util.List;

/**
 * Is told of accounts for which JetStream is enabled. Calls come in order for one account, from any thread, and must
 * not block.
 */
public interface AccountListener {
    /** An account became known, or its JetStream limits changed. */
    void accountEnabled(String account, InternalClient client, JetStreamLimits limits);

    /** JetStream was turned off for the account; its data stays where it is. */
    void accountDisabled(String account);

    /** The operator deleted the account's JWT. Its streams stay where they are. */
    default void accountDeleted(String account) {}

    /** A restriction dropped a publish whose sender may be waiting for a stream's answer; on the client's event loop. */
    default void publishRestricted(String account, String subject, String reply) {}

    /** A publish with a reply subject was dropped for exceeding a payload limit; on the client's event loop. */
    default void publishTooLarge(String account, String subject, String reply, int limit) {}

    /** A request from another node found no subscriber here, and none is known elsewhere; on the route's event loop. */
    default void requestUndelivered(String account, String subject, String reply) {}

    /**
     * The answer to a request of the API that nobody took, of an account without JetStream; on the client's event loop.
     *
     * @return null when it is to have no responder
     */
    default byte[] refusal(String subject) {
        return null;
    }

    /** The account's stream, in any region, that takes this subject, or null. */
    default StreamSubjects streamFor(String account, String subject) {
        return null;
    }

    /** Whether {@link #equivalentSubjects} can find any. Allocates nothing. */
    default boolean hasPromotedStream(String account) {
        return false;
    }

    /** The subjects that JetStream treats like this one, because a promoted stream has several names. */
    default List<String> equivalentSubjects(String account, String subject) {
        return List.of();
    }
}
