package io.penstock.broker;

/** Names and bounds of the control plane's connections to a tenant's account. */
public final class Management {
    /** Role of the account's scoped signing key that signs the control plane's users. */
    public static final String ROLE = "penstock-management";

    /** Prefix of their inboxes. No other client may publish to one, name one as its reply, or receive what goes there. */
    public static final String INBOX_PREFIX = "_INBOX._penstock.";

    /** Below it, nodes exchange an account's dead letters and the copies for its standbys. */
    public static final String LETTERS_PREFIX = INBOX_PREFIX + "letters.";

    /** Below it, nodes exchange an account's MQTT messages with their stream. */
    public static final String MQTT_PREFIX = INBOX_PREFIX + "mqtt.";

    /** Prefix of the streams in which the control plane stores snapshots. They cause no advisories. */
    public static final String SNAPSHOT_STREAM_PREFIX = "PENSTOCK_SNAPSHOT_snap_";

    /** Prefix of those streams' subjects. No wildcard matches them. */
    public static final String SNAPSHOT_CHUNK_PREFIX = "$PENSTOCK.snapshot.";

    /** Prefix of the queue groups of live tails. They get messages, but no consumer delivers because of them. */
    public static final String TAIL_QUEUE_PREFIX = "_penstock_tail_";

    /** A management connection of this name carries schema bundles. The account's payload limit does not apply to it. */
    public static final String SCHEMAS_CONNECTION = "penstock-schemas";

    /** Prefix of the name that a connector's user and its consumer share. */
    public static final String CONNECTOR_PREFIX = "connector-conn_";

    public static final int CONNECTOR_ID_LENGTH = 26;

    /** That name as a regular expression. */
    public static final String CONNECTOR_NAME = CONNECTOR_PREFIX + "[0-9A-Z]{" + CONNECTOR_ID_LENGTH + "}";

    /** Most management connections of one account on one node. */
    public static final int MAX_CONNECTIONS = 32;

    /** Most subscriptions of one management connection; this replaces the account's limit. */
    public static final int MAX_SUBSCRIPTIONS = 1024;

    private Management() {}

    /** Whether the subject, which may be null, is a management inbox. No setting of a tenant may send messages there. */
    public static boolean isInbox(String subject) {
        return subject != null && subject.startsWith(INBOX_PREFIX);
    }

    /**
     * Whether a message on this subject could act with its publisher's management rights. A tenant's mappings and imports
     * must not lead the control plane's data there.
     */
    public static boolean isPrivileged(String subject) {
        return isApi(subject) || isInbox(subject);
    }

    /** Whether the subject belongs to JetStream or the system API. */
    public static boolean isApi(String subject) {
        return subject.startsWith("$JS.") || subject.startsWith("$SYS.");
    }
}
