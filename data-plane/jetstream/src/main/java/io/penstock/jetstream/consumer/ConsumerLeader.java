package io.penstock.jetstream.consumer;

import io.penstock.broker.internal.HoldAck;
import io.penstock.broker.internal.Resent;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.config.StreamConfigRules;
import io.penstock.jetstream.consumer.ack.AckBody;
import io.penstock.jetstream.consumer.ack.AckProcessor;
import io.penstock.jetstream.consumer.ack.AckSubject;
import io.penstock.jetstream.consumer.ack.KeyOrder;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.Dispatcher;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.consumer.deadletter.DeadLetterWork;
import io.penstock.jetstream.consumer.deadletter.ReceiverNotes;
import io.penstock.jetstream.consumer.delivery.Delivery;
import io.penstock.jetstream.consumer.delivery.Pin;
import io.penstock.jetstream.consumer.delivery.Puller;
import io.penstock.jetstream.consumer.delivery.WithdrawnPull;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Source;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.PriorityGroupState;
import io.penstock.protocol.jetstream.ReplayPolicy;
import java.util.List;
import java.util.function.Consumer;

/**
 * One active consumer on the leader. It joins the copy of its state that runs ahead of the log, the delivery of messages
 * and the processing of acknowledgements. For an idle consumer, {@link LedConsumers} answers with one that is not started
 * and only shows the state. Owned by the loop.
 */
public final class ConsumerLeader {
    /** The node's time may step during a pause. */
    private static final long LONGEST_PAUSE_WAIT_NANOS = 60_000_000_000L;

    /** Heap of an active consumer without pending messages and requests. */
    static final int FIXED_BYTES = 1_850;

    /** What dead letters and redrives add to that. */
    private static final int DEAD_LETTER_BYTES = 1_200;

    /** A consumer keeps its leader for at least this long after its last use. */
    private static final long IDLE_NANOS = 5_000_000_000L;

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final AckProcessor acks;
    private final Delivery delivery;
    private final Dispatcher.Task task = new Turn();

    /** Null until it is needed. */
    private DeadLetterWork deadLetters;

    private boolean started;

    /** Whether a deletion waits for the dead-letter stream; nothing is delivered meanwhile. */
    private boolean closing;

    private GroupLoop.Timer pause;
    private GroupLoop.Timer idleCheck;
    private long charged;

    /** When the last request or acknowledgement came, by the steady clock. */
    private long lastUsed = Long.MIN_VALUE;

    /** When the count of undelivered messages was last asked for; it is worth keeping for the next time. */
    private long lastCounted = Long.MIN_VALUE;

    private final class Turn implements Dispatcher.Task {
        @Override
        public String account() {
            return context.account().name();
        }

        @Override
        public String name() {
            return delivery.subjectNames();
        }

        @Override
        public void run(Allowance allowance) {
            acks.dropPurged(allowance);
            acks.updateDeadlines(allowance);
            KeyOrder order = acks.order();
            if (order != null) {
                order.catchUp(allowance);
            }
            boolean handsOver = context.handingOver().getAsBoolean() && ConsumerRules.counts(config());
            if (!context.moving().getAsBoolean() && !context.account().suspended() && !handsOver) {
                if (live().deadLetters() != null) {
                    deadLetters().wake();
                }
                if (!closing) {
                    delivery.pump(allowance);
                }
            }
            if (!allowance.remains()) {
                wake();
            }
            chargeMemory();
        }
    }

    ConsumerLeader(ConsumerContext context, ConsumerState committed, ConsumerCounts counts) {
        this.context = context;
        this.progress = new ProgressWriter(context, committed);
        this.acks = new AckProcessor(context, progress, () -> counts.of(name()), this::wake);
        this.delivery = new Delivery(context, progress, acks, this::wake);
    }

    // --- life -----------------------------------------------------------------------------------------------------

    /** @param idle is told when the consumer needs its leader no more */
    void start(Consumer<ConsumerLeader> idle) {
        if (!started) {
            started = true;
            delivery.start();
            resume();
            chargeMemory();
            watchIdle(idle);
        }
    }

