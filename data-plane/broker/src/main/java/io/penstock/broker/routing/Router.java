package io.penstock.broker.routing;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.MessageTarget;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.HoldAck;
import io.penstock.broker.internal.MoveMark;
import io.penstock.broker.permission.DenyFilter;
import io.penstock.broker.pull.InboxPulls;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.Slice;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings messages to their receivers. There is one for each lane; nothing is sent before the lane flushes. */
public final class Router {
    private static final byte[] NO_RESPONDERS = "NATS/1.0 503\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final Logger LOG = LoggerFactory.getLogger(Router.class);

    /** How often a message may be forwarded from account to account. */
    private static final int MAX_DEPTH = 16;

    /** What a handler counts as against the turn, in deliveries. */
    private static final int HANDLER_WORK = 16;

    /** The service imports that one message may pass on all its paths, which multiply where imports overlap. */
    public static final int MAX_IMPORTS_PASSED = 1_000;

    /** An import copies the headers and repeats the deliveries, so each of these amounts counts as one more. */
    private static final int HEADER_BYTES_PER_IMPORT = 4096;

    private static final int RECEIVERS_PER_IMPORT = 256;

    private static final long WARNING_INTERVAL_NANOS = 60_000_000_000L;

    private final Lane lane;
    private final String serverName;
    private final QueueRelay relay;
    private final LeaderRouter leaders;
    private final ImportRouter imports;
    final LeafRouter leaves;
    private final LinkProbes probes;
    private final Envelope[] envelopes = new Envelope[MAX_DEPTH];
    private int depth;
    private int importsPassed;
    private int importsRefused;
    private long nextWarning = System.nanoTime();
    private int withheld;

    Router(Lane lane, String serverName, Routers all) {
        this.leaders = new LeaderRouter(this, all);
        this.imports = new ImportRouter(this, all);
        this.lane = lane;
        this.serverName = serverName;
        this.relay = new QueueRelay(lane, serverName);
        this.probes = new LinkProbes(this);
        this.leaves = new LeafRouter(lane, probes);
    }

    public LeaderRouter leaders() {
        return leaders;
    }

    public Lane lane() {
        return lane;
    }

    /** An envelope for one more message, or null when messages cause messages too deeply. */
    public Envelope begin() {
        if (depth == MAX_DEPTH) {
            return null;
        }
        if (depth == 0) {
            importsPassed = 0;
        }
        if (envelopes[depth] == null) {
            envelopes[depth] = new Envelope(this);
        }
        return envelopes[depth++];
    }

    /** The message that caused the one that is being routed, or that one itself. */
    Envelope first() {
        return envelopes[0];
    }

    /** Takes back the envelope of the last {@link #begin}. */
    public void end(Envelope message) {
        try {
            message.release();
        } finally {
            depth--;
        }
    }

    /** A running count of the deliveries that were kept from a receiver. */
    public int withheld() {
        return withheld;
    }

    /** A running count of the service imports that a message did not pass because of {@link #MAX_IMPORTS_PASSED}. */
    public int importsRefused() {
        return importsRefused;
    }

    void countWithheld() {
        withheld++;
    }

    /** Routes a message and returns the number of receivers. */
    public int route(Envelope message) {
        message.batch.takeFrom(message.publisherSocket(), message.replySlice());
        if (message.authority() != Authority.COMMAND || !AuthorityRules.isPlain(message)) {
            return checkAndRoute(message, false);
        }
        lane.spend(1);
        DeliveryPlan plan = message.account().graph().plan(lane, message);
        int imported = imports.route(message, plan, false);
        if (leaders.takes(message, plan)) {
            return 1;
        }
        boolean simple = plan.onlyOwnClients && message.queues().isEmpty();
        int receivers = imported + (simple ? deliverToClients(message, plan) : deliverAll(message, plan));
        return receivers == 0 && AbsentStreams.refuse(this, message) ? 1 : receivers;
    }

    /** Routes a stream's republished message, which is resent to the leaders of other streams like a client's publish. */
    public int republish(Envelope message) {
        return checkAndRoute(message, true);
    }

