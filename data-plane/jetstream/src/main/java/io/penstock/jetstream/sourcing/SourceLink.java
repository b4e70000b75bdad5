package io.penstock.jetstream.sourcing;

import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.group.Lifecycle;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.SourcedRecord;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import java.util.Set;

/**
 * One mirror or source at work: connects to the origin, watches the connection and answers its flow control. Whatever goes
 * wrong, it stores what it has and connects again from the stream's position. Owned by the loop.
 */
final class SourceLink {
    /** Ticks without a message or heartbeat that end a session. The origin sends a heartbeat every four. */
    private static final int SILENT_TICKS = 6;

    private static final int MAX_SILENT_TICKS = 48;

    /** A large message can take minutes on a slow link to an external origin. */
    private static final int MAX_EXTERNAL_SILENT_TICKS = 1_200;

    /** After so many ticks of a session, the limit follows the longest silence that they had. */
    private static final int PROVEN_TICKS = 240;

    /** Ticks until the next attempt after an error. */
    private static final int RETRY_TICKS = 4;

    /** So many answers to one request of flow control show that they do not arrive. */
    private static final int MAX_FLOW_ANSWERS = 5;

    private static final int LINK_BYTES = 2_000;

    private enum State implements Lifecycle.State<State> {
        WAITING,
        CONNECTING,
        COPYING,
        CLOSED;

        @Override
        public Set<State> successors() {
            return switch (this) {
                case WAITING -> Set.of(CONNECTING, CLOSED);
                case CONNECTING -> Set.of(WAITING, COPYING, CLOSED);
                case COPYING -> Set.of(WAITING, CLOSED);
                case CLOSED -> Set.of();
            };
        }
    }

    private final Lifecycle<State> life = new Lifecycle<>(State.WAITING);
    private final StreamLeader stream;
    private final GroupLoop loop;
    private final Source source;
    private final ConsumerRequest requests;
    private final BufferBudget budget;
    private final Handshake handshake;
    private final ChunkWriter writer;

    /** Both are null unless it is copying. */
    private Session session;

    private InternalSubscription subscription;
    /** Null unless an external origin is silent. */
    private SilenceProbe probe;

    private EarlierCopies earlier = EarlierCopies.NONE;

    /** That of the last session; null before the first, and once the origin is known to use sequences again. */
    private String originIdentity;

    private Stall originStall;

    /** Whether nobody listened on an external origin's API when the last request failed. */
    private boolean originAway;

    private int pauseTicks;
    private int silentTicks;

    /** By how much the consumer's heartbeats are further apart than a second. So much of each silence does not count. */
    private int quietTicks;

    private int quietTicksLeft;
    private int silenceLimit = SILENT_TICKS;
    private int heardTicks;
    private int longestSilence;
    private String flowReply = "";
    private int flowAnswers;

    /** The messages that the origin had left when the last session ended. */
    private long lastLag;

    /** By the steady clock; {@link Long#MIN_VALUE} for never. */
    private long heardAt = Long.MIN_VALUE;

    /** When the copy was last known to be complete, nanoseconds since the epoch. */
    private long completeAt;

    private long completeAtSteady = Long.MIN_VALUE;

    SourceLink(StreamLeader stream, Source source, ConsumerRequest requests, BufferBudget budget, WriteWindow window) {
        this.stream = stream;
        this.loop = stream.group().loop();
        this.source = source;
        this.requests = requests;
        this.budget = budget;
        this.handshake = new Handshake(stream, source, requests, new Connecting());
        this.writer = new ChunkWriter(stream, source, budget, window, new Writing());
        stream.account().shared().memory().charge(LINK_BYTES);
    }

    /** Lets time pass; answers whether the link wants to {@link #connect}. */
    boolean tick() {
        writer.tick();
        switch (life.state()) {
            case CONNECTING -> handshake.tick();
            case COPYING -> watch();
            case WAITING -> pauseTicks = hasReturned() ? 0 : Math.max(0, pauseTicks - 1);
            case CLOSED -> {}
        }
        return wantsToConnect();
    }

    /** Whether the origin's API has a listener again, as when a leaf link is back. */
    private boolean hasReturned() {
        if (originAway && stream.account().hasInterest(requests.requestSubject())) {
            originAway = false;
            return true;
        }
        return false;
    }

    boolean wantsToConnect() {
        return life.is(State.WAITING) && pauseTicks == 0 && writer.idle() && budget.hasRoom();
    }

    void connect() {
        life.transitionTo(State.CONNECTING);
        originAway = false;
        handshake.begin();
    }

