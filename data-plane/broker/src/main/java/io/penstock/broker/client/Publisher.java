package io.penstock.broker.client;

import io.penstock.broker.Management;
import io.penstock.broker.account.ConnectorSubjects;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.permission.HeaderRights;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.routing.AccountLane;
import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.ManagementSubjects;
import io.penstock.broker.routing.Origin;
import io.penstock.broker.routing.Router;
import io.penstock.broker.routing.SystemSubjects;
import io.penstock.broker.transport.AllowedReply;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.SubjectMappings;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Meters, maps, checks and routes the messages of a NATS or MQTT client. On the connection's loop. */
public final class Publisher {
    private static final byte[] ROUTED_REPLY = bytes("_GR_.");
    private static final byte[] SERVICE_REPLY = bytes("_R_.");
    private static final byte[] SHARED_INBOX = bytes(Authority.SHARED_INBOX_PREFIX);
    private static final byte[] JETSTREAM = bytes("$JS.");
    private static final byte[] SYSTEM_REQUEST = bytes("$SYS.REQ.");
    private static final byte[] RAFT = bytes("$NRG.");

    /** The result of {@link #admit}. */
    public enum Verdict {
        ROUTE,
        /** A mapping dropped the message. */
        DROPPED,
        /** The user may not use the subject or the reply subject. */
        DENIED,
        /** The account may not publish at present. */
        RESTRICTED
    }

    private final UserConnection connection;
    private final LoopLane lane;
    private final Router router;
    private final Origin origin;

    private LocalAccount account;
    private AccountLane counters;
    private PublishGuard guard;
    private boolean guarded;
    private boolean management;
    private boolean mayUseConnectors;
    private boolean answersCallouts;
    private int checkWork;
    private long messages;
    private long bytes;

    Publisher(UserConnection connection) {
        this.connection = connection;
        this.lane = connection.lane;
        this.router = connection.context.routers().of(lane);
        this.origin = new Origin.Client(connection, connection);
    }

    void bind(LocalAccount bound, Permissions permissions) {
        account = bound;
        counters = bound.graph().lane(lane);
        connection.outbound.egress.bind(connection.identity().management() ? null : counters.metered);
        unbind();
        guard = new PublishGuard(
                permissions,
                permissions,
                connection.context.node().identity().domain(),
                connection.memory,
                connection.context.jetStream(),
                bound);
        management = connection.identity().management();
        mayUseConnectors = ConnectorSubjects.areOpenTo(connection.identity());
        answersCallouts = permissions.answersCallouts();
        checkWork = permissions.work();
        guarded = !permissions.publishesFreely();
    }

    /** Forgets the replies that the client was allowed to give. */
    void unbind() {
        if (guard != null) {
            guard.close();
        }
    }

    /** Counts one message that the client sent. */
    public void count(int size) {
        messages++;
        bytes += size;
        counters.inMessages++;
        counters.inBytes += size;
        if (!management) {
            counters.metered.received(size);
        }
    }

    /** Returns an envelope for the caller to fill and {@link #end}, or null when routing is nested too deeply. */
    public Envelope open() {
        Envelope message = router.begin();
        if (message != null) {
            message.open(origin, account, Authority.COMMAND);
        }
        return message;
    }

    /** Applies the account's mappings to the message, checks it, and reports a refusal. */
    public Verdict admit(Envelope message) {
        boolean unrestricted = !guarded && account.mappings().isEmpty() && account.restriction() == Restriction.NONE;
        return unrestricted && AuthorityRules.isPlain(message) ? Verdict.ROUTE : check(message);
    }

    private Verdict check(Envelope message) {
        // Logins depend on these answers, so no mapping, permission or restriction applies.
        if (answersCallouts
                && SystemSubjects.use(account, message.subjectSlice()) == SystemSubjects.Use.CALLOUT_ANSWER) {
            return Verdict.ROUTE;
        }
        SubjectMappings mappings = account.mappings();
        // A tenant's mappings must not redirect the control plane's requests.
        if (!mappings.isEmpty() && !(management && ManagementSubjects.isHidden(message))) {
            Verdict mapped = map(message, mappings);
            if (mapped != Verdict.ROUTE) {
                return mapped;
            }
        }
        if ((guarded && !isAllowed(message)) || isReserved(message)) {
            refuse(message, ErrorText.publishDenied(message.subject()));
            return Verdict.DENIED;
        }
        if (!mayUseConnectors && ConnectorSubjects.isReserved(message.subjectSlice())) {
            refuse(message, ErrorText.publishDenied(message.subject()) + ": " + ConnectorSubjects.REASON);
            return Verdict.DENIED;
        }
        Slice headers = message.content().headers();
        if (guarded && HeaderRights.needsCheck(headers.bytes(), headers.offset(), headers.length())) {
            lane.spend(Lane.WORK_BETWEEN_CHECKS);
        }
        String deniedHeader = AuthorityRules.deniedHeader(message, connection.permissions());
        if (deniedHeader != null) {
            refuse(message, ErrorText.publishDenied(message.subject()) + ": no permission for its " + deniedHeader);
            return Verdict.DENIED;
        }
        if (!message.replySlice().isEmpty()) {
            Permissions permissions = connection.permissions();
            if (isReservedReply(message)
                    || !admitReply(message)
                    || (permissions.isDevice() && !permissions.canAskForReplyOn(message.reply()))) {
                refuse(message, ErrorText.replyDenied(message.reply()));
                return Verdict.DENIED;
            }
            connection.subscriptions.aliasReply(message);
        }
        Restriction restriction = account.restriction();
        return restriction != Restriction.NONE && refuseRestricted(message, restriction)
                ? Verdict.RESTRICTED
                : Verdict.ROUTE;
    }

