package io.penstock.jetstream.consumer.delivery;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.config.StateLimits;
import io.penstock.jetstream.consumer.ack.AckProcessor;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.DeadLetterState;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ApiError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says whether the pending set of one consumer may grow, by deliveries or by waiting messages. Owned by the loop. */
public final class Room {
    /** A consumer passes over at most so many messages to reach other keys. */
    public static final int MOST_WAITING = 250_000;

    /** The bound without keys, where more would gain nothing, and for a stream that has much other state. */
    public static final int FEW_WAITING = 16_384;

    private static final Logger LOG = LoggerFactory.getLogger(Room.class);

    /** So many messages may be pending though the account is out of memory: it must be able to drain its streams. */
    private static final int PENDING_WITHOUT_MEMORY = 16;

    /** Nothing new is delivered while so many dead letters wait, whatever max_ack_pending allows. */
    private static final int MOST_WAITING_DEAD_LETTERS = 1_000;

    private static final long MEMORY_RETRY_NANOS = 1_000_000_000L;

    /** What keeps more messages from waiting, for their first delivery or a retry. */
    public enum Bound {
        NONE,
        COUNT,
        ACCOUNT_MEMORY,
        STREAM_STATE
    }

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final AckProcessor acks;
    private final Alarm alarm;
    private boolean warnedOfMemory;

    Room(ConsumerContext context, ProgressWriter progress, AckProcessor acks, Alarm alarm) {
        this.context = context;
        this.progress = progress;
        this.acks = acks;
        this.alarm = alarm;
    }

    /** Whether so many more messages may wait. Those that are waiting still go when their keys are free. */
    boolean mayWait(int more) {
        Bound bound = waitingBound(more);
        awaitMemory(bound);
        return bound == Bound.NONE;
    }

    private void awaitMemory(Bound bound) {
        if (bound == Bound.ACCOUNT_MEMORY || bound == Bound.STREAM_STATE) {
            alarm.wakeIn(MEMORY_RETRY_NANOS);
        }
    }

    public Bound waitingBound(int more) {
        int waiting = progress.live().pending().waiting();
        if (waiting < PENDING_WITHOUT_MEMORY) {
            return Bound.NONE;
        }
        if (waiting + more > (progress.features().keyToken() > 0 ? MOST_WAITING : FEW_WAITING)) {
            return Bound.COUNT;
        }
        return memoryBound(waiting);
    }

    /** Why the retries of keys count towards max_ack_pending; {@link Bound#NONE} while they do not. */
    public Bound retryBound() {
        int retrying = retrying();
        if (retrying < PENDING_WITHOUT_MEMORY) {
            return Bound.NONE;
        }
        return retrying >= PendingSet.MOST_RETRYING ? Bound.COUNT : memoryBound(retrying);
    }

    /** How many messages of keys wait for a retry. */
    public int retrying() {
        return progress.features().keyToken() > 0 ? acks.order().retrying() : 0;
    }

    /** Waiting messages stop while the account could still grow by half, and the stream's state could double and still move. */
    private Bound memoryBound(int waiting) {
        AccountContext account = context.account();
        if (!account.hasMemory(account.shared().memory().bytes() / 2)
                || account.stateRefusal(context.machine(), 0) != null) {
            return Bound.ACCOUNT_MEMORY;
        }
        boolean large = waiting >= FEW_WAITING
                && context.machine().encodedBytes()
                        > new StateLimits(account.node().memory().budget()).maxMoveBytes() / 2;
        return large ? Bound.STREAM_STATE : Bound.NONE;
    }

    /** Whether as many messages are unacknowledged as the configuration allows. */
    public boolean windowFull() {
        int window = context.ackWindow(progress.live().config());
        int pending = progress.live().ackPending();
        return window > 0 && pending >= window && (pending - retrying() >= window || retryBound() != Bound.NONE);
    }

    /** Whether the workers of keys have so many messages that a retry must wait too. */
    public boolean workersFull() {
        if (progress.features().keyToken() == 0) {
            return false;
        }
        int window = context.ackWindow(progress.live().config());
        return window > 0 && acks.order().running() >= window;
    }

    /** Whether new messages wait for acknowledgements. */
    boolean stalled() {
        ConsumerState live = progress.live();
        if (live.config().ackPolicy() == AckPolicy.NONE) {
            return false;
        }
        DeadLetterState letters = live.deadLetters();
        if (windowFull()) {
            awaitMemory(retryBound());
            return true;
        }
        if (letters != null && letters.waiting().size() >= MOST_WAITING_DEAD_LETTERS) {
            return true;
        }
        ApiError refusal = pendingRefusal();
        if (refusal == null) {
            return false;
        }
        if (!warnedOfMemory) {
            warnedOfMemory = true;
            LOG.info(
                    "consumer {}.{} waits for acknowledgements: {}",
                    context.streamName(live),
                    live.name(),
                    refusal.description());
        }
        alarm.wakeIn(MEMORY_RETRY_NANOS);
        return true;
    }

    /** Why the pending set may not grow; null when it may. */
    public ApiError pendingRefusal() {
        return progress.live().ackPending() < PENDING_WITHOUT_MEMORY
                ? null
                : context.account().stateRefusal(context.machine(), 0);
    }
}
