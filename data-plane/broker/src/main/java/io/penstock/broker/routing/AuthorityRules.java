package io.penstock.broker.routing;

import io.penstock.broker.Account;
import io.penstock.broker.Connection;
import io.penstock.broker.MessageTarget;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.Recipient;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.permission.HeaderRights;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Decides where a message may go by its {@link Authority}. Allocates only for pulls, schedules, rollups and imported deliveries.
 *
 * <p>Commands are recognised by subject on the sender's node, because leaf nodes execute whatever arrives. A
 * new service must listen on one of the subjects listed here.
 */
public final class AuthorityRules {
    private static final byte[][] ACKS = prefixes("$JS.ACK.", "$JS.FC.", "$JS.SNAPSHOT.ACK.");
    private static final byte[][] DELIVERY_ACKS = prefixes("$JS.ACK.");
    private static final byte[][] REQUESTS = prefixes(
            "$JS.API.",
            "$JS.*.API.",
            "$JS.REGION.",
            "$JS.SNAPSHOT.",
            "$NRG.",
            "$SYS.REQ.",
            "$SYS.DEBUG.",
            "$SYS.MANAGE.QUESTION.",
            "$SYS.ACCOUNT.*.CLAIMS.");

    /** Subjects whose service stores the message or counts it as an event. */
    private static final byte[][] WRITES =
            prefixes("$JS.*.API.$KV.", "$JS.*.API.$O.", "$JS.*.API.$OBJ.", "$MQTT.send.", "$SYS.ACCOUNT.*.SERVER.");

    private static final byte[][] INBOXES = prefixes(Authority.INBOX_PREFIX);

    private static final byte[][] SHARED_INBOXES = prefixes(Authority.SHARED_INBOX_PREFIX);

    /** Where nodes expect each other's answers. */
    private static final byte[][] NODE_INBOXES = prefixes("$SYS.MANAGE.ANSWER.", "$SYS.SERVER.*.CLAIMS.ANSWER");

    /** Where clients and servers expect answers by default. */
    private static final byte[][] ANSWERS = prefixes(Authority.INBOX_PREFIX, "_R_.", "_GR_.", "$JS.", "$JSC.");

    private static final byte[][] PULLS = prefixes("$JS.API.CONSUMER.MSG.NEXT.", "$JS.*.API.CONSUMER.MSG.NEXT.");

    private static final byte[] NEXT = "+NXT".getBytes(StandardCharsets.US_ASCII);

    private AuthorityRules() {}

    /** Whether a message may be routed by this subject at all. */
    static boolean maySend(Envelope message, Slice subject) {
        if (message.authority() == Authority.COMMAND && message.shownSlice().isEmpty()) {
            return true;
        }
        if (!isService(subject)) {
            return (message.authority() != Authority.DATA && message.authority() != Authority.COPY)
                    || !(ManagementSubjects.isInbox(subject) || matches(NODE_INBOXES, subject));
        }
        // Services read the subject that a delivery shows, so no delivery may reach one.
        return message.shownSlice().isEmpty()
                && switch (message.authority()) {
                    case COMMAND -> true;
                    case FOREIGN_ACK -> isAck(subject);
                    case DATA -> !isAck(subject) && matches(WRITES, subject);
                    case REPLY, COPY -> false;
                };
    }

    /** Names the {@link Recipient} in the pull request of a user who may not publish to its reply subject, and any owner. */
    static void markPull(Envelope message) {
        OwnerHeader.addTo(message);
        Connection sender = message.replySlice().isEmpty() ? null : message.connection();
        if (sender != null
                && message.account().isManaged()
                && isPull(message)
                && (message.hasUntrustedReply() || !sender.permissions().canPublish(message.reply()))) {
            message.content()
                    .setHeaders(HeaderBlock.with(message.headers(), Recipient.HEADER, Recipient.of(message.origin())));
        }
    }

    /**
     * Whether an end user's own consumer delivers a subject that the user may not subscribe to. A consumer's filters were checked when
     * it was created, and its owner's tags or template may have changed since.
     */
    public static boolean exceedsOwnersRights(Envelope delivery, Connection receiver) {
        Permissions permissions = receiver.permissions();
        return !permissions.ownConsumers().isEmpty()
                && !delivery.replySlice().isEmpty()
                && !permissions.subscribeRights().allows(delivery.subject())
                && permissions.ownConsumers().requiredOwner(delivery.reply()) != null;
    }

    /** The reply subject, if this receiver must not learn it; otherwise null. */
    public static String inboxToHide(Envelope message, Connection receiver) {
        Slice reply = message.replySlice();
        return !reply.isEmpty() && receiver.permissions().hidesInboxes() && matches(SHARED_INBOXES, reply)
                ? message.reply()
                : null;
    }

    /** An ack with {@code +NXT} pulls too. A very large ack is assumed to be one. */
    public static boolean isPull(Envelope message) {
        if (!isAck(message.subjectSlice())) {
            return matches(PULLS, message.subjectSlice());
        }
        Slice payload = message.content().payloadInArray();
        return payload == null || payload.startsWith(NEXT);
    }

    /** Whether a function of this server may take the message. */
    static boolean mayHandle(Envelope message, SubscriptionEntry sub, MessageTarget function) {
        return switch (message.authority()) {
            case COMMAND, DATA -> true;
            case COPY -> !function.isStream();
            case FOREIGN_ACK -> function.leavesAccount();
            case REPLY -> !function.stores() || !sub.original().account().isManaged();
        };
    }