    private void watch() {
        // Read first: what the origin sent before its answer has arrived by then.
        boolean answered = probe != null && probe.answered();
        boolean heard = listen();
        if (!heard && quietTicksLeft > 0) {
            quietTicksLeft--;
            return;
        }
        if (!heard && ++silentTicks >= silenceLimit && !mayBeSlow(answered)) {
            if (heardTicks == 0) {
                // On a slow link the first message may take longer, and each new session would begin with it again.
                silenceLimit = bounded(silenceLimit * 2);
                originStall = new Stall(
                        Stall.Reason.ORIGIN_UNREACHABLE, requests.failure("nothing arrives on the deliver subject"));
            }
            disconnect();
            return;
        }
        if (silentTicks >= SILENT_TICKS && !stream.account().hasInterest(requests.requestSubject())) {
            // The link is down, not slow.
            silenceLimit = SILENT_TICKS;
            disconnect();
            return;
        }
        longestSilence = Math.max(longestSilence, silentTicks);
        if (heardTicks > 0 && ++heardTicks >= PROVEN_TICKS && silentTicks == 0) {
            silenceLimit = longestSilence < SILENT_TICKS ? SILENT_TICKS : bounded(longestSilence * 2);
            heardTicks = 1;
            longestSilence = 0;
        }
        if (silentTicks == 0) {
            noteIfComplete();
        }
    }

    /** Whether to go on waiting for a silent origin. A new consumer would send everything again that is on its way. */
    private boolean mayBeSlow(boolean answered) {
        if (source.config().external() == null || answered || silentTicks >= MAX_EXTERNAL_SILENT_TICKS) {
            return false;
        }
        int unanswered = silentTicks - silenceLimit;
        if (probe == null) {
            probe = new SilenceProbe(stream, requests.probe());
        }
        if (unanswered % SILENT_TICKS == 0) {
            probe.send();
        }
        if (unanswered == 2 * SILENT_TICKS) {
            originStall = new Stall(Stall.Reason.ORIGIN_UNREACHABLE, requests.failure("the origin does not answer"));
        }
        return true;
    }

    private void endProbe() {
        if (probe != null) {
            probe.close();
            probe = null;
        }
    }

    private int bounded(int ticks) {
        return Math.min(ticks, source.config().external() == null ? MAX_SILENT_TICKS : MAX_EXTERNAL_SILENT_TICKS);
    }

    /** Answers whether the origin was heard since the last call. */
    private boolean listen() {
        if (session == null || !session.takeHeard()) {
            return false;
        }
        endProbe();
        heardAt = loop.steady();
        silentTicks = 0;
        quietTicksLeft = quietTicks;
        heardTicks = Math.max(1, heardTicks);
        if (flowAnswers < MAX_FLOW_ANSWERS || !session.awaitsFlow()) {
            originStall = null;
        }
        return true;
    }

    private void noteIfComplete() {
        if (session != null && lag() == 0) {
            completeAt = loop.now();
            completeAtSteady = loop.steady();
            writer.nothingLeft();
        }
    }

    private void work() {
        assert OnLoop.check(loop);
        if (life.is(State.CLOSED)) {
            return;
        }
        if (session != null && session.ended()) {
            disconnect();
        }
        writer.pump();
        Session.FlowRequest request =
                session == null ? null : session.takeFlow(SourcedRecord.position(stream.machine(), source.key()));
        if (request != null && requests.isFlowReply(request.reply())) {
            answer(request);
        }
    }

    /** The position has come from applied records, so all that the answer acknowledges is committed and synced. */
    private void answer(Session.FlowRequest request) {
        flowAnswers = request.reply().equals(flowReply) ? flowAnswers + 1 : 1;
        flowReply = request.reply();
        String lines = "Nats-Last-Consumer: " + request.consumerSequence() + "\r\nNats-Last-Stream: "
                + request.streamSequence() + "\r\n";
        if (source.config().consumer() != null) {
            lines += Source.RECEIVER_HEADER + ": " + stream.name() + "\r\n";
        }
        stream.account().request(request.reply(), null, Headers.of(lines), Headers.NONE);
        if (flowAnswers >= MAX_FLOW_ANSWERS) {
            originStall =
                    new Stall(Stall.Reason.FLOW_CONTROL_UNANSWERED, JsError.SOURCE_CONSUMER_FLOW_CONTROL_STALLED.of());
        }
    }

    /** Ends the session, and keeps what it has received. */
    private void disconnect() {
        listen();
        endProbe();
        subscription.close();
        if (stream.group().leading()) {
            handshake.discard(session.consumer());
        }
        session.end();
        for (Chunk chunk = session.take(true); chunk != null; chunk = session.take(true)) {
            writer.add(chunk);
        }
        lastLag = session.lag();
        subscription = null;
        session = null;
        life.transitionTo(State.WAITING);
        loop.execute(this::work);
    }

