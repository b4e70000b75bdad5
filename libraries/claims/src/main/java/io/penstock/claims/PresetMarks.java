package io.penstock.claims;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Entries of a permission list that narrow a user's rights where no subject pattern can, as for "the client's own". A server that does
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

    private static final Pattern CONNECTIONS = Pattern.compile("\\$SYS\\.\\$CONNECTIONS\\.([1-9]\\d{0,8})");
    private static final String PRIVATE_INBOX_PREFIX = "_INBOX_";
    private static final Pattern INBOX_OF_KEY = Pattern.compile(".*U[A-Z2-7]{55}\\.>");
    private static final String CONNECTIONS_PREFIX = "$SYS.$CONNECTIONS.";

    private PresetMarks() {}

    /** With this entry in the publish deny list, a user has at most so many connections in a cluster. */
    public static String connections(long most) {
        return CONNECTIONS_PREFIX + most;
    }

    /**
     * What tells a bounded user from the others of its group, and outlasts its keys: its name and its private inboxes. A tenant may
     * sign many users with one name, or with none.
     *
     * @param subscribable the user's subscribe allow list
     */
    public static String userIdentity(String name, String key, List<String> subscribable) {
        List<String> inboxes = subscribable.stream()
                .filter(entry -> entry.startsWith(PRIVATE_INBOX_PREFIX)
                        && !INBOX_OF_KEY.matcher(entry).matches())
                .sorted()
                .toList();
        return name.isEmpty() && inboxes.isEmpty() ? key : name + "\n" + inboxes;
    }

    /** The lowest bound of {@link #connections} in a publish deny list, or -1 if it has none. */
    public static int connectionsIn(List<String> denied) {
        return denied.stream()
                .filter(entry -> entry.startsWith(CONNECTIONS_PREFIX))
                .map(CONNECTIONS::matcher)
                .filter(Matcher::matches)
                .mapToInt(mark -> Integer.parseInt(mark.group(1)))
                .min()
                .orElse(-1);
    }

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
