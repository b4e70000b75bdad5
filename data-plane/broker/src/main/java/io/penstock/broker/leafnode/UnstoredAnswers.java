package io.penstock.broker.leafnode;

import io.penstock.broker.Account;
import io.penstock.broker.permission.HeaderRights;
import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Slice;

/**
 * Keeps an edge site's streams from storing what a managed account's streams would not. A leaf link carries no authority, so
 * the message expects a stream name that cannot exist. Subscribers ignore that header, and mirrors and sources remove it.
 */
final class UnstoredAnswers {
    private UnstoredAnswers() {}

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