    private int deliverToClients(Envelope message, DeliveryPlan plan) {
        message.setHidden(false);
        int receivers = 0;
        for (DeliveryPlan.Hop hop : plan.plain) {
            receivers += deliverToClient(
                    message, hop, (SubscriptionTarget.Client) hop.sub().target());
        }
        return receivers;
    }

    private int checkAndRoute(Envelope message, boolean republished) {
        if (message.isBroken()) {
            LOG.warn(
                    "a message of account {} is dropped: its subject or reply has blanks",
                    message.account().name());
            return 0;
        }
        lane.spend(1);
        if (!AuthorityRules.maySend(message, message.subjectSlice())) {
            return 0;
        }
        message.takeHoldMark();
        AuthorityRules.markPull(message);
        probes.mark(message);
        DeliveryPlan plan = message.account().graph().plan(lane, message);
        int imported = imports.route(message, plan, republished);
        if (republished ? leaders.takesRepublished(message, plan) : leaders.takes(message, plan)) {
            return 1;
        }
        int withheldBefore = withheld;
        int receivers = imported + deliverAll(message, plan);
        if (receivers == 0 && withheld != withheldBefore && AuthorityRules.isOwnDelivery(message)) {
            message.account()
                    .internalClient(ConnectionKind.ACCOUNT)
                    .publish(Authority.COMMAND, message.reply(), null, new byte[0], HoldAck.Withheld.body());
        }
        if (receivers == 0 && message.held() != null) {
            message.held().returnIfLost(message);
        } else if (receivers == 0) {
            message.account().graph().abandonedPulls().returnIfLost(message);
        }
        return receivers == 0 && AbsentStreams.refuse(this, message) ? 1 : receivers;
    }

    /** Readies a message for its receivers. Returns false if it may reach nobody. */
    static boolean prepare(Envelope message, DeliveryPlan plan) {
        SystemSubjects.Use use = SystemSubjects.use(message.account(), message.subjectSlice());
        if (use != SystemSubjects.Use.ORDINARY && !SystemSubjects.maySend(message, use)) {
            return false;
        }
        message.setHidden(use.isHidden() || ManagementSubjects.isHidden(message));
        message.hideStreamReply();
        message.choices().clear();
        if (plan.moveMark != null) {
            markMove(message, plan);
        }
        if (message.trace() != null && !message.isHidden() && message.admitted == null) {
            TraceSteps.denied(message);
        }
        return true;
    }

    /** Marks a message on the node where it enters the cluster. */
    private static void markMove(Envelope message, DeliveryPlan plan) {
        if (message.cameOverRoute()) {
            return;
        }
        message.setMoveMark(MoveMark.decode(plan.moveMark, 0, plan.moveMark.length));
        for (int i = 0; i < plan.nodes.length; i++) {
            if (plan.nodes[i].server().kind() == ConnectionKind.ROUTER && wantsAll(plan.nodes[i], message)) {
                message.choices().add(i, plan.moveMark);
            }
        }
    }

    private int deliverAll(Envelope message, DeliveryPlan plan) {
        if (!prepare(message, plan)) {
            return 0;
        }
        int receivers = 0;
        if (!message.queues().isRelayed()) {
            for (DeliveryPlan.Hop hop : plan.plain) {
                receivers += deliver(message, hop);
            }
        }
        lane.spend(plan.groups.length);
        for (DeliveryPlan.Group group : plan.groups) {
            receivers += deliverToGroup(message, plan, group);
        }
        if (plan.links.length > 0) {
            receivers += leaves.deliver(message, plan);
        }
        return plan.nodes.length == 0 || message.queues().isRelayed()
                ? receivers
                : receivers + deliverToServers(message, plan);
    }

    int deliverToGroup(Envelope message, DeliveryPlan plan, DeliveryPlan.Group group) {
        if ((message.namesQueues() && !message.queues().contains(group.name))
                || (message.isOnlyForStream() && !group.isOfServer())
                || ImportRouter.isServed(message, group.name)) {
            return 0;
        }
        int reached = group.here.length == 0 ? 0 : deliverToOne(message, group.here);
        return reached > 0 ? reached : chooseElsewhere(message, plan, group);
    }

