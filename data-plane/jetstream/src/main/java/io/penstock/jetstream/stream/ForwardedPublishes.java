package io.penstock.jetstream.stream;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.MoveMark;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.state.resend.MoveArrival;
import io.penstock.jetstream.state.resend.MoveArrival.Step;
import io.penstock.jetstream.stream.PublishCommand.Progress;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * A stream that has just come from another group. For a moment the leaders of both hear what is published: the one before
 * passes on what it heard, and what came here straight too is taken once. The two are told to be one by subject, reply
 * subject, headers, payload and {@link MoveMark}. Owned by the loop.
 *
 * <p>A connection's earlier publishes may still be at the source. Direct publishes therefore wait, and leave in their order
 * as their forwarded copies arrive, or when the source has caught up. They count against the stream's ingest bound. The pause
 * also ends when it times out or this group's leader changes. Once a direct publish has gone ahead, a forwarded one fails
 * if its publisher awaits an answer. Otherwise it is stored late, because nobody would learn of its loss. The log
 * tells the next leader which direct publishes went first; see {@link MoveArrival}. A leader that is {@link #untracked}
 * drops the forwarded publishes that may be duplicates.
 */
public final class ForwardedPublishes {
    /** What is told apart at most, so that a flood of messages does not fill the memory. */
    private static final int MOST = 100_000;

    /** Messages that were sent before the other side left may be under way for so long. */
    private static final long LINGER = 1_000_000_000L;

    /** The other side is not waited for any longer. */
    public static final long LONGEST = 30_000_000_000L;

    /** The pause ends when the source forwards nothing for this long, because it may have died. */
    private static final long MAX_SILENCE_NANOS = 3_500_000_000L;

    /** The flags of a forwarded publish. */
    private static final int EARLY = 1;

    private static final int MARKED = 2;

    private final GroupLoop loop;
    private final Consumer<byte[]> log;
    private final Runnable over;

    /** How many more came straight (above zero) or were passed on (below) of what is equal. */
    private final Map<Long, Integer> balance = new HashMap<>();

    /** With gateways both leaders are in one queue group, so only one of them hears a message. */
    private final boolean regional;

    /** Direct publishes and the actions that wait for them, in order of arrival. */
    private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();

    private final Map<Long, ArrayDeque<PublishCommand>> waitingByHash = new HashMap<>();

    /** The waiting publishes whose forwarded copy has arrived. The source may have lost the copy of one before them. */
    private final Set<Runnable> matched = new HashSet<>();

    /** Null unless direct publishes are paused. */
    private GroupLoop.Timer pauseTimeout;

    private GroupLoop.Timer end;

    /** Completes when the pause ends. */
    private CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

    /** The marks of the direct publishes that found {@link #balance} full. */
    private final Set<Integer> uncountedMarks = new HashSet<>();

    /** The mark of the publishes that were also sent to this leader. */
    private int ownMark = MoveMark.NONE;

    /** Whether a direct publish went ahead of what the source may yet forward. */
    private boolean overtaken;

    /** Whether the log has a step of this arrival, which an end record must free. */
    private boolean logged;

    /** Whether the stream may have direct publishes that {@link #balance} lacks. Their copies cannot be recognised. */
    private final boolean untracked;

    /**
     * @param untracked whether the stream may have direct publishes that the log did not track
     * @param log proposes a change of {@link MoveArrival}
     * @param over runs when nothing is to be told apart any more
     */
    ForwardedPublishes(GroupLoop loop, boolean regional, boolean untracked, Consumer<byte[]> log, Runnable over) {
        this.log = log;
        this.untracked = untracked;
        this.overtaken = untracked;
        this.regional = regional;
        this.loop = loop;
        this.over = over;
        this.end = loop.schedule(LONGEST, over);
    }

    /** Continues from what earlier leaders logged. */
    void resume(MoveArrival earlier) {
        logged = earlier.overtaken();
        overtaken |= logged;
        balance.putAll(earlier.unmatched());
        if (untracked && logged) {
            log.accept(MoveArrival.encodeEnd());
        }
    }

    void joined(String moveQueue) {
        ownMark = MoveMark.with(MoveMark.NONE, moveQueue);
    }

    void close() {
        end.cancel();
        release();
        if (logged) {
            log.accept(MoveArrival.encodeEnd());
        }
    }

    private void log(Step step, long hash) {
        if (!uncountedMarks.isEmpty()) {
            return;
        }
        if (!logged || (step != Step.OVERTAKEN && !untracked)) {
            logged = true;
            log.accept(untracked ? MoveArrival.encodeEnd() : step.encode(hash));
        }
    }

    /** Logs a direct publish that went ahead, just before its own record. {@link #MOST} bounds the replicas' state too. */
    void storing(PublishCommand command) {
        long hash = hash(command);
        if (balance.getOrDefault(hash, 0) > 0) {
            log(Step.STORED, hash);
        }
    }

    /** Starts or extends the pause of direct publishes. */
    void pause() {
        if (isPaused()) {
            pauseTimeout.cancel();
        } else {
            released = new CompletableFuture<>();
        }
        pauseTimeout = loop.schedule(MAX_SILENCE_NANOS, this::release);
    }

    boolean isPaused() {
        return pauseTimeout != null;
    }

    /** Ends the pause and runs what waits. */
    private void release() {
        if (isPaused()) {
            pauseTimeout.cancel();
            pauseTimeout = null;
            overtaken |= !waiting.isEmpty();
            waitingByHash.values().forEach(copies -> copies.forEach(PublishCommand::goesAhead));
            if (overtaken) {
                log(Step.OVERTAKEN, 0);
            }
            waitingByHash.clear();
            matched.clear();
            runReady();
            released.complete(null);
        }
    }

    /** Runs the action when the pause has ended. */
    void afterPause(Runnable action) {
        var _ = released.thenRun(() -> loop.execute(action));
    }

    /** Drops, without an answer, the waiting publishes that the source may still forward to the next leader. */
    void dropCopies() {
        waitingByHash
                .values()
                .forEach(copies -> copies.forEach(command -> {
                    waiting.remove(command);
                    command.drop();
                }));
        waitingByHash.clear();
    }

    /** Runs the action after the publishes that wait now. */
    void afterWaiting(Runnable action) {
        waiting.add(action);
        runReady();
    }

    private void runReady() {
        while (!waiting.isEmpty()
                && (!isPaused() || !(waiting.getFirst() instanceof PublishCommand first) || matched.remove(first))) {
            waiting.removeFirst().run();
        }
    }

    /** Lets a direct publish pass or wait, or drops it because its forwarded copy came first. */
    Progress admit(PublishCommand command) {
        overtaken |= !isPaused();
        if (regional || command.cameOnlyHere()) {
            if (isPaused()) {
                waiting.add(command);
            } else if (overtaken) {
                log(Step.OVERTAKEN, 0);
            }
            return isPaused() ? Progress.WAIT : Progress.PASS;
        }
        long hash = hash(command);
        if (balance.size() >= MOST && !balance.containsKey(hash)) {
            if (uncountedMarks.isEmpty()) {
                log.accept(MoveArrival.encodeEnd());
            }
            uncountedMarks.add(command.moveMark());
        }
        if (!counts(hash, 1)) {
            command.drop();
            return Progress.DONE;
        }
        if (!isPaused()) {
            command.goesAhead();
            return Progress.PASS;
        }
        waiting.add(command);
        waitingByHash.computeIfAbsent(hash, _ -> new ArrayDeque<>(1)).add(command);
        return Progress.WAIT;
    }

    /** Whether a forwarded publish is new here. If it has a direct copy, that one runs in its place. */
    private boolean isNew(PublishCommand forwarded) {
        long hash = hash(forwarded);
        ArrayDeque<PublishCommand> copies = waitingByHash.get(hash);
        if (ownMark != MoveMark.NONE
                && forwarded.moveMark() == ownMark
                && copies == null
                && balance.getOrDefault(hash, 0) <= 0) {
            // Its direct copy is on its way, behind the earlier publishes of its connection.
            return false;
        }
        // A publish with the mark of an uncounted direct one is taken for a copy.
        boolean uncounted = uncountedMarks.contains(forwarded.moveMark())
                && (copies != null || forwarded.moveMark() != MoveMark.NONE)
                && balance.getOrDefault(hash, 0) <= 0;
        boolean first = !uncounted && counts(hash, -1);
        if (copies == null) {
            if (!first) {
                log(Step.MATCHED, hash);
            }
            return first;
        }
        matched.add(copies.remove());
        if (copies.isEmpty()) {
            waitingByHash.remove(hash);
        }
        runReady();
        return false;
    }

    /** Hashes subject, reply subject, headers, payload and mark. The result is in the log, so the function must not change. */
    private static long hash(PublishCommand command) {
        byte[] head = new ByteWriter(128)
                .latin(command.subject())
                .latin(Objects.requireNonNullElse(command.reply(), ""))
                .block(command.publishedHeaders())
                .toBytes();
        byte[] record = command.record();
        CRC32C crc = new CRC32C();
        crc.update(head);
        crc.update(record, command.payloadOffset(), command.payloadLength());
        int hash = Arrays.hashCode(head) + command.moveMark();
        for (int i = command.payloadOffset(); i < record.length; i++) {
            hash = 31 * hash + record[i];
        }
        return (long) hash << 32 | crc.getValue();
    }

    private boolean counts(long hash, int step) {
        int before = balance.getOrDefault(hash, 0);
        // Forwarded publishes have room of their own, so that their direct copies are still recognised.
        if (before == 0 && balance.size() >= (step > 0 ? MOST : 2 * MOST)) {
            return true;
        }
        if (before + step == 0) {
            balance.remove(hash);
        } else {
            balance.put(hash, before + step);
        }
        return before * step >= 0;
    }

    // --- what is passed on ----------------------------------------------------------------------------------------

    /** Encodes a message for {@link #passedOn}. */
    public static void write(ByteWriter out, PublishCommand command) {
        byte[] record = command.record();
        boolean marked = command.moveMark() != MoveMark.NONE;
        out.u8((command.early() ? EARLY : 0) | (marked ? MARKED : 0));
        if (marked) {
            out.int32(command.moveMark());
        }
        out.latin(command.subject()).bool(command.reply() != null);
        if (command.reply() != null) {
            out.latin(command.reply());
        }
        out.block(command.publishedHeaders());
        out.varint(command.payloadLength()).raw(record, command.payloadOffset(), command.payloadLength());
    }

    /**
     * Takes what the leader of the group before passes on.
     *
     * @param caughtUp whether all that follows was routed after the nodes learned of this leader's subscription
     */
    void passedOn(
            ByteReader in,
            boolean caughtUp,
            Function<InboundMessage, PublishCommand> commands,
            Consumer<PublishCommand> taken,
            PublishReplies replies) {
        boolean last = in.bool();
        while (in.hasMore()) {
            int flags = in.u8();
            boolean early = (flags & EARLY) != 0;
            int mark = (flags & MARKED) == 0 ? MoveMark.NONE : in.int32();
            String subject = in.latin();
            String reply = in.bool() ? in.latin() : null;
            PublishCommand command = commands.apply(new Passed(subject, reply, in.block(), in.block(), mark));
            if (overtaken && replies.wanted(reply)) {
                // A publish that may also have arrived directly gets no refusal, because that copy may be stored.
                if (early || regional) {
                    replies.notTaken(reply);
                }
            } else if (early || regional || (!untracked && isNew(command))) {
                taken.accept(command);
            }
        }
        if (last || (caughtUp && !regional)) {
            release();
        } else if (isPaused()) {
            pause();
        }
        if (last) {
            end.cancel();
            end = loop.schedule(LINGER, over);
        }
    }

    record Passed(String subject, String reply, byte[] headers, byte[] payload, int moveMark)
            implements InboundMessage {
        @Override
        public int headersLength() {
            return headers.length;
        }

        @Override
        public int payloadLength() {
            return payload.length;
        }

        @Override
        public void copyHeaders(byte[] target, int offset) {
            System.arraycopy(headers, 0, target, offset, headers.length);
        }

        @Override
        public void copyPayload(byte[] target, int offset) {
            System.arraycopy(payload, 0, target, offset, payload.length);
        }

        /** Nobody asks: what goes into the log is the same whoever published. */
        @Override
        public MessageOrigin origin() {
            throw new UnsupportedOperationException("not known of a message that was passed on");
        }
    }
}