    private void watchIdle(Consumer<ConsumerLeader> idle) {
        idleCheck = context.loop().schedule(IDLE_NANOS, () -> {
            long now = context.loop().steady();
            if (Math.max(lastCounted, usedUntil(now)) <= now - IDLE_NANOS && settled()) {
                idle.accept(this);
            } else {
                chargeMemory();
                watchIdle(idle);
            }
        });
    }

    /** @param reason what waiting pull requests are told */
    void stop(String reason) {
        if (!started) {
            return;
        }
        started = false;
        idleCheck.cancel();
        delivery.stop(reason);
        acks.stop();
        stopTimers();
        context.shared().dispatcher().forget(task);
        context.shared().progress().forget(progress);
        chargeMemory();
    }

    /**
     * Stops a removed consumer. Workers give up at "Consumer Deleted", so those of a replaced one are told to pull again.
     *
     * @param present the consumer that has its name now, or null
     */
    void stopRemoved(ConsumerState present) {
        boolean replaced = present != null && present.id() != live().id();
        if (replaced) {
            expirePulls();
        }
        stop(replaced ? "Leadership Change" : "Consumer Deleted");
    }

    /** Makes workers pull again at once. After "Leadership Change", the Java client waits for its heartbeat alarm. */
    void expirePulls() {
        delivery.expirePulls();
    }

    /** Goes on after a time in which the consumer took no acks. */
    void resume() {
        acks.beginListening();
        restartTimers();
    }

    /** Sets the timers from the state and the configuration. None runs while the account is suspended. */
    private void restartTimers() {
        stopTimers();
        if (started && !context.account().suspended()) {
            acks.deadlines().start();
            awaitEndOfPause();
        }
        wake();
    }

    private void stopTimers() {
        stopDeadLetters();
        acks.deadlines().stop();
        if (pause != null) {
            pause.cancel();
            pause = null;
        }
    }

    private void stopDeadLetters() {
        if (deadLetters != null) {
            deadLetters.stop();
        }
    }

    private void awaitEndOfPause() {
        long left = Math.min(pauseRemaining(), LONGEST_PAUSE_WAIT_NANOS);
        pause = left > 0 ? context.loop().schedule(left, this::checkPause) : null;
    }

    private void checkPause() {
        awaitEndOfPause();
        if (pause == null && config().pauseUntil() != null) {
            String until = GoTime.format(config().pauseUntil());
            context.account().advisories().paused(context.streamName(), name(), false, until);
        }
        wake();
    }

    void reconfigured(ConsumerState committed) {
        ConsumerConfig before = config();
        live().configure(committed.config());
        if (!ConsumerState.filterOf(before).patterns().equals(live().filter().patterns())) {
            acks.filterChanged();
            live().earlierJobs(committed.earlierJobs());
            delivery.filterChanged();
        }
        delivery.reconfigured(before);
        restartTimers();
    }

    /** The consumer was set back. */
    void reset(ConsumerState committed) {
        stopDeadLetters();
        progress.reset(committed);
        acks.reset();
        delivery.reset();
        wake();
    }

    /** Goes back to what the log has: what ran ahead of it did not get there. */
    void resync(ConsumerState committed) {
        reset(committed);
        progress.dropReplies();
        delivery.restartLookBack();
        resume();
    }

    /** Whether the log's state says all there is to say. */
    private boolean settled() {
        return !paused() && !pinned() && config().replayPolicy() != ReplayPolicy.ORIGINAL && progress.settled();
    }

    /** Null for a push consumer. */
    Pin pin() {
        return delivery.pin();
    }

    boolean pinned() {
        return delivery.pin() != null && !delivery.pin().id().isEmpty();
    }

    private void wake() {
        if (started) {
            context.shared().dispatcher().ready(task);
        }
    }

    private void chargeMemory() {
        long bytes = started
                ? FIXED_BYTES
                        + live().progressBytes()
                        + acks.memoryBytes()
                        + delivery.memoryBytes()
                        + (deadLetters == null ? 0 : DEAD_LETTER_BYTES)
                : 0;
        context.charge(bytes - charged);
        charged = bytes;
    }

