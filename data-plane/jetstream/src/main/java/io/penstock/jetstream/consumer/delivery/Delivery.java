package io.penstock.jetstream.consumer.delivery;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient.Outcome;
import io.penstock.broker.internal.PullBody;
import io.penstock.broker.internal.Resent;
import io.penstock.jetstream.account.EgressPace;
import io.penstock.jetstream.consumer.ack.AckProcessor;
import io.penstock.jetstream.consumer.ack.AckSubject;
import io.penstock.jetstream.consumer.ack.KeyOrder;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.ReplayPolicy;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.storage.MessageView;
import java.util.List;

/** Hands the messages of one consumer to its pull requests or its push subject. Owned by the loop. */
public final class Delivery {
    private static final long HANDOVER_RETRY_NANOS = 100_000_000L;

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final AckProcessor acks;
    private final Runnable wake;
    private final String streamToken;
    private final String subjectNames;
    private final MessageCursor cursor;
    private final PendingCount undelivered;
    private final Outlet outlet;
    private final ReplayPace pace = new ReplayPace();
    private final EgressPace egress;
    private final MovedJobs moved;
    private final Alarm alarm;
    private final Room room;
    private final KeySearch search;
    private final DeliveryRate rate;

    /** Null unless the consumer has earlier jobs. */
    private LookBack lookBack;

    /** Exactly one of these two is set between start and stop. */
    private PullQueue pulls;

    private PushDelivery push;

    public Delivery(ConsumerContext context, ProgressWriter progress, AckProcessor acks, Runnable wake) {
        this.context = context;
        this.progress = progress;
        this.acks = acks;
        this.wake = wake;
        this.streamToken = Subjects.fromUtf8(context.streamName(live()));
        this.subjectNames = streamToken + "." + Subjects.fromUtf8(live().name());
        this.cursor = new MessageCursor(context, progress, wake);
        this.undelivered = new PendingCount(context.machine());
        this.egress = new EgressPace(context.account());
        this.outlet = new Outlet(context.account(), progress, wake);
        this.moved = new MovedJobs(context, progress, acks);
        this.alarm = new Alarm(context.loop(), wake);
        this.room = new Room(context, progress, acks, alarm);
        this.search = new KeySearch(context.store(), progress, acks, cursor, undelivered, moved, room);
        this.rate = new DeliveryRate(context, progress);
        this.lookBack =
                live().earlierJobs() == null ? null : new LookBack(context.store(), progress, acks, undelivered);
    }

    public void start() {
        moved.start();
        restartLookBack();
        if (config().replayPolicy() == ReplayPolicy.ORIGINAL) {
            pace.begin(context.store().state().lastSequence());
        }
        if (config().deliverSubject().isEmpty()) {
            pulls = new PullQueue(context, progress, outlet, this::available, this::isWithWorker, wake);
        } else {
            startPush();
        }
    }

    private void startPush() {
        push = new PushDelivery(context, progress, outlet, subjectNames, wake);
        push.start();
    }

    public void stop(String reason) {
        context.handovers().remove(progress);
        cursor.release();
        outlet.abandon();
        if (pulls != null) {
            pulls.close(reason);
            pulls = null;
        }
        if (push != null) {
            push.stop();
            push = null;
        }
        alarm.cancel();
    }

    public void expirePulls() {
        if (pulls != null) {
            pulls.expireAll();
        }
    }

    public void reconfigured(ConsumerConfig before) {
        forget();
        if (pulls != null && before.priorityPolicy() != config().priorityPolicy()) {
            pulls.policyChanged();
        }

        if (push != null && before.rateLimitBps() != config().rateLimitBps()) {
            push.rateChanged();
        }
        if (push != null
                && !(before.deliverSubject().equals(config().deliverSubject())
                        && before.deliverGroup().equals(config().deliverGroup()))) {
            push.stop();
            startPush();
        }
    }

    public void filterChanged() {
        moved.filterChanged();
        restartLookBack();
    }

    /** Begins the search for earlier jobs where the leader's copy stands. */
    public void restartLookBack() {
        lookBack = live().earlierJobs() == null ? null : new LookBack(context.store(), progress, acks, undelivered);
        if (lookBack != null) {
            lookBack.awaitLog(wake);
        }
    }

    public void purged() {
        undelivered.forget();
        if (lookBack != null) {
            lookBack.recount();
        }
    }

    /** The consumer was set back, or went back to the log's state. */
    public void reset() {
        restartLookBack();
        forget();
        outlet.abandon();
        if (push != null) {
            push.forgetWindow();
        }
    }

    /** The filter or the position changed. */
    private void forget() {
        undelivered.forget();
        cursor.forget();
    }