    /**
     * The authority of an answer from somebody who has no right of their own to the reply subject.
     *
     * @param untrusted whether the requester is not known to have that right
     */
    static Authority ofAnswer(Slice reply, boolean untrusted) {
        if (isAck(reply)) {
            return untrusted ? Authority.FOREIGN_ACK : Authority.COMMAND;
        }
        return untrusted || isInbox(reply) ? Authority.REPLY : Authority.DATA;
    }

    /**
     * Returns the name of a header that asks a stream of a managed account for more than its publisher may do, or null. A stored
     * message that is only passed on to subscribers is not refused, but loses the authority to be stored.
     */
    public static String deniedHeader(Envelope message, Permissions permissions) {
        if (!needsHeaderCheck(message, message.account())) {
            return null;
        }
        StreamSubjects stream = message.account().streamFor(message.route());
        Slice subject = message.subjectSlice();
        boolean mayReachEdge = message.isLeafLinked() && !isAnswer(subject);
        if (stream == null && !mayReachEdge && !matches(WRITES, subject)) {
            return null;
        }
        String denied = HeaderRights.denied(
                message.content().headers().text(),
                stream == null ? StreamSubjects.UNKNOWN : stream,
                permissions.publishRights(),
                permissions.subscribeRights());
        boolean passedOn =
                "Nats-Scheduler".equals(denied) || !message.leafCluster().isEmpty();
        if (denied != null && passedOn && stream == null && !isService(subject)) {
            boolean delivery =
                    !message.shownSlice().isEmpty() && message.authority().isStored();
            message.setAuthority(delivery ? Authority.COPY : Authority.REPLY);
            return null;
        }
        return denied;
    }

    /** Whether the streams of an edge site of this account may store the message. */
    public static boolean mayStoreAtEdge(Envelope message, Account account, Slice subject) {
        if (!message.authority().isStored()) {
            return !account.isManaged();
        }
        if (account.equals(message.account()) || !account.isManaged()) {
            return true;
        }
        // A stream would store an exporter's delivery under any subject that it shows.
        return message.shownSlice().isEmpty()
                && (!needsHeaderCheck(message, account)
                        || HeaderRights.stayWithin(
                                message.content().headers().text(), StreamSubjects.UNKNOWN, subject.text()));
    }

    /**
     * Whether an exporter's message acts only on its own subject in the importer's stream.
     *
     * @param imported the importer's subjects that the exporter could also publish to, or null if only this one is known
     */
    static boolean mayImport(Envelope message, Account importer, Slice subject, String imported) {
        if (!message.shownSlice().isEmpty()
                && importer.isManaged()
                && !Subjects.matches(imported == null ? subject.text() : imported, message.subject())) {
            // A stream stores a delivery under the subject that it shows, where it would pass for the importer's own.
            StreamSubjects stream = importer.streamFor(subject.text());
            if (stream != null && stream.equals(importer.streamFor(message.subject()))) {
                return false;
            }
        }
        return !needsHeaderCheck(message, importer)
                || HeaderRights.stayWithin(
                        message.content().headers().text(), importer.streamFor(subject.text()), subject.text());
    }

    private static boolean needsHeaderCheck(Envelope message, Account account) {
        Slice headers = message.content().headers();
        return !headers.isEmpty()
                && account.isManaged()
                && HeaderRights.needsCheck(headers.bytes(), headers.offset(), headers.length());
    }

    /** Whether clients or servers expect answers on this subject by default. */
    public static boolean isAnswer(Slice subject) {
        return matches(ANSWERS, subject);
    }

    /** Whether a server acts on messages with this subject. */
    public static boolean isService(Slice subject) {
        return !subject.isEmpty()
                && subject.at(0) == '$'
                && (isAck(subject) || matches(REQUESTS, subject) || matches(WRITES, subject));
    }

    /** Whether the subject acknowledges a delivery, flow control or a snapshot's chunk. Only servers name it as a reply. */
    public static boolean isAck(Slice subject) {
        return matches(ACKS, subject);
    }

    /** Whether a consumer of this account delivers the message, and not one of an exporter or an edge site. */
    static boolean isOwnDelivery(Envelope message) {
        return matches(DELIVERY_ACKS, message.replySlice())
                && !message.hasUntrustedReply()
                && message.leafCluster().isEmpty();
    }

    /** Whether the subject is a request to JetStream or to a system service. */
    public static boolean isRequest(Slice subject) {
        return !subject.isEmpty() && subject.at(0) == '$' && !isAck(subject) && matches(REQUESTS, subject);
    }

    public static boolean isInbox(Slice subject) {
        return matches(INBOXES, subject);
    }

    /** Whether it is only a payload on an application's subject, so that no rule on subjects, replies or headers applies. */
    public static boolean isPlain(Envelope message) {
        Slice subject = message.subjectSlice();
        return message.replySlice().isEmpty()
                && message.headersLength() == 0
                && message.shownSlice().isEmpty()
                && message.trace() == null
                && !message.isBroken()
                && !subject.isEmpty()
                && subject.at(0) != '$'
                && subject.at(0) != '_';
    }

    private static boolean matches(byte[][] prefixes, Slice subject) {
        for (byte[] prefix : prefixes) {
            if (startsWith(subject, prefix)) {
                return true;
            }
        }
        return false;
    }

    /** A {@code *} in the prefix stands for one token. */
    private static boolean startsWith(Slice subject, byte[] prefix) {
        int at = 0;
        for (byte expected : prefix) {
            if (expected == '*') {
                while (at < subject.length() && subject.at(at) != '.') {
                    at++;
                }
            } else if (at == subject.length() || subject.at(at++) != expected) {
                return false;
            }
        }
        return true;
    }

    private static byte[][] prefixes(String... texts) {
        return Arrays.stream(texts)
                .map(text -> text.getBytes(StandardCharsets.US_ASCII))
                .toArray(byte[][]::new);
    }
}
