package io.penstock.broker.client;

import io.netty.channel.Channel;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.hold.HoldTicker;
import io.penstock.broker.hold.WorkerHolds;
import io.penstock.broker.internal.HoldMark;
import io.penstock.broker.options.TraceOptions;
import io.penstock.broker.reads.AckTimes;
import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.routing.Claim;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.RoutingAccount;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.broker.trace.ProtocolTrace;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.Outbox;
import io.penstock.broker.transport.Slice;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/** One NATS client, from accept to close. The protocol itself is in {@link ClientSession}. */
public final class ClientConnection extends UserConnection {
    /** These clients answer pings on a thread of their own. In others, such as Python's, a job can block the answer. */
    private static final Set<String> THREADED_CLIENTS = Set.of("go", "java");

    public final ClientSession session;

    /** Null on a node without a cluster. */
    final AckTimes acks = context.node().identity().cluster() == null ? null : new AckTimes(System::nanoTime);

    final ClientPulls pulls;
    final LastAnswers lastAnswers;
    final WorkerHolds workerHolds;
    private final HoldTicker holdTicker;

    /** Written by the loop before the connection is in any graph; read by all lanes. */
    boolean echo = true;

    /** Whether it takes header blocks; written and read as {@link #echo} is. */
    boolean headers;

    /** Whether its operations come from HTTP requests; written and read as {@link #echo} is. */
    private boolean overHttp;

    /** Null while nothing is traced. Written by the loop; lanes may see a change a moment later. */
    public ProtocolTrace trace;

    public ClientConnection(ClientContext context, LoopLane lane, Channel channel, ConnectionInfo info) {
        super(context, lane, channel, info);
        this.pulls = new ClientPulls(this);
        this.lastAnswers = new LastAnswers(context.routers().lanes(), this);
        this.workerHolds = new WorkerHolds(lane.loop);
        this.holdTicker = new HoldTicker(lane.loop, workerHolds, this::whileHolding);
        this.session = new ClientSession(this);
        applyTrace();
    }

    /** Call before the login. The socket then says nothing about a worker's life, and gets no pings. */
    public void carryHttp() {
        overHttp = true;
    }

    /** On the loop. */
    void applyTrace() {
        TraceOptions wanted = context.options().trace();
        trace = wanted.clients() ? new ProtocolTrace(wanted, this::label) : null;
        session.parser().setTap(trace);
    }

    @Override
    public void sending(byte[] bytes) {
        if (trace != null) {
            trace.sent(bytes);
        }
    }

    @Override
    public boolean echoes() {
        return echo;
    }

    @Override
    public void deliver(Lane from, Envelope message, SubscriptionTarget.Client subscription, Slice subject) {
        Outbox outbox = from.outbox(this);
        if (tracksReplies && !message.replySlice().isEmpty()) {
            outbox.addReply(message.reply(), message.answerAuthority(account()));
        }
        if (acks != null) {
            acks.delivered(message.content());
        }
        String inbox = AuthorityRules.inboxToHide(message, this);
        if (inbox != null) {
            message.setReply(null);
        }
        ClientEncoder.write(outbox, message, subject, subscription.sidField(), headers);
        ProtocolTrace tracing = trace;
        if (tracing != null) {
            tracing.delivered(message, headers, subscription.sid(), subject);
        }
        if (inbox != null) {
            message.setReply(inbox);
        }
        lastAnswers.arrived(message);
    }

    @Override
    public void hold(Lane from, RoutingAccount account, String sid, HoldMark mark) {
        if (overHttp) {
            return;
        }
        // The node must not send acks that the client itself may not send.
        boolean mayAck = tracksReplies || permissions().canPublish(mark.ackSubject());
        if (mayAck && !workerHolds.add(account, sid, mark)) {
            account.graph().lane(from).unheld++;
        } else if (mayAck) {
            holdTicker.start();
        }
    }

    private void whileHolding() {
        if (isClosing()) {
            return;
        }
        if ("java".equals(request().language())) {
            pulls.sendHeartbeats();
        }
        keepAlive().probeHost();
        if (THREADED_CLIENTS.contains(String.valueOf(request().language())) && !isClosing()) {
            keepAlive().probePeer();
        }
    }

