package io.penstock.jetstream.host;

import io.penstock.protocol.Subjects;
import java.util.List;

/** Reads from the subject of an API request which loop is to answer it. Pure. */
public final class ApiSubjects {
    private static final String API = "$JS.API.";
    private static final String STREAM = API + "STREAM.";

    /** Requests whose stream stands one token later. */
    private static final List<String> DEEPER = List.of(
            "STREAM.MSG.",
            "STREAM.SCHEMAS.",
            "STREAM.PEER.",
            "STREAM.LEADER.",
            "CONSUMER.DURABLE.",
            "CONSUMER.MSG.",
            "CONSUMER.LEADER.",
            "CONSUMER.PEER.");

    /** Requests about streams that the catalog answers. */
    private static final List<String> CATALOG = List.of(
            "CREATE.",
            "UPDATE.",
            "DELETE.",
            "RESTORE.",
            "PEER.",
            "CANCEL_MOVE.",
            "CHECK_CREATE.",
            "CHECK_UPDATE.",
            "CHECK_PROMOTE.",
            "CHECK_DEMOTE.",
            "DEMOTE.",
            "PROMOTE.");

    /** Requests of the catalog whose outcome depends on what was published before. */
    private static final List<String> AFTER_WRITES = List.of("LIST", "UPDATE.", "DELETE.");

    private static final List<String> READS = List.of(
            "INFO",
            "DIRECT.",
            "STREAM.INFO.",
            "STREAM.LIST",
            "STREAM.NAMES",
            "STREAM.MSG.GET.",
            "STREAM.SCHEMAS.GET.",
            "STREAM.UNCOPIED.",
            "CONSUMER.INFO.",
            "CONSUMER.LIST.",
            "CONSUMER.NAMES.");

    /** Requests to a stream's leader that change what a standby copies. */
    private static final List<String> COPIED_CHANGES = List.of(
            "STREAM.PURGE.",
            "STREAM.MSG.DELETE.",
            "STREAM.SCHEMAS.SET.",
            "CONSUMER.CREATE.",
            "CONSUMER.DURABLE.",
            "CONSUMER.SHARED.",
            "CONSUMER.DELETE.",
            "CONSUMER.PAUSE.",
            "CONSUMER.RESET.",
            "CONSUMER.REDRIVE.");

    private static final List<String> INFOS = List.of(
            "INFO",
            "STREAM.INFO.",
            "STREAM.LIST",
            "STREAM.NAMES",
            "CONSUMER.INFO.",
            "CONSUMER.LIST.",
            "CONSUMER.NAMES.");

    private ApiSubjects() {}

    static boolean asksForInfo(String subject) {
        return startsWithAny(subject, API.length(), INFOS);
    }

    public static boolean changesCopiedState(String subject) {
        return startsWithAny(subject, API.length(), COPIED_CHANGES);
    }

    /** Whether the request is known to change nothing. */
    public static boolean onlyReads(String subject) {
        return startsWithAny(subject, API.length(), READS);
    }

    /** The token that names a stream, as it stands in the subject; null when there is none. */
    public static String stream(String subject) {
        int from = streamAt(subject);
        return from < 0 ? null : tokenAt(subject, from);
    }

    static String tokenAt(String subject, int from) {
        int end = subject.indexOf('.', from);
        return subject.substring(from, end < 0 ? subject.length() : end);
    }

    /** Where the token that names a stream begins; -1 when there is none. */
    static int streamAt(String subject) {
        int skip = startsWithAny(subject, API.length(), DEEPER) ? 3 : 2;
        int from = API.length();
        for (int i = 0; i < skip; i++) {
            from = subject.indexOf('.', from) + 1;
            if (from == 0) {
                return -1;
            }
        }
        return from;
    }

    /** The name of the stream whose leader answers the request; null when the catalog does. */
    public static String leaderOf(String subject) {
        boolean ofLeader = subject.startsWith(STREAM)
                ? !startsWithAny(subject, STREAM.length(), CATALOG)
                : subject.startsWith("CONSUMER.", API.length()) || subject.startsWith("DIRECT.", API.length());
        String token = ofLeader ? stream(subject) : null;
        return token == null ? null : Subjects.toUtf8(token);
    }

    /** Whether it is a pull or a direct get. */
    public static boolean asksForMessages(String subject) {
        return isDirectGet(subject) || subject.startsWith("CONSUMER.MSG.", API.length());
    }

    /** The consumer that a pull request is for; null for any other request. */
    static String pulledConsumer(String subject) {
        return subject.startsWith("CONSUMER.MSG.NEXT.", API.length())
                ? Subjects.toUtf8(subject.substring(subject.lastIndexOf('.') + 1))
                : null;
    }

    static boolean isDirectGet(String subject) {
        return subject.startsWith("DIRECT.", API.length());
    }

    /** False for pulls and reads of consumers, which use the leader's copy of a consumer and so see an ack at once. */
    static boolean needsLoggedAcks(String subject) {
        return !subject.startsWith("CONSUMER.", API.length()) || !(asksForMessages(subject) || onlyReads(subject));
    }

    /** Whether the catalog answers it only after the account's earlier publishes and acks are applied. */
    static boolean followsWrites(String subject) {
        return subject.equals(API + "INFO")
                || (subject.startsWith(STREAM) && startsWithAny(subject, STREAM.length(), AFTER_WRITES));
    }

    private static boolean startsWithAny(String subject, int offset, List<String> prefixes) {
        for (int i = 0; i < prefixes.size(); i++) {
            if (subject.startsWith(prefixes.get(i), offset)) {
                return true;
            }
        }
        return false;
    }
}
