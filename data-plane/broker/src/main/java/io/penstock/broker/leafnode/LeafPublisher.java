package io.penstock.broker.leafnode;

import io.penstock.broker.ClosedReason;
import io.penstock.broker.account.ConnectorSubjects;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.client.PublishGuard;
import io.penstock.broker.client.SubscriptionMemory;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.leaf.LinkRules;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.reads.AckTimes;
import io.penstock.broker.route.RouteParser;
import io.penstock.broker.routing.AccountLane;
import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.InboxAliases;
import io.penstock.broker.routing.ManagementSubjects;
import io.penstock.broker.routing.MqttMarks;
import io.penstock.broker.routing.Origin;
import io.penstock.broker.routing.QueueRelay;
import io.penstock.broker.routing.Router;
import io.penstock.broker.routing.SystemSubjects;
import io.penstock.broker.trace.MessageTraces;
import io.penstock.broker.tracing.Peer;
import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.SubjectMappings;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The way of a message from the other side into the link's account. On the link's loop. */
final class LeafPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(LeafPublisher.class);
    private static final byte[] ACK = bytes("$JS.ACK.");
    private static final byte[] JETSTREAM = bytes("$JS.");
    private static final byte[] SYSTEM = bytes("$SYS.REQ.");
    private static final byte[] SHARED_INBOX = bytes(Authority.SHARED_INBOX_PREFIX);
    private static final byte[] RAFT = bytes("$NRG.");
    private static final byte[] GATEWAY_REPLY = bytes("_GR_.");

    /** That prefix with the hashes of a cluster and a server. */
    private static final int GATEWAY_REPLY_BYTES = 19;

    /** The dots of an acknowledgement subject before its last token; names before them may hold an {@code @}. */
    private static final int ACK_DOTS = 8;

    private static final int HEADER_BYTES_PER_WORK_UNIT = 128;

    private final LeafConnection link;
    private final RouteParser parser;
    private final InboxAliases aliases;
    private final Router router;
    private final Origin origin;
    private final Consumer<Slice> onMapped;
    private final Predicate<String> imported;

    private LinkTerms terms;
    private LocalAccount account;
    private AccountLane counters;
    private byte[] cluster;
    private PublishGuard guard;
    private LeafUploads uploads;

    /** Whether a subject that does not begin with {@code $} can be refused. */
    private boolean guardsAll;

    /** Whether the log has been told of a delivery with a forbidden stored subject. */
    private boolean droppedDelivery;

    /** Whether the log has been told of a message with a forbidden header. */
    private boolean droppedForHeader;

    /** Whether the log has been told of a message whose headers or mapped subject are too large. */
    private boolean droppedForSize;

    private long messages;
    private long bytes;

    /** @param onMapped hears the new subject of each message that a mapping changes */
    LeafPublisher(LeafConnection link, RouteParser parser, InboxAliases aliases, Consumer<Slice> onMapped) {
        this.aliases = aliases;
        this.link = link;
        this.imported = subject -> account.graph().importsService(subject);
        this.parser = parser;
        this.onMapped = onMapped;
        this.router = link.context.clients().routers().of(link.lane);
        this.origin = new Origin.Leaf(link, link);
    }

    void bind(LinkTerms agreed, SubscriptionMemory memory) {
        terms = agreed;
        account = agreed.account();
        counters = account.graph().lane(link.lane);
        link.outbound.egress.bind(counters.metered);
        cluster = bytes(link.peerCluster());
        uploads = uploads == null ? new LeafUploads(link.lane, memory) : uploads;
        Permissions inbound = agreed.rules().inbound();
        guard = new PublishGuard(
                inbound,
                link.permissions(),
                link.context.identity().domain(),
                memory,
                link.context.clients().jetStream(),
                account);
        guardsAll = !inbound.publish().allow().isEmpty()
                || !inbound.publish().deny().stream().allMatch(subject -> subject.startsWith("$"));
    }

    /** Publishes the message that the parser describes. */
    void publish(byte[] input) {
        int size = parser.contentLength();
        messages++;
        bytes += size;
        counters.leafInMessages++;
        counters.leafInBytes += size;
        counters.metered.received(size);
        // Routes have the same bound on a line as this link, and add an account and a cluster to it.
        if (parser.subjectLength() + parser.replyLength()
                > 2L * link.context.options().maxControlLine()) {
            link.fail(ClosedReason.MAX_CONTROL_LINE_EXCEEDED, ErrorText.CONTROL_LINE);
            return;
        }
        Envelope message = router.begin();
        if (message == null) {
            return;
        }
        try {
            describe(input, message);
            if (hasBoundedHeaders(message)
                    && isPermitted(message)
                    && !MqttCopies.isCopyOfSendRequest(message)
                    && (!MessageTraces.mayAsk(message) || startTrace(message))
                    && map(message)
                    && readReply(message)
                    && !isReserved(message)
                    && mayUseHeaders(message)
                    && !isRestricted(message)) {
                confineReply(message);
                FastBatchAcks.removeAlias(message);
                if (message.headersLength() > 0 && !account.isSystem()) {
                    MqttMarks.clearQueued(message.content().headers());
                    ForeignHeaders.confine(message.content(), message.queues().isRelayed() ? "" : account.name());
                }
                if (!message.replySlice().isEmpty() && link.context.identity().cluster() != null) {
                    AckTimes.markUnknown(message.subjectSlice(), message.content(), imported);
                }
                if (uploads.admit(message)) {
                    router.route(message);
                }
            }
        } finally {
            router.end(message);
        }
    }

    private void describe(byte[] input, Envelope message) {
        message.open(origin, account, Authority.COMMAND);
        message.leafCluster().set(cluster);
        message.setSubject(input, parser.subjectOffset(), parser.subjectLength(), parser.subjectHash(input));
        message.replySlice().set(input, parser.replyOffset(), parser.replyLength());
        message.content()
                .setParsed(
                        input,
                        parser.contentOffset(),
                        parser.headerLength(),
                        parser.contentLength(),
                        parser.tailOffset());
        for (int i = 0; i < parser.queueCount(); i++) {
            link.lane.spend(1);
            int at = parser.queueOffset(i);
            if (input[at] != QueueRelay.MARK
                    || (i > 0
                            && i == parser.queueCount() - 1
                            && QueueRelay.isLinkMark(input, at, parser.queueLength(i)))) {
                message.queues().add(input, at, parser.queueLength(i));
            }
        }
    }

    private boolean hasBoundedHeaders(Envelope message) {
        link.lane.spend(message.headersLength() / HEADER_BYTES_PER_WORK_UNIT);
        boolean bounded = message.headersLength() <= Content.MAX_HEADER_BYTES + RouteParser.MAX_EXTRA_HEADER_BYTES;
        if (!bounded) {
            warnOfSize(ErrorText.headersTooLarge(message.route(), message.headersLength()));
        }
        return bounded;
    }

    /** The link stays, since it carries other clients' messages. */
    private void warnOfSize(String error) {
        if (!droppedForSize) {
            droppedForSize = true;
            LOG.warn("{} - Dropping messages that are too large, first: {}", link.label(), error);
        }
    }

    /** Permissions judge the subject as it was sent, since the other side applies them too and knows no mappings. */
    private boolean isPermitted(Envelope message) {
        link.lane.spend(link.permissions().work());
        Slice subject = message.subjectSlice();
        if ((!guardsAll && subject.at(0) != '$') || guard.allows(subject)) {
            return true;
        }
        if (LinkRules.isServiceReply(message.route())) {
            return true;
        }
        if (terms.accepted() && terms.rules().isViolation(message.route())) {
            link.fail(ClosedReason.PROTOCOL_VIOLATION, ErrorText.publishDenied(message.route()));
        }
        return false;
    }

    /** Whether the message goes on; it may have a trace then. */
    private boolean startTrace(Envelope message) {
        Peer peer = new Peer(Peer.Kind.LEAF, link.id(), link.peerName());
        return MessageTraces.start(link.context.node(), message, peer, this::mayPublish)
                instanceof MessageTraces.Verdict.Route;
    }

    private boolean mayPublish(String subject) {
        return guard.allows(bytes(subject), 0, subject.length()) || LinkRules.isServiceReply(subject);
    }

    private boolean map(Envelope message) {
        SubjectMappings mappings = account.mappings();
        // A relayed message is for the members of its own subject, and a returned one has been mapped here before.
        if (mappings.isEmpty() || message.queues().isRelayed()) {
            return true;
        }
        String mapped = mappings.map(message.route(), link.lane::random);
        link.lane.spend(mappings.work(mapped));
        if (mapped != null && SubjectMappings.isTooLong(message.route(), mapped)) {
            warnOfSize(ErrorText.mappedTooLong(message.route(), mapped.length()));
            return false;
        }
        if (mapped != null && !mapped.equals(message.route())) {
            message.setSubject(mapped);
            message.setMapped();
            onMapped.accept(message.subjectSlice());
            if (message.trace() != null) {
                message.trace().mapped(mapped);
            }
        }
        return mapped != null;
    }

    /** Takes out of the reply what servers put there. False when the message is to be dropped. */
    private boolean readReply(Envelope message) {
        Slice reply = message.replySlice();
        if (reply.length() > GATEWAY_REPLY_BYTES && reply.startsWith(GATEWAY_REPLY)) {
            // Clients may not publish under this prefix, and the hub announces the plain subject too.
            reply.set(reply.bytes(), reply.offset() + GATEWAY_REPLY_BYTES, reply.length() - GATEWAY_REPLY_BYTES);
            message.content().dropTail();
        }
        aliases.aliasReply(message);
        message.setUntrustedReply(isUntrusted(reply));
        int at = reply.startsWith(ACK) ? storedSubjectAt(reply) : -1;
        if (at < 0) {
            return true;
        }
        message.shownSlice().set(reply.bytes(), reply.offset() + at + 1, reply.length() - at - 1);
        reply.set(reply.bytes(), reply.offset(), at);
        message.content().dropTail();
        message.setAuthority(Authority.DATA);
        return mayShow(message);
    }

    /** The link stays, since the other side cannot know that it may not send this. */
    private boolean mayShow(Envelope message) {
        if (!terms.accepted() || !terms.rules().limitsInbound()) {
            return true;
        }
        Slice shown = message.shownSlice();
        String stored = new String(shown.bytes(), shown.offset(), shown.length(), StandardCharsets.ISO_8859_1);
        if (terms.rules().mayShow(message.route(), stored)) {
            return true;
        }
        if (!droppedDelivery) {
            droppedDelivery = true;
            LOG.warn(
                    "{} - Dropping deliveries whose stored subject the leaf node may not publish, first on \"{}\"",
                    link.label(),
                    message.route());
        }
        return false;
    }

    private static int storedSubjectAt(Slice reply) {
        int dots = 0;
        for (int i = 0; i < reply.length(); i++) {
            if (reply.at(i) == '.') {
                dots++;
            } else if (reply.at(i) == '@' && dots >= ACK_DOTS) {
                return i;
            }
        }
        return -1;
    }

    /** An ack subject belongs to a consumer on the other side, whatever the link may publish. */
    private boolean isUntrusted(Slice reply) {
        return !reply.isEmpty()
                && !AuthorityRules.isInbox(reply)
                && (reply.at(0) == '$' || (guardsAll && account.isManaged() && !guard.allows(reply)));
    }

    private boolean isReserved(Envelope message) {
        return ManagementSubjects.isInbox(message.subjectSlice())
                || ManagementSubjects.isInbox(message.replySlice())
                || SystemSubjects.isReserved(account, message.replySlice())
                || AuthorityRules.isRequest(message.replySlice())
                || (AuthorityRules.isAck(message.replySlice()) && AuthorityRules.isService(message.subjectSlice()))
                || ConnectorSubjects.isReserved(message.subjectSlice())
                || message.subjectSlice().startsWith(RAFT);
    }

    private boolean mayUseHeaders(Envelope message) {
        String denied = AuthorityRules.deniedHeader(message, link.permissions());
        if (denied != null && !droppedForHeader) {
            droppedForHeader = true;
            LOG.warn(
                    "{} - Dropping messages whose {} header the leaf node has no permission for, first on \"{}\"",
                    link.label(),
                    denied,
                    message.route());
        }
        return denied == null;
    }

    /** Removes a reply subject that the link may neither publish nor subscribe to, as only others would get the answer. */
    private void confineReply(Envelope message) {
        Slice reply = message.replySlice();
        if (reply.isEmpty() || !account.isManaged() || reply.startsWith(SHARED_INBOX)) {
            return;
        }
        boolean checked = AuthorityRules.isInbox(reply)
                ? AuthorityRules.isService(message.subjectSlice())
                : message.hasUntrustedReply() && !AuthorityRules.isAnswer(reply);
        if (checked
                && !guard.allows(reply)
                && !link.permissions().subscribeRights().allows(message.reply())) {
            message.setReply(null);
        }
    }

    /** The link stays and gets no error, since it also carries what the restriction allows. */
    private boolean isRestricted(Envelope message) {
        Slice subject = message.subjectSlice();
        if (!account.restriction().stopsPublishing() || subject.startsWith(JETSTREAM) || subject.startsWith(SYSTEM)) {
            return false;
        }
        if (!message.replySlice().isEmpty() && account.jetStream() != null) {
            link.context.clients().jetStream().publishRestricted(account, message.route(), message.reply());
        }
        return true;
    }

    long messages() {
        return messages;
    }

    long bytes() {
        return bytes;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
