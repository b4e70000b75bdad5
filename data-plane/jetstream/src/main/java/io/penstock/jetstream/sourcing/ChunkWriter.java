package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.SourcedRecord;
import io.penstock.jetstream.state.counter.Counter;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.JsError;
import java.util.ArrayDeque;

/**
 * Puts the chunks of one mirror or source into the log, in order. After a refusal it keeps them and tries again with
 * fewer messages a record, so that the stream fills up to its limit. Owned by the loop.
 */
final class ChunkWriter {
    private static final int MAX_RECORDS_IN_FLIGHT = 8;
    private static final int WHOLE_CHUNKS = Integer.MAX_VALUE;

    /** Each message for a counter may grow by a whole block of headers. */
    private static final int MAX_COUNTER_MESSAGES = 32;

    /** Ticks between two attempts: for a limit that is checked before the log, and for a full stream that saw no removal. */
    private static final int LIMIT_TICKS = 1;

    private static final int FULL_TICKS = 8;

    /** Each attempt is replicated, so after this many that stored nothing the pause doubles, up to five minutes. */
    private static final int QUICK_ATTEMPTS = 4;

    private static final int LONGEST_TICKS = 1_200;

    /** Hears how the writing goes. */
    interface Listener {
        /** The next chunk of the origin, or null. */
        Chunk next(boolean partial);

        /** Records have their outcome, and this call comes in a task of its own. */
        void progressed();

        /** The chunks are of no use: they have to be {@linkplain ChunkWriter#discard discarded} and read again from the position. */
        void failed();
    }

    private final StreamLeader stream;
    private final Source source;
    private final BufferBudget budget;
    private final WriteWindow window;
    private final Listener listener;
    private final Runnable progressed;
    private final ArrayDeque<Chunk> unsent = new ArrayDeque<>(2);
    private final ArrayDeque<Chunk> sent = new ArrayDeque<>(2);
    private String identity = "";
    private int inFlight;
    private long messages;

    /** How many messages the next record may have. */
    private int allowance = WHOLE_CHUNKS;

    /** Whether a record in flight was not stored whole, so that nothing more is sent until all have their outcome. */
    private boolean broken;

    private boolean lost;
    private boolean notified;
    private int pauseTicks;

    /** How often in a row the stream has refused the next message. */
    private int refusals;

    private Stall stall;

    ChunkWriter(StreamLeader stream, Source source, BufferBudget budget, WriteWindow window, Listener listener) {
        this.stream = stream;
        this.source = source;
        this.budget = budget;
        this.window = window;
        this.listener = listener;
        this.progressed = this::notifyLater;
    }

    /** The origin of the chunks that follow. */
    void identity(String value) {
        identity = value;
    }

    void add(Chunk chunk) {
        unsent.add(chunk);
        messages += chunk.count();
    }

    /** Sends what may go now. */
    void pump() {
        if (stream.ledConsumers().holds().pausesSources()) {
            pauseTicks = Math.max(pauseTicks, LIMIT_TICKS);
        }
        int most = allowance == WHOLE_CHUNKS ? MAX_RECORDS_IN_FLIGHT : 1;
        // A stream in memory has the outcome at once, so the count also ends the turn.
        for (int left = most;
                left > 0 && inFlight < most && !broken && pauseTicks == 0 && window.admits(progressed);
                left--) {
            Chunk fresh = unsent.isEmpty() ? listener.next(inFlight == 0) : null;
            if (fresh != null) {
                add(fresh);
            }
            Chunk chunk = unsent.poll();
            if (chunk == null) {
                return;
            }
            int fitting = counts() ? Math.min(allowance, MAX_COUNTER_MESSAGES) : allowance;
            if (chunk.count() > fitting) {
                Chunk head = chunk.head(fitting, Long.MAX_VALUE);
                unsent.addFirst(chunk.behind(head));
                chunk = head;
            }
            send(chunk);
        }
    }

    private boolean counts() {
        return stream.machine().config().allowMsgCounter();
    }

