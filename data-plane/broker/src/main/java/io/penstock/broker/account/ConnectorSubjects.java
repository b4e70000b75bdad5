package io.penstock.broker.account;

import io.penstock.broker.Identity;
import io.penstock.broker.Management;
import io.penstock.broker.transport.Slice;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Keeps clients from taking a connector's messages by mistake. The service gives a connector's consumer and its user the
 * same name, so the subject and the user's name decide.
 */
public final class ConnectorSubjects {
    public static final String REASON = "the consumer belongs to a connector";

    private static final String PREFIX = Management.CONNECTOR_PREFIX;
    private static final int ID_LENGTH = Management.CONNECTOR_ID_LENGTH;
    private static final String NAME = Management.CONNECTOR_NAME;
    private static final Pattern USER = Pattern.compile(NAME);
    private static final Pattern CONSUMER = Pattern.compile(NAME + "(-reset)?");
    private static final Pattern RESERVED = Pattern.compile(
            "\\$JS\\.(ACK(\\.[^.]+\\.[^.]+)?|([^.]+\\.)?API\\.CONSUMER\\."
                    + "(MSG\\.NEXT|CREATE|DURABLE\\.CREATE|DELETE|PAUSE|RESET))\\.[^.]+\\." + NAME
                    + "(-reset)?(\\..*)?",
            Pattern.DOTALL);
    private static final byte[] JETSTREAM = "$JS.".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] MARK = ("." + PREFIX).getBytes(StandardCharsets.US_ASCII);

    private ConnectorSubjects() {}

    /** A connector's permissions limit it to its own consumer. */
    public static boolean areOpenTo(Identity identity) {
        return identity.management()
                || (identity.nameTag() != null
                        && USER.matcher(identity.nameTag()).matches());
    }

    public static boolean isConsumer(String name) {
        return CONSUMER.matcher(name).matches();
    }

    /** Whether the subject pulls from, acknowledges for or changes a connector's consumer. */
    public static boolean isReserved(Slice subject) {
        return subject.startsWith(JETSTREAM)
                && hasMark(subject)
                && RESERVED.matcher(subject.text()).matches();
    }

    /** Spares ordinary acks and pulls the allocations of a match. */
    private static boolean hasMark(Slice subject) {
        byte[] bytes = subject.bytes();
        int last = subject.offset() + subject.length() - MARK.length - ID_LENGTH;
        for (int at = subject.offset(); at <= last; at++) {
            if (bytes[at + MARK.length - 1] == '_'
                    && Arrays.equals(bytes, at, at + MARK.length, MARK, 0, MARK.length)) {
                return true;
            }
        }
        return false;
    }
}
