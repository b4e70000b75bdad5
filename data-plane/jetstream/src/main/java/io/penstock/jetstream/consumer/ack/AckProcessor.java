package io.penstock.jetstream.consumer.ack;

import io.penstock.broker.internal.HoldAck;
import io.penstock.broker.internal.HoldAck.Stage;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.consumer.ack.Deferrals.State;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.DeadLetter;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.storage.MessageView;
import java.util.function.Supplier;

/**
 * What becomes of one consumer's messages after their delivery: acknowledgements, timeouts, and removal from the stream.
 * Owned by the loop.
 */
public final class AckProcessor {
    private static final String DELETED = "Unacknowledged message was deleted";

    /** What an advisory counts for in an {@link Allowance}. */
    private static final int ADVISORY_UNITS = 8;

    /** The longest time that a new leader waits for the progress acks of held messages. */
    private static final long MAX_GRACE_NANOS = 10_000_000_000L;

    /** A returned message waits so long, so that the leader learns that its worker has left. */
    private static final long RETURN_DELAY_NANOS = 100_000_000L;

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final Runnable wake;
    private final Supplier<AckCounts> countsOnDemand;
    private final RedeliveryQueue redeliveries = new RedeliveryQueue();
    private final AckDeadlines deadlines;
    private final DeadlineUpdate update;
    private final CumulativeAcks cumulative;
    private final Deferrals deferrals = new Deferrals();
    private final LastDeliveries lastDeliveries;
    private final DeliveredTimes times;

    /** Null until something is counted. */
    private AckCounts counts;

    /** Null while no message waits or can wait for its key. */
    private KeyOrder order;

    /** From this sequence on, pending messages may have been purged; 0 when none may. */
    private long purgedFrom;

    /** Since when acks reach this leader, by the steady clock. */
    private long listeningSince;

    /** @param wake is run when there may be something to deliver, or a new dead letter */
    public AckProcessor(ConsumerContext context, ProgressWriter progress, Supplier<AckCounts> counts, Runnable wake) {
        this.context = context;
        this.progress = progress;
        this.wake = wake;
        this.countsOnDemand = counts;
        this.deadlines = new AckDeadlines(context, progress, this::overdue);
        this.lastDeliveries = new LastDeliveries(progress, deferrals, entry -> deliveredAt(entry) <= listeningSince);
        this.update = new DeadlineUpdate(progress);
        this.times = new DeliveredTimes(context);
        this.cumulative = new CumulativeAcks(context, progress, messages -> {
            counts().acked(messages);
            times.trim(progress.live());
            wake.run();
        });
    }

    public AckDeadlines deadlines() {
        return deadlines;
    }

    /** Notes that acks may have been lost until now, as during an election or a move. */
    public void beginListening() {
        listeningSince = context.loop().steady();
    }

    /** The leader's copy was replaced. */
    public void reset() {
        redeliveries.clear();
        cumulative.drop();
        update.reset();
        order = null;
        deferrals.clear();
        lastDeliveries.clear();
        times.clear();
    }

    /** The waiting messages are checked against the new filter before any of them goes out. */
    public void filterChanged() {
        dropOrder();
    }

    private void dropOrder() {
        order = null;
        redeliveries.unparkAll();
    }

    /** Follows an update of the consumer, as far as the allowance goes. A nak keeps its delay. */
    public void updateDeadlines(Allowance allowance) {
        long now = context.loop().steady();
        update.advance(allowance, now, (entry, nanos) -> {
            if (!isDelayed(entry)) {
                defer(entry, update.withinHold(entry, nanos, now - heldSince(entry)), State.IN_FLIGHT);
            }
        });
    }

    /** The consumer stops here. */
    public void stop() {
        counts = null;
        cumulative.drop();
    }

    /** The order of the waiting messages; null when the consumer has no key token and none waits. */
    public KeyOrder order() {
        boolean needed = progress.features().keyToken() > 0 || pending().waiting() > 0;
        if (order != null && (!needed || !order.isCurrent())) {
            dropOrder();
        }
        if (order == null && needed) {
            order = new KeyOrder(context, progress, this::isReturned);
        }
        return order;
    }

    /** Whether a delivered message was naked or has timed out, also under an earlier leader. */
    public boolean isReturned(PendingSet.Entry entry) {
        return entry.queued()
                || isDelayed(entry)
                || update.isPutOff(entry, context.loop().steady());
    }

