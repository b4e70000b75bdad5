package io.penstock.broker.routing;

import io.penstock.broker.Management;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Recognises the control plane's traffic by its subjects alone, so that every node decides alike without a mark on
 * routes. Only management connections may use a management inbox. Allocates nothing.
 */
public final class ManagementSubjects {
    private static final byte[] INBOX = bytes(Management.INBOX_PREFIX);
    private static final byte[] JETSTREAM = bytes("$JS.");
    private static final byte[] SYSTEM = bytes("$SYS.");
    /** Where the prefix first differs from that of ordinary inboxes. */
    private static final int MARK = "_INBOX.".length();

    private ManagementSubjects() {}

    public static boolean isInbox(byte[] subject, int offset, int length) {
        return length > INBOX.length && subject[offset + MARK] == '_' && startsWith(subject, offset, length, INBOX);
    }

    /** Whether it is an API request of the control plane or a reply to it. Data that it writes is neither. */
    public static boolean isHidden(Envelope message) {
        byte[] subject = message.subjectBytes;
        int offset = message.subjectOffset;
        int length = message.subjectLength;
        return isInbox(subject, offset, length)
                || (isInbox(message.replyBytes, message.replyOffset, message.replyLength)
                        && (startsWith(subject, offset, length, JETSTREAM)
                                || startsWith(subject, offset, length, SYSTEM)));
    }

    /** Whether a subscription may receive a hidden message: nothing that a tenant set up may. */
    static boolean mayReceive(SubscriptionEntry sub) {
        if (sub.isShadow()) {
            return false;
        }
        if (sub.connection != null) {
            return sub.management || sub.account.isSystem();
        }
        return !sub.listed && !sub.target.leavesAccount();
    }

    private static boolean startsWith(byte[] text, int offset, int length, byte[] prefix) {
        return length >= prefix.length && Arrays.equals(text, offset, offset + prefix.length, prefix, 0, prefix.length);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