    void roomMade() {
        writer.roomMade();
    }

    /** The stream's limits may have been raised, so a refused message is tried again at once. */
    void reconfigured(EarlierCopies copies) {
        earlier = copies;
        if (writer.stall() != null) {
            pauseTicks = 0;
            writer.roomMade();
        }
    }

    void close() {
        if (session != null) {
            disconnect();
        }
        life.transitionTo(State.CLOSED);
        handshake.stop();
        writer.discard();
        stream.account().shared().memory().charge(-LINK_BYTES);
    }

    Source source() {
        return source;
    }

    ConsumerRequest requests() {
        return requests;
    }

    /** Whether it hears the origin. */
    boolean connected() {
        return session != null;
    }

    String originIdentity() {
        return originIdentity;
    }

    /** Null unless the last thing heard was such a heartbeat. */
    QuietOrigin quietOrigin() {
        return session == null ? null : session.quietOrigin();
    }

    /** The name of the consumer if it sends a heartbeat each second; else empty. */
    String frequentConsumer() {
        return session == null || quietTicks > 0
                ? ""
                : Subjects.toUtf8(session.consumer().name());
    }

    /** Whether it hears the origin, and has stored all that it knows of. */
    boolean isComplete() {
        return connected() && lag() == 0;
    }

    /** As {@link #progress}, but it changes nothing and has only the origin's stall. */
    Progress peek() {
        return new Progress(connected(), lag(), completeAt, completeAtSteady, -1, originStall);
    }

    long lag() {
        return (session == null ? lastLag : session.lag()) + writer.messages();
    }

    Progress progress() {
        listen();
        Stall stall = writer.stall() != null ? writer.stall() : originStall;
        if (stall == null && life.is(State.WAITING) && writer.idle()) {
            ApiError noMemory = budget.refusal();
            stall = noMemory == null ? null : new Stall(Stall.Reason.ACCOUNT_LIMIT, noMemory);
        }
        return new Progress(
                connected(),
                lag(),
                completeAt,
                completeAtSteady,
                heardAt == Long.MIN_VALUE ? -1 : loop.steady() - heardAt,
                stall);
    }

    private final class Connecting implements Handshake.Listener {
        @Override
        public void connected(ConsumerRequest.Created consumer) {
            life.transitionTo(State.COPYING);
            long position = SourcedRecord.position(stream.machine(), source.key());
            originIdentity = consumer.identity();
            writer.identity(originIdentity);
            if (source.isMirror() && consumer.streamSequence() > position) {
                writer.add(Chunk.gap(position, consumer.streamSequence()));
                position = consumer.streamSequence();
            }
            Runnable work = SourceLink.this::work;
            SourcePosition last = stream.machine().features().positions().of(source.key());
            long copiedUntil = last.sequence() == 0 && last.time() > 0 ? last.time() : -1;
            CopiedBefore repeats = CopiedBefore.of(stream.machine(), source);
            session = new Session(
                    requests,
                    consumer,
                    position,
                    copiedUntil,
                    repeats,
                    new Trail(stream, source),
                    earlier,
                    budget,
                    () -> loop.execute(work));
            if (silenceLimit == SILENT_TICKS || heardTicks > 0) {
                originStall = null;
            }
            heardAt = loop.steady();
            silentTicks = 0;
            quietTicks = (int) Math.ceilDiv(consumer.heartbeatNanos() - 1_000_000_000L, SourceLinks.TICK_NANOS);
            quietTicksLeft = quietTicks;
            heardTicks = 0;
            flowAnswers = 0;
            subscription = stream.account().client().subscribe(consumer.deliverSubject(), session);
            noteIfComplete();
            work();
        }

        @Override
        public void failed(Stall why, boolean waited) {
            life.transitionTo(State.WAITING);
            originStall = why;
            if (why.reason() == Stall.Reason.ORIGIN_RECREATED) {
                originIdentity = null;
            }
            originAway = source.config().external() != null && !stream.account().hasInterest(requests.requestSubject());
            pauseTicks = waited ? 0 : RETRY_TICKS;
        }
    }

    private final class Writing implements ChunkWriter.Listener {
        @Override
        public Chunk next(boolean partial) {
            return session == null ? null : session.take(partial);
        }

        @Override
        public void progressed() {
            work();
        }

        @Override
        public void failed() {
            long dropped = lag();
            if (session != null) {
                disconnect();
            }
            writer.discard();
            boolean refused = writer.stall() != null;
            lastLag = Math.max(dropped, refused ? 1 : 0);
            pauseTicks = refused ? writer.backOff(RETRY_TICKS) : 0;
        }
    }
}