    // --- acknowledgements -----------------------------------------------------------------------------------------

    /**
     * Takes the acknowledgement of a message that was delivered.
     *
     * @param entry null when the message is not pending
     * @param now by the steady clock
     */
    public void acknowledge(PendingSet.Entry entry, AckSubject ack, AckBody body, long now) {
        if (entry != null && entry.dead()) {
            // The dead-letter stream may have it already.
            return;
        }
        boolean positive = body.kind() == AckBody.Kind.ACK || body.kind() == AckBody.Kind.NEXT;
        if (entry != null && (positive || body.kind() == AckBody.Kind.TERM)) {
            ackAcrossRedrive(entry, ack);
        }
        if (positive) {
            ack(entry, entry == null ? ack.streamSequence() : entry.streamSequence(), ack, now);
        } else if (entry != null) {
            switch (body.kind()) {
                case NAK -> nak(entry, ack, body.delayNanos(), State.NAKED);
                case PROGRESS -> inProgress(entry, ack, update.waitOf(entry), now);
                case HOLD -> held(entry, ack, HoldAck.parse(body.argument()), now);
                case TERM -> term(entry, body.argument());
                case ACK, NEXT, UNKNOWN -> {}
            }
        }
    }

    /** See {@link DeliveredTimes#isForeign}. */
    public boolean isForeign(AckSubject ack, boolean strict) {
        return times.isForeign(progress.live(), ack, strict);
    }

    /** A message went out for the first time. */
    public void noteTime(MessageView message) {
        if (ConsumerRules.takesAcks(progress.live().config())) {
            times.add(message.sequence(), message.timestampNanos());
        }
    }

    private void ack(PendingSet.Entry entry, long sequence, AckSubject ack, long now) {
        if (entry != null) {
            long taken = Math.max(0, now - deliveredAt(entry));
            counts().took(taken + AckDeadlines.overrun(progress.live(), entry, ack.deliveries()));
            counts().aged(times.ageOf(ack, now));
            AckSampler.report(context, progress.live(), entry, taken);
        }
        if (isCumulative(sequence)) {
            ackAll(sequence);
        } else if (progress.ack(sequence)) {
            counts().acked(1);
            finished(sequence);
        }
    }

    /** Redriven messages have no place in the stream's order, so ack policy all covers them in the order of first delivery. */
    private void ackAcrossRedrive(PendingSet.Entry answered, AckSubject ack) {
        if (progress.live().deadLetters() == null || progress.live().config().ackPolicy() != AckPolicy.ALL) {
            return;
        }
        long before = Math.min(answered.consumerSequence(), ack.consumerSequence());
        for (PendingSet.Entry e = pending().from(RedrivenMessage.FIRST_KEY);
                e != null && !e.waiting() && e.consumerSequence() < before;
                e = e.next()) {
            if (!e.dead() && progress.ack(e.streamSequence())) {
                counts().acked(1);
                finished(e.streamSequence());
            }
        }
        if (answered.streamSequence() >= RedrivenMessage.FIRST_KEY) {
            ackAll(cumulative.lastDeliveredBefore(before));
        }
    }

    private boolean isCumulative(long sequence) {
        return progress.live().config().ackPolicy() == AckPolicy.ALL && sequence < RedrivenMessage.FIRST_KEY;
    }

    /** Acknowledges a message that was delivered, and all before it. */
    public void ackAll(long sequence) {
        if (sequence > 0) {
            cumulative.ack(sequence);
        }
        deferrals.removeUpTo(sequence);
    }

    /** Runs an action when the leader's copy has all acknowledgements so far. */
    public void afterAll(Runnable action) {
        cumulative.afterAll(action);
    }