    @Override
    public void leadersLost(Set<String> patterns, String node) {
        if (!pulledConsumers().isEmpty()) {
            lane.loop.execute(() -> pulls.leadersLost(patterns, node));
        }
    }

    @Override
    public void pullGivenUp(String sid, String reply, String node) {
        lane.loop.execute(() -> pulls.givenUp(sid, reply, node));
    }

    @Override
    public boolean pullUnrouted(Envelope request) {
        return pulls.unrouted(request);
    }

    @Override
    public List<String> pulledConsumers() {
        return pulls.consumers.names();
    }

    @Override
    void leftAccount() {
        pulls.clear();
    }

    /** Sends a header block without a payload, if the client subscribes to the reply subject. On the loop. */
    void sendStatus(String reply, String block) {
        SubscriptionEntry sub = publisher.account().graph().plainMatch(this, reply);
        if (!headers || sub == null || sub.claim(true) == Claim.REFUSED) {
            return;
        }
        String line = "HMSG " + reply + " " + sub.sid() + " " + block.length() + " " + block.length();
        send((line + "\r\n" + block + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
        if (sub.max() > 0 && sub.delivered() >= sub.max()) {
            sub.remove();
        }
    }

    @Override
    protected byte[] errorLine(String text) {
        boolean limit = text.startsWith(ErrorText.SUBSCRIPTIONS)
                && account() != null
                && account().isManaged();
        return ErrorText.line(limit ? ErrorText.limit(text, request().language()) : text);
    }

    @Override
    protected void closeWith(ClosedReason reason, String error) {
        if (!isConnected()
                && !isClosing()
                && error != null
                && ErrorText.redialsWithoutEnd(error, request().language())) {
            send(context.serverInfo().withoutOthers(this));
        }
        boolean refused = reason == ClosedReason.REVOKED || reason == ClosedReason.AUTHENTICATION_FAILURE;
        if (!isConnected() || !(refused || reason == ClosedReason.AUTHENTICATION_EXPIRED)) {
            super.closeWith(reason, error);
            return;
        }
        String text =
                refused && error != null ? ErrorText.loginEnded(error, request().language()) : error;
        silence();
        lastAnswers.thenClose(() -> super.closeWith(reason, text));
    }

    @Override
    public void silence() {
        silenceMessages();
    }

    @Override
    public boolean takesLastAnswer(Envelope message) {
        return isSilenced() && !isClosing() && lastAnswers.passes(message);
    }

    @Override
    protected void inputDropped() {
        lastAnswers.inputDropped();
    }

    @Override
    protected byte[] explain(ClosedReason reason) {
        return ErrorText.line(ErrorText.cutOff(
                isSlow(reason) ? ErrorText.SLOW_CONSUMER : reason.text(),
                request().language()));
    }

    @Override
    public void start() {
        session.start();
    }

    @Override
    protected RateThrottle throttle() {
        return session.throttle();
    }

    @Override
    protected void loggedIn() {
        session.loggedIn();
    }

    @Override
    protected void permissionsChanged() {
        subscriptions.applyPermissions(this::refuse, () -> {});
    }

    @Override
    protected void limitsChanged(boolean announce) {
        session.limitsChanged(announce);
    }

    @Override
    protected void stopping(ClosedReason reason) {
        session.parser().stop();
        workerHolds.close(reason);
    }

    @Override
    void subscribed(String subject) {
        pulls.subscribed(subject);
    }

    @Override
    void unsubscribed(String sid) {
        pulls.unsubscribed(sid);
        if (trace != null) {
            trace.ended(sid);
        }
    }

    @Override
    void updateInfo(boolean lameDuck) {
        onLoop(() -> session.updateInfo(lameDuck));
    }

    @Override
    protected void optionsChanged() {
        applyTrace();
        if (!overHttp) {
            keepAlive().setInterval(context.pingInterval(type()).toNanos());
        }
    }
}
