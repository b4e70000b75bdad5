package io.penstock.broker.routing;

import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.permission.SystemDenials;
import io.penstock.broker.transport.Slice;
import java.nio.charset.StandardCharsets;

/**
 * Decides who sends and receives on the broker's subjects in a managed account. Permissions alone are not enough, because
 * streams, imports, mappings and replies act without them. Allocates nothing.
 */
public final class SystemSubjects {
    private static final byte[] SYSTEM = bytes("$SYS.");
    private static final byte[] REQUESTS = bytes("$SYS.REQ.");
    private static final byte[] DEBUG = bytes("$SYS.DEBUG.");
    private static final byte[] ACCOUNT_EVENTS = bytes("$SYS.ACCOUNT.");
    private static final byte[] SERVER_EVENTS = bytes("$SYS.SERVER.");
    private static final byte[] CALLOUT = bytes(SystemDenials.CALLOUT_REQUEST);
    private static final byte[] CALLOUT_INBOX = bytes(SystemDenials.CALLOUT_INBOX_PREFIX);

    /** What a subject is used for. */
    public enum Use {
        /** Any subject that the broker does not use, and every subject of an unmanaged account. */
        ORDINARY,
        EVENT,
        REQUEST,
        CALLOUT_REQUEST,
        CALLOUT_ANSWER;

        /** Whether streams, exports, leaf links and ordinary subscribers must not get the message. */
        boolean isHidden() {
            return this != ORDINARY && this != EVENT;
        }
    }

    private SystemSubjects() {}

    public static Use use(RoutingAccount account, Slice subject) {
        if (subject.isEmpty() || subject.at(0) != '$' || !subject.startsWith(SYSTEM) || !account.isManaged()) {
            return Use.ORDINARY;
        }
        if (subject.length() == CALLOUT.length && subject.startsWith(CALLOUT)) {
            return Use.CALLOUT_REQUEST;
        }
        if (subject.startsWith(CALLOUT_INBOX)) {
            return Use.CALLOUT_ANSWER;
        }
        if (subject.startsWith(REQUESTS) || subject.startsWith(DEBUG)) {
            return Use.REQUEST;
        }
        return subject.startsWith(ACCOUNT_EVENTS) || subject.startsWith(SERVER_EVENTS) ? Use.EVENT : Use.ORDINARY;
    }

    public static boolean isReserved(RoutingAccount account, Slice subject) {
        return use(account, subject) != Use.ORDINARY;
    }

    /** Whether a message on a reserved subject comes from a sender that may use it. Other nodes have checked theirs. */
    static boolean maySend(Envelope message, Use use) {
        if (message.isForwarded()) {
            return false;
        }
        if (message.source() instanceof Origin.Internal internal) {
            return internal.kind() == ConnectionKind.SYSTEM;
        }
        Connection sender = message.connection();
        return message.isRemote()
                || (use == Use.REQUEST && !isReserved(message.account(), message.replySlice()))
                || (use == Use.CALLOUT_ANSWER && sender.permissions().answersCallouts());
    }

    /** Whether a subscription may receive a hidden message. Callouts carry passwords, so even a live tail gets none. */
    static boolean mayReceive(Envelope message, SubscriptionEntry sub) {
        return switch (use(message.account(), message.subjectSlice())) {
            case CALLOUT_REQUEST ->
                !sub.isShadow()
                        && sub.target() instanceof SubscriptionTarget.Client target
                        && target.client().permissions().answersCallouts();
            case CALLOUT_ANSWER ->
                sub.target() instanceof SubscriptionTarget.Handler && ManagementSubjects.mayReceive(sub);
            case ORDINARY, EVENT, REQUEST -> ManagementSubjects.mayReceive(sub);
        };
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