    private void held(PendingSet.Entry entry, AckSubject ack, HoldAck said, long now) {
        if (HoldAck.Return.UNHELD.equals(said)) {
            boolean pulled = progress.live().config().deliverSubject().isEmpty();
            if (pulled && !entry.queued() && !isDelayed(entry) && ack.deliveries() == entry.deliveries()) {
                defer(entry, 0, State.UNSENT);
            }
            return;
        }
        if (said instanceof HoldAck.Withheld && !isDelayed(entry) && ack.deliveries() == entry.deliveries()) {
            note(entry, State.WITHHELD);
        }
        long hold = progress.features().holdNanos();
        if (said == null || hold == 0 || !progress.isCurrent(said.generation()) || isDelayed(entry)) {
            return;
        }
        switch (said) {
            case HoldAck.Return(var _, Stage stage) -> {
                if (!Onlookers.mayHold(progress)) {
                    nak(entry, ack, RETURN_DELAY_NANOS, State.of(stage));
                } else if (!entry.queued() && ack.deliveries() >= entry.deliveries()) {
                    // Another subscriber may have the message; overdue() decides.
                    defer(entry, RETURN_DELAY_NANOS, stage == Stage.BEGUN ? State.RETURNED : State.PREFETCHED);
                }
            }
            case HoldAck.Withheld _ -> {}
            case HoldAck.Progress(var _, long age, long bound) -> {
                long wait = update.waitOf(entry);
                long since = Onlookers.mayHold(progress) ? Math.max(heldSince(entry), now - age) : now - age;
                inProgress(entry, ack, hold < bound ? Math.clamp(hold - (now - since), 0, wait) : wait, since);
            }
        }
    }

    private void nak(PendingSet.Entry entry, AckSubject ack, long askedNanos, State state) {
        long sequence = entry.streamSequence();
        if ((progress.features().keyToken() > 0 || progress.features().holds())
                && ack.deliveries() < entry.deliveries()) {
            // Another worker has the message by now.
            return;
        }
        counts().naked();
        advisories()
                .naked(context.streamName(), name(), ack.consumerSequence(), ack.streamSequence(), ack.deliveries());
        if (progress.features().holds()) {
            note(entry, state);
        }
        boolean last = lastDeliveries.isExhausted(entry);
        long delayNanos =
                askedNanos > 0 || last ? askedNanos : progress.features().nakDelayNanos(entry.deliveries());
        if (progress.features().hasDeadLetters() && last) {
            giveUp(entry);
        } else if (delayNanos > 0) {
            pending().queue(sequence, false);
            defer(entry, delayNanos, state);
            progress.naked(sequence);
        } else {
            redeliveries.add(pending(), sequence);
            progress.due(sequence);
        }
        returned(sequence);
    }

    /** No worker has this message any more. */
    private void returned(long sequence) {
        if (order != null) {
            order.returned(sequence);
        }
        wake.run();
    }

    private void inProgress(PendingSet.Entry entry, AckSubject ack, long nanos, long heldSince) {
        boolean stale = progress.features().holds() && (ack.deliveries() < entry.deliveries() || isDelayed(entry));
        if (!entry.queued() && !stale) {
            deferrals.put(entry.streamSequence(), deliveredAt(entry), heldSince, State.IN_FLIGHT);
            deadlines.watch(progress.defer(entry.streamSequence(), nanos));
        }
    }

    private void note(PendingSet.Entry entry, State state) {
        deferrals.put(entry.streamSequence(), deliveredAt(entry), heldSince(entry), state);
    }

    private void defer(PendingSet.Entry entry, long nanos, State state) {
        note(entry, state);
        deadlines.watch(progress.defer(entry.streamSequence(), nanos));
    }

    /** When a message was last delivered, by the steady clock. An earlier leader's in-progress acks count as deliveries. */
    public long deliveredAt(PendingSet.Entry entry) {
        return deferrals.deliveredAt(entry.streamSequence(), entry.deadline() - update.waitOf(entry));
    }

    private long heldSince(PendingSet.Entry entry) {
        return deferrals.heldSince(entry.streamSequence(), deliveredAt(entry));
    }

    /** Whether a message waits for the delay of a nak that this leader got or the log marks. */
    public boolean isDelayed(PendingSet.Entry entry) {
        return entry.naked() || !deferrals.state(entry.streamSequence()).isInFlight();
    }

    private void term(PendingSet.Entry entry, String reason) {
        long sequence = entry.streamSequence();
        counts().terminated();
        reportTerminated(entry, reason);
        if (progress.features().hasDeadLetters()) {
            progress.giveUp(sequence, DeadLetter.Reason.TERMINATED, DeadLetter.detailOf(reason));
        } else {
            progress.ack(sequence);
        }
        finished(sequence);
        if (isCumulative(sequence)) {
            ackAll(sequence);
        }
    }

