package io.penstock.broker.leafnode;

import io.penstock.broker.Account;
import io.penstock.broker.permission.HeaderRights;
import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Slice;
import java.util.regex.Pattern;

/**
 * Keeps an edge site's streams from storing what a managed account's streams would not. A leaf link carries no authority, so
 * the message expects a stream name that cannot exist. Subscribers ignore that header, and mirrors and sources remove it.
 */
final class UnstoredAnswers {
    private static final Pattern FIRST_DELIVERY = Pattern.compile("\\.1((?:\\.[^.]+){4})$");

    private UnstoredAnswers() {}

    /** Makes an ack subject count two deliveries instead of one. Mirrors and sources skip redeliveries; subscribers get them. */
    static String asRedelivery(String ackSubject) {
        return FIRST_DELIVERY.matcher(ackSubject).replaceFirst(".2$1");
    }

    /**
     * Returns the headers to send, or null for the message's own.
     *
     * @param changed the headers that would be sent otherwise, or null for the message's own
     */
    static byte[] headers(Envelope message, Account account, Slice subject, byte[] changed) {
        if (AuthorityRules.mayStoreAtEdge(message, account, subject) || AuthorityRules.isAnswer(subject)) {
            return changed;
        }
        return HeaderRights.refusedByStreams(changed == null ? message.headers() : changed);
    }
}