    /** Whether the user may still send a request that was admitted before, on its subject or on another of the same meaning. */
    boolean mayRepeat(Envelope message, String otherSubject) {
        byte[] other = otherSubject.getBytes(StandardCharsets.ISO_8859_1);
        return (!guarded || guard.allows(message.subjectSlice()) || guard.allows(other, 0, other.length))
                && admitReply(message);
    }

    /** Returns the number of receivers. */
    public int route(Envelope message) {
        int refused = router.importsRefused();
        int receivers = router.route(message);
        if (router.importsRefused() != refused) {
            refuse(message, ErrorText.tooManyImports(message.subject(), Router.MAX_IMPORTS_PASSED));
        }
        return receivers;
    }

    /** Counts a message that reached nobody, unless it is an API call or a late reply. */
    void countUnrouted(Slice subject) {
        if (!management && !subject.isEmpty() && subject.at(0) != '$' && subject.at(0) != '_') {
            counters.unrouted++;
        }
    }

    public void end(Envelope message) {
        router.end(message);
    }

    LocalAccount account() {
        return account;
    }

    boolean mayTraceTo(String subject) {
        byte[] text = subject.getBytes(StandardCharsets.ISO_8859_1);
        // The control plane passes on headers that tenants wrote, and must not lend them its permissions.
        return !management && (!guarded || guard.allows(text, 0, text.length));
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

    private void refuse(Envelope message, String error) {
        connection.refuse(error);
        if (message.trace() != null) {
            message.trace().refused(error);
        }
    }

    private Verdict map(Envelope message, SubjectMappings mappings) {
        String subject = message.subject();
        String mapped = mappings.map(subject, lane::random);
        lane.spend(mappings.work(mapped));
        if (mapped == null) {
            return Verdict.DROPPED;
        }
        if (SubjectMappings.isTooLong(subject, mapped)) {
            refuse(message, ErrorText.mappedTooLong(subject, mapped.length()));
            return Verdict.DENIED;
        }
        if (!mapped.equals(subject)) {
            if (management && Management.isPrivileged(mapped)) {
                return Verdict.DROPPED;
            }
            message.setSubject(mapped);
            connection.throttle().mapped(message.subjectSlice());
            if (message.trace() != null) {
                message.trace().mapped(mapped);
            }
        }
        return Verdict.ROUTE;
    }

    private boolean isAllowed(Envelope message) {
        lane.spend(checkWork);
        Authority authority =
                guard.allows(message.subjectSlice()) ? Authority.COMMAND : guard.takeReply(message.route(), lane.now());
        if (authority != null) {
            message.setAuthority(authority);
        }
        return authority != null;
    }

    /**
     * Notes whether the user could publish to the reply subject itself. If not, a user of a managed account must be allowed to
     * subscribe to it. Buckets and the server's own inboxes are below {@code $}, so that right is not enough there.
     */
    private boolean admitReply(Envelope message) {
        Slice reply = message.replySlice();
        if (!guarded || reply.startsWith(SHARED_INBOX) || !(account.isManaged() || reply.at(0) == '$')) {
            return true;
        }
        // Services pass their callers' private inboxes on to other services.
        if (AuthorityRules.isInbox(reply) && !AuthorityRules.isService(message.subjectSlice())) {
            return true;
        }
        lane.spend(checkWork);
        if (guard.allows(reply)) {
            return true;
        }
        message.setUntrustedReply(true);
        return !account.isManaged()
                || (reply.at(0) != '$'
                        && connection.permissions().subscribeRights().allows(message.reply()));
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
                || reply.startsWith(JETSTREAM)
                || AuthorityRules.isRequest(reply)
                || reply.startsWith(ROUTED_REPLY)
                || SystemSubjects.isReserved(account, reply)
                || isForeignInbox(reply);
    }

    void trackReplies(List<AllowedReply> replies) {
        if (guard != null) {
            guard.received(replies, System.nanoTime());
        }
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