    /** Members on other nodes come first, then those behind leaf links, then other regions. Only a relay reaches anybody at once. */
    private int chooseElsewhere(Envelope message, DeliveryPlan plan, DeliveryPlan.Group group) {
        boolean routed = !message.cameOverRoute()
                && message.crossesRoutes()
                && !message.queues().isRelayed();
        int place = routed && group.elsewhere.length > 0 ? place(group) : leaves.draw(message, plan, group, routed);
        if (place == LeafRouter.NOBODY && routed && !message.isRemote()) {
            place = QueueRelay.nearestRegion(message, plan, group, _ -> true);
        }
        if (place != LeafRouter.NOBODY) {
            message.choices().add(place, group.name);
            return 0;
        }
        if (!message.cameOverRoute() && (!message.namesQueues() || group.isOfServer())) {
            return 0;
        }
        message.showStreamReply();
        message.showHoldMark(true);
        int reached = relay.passOn(message, plan, group);
        message.showHoldMark(false);
        message.hideStreamReply();
        return reached;
    }

    /** Draws a server in proportion to its members. */
    private int place(DeliveryPlan.Group group) {
        int drawn = lane.random(group.weight());
        int i = 0;
        while (drawn >= group.weights[i]) {
            i++;
        }
        return group.elsewhere[i];
    }

    /** Adds what only other servers may see of a message. */
    static void prepareForServers(Envelope message) {
        message.showStreamReply();
        message.showHoldMark(true);
        // Everybody here has it already. Headers of the server's own messages may be a client's, as in a republish.
        if (!message.isRemote()
                && (message.connection() != null || message.headersLength() > 0)
                && OriginHeader.isWanted(message.subjectSlice())) {
            message.tellOrigin();
        }
    }

    private int deliverToServers(Envelope message, DeliveryPlan plan) {
        if (!message.crossesRoutes()) {
            return 0;
        }
        prepareForServers(message);
        int reached = 0;
        for (int i = 0; i < plan.nodes.length; i++) {
            DeliveryPlan.Node node = plan.nodes[i];
            if (node.server().takesFrom(message.source())
                    && (wantsAll(node, message) || message.choices().length(i) > 0)) {
                ImportRouter.addMarks(message, node.server(), i);
                message.batch.addTo(message.choices(), i);
                reached += TraceSteps.toNode(lane, message, node.server(), i) ? 1 : 0;
            }
        }
        return reached;
    }

    static boolean wantsAll(DeliveryPlan.Node node, Envelope message) {
        return node.plain() && (node.onlyFor() == null || LeafRouter.mayRoute(message, node.onlyFor()));
    }

    private int deliverToOne(Envelope message, DeliveryPlan.Hop[] group) {
        int start = group.length == 1 ? 0 : lane.random(group.length);
        for (int i = 0; i < group.length; i++) {
            int index = start + i;
            int receivers = deliver(message, group[index < group.length ? index : index - group.length]);
            if (receivers > 0) {
                return receivers;
            }
        }
        return 0;
    }

    int deliver(Envelope message, DeliveryPlan.Hop hop) {
        SubscriptionEntry sub = hop.sub();
        if (message.isHidden() && !SystemSubjects.mayReceive(message, sub)) {
            return 0;
        }
        if (sub.isImport() && isImportedAsReserved(message, hop)) {
            return 0;
        }
        if (message.hidesStreamReply() && isStream(sub) && (!sub.isShadow() || message.audience() != null)) {
            message.showStreamReply();
            int reached = deliver(message, hop);
            message.hideStreamReply();
            return reached;
        }
        if (message.isOnlyForStream()) {
            return 0;
        }
        if (message.trace() != null) {
            return deliverTraced(message, hop);
        }
        // A plan names remote servers and leaf links apart from its hops.
        return sub.target() instanceof SubscriptionTarget.Client client
                ? deliverToClient(message, hop, client)
                : deliverToHandler(message, hop, (SubscriptionTarget.Handler) sub.target());
    }

    /** A stream import leads to no management inbox, and only one from the system account to the broker's subjects. */
    private static boolean isImportedAsReserved(Envelope message, DeliveryPlan.Hop hop) {
        Slice subject = hop.subject() == null ? message.subjectSlice() : hop.subject();
        return ManagementSubjects.isInbox(subject)
                || !AuthorityRules.maySend(message, subject)
                || (SystemSubjects.isReserved(hop.sub().original().account(), subject)
                        && !message.account().isSystem());
    }

