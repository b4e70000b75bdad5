package io.penstock.jetstream.consumer.delivery;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.consumer.ack.AckProcessor;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.ReplayPolicy;
import io.penstock.storage.StoredMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands the messages of one consumer to its pull requests or its push subject. Owned by the loop. */
public final class Delivery {
    private static final Logger LOG = LoggerFactory.getLogger(Delivery.class);

    /** So many messages may be pending though the account is out of memory: it must be able to drain its streams. */
    private static final int PENDING_WITHOUT_MEMORY = 16;

    private static final long MEMORY_RETRY_NANOS = 1_000_000_000L;

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final AckProcessor acks;
    private final Runnable wake;
    private final String subjectNames;
    private final MessageCursor cursor;
    private final PendingCount undelivered;
    private final ReplayPace pace = new ReplayPace();

    /** Exactly one of these two is set between start and stop. */
    private PullQueue pulls;

    private PushDelivery push;

    /** Wakes the consumer when a rate, the replay or the memory lets it go on. */
    private GroupLoop.Timer timer;

    private long timerAt;
    private boolean warnedOfMemory;

    public Delivery(ConsumerContext context, ProgressWriter progress, AckProcessor acks, Runnable wake) {
        this.context = context;
        this.progress = progress;
        this.acks = acks;
        this.wake = wake;
        this.subjectNames = Subjects.fromUtf8(context.streamName()) + "." + Subjects.fromUtf8(live().name());
        this.cursor = new MessageCursor(context, progress, wake);
        this.undelivered = new PendingCount(context.store());
    }

    public void start() {
        if (config().replayPolicy() == ReplayPolicy.ORIGINAL) {
            pace.begin(context.store().state().lastSequence());
        }
        if (config().deliverSubject().isEmpty()) {
            pulls = new PullQueue(context, progress, this::available, wake);
        } else {
            startPush();
        }
    }

    private void startPush() {
        push = new PushDelivery(context, progress, subjectNames, wake);
        push.start();
    }