    /** Makes a message a dead letter although no worker has failed at it. */
    public void abandon(PendingSet.Entry entry, String detail) {
        if (entry.waiting()) {
            progress.deliverWaiting(entry.streamSequence(), context.loop().steady());
        }
        progress.giveUp(entry.streamSequence(), DeadLetter.Reason.TERMINATED, detail);
        finished(entry.streamSequence());
    }

    private void reportTerminated(PendingSet.Entry entry, String reason) {
        long sequence = progress.live().shownSequence(entry.streamSequence());
        advisories()
                .terminated(
                        context.streamName(), name(), entry.consumerSequence(), sequence, entry.deliveries(), reason);
    }

    /** No client will get this message again. */
    private void finished(long sequence) {
        times.remove(sequence);
        deferrals.remove(sequence);
        lastDeliveries.forget(sequence);
        redeliveries.forget(sequence);
        if (order != null) {
            order.finished(sequence);
        }
        wake.run();
    }

    // --- redeliveries ---------------------------------------------------------------------------------------------

    private void overdue(long sequence) {
        if (cumulative.covers(sequence)) {
            return;
        }
        PendingSet.Entry entry = pending().get(sequence);
        long grace = graceNanos(entry);
        if (grace > 0) {
            defer(entry, grace, State.IN_FLIGHT);
        } else if (lastDeliveries.isExhausted(entry)) {
            giveUp(entry);
        } else {
            redeliveries.add(pending(), sequence);
            returned(sequence);
        }
    }

    /** How much longer an overdue message waits, because its worker's node could not reach a leader or only an onlooker left. */
    private long graceNanos(PendingSet.Entry entry) {
        if (!entry.queued() && deferrals.state(entry.streamSequence()).isReturned()) {
            return Math.min(update.waitOf(entry), Onlookers.holdLeft(context, progress, heldSince(entry)));
        }
        if (!progress.features().holds() || entry.queued() || isDelayed(entry)) {
            return 0;
        }
        return listeningSince
                + Math.min(update.waitOf(entry), MAX_GRACE_NANOS)
                - context.loop().steady();
    }

    private void giveUp(PendingSet.Entry entry) {
        long sequence = entry.streamSequence();
        advisories()
                .maxDeliveries(
                        context.streamName(), name(), progress.live().shownSequence(sequence), entry.deliveries());
        // No stream has a redriven message, so it waits for a dead-letter subject if there is none.
        if (progress.features().hasDeadLetters() || progress.live().redriven(sequence) != null) {
            progress.giveUp(sequence, DeadLetter.Reason.MAX_DELIVER, "");
        } else {
            progress.exhaust(sequence);
        }
        finished(sequence);
    }

    /**
     * The next message to hand out again: pending, stored and not delivered too often. Null when there is none or the
     * allowance is used up. A message with a key waits for {@link #nextInTurn} instead.
     */
    public PendingSet.Entry nextRedelivery(Allowance allowance) {
        KeyOrder keys = order();
        while (true) {
            long resumed = lastDeliveries.takeNext();
            if (resumed != 0) {
                redeliveries.append(resumed);
            }
            PendingSet.Entry entry = redeliveries.peek(pending(), allowance);
            if (entry == null && resumed != 0) {
                wake.run();
            }
            if (entry == null || (keys != null && !keys.catchUp(allowance))) {
                return null;
            }
            boolean exhausted = lastDeliveries.isExhausted(entry);
            if (!exhausted && progress.exists(entry.streamSequence())) {
                if (keys != null && keys.due(entry.streamSequence())) {
                    redeliveries.park(entry);
                } else if (lastDeliveries.postpone(entry)) {
                    redeliveries.removeFirst();
                } else {
                    return entry;
                }
                allowance.spend(1);
                continue;
            }
            redeliveries.remove(pending(), entry);
            allowance.spend(ADVISORY_UNITS);
            if (exhausted) {
                giveUp(entry);
            } else {
                drop(entry, "Message deleted by stream limits");
            }
        }
    }

    /** Leaves the entry whose turn has come in the stream, such as for another consumer of the work queue. */
    public void handOver(PendingSet.Entry entry) {
        if (!entry.waiting()) {
            redeliveries.remove(pending(), entry);
        }
        progress.exhaust(entry.streamSequence());
        finished(entry.streamSequence());
    }

