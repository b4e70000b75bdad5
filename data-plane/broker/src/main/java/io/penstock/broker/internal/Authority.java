package io.penstock.broker.internal;

/** What a message may cause besides reaching subscribers. The router's {@code AuthorityRules} enforce it. */
public enum Authority {
    /** An answer on a subject that a requester chose. No service acts on it, and no managed account stores it. */
    REPLY,

    /** A delivery whose user may publish to its subject, but not overwrite a stream. Only mirrors and sources store it. */
    COPY,
    /** An event, or a message on a subject that an entitled user configured. Streams store it; no service acts on it. */
    DATA,

    /** An ack that only a response permission allows, for a delivery from a leaf link or an import. It may only go back there. */
    FOREIGN_ACK,

    /** A publish of a user who has the right to its subject, or an explicit request of the server. */
    COMMAND;

    /** The prefix of the clients' default inboxes, and by convention of custom ones. */
    public static final String INBOX_PREFIX = "_INBOX";

    /** Any user may ask for an answer here. Clients do so by default, even those that cannot subscribe. */
    public static final String SHARED_INBOX_PREFIX = "_INBOX.";

    /** Whether the streams of a managed account store such a message. */
    public boolean isStored() {
        return this == DATA || this == COMMAND;
    }
}