    // --- handing out ----------------------------------------------------------------------------------------------

    /** Hands out what it can, as far as the allowance goes. */
    public void pump(Allowance allowance) {
        moved.check(allowance);
        if (pulls != null) {
            pulls.beginTurn();
        }
        boolean more = lookBack != null;
        while (more && room.mayWait(LookBack.BATCH)) {
            more = lookBack.take(allowance);
        }
        if (live().earlierJobs() == null) {
            lookBack = null;
        }
        more = true;
        while (more && allowance.remains() && !cursor.reading() && !outlet.isFull() && hasReceiver()) {
            more = deliverNext(allowance);
        }
        // The search for other keys goes on while the workers are busy.
        KeyOrder order = progress.features().keyToken() > 0 && lookBack == null ? acks.order() : null;
        if (order != null && context.pauseRemaining(config()) == 0 && order.catchUp(allowance)) {
            search.advance(order, Integer.MAX_VALUE, allowance);
        }
    }

    private boolean hasReceiver() {
        long held = egress.isWaiting() ? egress.remaining(context.loop().steady()) : 0;
        if (held > 0) {
            alarm.wakeIn(held);
            return false;
        }
        if (push == null) {
            return pulls.canTake();
        }
        long wait = push.open() ? push.nextWait(context.loop().steady()) : -1;
        if (wait > 0) {
            alarm.wakeIn(wait);
        }
        return wait == 0;
    }

    private boolean deliverNext(Allowance allowance) {
        if (context.pauseRemaining(config()) > 0) {
            return atEnd();
        }
        PendingSet.Entry again = acks.nextRedelivery(allowance);
        if (again != null) {
            return deliverPending(again, allowance);
        }
        KeyOrder order = acks.order();
        if (!allowance.remains() || (order != null && !order.catchUp(allowance))) {
            return false;
        }
        boolean stalled = room.stalled();
        if (stalled && room.workersFull()) {
            return atStall();
        }
        if (order != null && (stalled || lookBack != null || !search.takesTurn(order, allowance))) {
            again = acks.nextInTurn(order, stalled, allowance);
        }
        if (again != null) {
            return deliverPending(again, allowance);
        }
        if (stalled || !allowance.remains()) {
            return allowance.remains() && atStall();
        }
        if (lookBack != null) {
            // New jobs come behind the earlier ones. While there is room, the search for those goes on.
            return !room.mayWait(LookBack.BATCH) && atEnd();
        }
        long sequence = nextNew(allowance);
        if (sequence == 0) {
            return allowance.remains() && atEnd();
        }
        if (order == null || !order.hasKeys() || moved.isWithFormer(sequence)) {
            return deliver(sequence, null, allowance);
        }
        return count(allowance)
                && switch (search.step(order, sequence, allowance)) {
                    case FOUND -> deliver(sequence, null, allowance);
                    case PASSED_OVER -> true;
                    case BLOCKED -> atEnd();
                };
    }

    private boolean deliverPending(PendingSet.Entry again, Allowance allowance) {
        if (again.waiting() || !moved.isAnothers(again.streamSequence())) {
            return deliver(again.streamSequence(), again, allowance);
        }
        acks.handOver(again);
        allowance.spend(1);
        return true;
    }

    /** @param again null for a new message */
    private boolean deliver(long sequence, PendingSet.Entry again, Allowance allowance) {
        if (undelivered.isFinished(live(), sequence)) {
            return count(allowance) && passFinished(sequence, again, allowance);
        }
        long wait = moved.isWithFormer(sequence) ? HANDOVER_RETRY_NANOS : rate.delay();
        if (wait > 0) {
            alarm.wakeIn(wait);
            return atEnd();
        }
        MessageView message = count(allowance) ? cursor.load(sequence) : null;
        if (message == null) {
            return false;
        }
        if (again == null && undelivered.passesOver(live(), message)) {
            allowance.delivered(message.payload().remaining());
            progress.skipTo(sequence);
            return true;
        }
        if (again != null
                && again.waiting()
                && live().redriven(sequence) == null
                && undelivered.isSchedule(live(), message)) {
            allowance.delivered(message.payload().remaining());
            return dropSchedule(again);
        }
        long delay = again == null ? pace.delay(message, context.loop().steady()) : 0;
        if (delay > 0) {
            alarm.wakeIn(delay);
            return atEnd();
        }
        return send(message, again, allowance);
    }

    /** Forgets a waiting message whose headers show it to be a schedule, and leaves it in the stream; answers true. */
    private boolean dropSchedule(PendingSet.Entry entry) {
        if (context.machine().config().retention() == RetentionPolicy.LIMITS) {
            acks.finishedElsewhere(entry);
        } else {
            acks.handOver(entry);
        }
        return true;
    }

