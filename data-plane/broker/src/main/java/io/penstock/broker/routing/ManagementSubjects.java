package io.penstock.broker.routing;

import io.penstock.broker.Management;
import io.penstock.broker.transport.Slice;
import java.nio.charset.StandardCharsets;

/**
 * Recognises the control plane's traffic by its subjects alone, so that every node decides alike without a mark on
 * routes. Only management connections may use a management inbox. Allocates nothing.
 */
public final class ManagementSubjects {
    /** Prefix of the reply subjects on which streams acknowledge MQTT publishes. Other receivers see no reply. */
    public static final String STREAM_REPLY_PREFIX = Management.INBOX_PREFIX + "puback.";

    private static final byte[] STREAM_REPLY = bytes(STREAM_REPLY_PREFIX);
    private static final byte[] INBOX = bytes(Management.INBOX_PREFIX);
    private static final byte[] LETTERS = bytes(Management.LETTERS_PREFIX);
    private static final byte[] MQTT = bytes(Management.MQTT_PREFIX);
    private static final byte[] CHUNKS = bytes(Management.SNAPSHOT_CHUNK_PREFIX);
    private static final byte[] JETSTREAM = bytes("$JS.");
    private static final byte[] SYSTEM = bytes("$SYS.");
    /** Where the prefix first differs from that of ordinary inboxes. */
    private static final int MARK = "_INBOX.".length();

    private ManagementSubjects() {}

    public static boolean isInbox(Slice subject) {
        return subject.length() >= INBOX.length && subject.at(MARK) == '_' && subject.startsWith(INBOX);
    }

    static boolean isStreamReply(Slice reply) {
        return isInbox(reply) && reply.startsWith(STREAM_REPLY);
    }

    /** Whether it is an API request of the control plane or a reply to it. Data that it writes is neither. */
    public static boolean isHidden(Envelope message) {
        Slice subject = message.subjectSlice();
        return isInbox(subject)
                || (isInbox(message.replySlice()) && (subject.startsWith(JETSTREAM) || subject.startsWith(SYSTEM)));
    }

    /** Whether it counts as the tenant's traffic. Dead letters, standbys' copies and MQTT use such inboxes for its data. */
    public static boolean isMetered(Envelope message) {
        if (isInbox(message.replySlice()) && message.subjectSlice().startsWith(CHUNKS)) {
            return false;
        }
        return !isHidden(message) || carriesData(message.subjectSlice()) || carriesData(message.replySlice());
    }

    private static boolean carriesData(Slice inbox) {
        return inbox.startsWith(LETTERS) || inbox.startsWith(MQTT);
    }

    /** Whether a subscription may receive a hidden message: nothing that a tenant set up may. */
    static boolean mayReceive(SubscriptionEntry sub) {
        if (sub.isShadow()) {
            return false;
        }
        return switch (sub.target()) {
            case SubscriptionTarget.Client client ->
                client.management() || sub.account().isSystem();
            case SubscriptionTarget.Handler handler ->
                handler.scope() != SubscriptionTarget.Scope.IMPORTS
                        && !handler.function().leavesAccount();
            case SubscriptionTarget.Remote _ -> true;
            case SubscriptionTarget.Leaf _ -> false;
        };
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