    public void stop(String reason) {
        if (pulls != null) {
            pulls.close(reason);
            pulls = null;
        }
        if (push != null) {
            push.stop();
            push = null;
        }
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    public void reconfigured(ConsumerConfig before) {
        forget();
        if (pulls != null && before.priorityPolicy() != config().priorityPolicy()) {
            pulls.policyChanged();
        }

        if (push != null && !before.deliverSubject().equals(config().deliverSubject())) {
            push.stop();
            startPush();
        }
    }

    /** The consumer was set back, or went back to the log's state. */
    public void reset() {
        forget();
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
        boolean more = true;
        while (more && allowance.remains() && !cursor.reading() && hasReceiver()) {
            more = deliverNext(allowance);
        }
    }

    private boolean hasReceiver() {
        if (push == null) {
            return !pulls.isEmpty();
        }
        long wait = push.open() ? push.rateWait(context.loop().steady()) : -1;
        if (wait > 0) {
            wakeIn(wait);
        }
        return wait == 0;
    }

    private boolean deliverNext(Allowance allowance) {
        boolean paused = context.pauseRemaining(config()) > 0;
        PendingSet.Entry again = paused ? null : acks.nextRedelivery(allowance);
        if (again == null && !paused && (!allowance.remains() || stalled())) {
            return false;
        }
        long sequence = again != null ? again.streamSequence() : paused ? 0 : nextNew(allowance);
        if (sequence == 0) {
            return allowance.remains() && atEnd();
        }
        StoredMessage message = undelivered.advance(live(), allowance) ? cursor.load(sequence) : null;
        if (message == null) {
            return false;
        }
        long delay = again == null ? pace.delay(message, context.loop().steady()) : 0;
        if (delay > 0) {
            wakeIn(delay);
            return atEnd();
        }
        return send(message, again, allowance);
    }

    private long nextNew(Allowance allowance) {
        long wait = pace.remaining(context.loop().steady());
        if (wait > 0) {
            wakeIn(wait);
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

    /** Whether new messages wait for acknowledgements. */
    private boolean stalled() {
        if (config().ackPolicy() == AckPolicy.NONE) {
            return false;
        }
        if (config().maxAckPending() > 0 && live().pending().size() >= config().maxAckPending()) {
            return true;
        }
        ApiError refusal = pendingRefusal();
        if (refusal == null) {
            return false;
        }
        if (!warnedOfMemory) {
            warnedOfMemory = true;
            LOG.info("consumer {} waits for acknowledgements: {}", subjectNames, refusal.description());
        }
        wakeIn(MEMORY_RETRY_NANOS);
        return true;
    }

    /** Why the pending set may not grow; null when it may. */
    private ApiError pendingRefusal() {
        return live().pending().size() < PENDING_WITHOUT_MEMORY
                ? null
                : context.account().memoryRefusal(0);
    }

    private void wakeIn(long nanos) {
        long at = context.loop().steady() + nanos;
        if (timer != null) {
            if (timerAt <= at) {
                return;
            }
            timer.cancel();
        }
        timerAt = at;
        timer = context.loop().schedule(nanos, () -> {
            timer = null;
            wake.run();
        });
    }

    private boolean send(StoredMessage message, PendingSet.Entry again, Allowance allowance) {
        int deliveries = again == null ? 1 : again.deliveries() + 1;
        long pending = Math.max(0, again == null ? numPending() - 1 : numPending());
        Outgoing out = Outgoing.of(
                message, subjectNames, deliveries, live().deliveredConsumer() + 1, pending, config().headersOnly());
        long size = out.size();
        long now = context.loop().steady();
        allowance.delivered(size + (config().headersOnly() ? message.payload().length : 0));
        if (push != null) {
            if (!out.deliver(context.account(), push.subject())) {
                push.lostInterest();
                return false;
            }
            delivered(message, again, now);
            push.sent(size, now);
            return true;
        }
        long backlog = numPending() + (again == null ? 0 : 1);
        for (PullWaiter waiter = pulls.next(size, backlog, now);
                waiter != null;
                waiter = pulls.next(size, backlog, now)) {
            if (out.pinned(pulls.pin().id()).deliver(context.account(), waiter.reply())) {
                delivered(message, again, now);
                pulls.sent(waiter, size, now);
                return true;
            }
            pulls.gone();
        }
        // The requests that are left stand by, so for them there is no message.
        return config().priorityPolicy() != null && atEnd();
    }

    private void delivered(StoredMessage message, PendingSet.Entry again, long now) {
        if (again != null) {
            acks.redelivered(again, now);
            return;
        }
        acks.delivered(message.sequence(), now);
        undelivered.delivered();
        pace.sent(message);
    }

    // --- receivers ------------------------------------------------------------------------------------------------

    /** Takes a pull request in. An account that is out of memory may have one waiting for each consumer. */
    public void pull(String reply, byte[] body) {
        if (pulls == null) {
            context.status(reply, "409 Consumer is push based", "");
            return;
        }
        ApiError refusal = null;
        if (!pulls.isEmpty()) {
            refusal = context.account().memoryRefusal(0);
        } else if (live().pending().queued() == 0) {
            refusal = pendingRefusal();
        }
        if (refusal == null) {
            pulls.request(reply, body);
        } else {
            pulls.dropDead(context.loop().steady());
            context.refusePull(reply, refusal);
        }
    }

    /** What could be handed out now, new messages and redeliveries; {@link Long#MAX_VALUE} while that is not known. */
    private long available() {
        return undelivered.advance(live(), Allowance.ofRequest())
                ? numPending() + live().pending().queued()
                : Long.MAX_VALUE;
    }

    public boolean answerFlowControl(String subject) {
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

    public long numPending() {
        return undelivered.of(live());
    }

    public PendingCount undelivered() {
        return undelivered;
    }

    public long memoryBytes() {
        return pulls == null ? 0 : pulls.memoryBytes();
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
}