    // --- the stream tells -----------------------------------------------------------------------------------------

    boolean wantsSubject(long sequence) {
        return sequence > live().deliveredStream()
                && !live().filter().isAll()
                && delivery.undelivered().covers(sequence);
    }

    void stored(long sequence, String subject) {
        if (live().filter().matches(subject)) {
            delivery.undelivered().stored(live(), sequence);
            if (delivery.inUse()) {
                wake();
            }
        }
    }

    void removed(long sequence, String subject) {
        if (sequence > live().deliveredStream()) {
            delivery.undelivered().removed(live(), sequence, subject);
        } else {
            acks.removed(sequence);
        }
    }

    void unscheduling(long sequence) {
        delivery.undelivered().unscheduling(live(), sequence);
    }

    void purged() {
        delivery.purged();
        acks.purged();
        wake();
    }

    /** See {@link ConsumerState#forgetGone}. */
    void forgetGone(long from, long to) {
        live().forgetGone(from, to, context.store());
        chargeMemory();
    }

    // --- clients ask ----------------------------------------------------------------------------------------------

    void acknowledge(AckSubject ack, String reply, long recipient, byte[] body, boolean leafLinked) {
        lastUsed = context.loop().steady();
        long key = ack.key(live());
        AckBody parsed = AckBody.parse(body);
        if (key == ack.streamSequence() && key > live().deliveredStream() && parsed.kind() != AckBody.Kind.HOLD) {
            delivery.recoverDeliveries(ack);
        }
        PendingSet.Entry entry = live().pending().get(key);
        if (entry == null ? key > live().deliveredStream() : entry.waiting()) {
            // The message will be delivered again, and an answer would promise that it is not.
            return;
        }
        if (key == ack.streamSequence() && acks.isForeign(ack, leafLinked)) {
            return;
        }
        acks.acknowledge(entry, ack, parsed, lastUsed);
        if (reply != null && parsed.kind() == AckBody.Kind.NEXT) {
            pull(ack.stream(), reply, new Puller(recipient, null), Resent.NO, parsed.rest());
        } else if (reply != null && parsed.kind() == AckBody.Kind.HOLD) {
            tellRaisedHold(HoldAck.parse(parsed.argument()), reply);
        } else if (reply != null) {
            acks.afterAll(() -> progress.confirm(reply));
        }
    }

    /** The worker's node would otherwise return the message at the hold of its delivery. */
    private void tellRaisedHold(HoldAck said, String reply) {
        if (said instanceof HoldAck.Progress report && progress.isCurrent(report.generation())) {
            byte[] answer = report.answer(progress.features().holdNanos());
            if (answer != null) {
                context.account().send(reply, null, Headers.NONE, answer);
            }
        }
    }

    /** The headers of a heartbeat. */
    public byte[] idleHeartbeat() {
        return delivery.idleHeartbeat();
    }

    boolean hasBacklogBeyond(byte[] pull) {
        return delivery.hasBacklogBeyond(pull);
    }

    void withdrawPulls(List<WithdrawnPull> into) {
        delivery.withdrawPulls(into);
    }

    /** @param stream the stream's name as the request has it, in wire bytes */
    void pull(String stream, String reply, Puller puller, Resent resent, byte[] body) {
        lastUsed = context.loop().steady();
        delivery.pull(stream, reply, puller, resent, body);
        chargeMemory();
    }