    private static boolean isServedImport(Envelope message, SubscriptionEntry sub) {
        return sub.isShadow()
                && isStream(sub)
                && ImportRouter.isServed(message, sub.original().account());
    }

    private static boolean isStream(SubscriptionEntry sub) {
        return sub.target() instanceof SubscriptionTarget.Handler handler
                && handler.function().isStream();
    }

    private int deliverTraced(Envelope message, DeliveryPlan.Hop hop) {
        lane.spend(TraceSteps.STEP_WORK);
        if (hop.sub().target() instanceof SubscriptionTarget.Client client) {
            return TraceSteps.toClient(message, hop, client, () -> deliverToClient(message, hop, client));
        }
        Envelope copy = begin();
        if (copy == null) {
            return 0;
        }
        try {
            copy.copy(message);
            copy.admitted = message.admitted;
            SubscriptionTarget.Handler handler =
                    (SubscriptionTarget.Handler) hop.sub().target();
            if (!TraceSteps.toHandler(copy, hop, handler)) {
                return 0;
            }
            // The copy does not know which importers are served.
            return isServedImport(message, hop.sub()) ? 1 : deliverToHandler(copy, hop, handler);
        } finally {
            copy.admitted = null;
            end(copy);
        }
    }

    private int deliverToClient(Envelope message, DeliveryPlan.Hop hop, SubscriptionTarget.Client target) {
        ClientEndpoint receiver = target.client();
        SubscriptionEntry sub = hop.sub();
        if (probes.take(message, sub, receiver)) {
            return 1;
        }
        if (sub.isCatchAll() && ServiceTraffic.isCall(message)) {
            return 0;
        }
        if (!receiver.echoes() && receiver == message.connection() && !message.isForwarded()) {
            return 0;
        }
        if (isNoResponders(message) && !receiver.request().noResponders()) {
            return 0;
        }
        InboxGuard guard = sub.guard();
        if (guard != null && !guard.admits(message)) {
            lane.spend(receiver.permissions().work());
            countWithheld();
            return 0;
        }
        // What the server delivers on an inbox shows the subject it was stored under, through an import too.
        Slice shown = message.shownSlice();
        if (shown.isEmpty()) {
            shown = hop.subject() == null ? message.subjectSlice() : hop.subject();
        } else if (isShownDenied(receiver, sub, message)) {
            countWithheld();
            return 0;
        }
        boolean held = message.held() != null && message.held().isWorker(sub, target);
        InboxPulls pulls = sub.pulls();
        if (pulls != null && endsAtNode(message, pulls, target)) {
            return 1;
        }
        boolean takes = receiver.takesMore(lane, message.publisherSocket()) || receiver.takesLastAnswer(message);
        if (!takes || (pulls != null && !isPulled(message, pulls))) {
            if (held) {
                message.held().missedWorker();
            }
            return 0;
        }
        Claim claim = sub.claim(receiver.livesOn(lane));
        if (claim == Claim.REFUSED) {
            return 0;
        }
        if (held) {
            receiver.hold(lane, message.account(), target.sid(), message.held().mark());
        }
        receiver.deliver(lane, message, target, shown);
        if (claim == Claim.LAST) {
            sub.original().remove();
        }
        return 1;
    }

    /** Whether it is a server's notice that nobody took a request. Known by its header, so that it crosses routes. */
    private static boolean isNoResponders(Envelope message) {
        return message.payloadLength() == 0
                && message.content().headers().startsWith(NO_RESPONDERS)
                && message.shownSlice().isEmpty()
                && !(message.source() instanceof Origin.Client);
    }

    /** Counts a status for a pull request. Returns true if the client must not get it. */
    private boolean endsAtNode(Envelope message, InboxPulls pulls, SubscriptionTarget.Client target) {
        Slice headers = message.content().headers();
        if (!InboxPulls.endsRequest(headers)
                || !message.replySlice().isEmpty()
                || message.authority() == Authority.COMMAND
                || !message.leafCluster().isEmpty()) {
            return false;
        }
        String node = sendingNode(message);
        InboxPulls.Verdict verdict = pulls.takeStatus(message.subjectSlice(), headers, node, message.isRemote());
        if (verdict == InboxPulls.Verdict.GIVEN_UP) {
            target.client().pullGivenUp(target.sid(), message.route(), node);
        }
        return verdict != InboxPulls.Verdict.PASS;
    }