    /** Passes over a job that another consumer has run; answers true. */
    private boolean passFinished(long sequence, PendingSet.Entry again, Allowance allowance) {
        allowance.spend(1);
        if (again == null) {
            progress.skipTo(sequence);
            undelivered.passedFinished(live(), sequence);
        } else {
            acks.finishedElsewhere(again);
        }
        return true;
    }

    private long nextNew(Allowance allowance) {
        long wait = pace.remaining(context.loop().steady());
        if (wait > 0) {
            alarm.wakeIn(wait);
            return 0;
        }
        return cursor.next(allowance);
    }

    /** Nothing can be handed out now; answers false. */
    private boolean atEnd() {
        if (pulls != null) {
            pulls.atEnd();
        }
        return false;
    }

    /** Nothing can be handed out before an acknowledgement; answers false. */
    private boolean atStall() {
        if (pulls != null) {
            pulls.atStall();
        }
        return false;
    }

    public Room room() {
        return room;
    }

    /** Whether a message is ready and waits only for the consumer's rate. */
    public boolean waitsForRate() {
        return rate.isHolding();
    }

    public boolean waitsForArchive() {
        return cursor.waitsForArchive();
    }

    private boolean send(MessageView message, PendingSet.Entry again, Allowance allowance) {
        int deliveries = again == null ? 1 : again.deliveries() + 1;
        long pending = Math.max(0, deliveries == 1 ? numPending() - 1 : numPending());
        Outgoing out = Outgoing.of(
                message, subjectNames, deliveries, live().deliveredConsumer() + 1, pending, config().headersOnly());
        long size = out.size();
        long now = context.loop().steady();
        allowance.delivered(size + (config().headersOnly() ? message.payload().remaining() : 0));
        if (push != null) {
            Outcome outcome = outlet.deliver(push.authority(), push.recipient(), push.route(), out, deliveries);
            // A mirror or source must not pass over a message.
            if (outcome == Outcome.WITHHELD
                    && ConsumerRules.counts(config())
                    && config().ackPolicy() != AckPolicy.FLOW_CONTROL) {
                return withheld(message, again, now);
            }
            if (outcome != Outcome.RECEIVED) {
                push.lostInterest();
                return false;
            }
            delivered(message, again, now);
            push.sent(size, now);
            egress.sent(size, now);
            return true;
        }
        long backlog = pending + 1;
        long unnamed = size - subjectNames.length();
        for (PullWaiter waiter = pulls.next(unnamed, backlog, now);
                waiter != null;
                waiter = pulls.next(unnamed, backlog, now)) {
            Outgoing named = out.renamed(subjectNames, waiter.names());
            Outcome outcome = outlet.deliver(
                    Authority.REPLY,
                    waiter.recipient(),
                    waiter.reply(),
                    named.pinned(pulls.pin().id()),
                    deliveries);
            if (outcome == Outcome.WITHHELD) {
                return withheld(message, again, now);
            }
            if (outcome == Outcome.RECEIVED) {
                delivered(message, again, now);
                pulls.sent(waiter, again == null ? message.sequence() : again.streamSequence(), named.size(), now);
                egress.sent(size, now);
                return true;
            }
            pulls.gone();
        }
        // The requests that are left stand by, so for them there is no message.
        return config().priorityPolicy() != null && !pulls.isHoldingBack() && atEnd();
    }

    /**
     * Skips a message that its receiver may not read. It stays pending if the consumer takes acks. Otherwise it gets
     * no consumer sequence, because an ordered consumer starts again at a gap.
     */
    private boolean withheld(MessageView message, PendingSet.Entry again, long now) {
        if (config().ackPolicy() == AckPolicy.NONE) {
            progress.skipTo(message.sequence());
            undelivered.delivered();
        } else {
            delivered(message, again, now);
        }
        return true;
    }

    private void delivered(MessageView message, PendingSet.Entry again, long now) {
        rate.sent(now);
        search.delivered(again == null);
        if (again == null || (again.waiting() && again.streamSequence() == message.sequence())) {
            acks.noteTime(message);
        }
        if (again != null) {
            acks.delivered(again, now);
            return;
        }
        acks.delivered(message.sequence(), message.subject(), now);
        undelivered.delivered();
        pace.sent(message);
    }

