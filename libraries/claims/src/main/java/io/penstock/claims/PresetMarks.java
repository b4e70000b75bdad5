package io.penstock.claims;

/**
 * Entries of an allow list that narrow its other entries, because no subject pattern can say "the client's own". A server that does
 * not know them reads them as subjects that nobody uses, and so admits the same clients.
 */
public final class PresetMarks {
    /** Where clients get their replies by default. */
    public static final String SHARED_INBOX = "_INBOX.>";

    /** With this subscribe entry, {@link #SHARED_INBOX} and leading wildcards cover only an inbox that the client names. */
    public static final String OWN_INBOXES = "_INBOX.$OWN";

    /** With this publish entry, leading wildcards cover no subject of JetStream, its buckets or the system. */
    public static final String NO_SERVICES = "$JS.$NAMED";

    /** With this publish entry, a list of names has only the streams whose info the user may ask for. */
    public static final String OWN_STREAMS = "$JS.API.STREAM.NAMES.$OWN";

    /** Begins the publish entries of {@link #ownConsumers}. The stream's name and {@link #OWN_TOKEN} follow. */
    public static final String CREATE_PREFIX = "$JS.API.CONSUMER.CREATE.";

    public static final String OWN_TOKEN = "$OWN";

    private PresetMarks() {}

    /**
     * With this publish entry, the entries for any consumer of the stream cover only those that the same owner created. Entries that
     * continue it with further tokens say who the owner is.
     */
    public static String ownConsumers(String stream) {
        return CREATE_PREFIX + stream + "." + OWN_TOKEN;
    }

    /** With this publish entry, the stream's info lists only subjects that the user may subscribe to. */
    public static String ownSubjects(String stream) {
        return "$JS.API.STREAM.INFO." + stream + "." + OWN_TOKEN;
    }
}