    /** Counts a delivery for a pull request. Returns false if the client must not get it. */
    private boolean isPulled(Envelope message, InboxPulls pulls) {
        Slice ack = message.replySlice();
        long size = (long) message.shownSlice().length()
                + ack.length()
                + message.content().length();
        return ack.isEmpty() || pulls.take(message.subjectSlice(), ack, size, sendingNode(message));
    }

    /** Null for another region. */
    private String sendingNode(Envelope message) {
        if (message.isFromRegion()) {
            return null;
        }
        return message.source() instanceof Origin.Remote(var server) ? server.serverName() : serverName;
    }

    private boolean isShownDenied(ClientEndpoint receiver, SubscriptionEntry sub, Envelope message) {
        lane.spend(receiver.permissions().work());
        DenyFilter filter = receiver.permissions().shownSubjectFilter(sub.queue());
        return (filter != null && filter.denies(message.subject()))
                || AuthorityRules.exceedsOwnersRights(message, receiver);
    }

    private int deliverToHandler(Envelope message, DeliveryPlan.Hop hop, SubscriptionTarget.Handler target) {
        if (probes.take(message, hop.sub())) {
            return 1;
        }
        if ((target.scope() == SubscriptionTarget.Scope.NODE && message.isRemote())
                || !AuthorityRules.mayHandle(message, hop.sub(), target.function())
                || (hop.sub().isShadow() && target.function().isStream() && !mayImport(message, hop))
                || hop.sub().claim(false) == Claim.REFUSED) {
            return 0;
        }
        if (isServedImport(message, hop.sub())) {
            return 1;
        }
        lane.spend(HANDLER_WORK);
        if (hop.subject() == null || !message.shownSlice().isEmpty()) {
            return call(hop.sub(), target, message);
        }
        Envelope rewritten = begin();
        if (rewritten == null) {
            return 0;
        }
        try {
            rewritten.copy(message);
            rewritten.shownSlice().set(hop.subject());
            return call(hop.sub(), target, rewritten);
        } finally {
            end(rewritten);
        }
    }

    private static boolean mayImport(Envelope message, DeliveryPlan.Hop hop) {
        Slice subject = hop.subject() == null ? message.subjectSlice() : hop.subject();
        boolean unmappedDelivery =
                !message.shownSlice().isEmpty() && subject.text().equals(message.route());
        String imported = unmappedDelivery ? hop.sub().pattern() : null;
        return AuthorityRules.mayImport(message, hop.sub().original().account(), subject, imported);
    }

    private int passImport(MessageTarget function, Envelope message) {
        if (importsPassed >= MAX_IMPORTS_PASSED) {
            refuseImport();
            return 0;
        }
        importsPassed += 1 + message.headersLength() / HEADER_BYTES_PER_IMPORT;
        int reached = function.deliver(message);
        importsPassed += reached / RECEIVERS_PER_IMPORT;
        return reached;
    }

    /** A client is told by its publisher. The log is for senders that nobody can tell, such as a leaf node's clients. */
    private void refuseImport() {
        countWithheld();
        importsRefused++;
        long now = System.nanoTime();
        if (now - nextWarning >= 0) {
            nextWarning = now + WARNING_INTERVAL_NANOS;
            LOG.warn(
                    "account {}: {}",
                    envelopes[0].account().name(),
                    ErrorText.tooManyImports(envelopes[0].route(), MAX_IMPORTS_PASSED));
        }
    }

    private int call(SubscriptionEntry sub, SubscriptionTarget.Handler target, Envelope message) {
        try {
            MessageTarget function = target.function();
            return function.leavesAccount() ? passImport(function, message) : function.deliver(message);
        } catch (RuntimeException e) {
            LOG.error(
                    "a subscriber of the server failed for {} in account {}",
                    sub.pattern(),
                    sub.account().name(),
                    e);
            return 0;
        }
    }
}