    /** Ends the wait for a job that the subject's former consumer has finished. */
    public void finishedElsewhere(PendingSet.Entry entry) {
        progress.ack(entry.streamSequence());
        finished(entry.streamSequence());
    }

    /** The waiting message or retry whose turn it is; null when none may go or the allowance is used up. */
    public PendingSet.Entry nextInTurn(KeyOrder keys, boolean onlyRetries, Allowance allowance) {
        for (long sequence = keys.nextReady(onlyRetries);
                sequence != 0 && allowance.remains();
                sequence = keys.nextReady(onlyRetries)) {
            PendingSet.Entry entry = pending().get(sequence);
            if (entry == null) {
                keys.finished(sequence);
            } else if (!progress.exists(sequence)) {
                drop(entry, DELETED);
            } else if (!entry.waiting() && lastDeliveries.isExhausted(entry)) {
                giveUp(entry);
            } else if (!entry.waiting() && lastDeliveries.postpone(entry)) {
                redeliveries.forget(sequence);
                keys.postponed(sequence);
                wake.run();
            } else {
                return entry;
            }
            allowance.spend(1);
        }
        return null;
    }

    /** The entry that {@link #nextRedelivery} or {@link #nextInTurn} answered went out. */
    public void delivered(PendingSet.Entry entry, long now) {
        if (order != null) {
            order.delivered(entry.streamSequence());
        }
        if (entry.waiting()) {
            deadlines.watch(progress.deliverWaiting(entry.streamSequence(), now));
            return;
        }
        counts().redelivered();
        lastDeliveries.redelivering(entry);
        deferrals.remove(entry.streamSequence());
        redeliveries.remove(pending(), entry);
        deadlines.watch(progress.redeliver(entry, now));
    }

    /** A new message went out. */
    public void delivered(long sequence, String subject, long now) {
        long deadline = progress.deliver(sequence, now);
        if (progress.live().config().ackPolicy() != AckPolicy.NONE) {
            deadlines.watch(deadline);
        }
        if (order != null) {
            order.reached(sequence, subject, false);
        }
    }

    /** A new message waits for the earlier ones of its key. */
    public void passOver(long sequence, String subject) {
        progress.passOver(sequence);
        order.reached(sequence, subject, true);
    }

    // --- removed messages -----------------------------------------------------------------------------------------

    /** A message that the consumer had reached is gone from the stream. */
    public void removed(long sequence) {
        PendingSet.Entry entry = pending().get(sequence);
        if (entry != null) {
            drop(entry, DELETED);
        }
    }

    /** Ends the wait for a message that is gone. A waiting dead letter is settled when its turn comes. */
    private void drop(PendingSet.Entry entry, String reason) {
        if (entry.dead()) {
            return;
        }
        if (!entry.waiting()) {
            reportTerminated(entry, reason);
        }
        progress.ack(entry.streamSequence());
        finished(entry.streamSequence());
    }

    /** Any of them may be gone; {@link #dropPurged} finds out which. */
    public void purged() {
        purgedFrom = 1;
    }

    /** Ends the wait for messages that were purged, as far as the allowance goes. */
    public void dropPurged(Allowance allowance) {
        while (purgedFrom > 0 && allowance.remains()) {
            PendingSet.Entry entry = pending().from(purgedFrom);
            purgedFrom = entry == null ? 0 : entry.streamSequence() + 1;
            allowance.spend(1);
            if (entry != null && !progress.exists(entry.streamSequence())) {
                drop(entry, DELETED);
                allowance.spend(ADVISORY_UNITS);
            }
        }
    }

    public long memoryBytes() {
        return redeliveries.memoryBytes()
                + times.memoryBytes()
                + (order == null ? 0 : order.memoryBytes())
                + deferrals.memoryBytes()
                + lastDeliveries.memoryBytes();
    }

    private AckCounts counts() {
        if (counts == null) {
            counts = countsOnDemand.get();
        }
        return counts;
    }

    private PendingSet pending() {
        return progress.live().pending();
    }

    private String name() {
        return progress.live().name();
    }

    private Advisories advisories() {
        return context.account().advisories();
    }
}