    private void send(Chunk chunk) {
        byte[] record = SourcedRecord.of(
                stream.id(),
                source.key(),
                identity,
                chunk.after(),
                chunk.through(),
                chunk.bytes(),
                chunk.from(),
                chunk.to());
        sent.add(chunk);
        inFlight++;
        int cost = chunk.cost(source) + (counts() ? chunk.count() * Counter.MAX_GROWTH_BYTES : 0);
        window.take(cost);
        stream.write(record, cost, new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                settle(chunk, result);
                settled(cost);
            }

            @Override
            public void unknown(Throwable cause) {
                broken = true;
                lost = true;
                settled(cost);
            }
        });
    }

    private void settle(Chunk chunk, ApplyResult result) {
        if (result instanceof SourcedRecord.Result copied && copied.error() == null) {
            if (!broken) {
                stall = null;
                refusals = 0;
            }
            allowance = allowance > Integer.MAX_VALUE >> 20 ? WHOLE_CHUNKS : allowance * 2;
            return;
        }
        if (result instanceof SourcedRecord.Result copied) {
            refusals = copied.taken() > 0 ? 1 : refusals + 1;
            pause(Stall.ofMessage(copied.error()), backOff(FULL_TICKS), copied.taken());
            // The origin's owner may delete a message that can never be stored, so it is read again.
            lost |= stall.reason() == Stall.Reason.MESSAGE_REFUSED;
        } else if (result instanceof ApplyResult.Refused refused) {
            if (chunk.count() > 1 && stall == null) {
                allowance = chunk.count() / 2;
            } else {
                pause(Stall.ofLimit(refused.error()), LIMIT_TICKS, 1);
                // The chunks may be what keeps the account at the bound of its memory.
                lost |= Stall.is(refused.error(), JsError.INSUFFICIENT_RESOURCES);
            }
        } else {
            // Behind a refused record the position does not fit, as expected.
            lost |= !broken;
        }
        broken = true;
    }

    /** The pause before the next attempt, given the one after a first refusal. */
    int backOff(int ticks) {
        return Math.min(LONGEST_TICKS, ticks << Math.clamp(refusals - QUICK_ATTEMPTS, 0, 10));
    }

    private void pause(Stall why, int ticks, int messagesNext) {
        stall = why;
        pauseTicks = ticks;
        allowance = Math.max(1, messagesNext);
    }

    private void settled(int size) {
        inFlight--;
        long position = SourcedRecord.position(stream.machine(), source.key());
        while (!sent.isEmpty() && sent.element().through() <= position) {
            release(sent.remove());
        }
        if (inFlight == 0) {
            takeBack(position);
        }
        window.give(size);
        notifyLater();
    }

    /** Puts what was not stored back in front. */
    private void takeBack(long position) {
        for (Chunk chunk = sent.pollLast(); chunk != null; chunk = sent.pollLast()) {
            Chunk stored = chunk.head(Integer.MAX_VALUE, position);
            messages -= stored.count();
            unsent.addFirst(chunk.behind(stored));
        }
        broken = false;
        if (lost) {
            lost = false;
            pauseTicks = 0;
            listener.failed();
        }
    }

    private void notifyLater() {
        if (!notified) {
            notified = true;
            stream.group().loop().execute(() -> {
                notified = false;
                listener.progressed();
            });
        }
    }

    private void release(Chunk chunk) {
        messages -= chunk.count();
        budget.charge(-chunk.charged());
    }

    private void dropUnsent() {
        unsent.forEach(this::release);
        unsent.clear();
    }

    /** Drops all chunks, those in flight once they have their outcome. */
    void discard() {
        dropUnsent();
        lost = inFlight > 0;
    }

    void tick() {
        if (pauseTicks > 0 && --pauseTicks == 0) {
            notifyLater();
        }
    }

    /** Messages were removed or limits changed, so a full stream may have room. */
    void roomMade() {
        if (pauseTicks > 0) {
            pauseTicks = 0;
            notifyLater();
        }
    }

    /** The origin no longer has the message that was refused. */
    void nothingLeft() {
        if (idle()) {
            stall = null;
            refusals = 0;
        }
    }

    boolean idle() {
        return inFlight == 0 && unsent.isEmpty();
    }

    /** Messages that were taken and are not stored yet. */
    long messages() {
        return messages;
    }

    /** Null while messages are stored. */
    Stall stall() {
        return stall;
    }
}
