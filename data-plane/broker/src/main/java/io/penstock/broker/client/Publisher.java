package io.penstock.broker.client;

import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.routing.AccountLane;
import io.penstock.broker.routing.Claim;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.ManagementSubjects;
import io.penstock.broker.routing.Origin;
import io.penstock.broker.routing.Router;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.trace.MessageTraces;
import io.penstock.broker.tracing.Peer;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.ProtocolParser;
import io.penstock.protocol.SubjectMappings;
import io.penstock.protocol.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/** The way of a client's message into its account: mapping, permissions, routing, "no responders". On the loop. */
final class Publisher {
    private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ROUTED_REPLY = bytes("_GR_.");
    private static final byte[] SERVICE_REPLY = bytes("_R_.");
    private static final byte[] ACK = bytes("$JS.ACK.");
    private static final byte[] FLOW_CONTROL = bytes("$JS.FC.");
    private static final byte[] API = bytes("$JS.API.");
    private static final byte[] JETSTREAM = bytes("$JS.");
    private static final byte[] SYSTEM_REQUEST = bytes("$SYS.REQ.");
    private static final byte[] RAFT = bytes("$NRG.");
    private static final int NO_RESPONDERS_FIXED = "NATS/1.0 503\r\nNats-Subject: \r\n\r\n".length();

    private final ClientConnection connection;
    private final LoopLane lane;
    private final Router router;
    private final Origin origin;
    private final Consumer<Slice> onMapped;
    private final PulledConsumers pulled;

    private LocalAccount account;
    private AccountLane counters;
    private ConnectRequest request = ConnectRequest.IMPLICIT;
    private PublishGuard guard;
    private boolean guarded;
    private boolean management;
    private long messages;
    private long bytes;

    /** @param onMapped hears the new subject of each message that a mapping changes */
    Publisher(ClientConnection connection, Consumer<Slice> onMapped) {
        this.onMapped = onMapped;
        this.connection = connection;
        this.pulled = new PulledConsumers(connection.memory);
        this.lane = connection.lane;
        this.router = connection.context.routers().of(lane);
        this.origin = new Origin.Client(connection, connection);
    }

    void bind(LocalAccount bound, ConnectRequest said, Permissions permissions) {
        account = bound;
        counters = bound.graph().lane(lane);
        connection.outbound.egress.bind(connection.identity().management() ? null : counters.metered);
        request = said;
        unbind();
        guard = new PublishGuard(
                permissions, permissions, connection.context.node().identity().domain(), connection.memory);
        management = connection.identity().management();
        guarded = !permissions.publishesFreely();
    }

    /** Forgets the replies that the client was allowed to give. */
    void unbind() {
        if (guard != null) {
            guard.close();
        }
        pulled.clear();
    }

    void publish(ProtocolParser parsed, byte[] input) {
        int size = parsed.contentLength();
        messages++;
        bytes += size;
        counters.inMessages++;
        counters.inBytes += size;
        if (!management) {
            counters.metered.received(size);
        }
        Envelope message = router.begin();
        if (message == null) {
            return;
        }
        try {
            message.open(origin, account);
            message.setSubject(input, parsed.subjectOffset(), parsed.subjectLength(), parsed.subjectHash());
            message.replySlice().set(input, parsed.replyOffset(), parsed.replyLength());
            int tail = parsed.isTailCanonical() ? parsed.tailOffset() : -1;
            message.content().setParsed(input, parsed.contentOffset(), parsed.headerLength(), size, tail);
            if (parsed.isPayloadInSource()) {
                message.content().leaveIn(lane.readBuffer());
            }
            if (!MessageTraces.mayAsk(message) || startTrace(message)) {
                publish(message);
            }
        } finally {
            router.end(message);
        }
    }

    private void publish(Envelope message) {
        SubjectMappings mappings = account.mappings();
        // A tenant's mappings must not redirect the control plane's requests.
        if (!mappings.isEmpty() && !(management && ManagementSubjects.isHidden(message)) && !map(message, mappings)) {
            return;
        }
        if ((guarded && !isAllowed(message)) || isReserved(message)) {
            refuse(message, ErrorText.publishDenied(message.subject()));
            return;
        }
        if (!message.replySlice().isEmpty()) {
            if (isReservedReply(message)) {
                refuse(message, ErrorText.replyDenied(message.reply()));
                return;
            }
            pulled.note(message.subjectSlice());
        }
        Restriction restriction = account.restriction();
        if (restriction != Restriction.NONE && refuseRestricted(message, restriction)) {
            return;
        }
        if (request.pedantic() && !Subjects.isValidLiteral(message.subject())) {
            connection.send(ErrorText.line(ErrorText.INVALID_PUBLISH));
        }
        if (request.verbose()) {
            connection.send(OK);
        }

        int receivers = router.route(message);
        if (receivers == 0 && !message.replySlice().isEmpty() && !refuseJetStream(message) && request.noResponders()) {
            tellNoResponders(message);
        }
    }