    /** Under ack policy flow_control, the answer's headers acknowledge everything up to a stream sequence. */
    public void answerFlowControl(String subject, byte[] headers) {
        if (context.moving().getAsBoolean() && config().ackPolicy() == AckPolicy.FLOW_CONTROL) {
            return;
        }
        if (delivery.answerFlowControl(subject, headers) && config().ackPolicy() == AckPolicy.FLOW_CONTROL) {
            lastUsed = context.loop().steady();
            String receiver = Headers.value(headers, Source.RECEIVER_HEADER);
            // The reader of a share answers on another subject, and must not hold up this account's standbys.
            if (receiver != null && receiver.length() <= StreamConfigRules.MAX_NAME && subject.startsWith("$JS.FC.")) {
                ReceiverNotes.write(context.group(), context.machine(), Subjects.toUtf8(receiver), false);
            }
            // Each heartbeat asks again while messages are pending, so the first answer after a hold acknowledges them.
            if (!context.holds().keepsSourced(context.loop().steady())) {
                acks.ackAll(Math.min(lastStream(headers), live().deliveredStream()));
            }
        }
    }

    private static long lastStream(byte[] headers) {
        try {
            return Long.parseLong(Headers.value(headers, "Nats-Last-Stream"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Lets the next pull request without an id become the pinned client. */
    public void unpin(String group) {
        if (delivery.pin() != null) {
            delivery.pin().release();
        }
        context.account().advisories().unpinned(context.streamName(), name(), group, "admin");
        wake();
    }

    /**
     * Changes the redrive of an active consumer.
     *
     * @param logged runs once the log has the change
     */
    public void changeRedrive(Consumer<DeadLetterWork> change, Runnable logged) {
        lastUsed = context.loop().steady();
        change.accept(deadLetters());
        progress.afterLogged(logged);
        wake();
    }

    public boolean isClosing() {
        return closing;
    }

    public void setClosing(boolean next) {
        closing = next;
        wake();
    }

    /** Ends the redrive, and makes its unfinished messages dead letters again. */
    public void returnRedriven() {
        deadLetters().endRedrive();
        for (PendingSet.Entry e = live().pending().from(RedrivenMessage.FIRST_KEY); e != null; e = e.next()) {
            if (!e.dead()) {
                acks.abandon(e, "the consumer was deleted");
            }
        }
        wake();
    }

    /** See {@link ProgressWriter#track}. */
    void trackProgress() {
        progress.track();
    }

    /** Puts the progress so far into the log now. */
    public void logProgress() {
        progress.log();
    }

    /** Counts the undelivered messages as far as the allowance goes; answers whether the count is complete. */
    boolean count(Allowance allowance) {
        lastCounted = context.loop().steady();
        return delivery.count(allowance);
    }

    /** Until when a client used the consumer: now, an earlier time by the steady clock, or {@link Long#MIN_VALUE}. */
    long usedUntil(long now) {
        return started ? Math.max(lastUsed, delivery.activeUntil(now)) : lastUsed;
    }

    // --- what the API shows ---------------------------------------------------------------------------------------

    public boolean paused() {
        return pauseRemaining() > 0;
    }

    /** Nanoseconds until deliveries go on, 0 when they do. */
    public long pauseRemaining() {
        return context.pauseRemaining(config());
    }

    /** Messages that match and are not delivered yet. May count them now; {@link LedConsumers#counted} does not wait. */
    public long numPending() {
        return delivery.numPending();
    }

    /** Requests that wait. */
    public int numWaiting() {
        return delivery.numWaiting();
    }

    public PriorityGroupState priorityGroup(String group) {
        return pinned()
                ? new PriorityGroupState(
                        group,
                        delivery.pin().id(),
                        GoTime.instant(delivery.pin().since()))
                : PriorityGroupState.unpinned(group);
    }

    public DeadLetterWork deadLetters() {
        if (deadLetters == null) {
            deadLetters = new DeadLetterWork(context, progress, this::wake);
        }
        return deadLetters;
    }

    Diagnosis diagnosis(long undelivered) {
        return new Diagnosis(
                context,
                progress,
                acks,
                delivery,
                undelivered,
                usedUntil(context.loop().steady()));
    }

    /** Whether somebody listens to a push consumer. */
    public boolean pushBound() {
        return delivery.pushBound();
    }

    /** The state that runs ahead of the log; to be read only. */
    public ConsumerState live() {
        return progress.live();
    }

    public ConsumerConfig config() {
        return live().config();
    }

    public String name() {
        return live().name();
    }
}