    /**
     * Takes an ack for a message that the log shows as undelivered. If an earlier leader can have sent it just before it
     * was lost, that message and the earlier ones become pending, as if that leader had logged them.
     */
    public void recoverDeliveries(AckSubject ack) {
        ConsumerState live = live();
        // After a reset, the ack may be for a delivery that the user wants repeated.
        boolean inherited =
                context.group().replicated() && live.created() < context.group().leaderSince() && live.epoch() == 0;
        boolean inStreamOrder = acks.order() == null && live.initialAfter(live.deliveredStream()) == 0;
        if (!inherited || !inStreamOrder || config().ackPolicy() == AckPolicy.NONE || room.pendingRefusal() != null) {
            return;
        }
        long now = context.loop().steady();
        for (long sequence : UnloggedDeliveries.upTo(ack, live, context.store(), undelivered)) {
            acks.delivered(sequence, null, now);
            forget();
            wake.run();
        }
    }

    // --- receivers ------------------------------------------------------------------------------------------------

    /** Takes a pull request in. An account that is out of memory may have one waiting for each consumer. */
    public void pull(String stream, String reply, Puller puller, Resent resent, byte[] body) {
        if (pulls == null) {
            context.status(reply, "409 Consumer is push based", "");
            return;
        }
        if (resent == Resent.REPLACES) {
            pulls.cancel(reply, puller.recipient());
        } else if (resent == Resent.HANDED_OVER && pulls.wasCancelled(reply, puller.recipient())) {
            return;
        }
        ApiError refusal = null;
        if (!pulls.isEmpty()) {
            refusal = context.account().memoryRefusal(0);
        } else if (live().pending().queued() == 0) {
            refusal = room.pendingRefusal();
        }
        if (refusal == null) {
            String names =
                    stream.equals(streamToken) ? subjectNames : stream + subjectNames.substring(streamToken.length());
            pulls.request(names, reply, puller, resent != Resent.NO, body);
        } else {
            pulls.dropDead(context.loop().steady());
            context.refusePull(reply, refusal);
        }
    }

    /** Whether the backlog is larger than this request and the waiting ones together. Each counts with this request's batch. */
    public boolean hasBacklogBeyond(byte[] pull) {
        try {
            return pulls != null
                    && undelivered.ifKnown() > Math.max(1, PullBody.parse(pull).batch()) * (pulls.size() + 1L);
        } catch (InvalidJsonException _) {
            return false;
        }
    }

    /** What could be handed out now, new messages and redeliveries; {@link Long#MAX_VALUE} while that is not known. */
    private long available() {
        return count(Allowance.ofRequest()) ? numPending() + live().pending().queued() : Long.MAX_VALUE;
    }

    /** Whether a worker has yet to answer this message. */
    private boolean isWithWorker(long sequence) {
        PendingSet.Entry entry = live().pending().get(sequence);
        return entry != null && entry.awaitsAck() && !entry.queued() && !acks.isDelayed(entry);
    }

    public void withdrawPulls(List<WithdrawnPull> into) {
        // Messages in the outlet count as sent, and may yet be given up.
        if (pulls != null && outlet.memoryBytes() == 0) {
            pulls.withdraw(into);
        }
    }

    public boolean answerFlowControl(String subject, byte[] headers) {
        new LinkPace(context, outlet, wake).answered(subject, headers, push != null);
        return push != null && push.answered(subject);
    }

    /** Until when a receiver was there: now, the time at which the last one left, or {@link Long#MIN_VALUE}. */
    public long activeUntil(long now) {
        if (push != null) {
            return push.active() ? now : push.inactiveSince();
        }
        return numWaiting() > 0 ? now : pulls.lastActive();
    }

    public int numWaiting() {
        if (pulls == null) {
            return 0;
        }
        pulls.dropDead(context.loop().steady());
        return pulls.size();
    }

    /** Whether a request waits or somebody listens; requests whose sender has left count until they are dropped. */
    public boolean inUse() {
        return pushBound() || (pulls != null && !pulls.isEmpty());
    }

    /** Null unless the consumer is active and takes pull requests. */
    public Pin pin() {
        return pulls == null ? null : pulls.pin();
    }

    public boolean pushBound() {
        return push != null && push.active();
    }

    /** Counts the undelivered messages as far as the allowance goes; answers whether the count is complete. */
    public boolean count(Allowance allowance) {
        return undelivered.advance(live(), allowance) && (lookBack == null || lookBack.count(allowance));
    }

    public long numPending() {
        return undelivered.of(live()) + live().pending().waiting() + (lookBack == null ? 0 : lookBack.left());
    }

    public PendingCount undelivered() {
        return undelivered;
    }

    public long memoryBytes() {
        return outlet.memoryBytes() + (pulls == null ? 0 : pulls.memoryBytes());
    }

    public String subjectNames() {
        return subjectNames;
    }

    private ConsumerState live() {
        return progress.live();
    }

    private ConsumerConfig config() {
        return live().config();
    }

    public byte[] idleHeartbeat() {
        return Outgoing.idleHeartbeat(progress.live(), "");
    }
}