    private boolean refuseRestricted(Envelope message, Restriction restriction) {
        if (management
                || !restriction.stopsPublishing()
                || message.subjectSlice().startsWith(JETSTREAM)
                || message.subjectSlice().startsWith(SYSTEM_REQUEST)) {
            return false;
        }
        connection.refuse(ErrorText.publishRestricted(message.subject(), restriction));
        if (!message.replySlice().isEmpty() && account.jetStream() != null) {
            connection.context.jetStream().publishRestricted(account, message.subject(), message.reply());
        }
        return true;
    }

    /** Only behind routing: an account without JetStream may import the API of another. */
    private boolean refuseJetStream(Envelope message) {
        if (account.jetStream() != null || !message.subjectSlice().startsWith(API)) {
            return false;
        }
        // An account that imports the account info uses another's JetStream: what it does not import has no responder.
        if (account.graph().importsService("$JS.API.INFO")) {
            return false;
        }
        byte[] refusal = connection.context.jetStream().refusal(message.subject());
        if (refusal == null) {
            return false;
        }
        InternalClient client = account.internalClient(ConnectionKind.JETSTREAM);
        client.publish(message.reply(), null, new byte[0], refusal);
        client.flush();
        return true;
    }

    /** Whether the message goes on; it may have a trace then. */
    private boolean startTrace(Envelope message) {
        Peer peer = new Peer(Peer.Kind.CLIENT, connection.id(), request.name());
        MessageTraces.Verdict verdict = MessageTraces.start(connection.context.node(), message, peer, subject -> {
            byte[] text = subject.getBytes(StandardCharsets.ISO_8859_1);
            // The control plane passes on headers that tenants wrote, and must not lend them its permissions.
            return !management && (!guarded || guard.allows(text, 0, text.length, lane.now()));
        });
        if (verdict instanceof MessageTraces.Verdict.Denied denied) {
            connection.refuse(ErrorText.publishDenied(denied.destination()));
        } else if (verdict instanceof MessageTraces.Verdict.Drop && request.verbose()) {
            connection.send(OK);
        }
        return verdict instanceof MessageTraces.Verdict.Route;
    }

    private void refuse(Envelope message, String error) {
        connection.refuse(error);
        if (message.trace() != null) {
            message.trace().refused(error);
        }
    }

    private boolean map(Envelope message, SubjectMappings mappings) {
        String subject = message.subject();
        String mapped = mappings.map(subject, lane::random);
        if (mapped == null) {
            return false;
        }
        if (!mapped.equals(subject)) {
            message.setSubject(mapped);
            onMapped.accept(message.subjectSlice());
            if (message.trace() != null) {
                message.trace().mapped(mapped);
            }
        }
        return true;
    }

    private boolean isAllowed(Envelope message) {
        Slice subject = message.subjectSlice();
        return guard.allows(subject.bytes(), subject.offset(), subject.length(), lane.now());
    }

    private boolean isReserved(Envelope message) {
        byte first =
                message.subjectSlice().isEmpty() ? 0 : message.subjectSlice().at(0);
        return switch (first) {
            case '_' -> message.subjectSlice().startsWith(ROUTED_REPLY) || isForeignInbox(message.subjectSlice());
            case '$' -> !account.isSystem() && message.subjectSlice().startsWith(RAFT);
            default -> false;
        };
    }

    private boolean isForeignInbox(Slice subject) {
        return !management && ManagementSubjects.isInbox(subject);
    }

    private boolean isReservedReply(Envelope message) {
        Slice reply = message.replySlice();
        return reply.startsWith(SERVICE_REPLY)
                || reply.startsWith(ACK)
                || reply.startsWith(FLOW_CONTROL)
                || reply.startsWith(ROUTED_REPLY)
                || isForeignInbox(reply);
    }

    private void tellNoResponders(Envelope message) {
        String reply = message.reply();
        SubscriptionEntry sub = account.graph().plainMatch(connection, reply);
        if (sub == null || sub.claim(true) == Claim.REFUSED) {
            return;
        }
        String subject = message.subject();
        int size = NO_RESPONDERS_FIXED + subject.length();
        String line = "HMSG " + reply + " " + sub.sid() + " " + size + " " + size + "\r\nNATS/1.0 503\r\nNats-Subject: "
                + subject + "\r\n\r\n\r\n";
        connection.send(line.getBytes(StandardCharsets.ISO_8859_1));
        if (sub.max() > 0 && sub.delivered() >= sub.max()) {
            sub.remove();
        }
    }

    void trackReplies(List<String> replies) {
        if (guard != null) {
            guard.received(replies, System.nanoTime());
        }
    }

    List<String> pulledConsumers() {
        return pulled.names();
    }

    long messages() {
        return messages;
    }

    long bytes() {
        return bytes;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
