package io.penstock.jetstream.sourcing;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.config.FollowingMirrors;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.sourcing.RemovalRequest.Answer;
import io.penstock.jetstream.sourcing.RemovalRequest.Scope;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.SourcedRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.cut.Removal;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.SourcePositions;
import io.penstock.jetstream.stream.PurgeRecord;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StorageException;
import io.penstock.storage.StreamStore;
import java.util.ArrayList;
import java.util.List;

/**
 * Asks a mirror's origin for its removals, once a second unless it is a {@link QuietOrigin}. Every mirror erases what the origin has erased. One that
 * {@linkplain FollowingMirrors follows} also removes the rest. A mirror that keeps any of it may not answer for its origin.
 * It serves one configuration of the mirror. Owned by the loop.
 */
final class MirrorRemovals {
    private static final int PAUSE_TICKS = 4;
    private static final int MAX_RECORDS_IN_FLIGHT = 64;
    private static final int LOOKUPS_PER_TURN = 500;

    private final StreamLeader stream;
    private final StreamConfig config;
    private final Scope scope;
    private final SourceLink link;
    private final LetterCalls calls;

    private long feed;
    private long offset;
    private int pauseTicks;
    private boolean busy;
    private boolean closed;

    /** The answer that waits a tick for the messages which were on their way, or null. */
    private Answer waiting;

    MirrorRemovals(StreamLeader stream, SourceLink link) {
        this.stream = stream;
        this.config = stream.machine().config();
        this.scope = Failover.isBucket(config) ? Scope.BUCKET : config.mirrorDirect() ? Scope.ALL : Scope.ERASURES;
        this.link = link;
        this.calls = new LetterCalls(stream.account());
    }

    /** Whether a mirror is known to hold messages that its origin has removed. */
    static boolean keepsRemoved(StreamMachine mirror) {
        long kept = SourcedRecord.position(mirror, SourcePositions.KEPT);
        return kept > 0 && kept >= mirror.store().state().firstSequence();
    }

    /** Clients deny deletions in every bucket of keys, so there the setting does not count. */
    static boolean mayDelete(StreamConfig mirror) {
        return !mirror.denyDelete() || Failover.isBucket(mirror);
    }

    void tick() {
        pauseTicks = Math.max(0, pauseTicks - 1);
        if (waiting != null) {
            Answer answer = waiting;
            waiting = null;
            new Page(answer, hasCopied(answer) || link.isComplete()).step();
        } else if (!busy && pauseTicks == 0 && !isCurrent()) {
            ask();
        }
    }

    private boolean isCurrent() {
        QuietOrigin quiet = link.quietOrigin();
        return quiet != null && quiet.feed() == feed;
    }

    private boolean renames() {
        return config.subjectTransform() != null
                || config.mirror().subjectTransforms().stream()
                        .anyMatch(transform -> !transform.dest().isEmpty());
    }

    private boolean hasCopied(Answer answer) {
        return store().state().lastSequence() >= answer.last();
    }

    private void ask() {
        busy = link.originIdentity() != null
                && !stream.account().keepsData()
                && stream.group().supports(ClusterFeature.SAFE_DEFAULTS);
        if (busy) {
            RemovalRequest request = new RemovalRequest(
                    stream.name(),
                    link.originIdentity(),
                    store().state().lastSequence(),
                    feed,
                    offset,
                    scope,
                    keepsRemoved(stream.machine()),
                    renames(),
                    link.frequentConsumer(),
                    config);
            String origin = stream.account()
                    .remote()
                    .formerNames()
                    .resolve(config.mirror().name());
            calls.ask(origin, request.encode(), this::answered);
        }
    }

    private void answered(LetterReply reply) {
        if (!reply.isOk()) {
            pause();
            return;
        }
        Answer answer = Answer.decode(reply.body());
        if (answer.feed() != feed) {
            feed = answer.feed();
            offset = 0;
        }
        if (answer.removals().length == 0 || hasCopied(answer)) {
            new Page(answer, true).step();
        } else {
            waiting = answer;
        }
    }

    private void pause() {
        busy = false;
        pauseTicks = PAUSE_TICKS;
    }

    void close() {
        closed = true;
        calls.close();
    }

    private StreamStore store() {
        return stream.machine().store();
    }

    /** Applies one answer, in slices. */
    private final class Page implements Waiter {
        private final Answer answer;
        private final ByteReader in;

        /**
         * Whether the mirror has all that the origin had. Otherwise a removed message may still arrive, so the page is read
         * again. What limits removed then stays for now, because it may be a key's only value here.
         */
        private final boolean settled;

        /** Null between two removals. */
        private Removal removal;

        private long from;

        /** The highest sequence that the mirror keeps. */
        private long kept = SourcedRecord.position(stream.machine(), SourcePositions.KEPT);

        private int inFlight;
        private boolean failed;

        Page(Answer answer, boolean settled) {
            this.answer = answer;
            this.in = new ByteReader(answer.removals());
            this.settled = settled;
        }

        void step() {
            if (closed) {
                return;
            }
            if (failed || (removal == null && !in.hasMore())) {
                end();
                return;
            }
            List<byte[]> records = new ArrayList<>();
            try {
                collect(records);
            } catch (StorageException | JsException e) {
                failed = true;
            }
            inFlight = records.size() + 1;
            records.forEach(record -> stream.write(record, 0, this));
            done();
        }

        private void collect(List<byte[]> records) {
            long first = store().sequenceAt(answer.since());
            long last = store().state().lastSequence();
            int lookups = LOOKUPS_PER_TURN;
            while (lookups > 0 && records.size() < MAX_RECORDS_IN_FLIGHT && (removal != null || in.hasMore())) {
                if (removal == null) {
                    removal = Removal.read(in);
                    from = Math.max(removes() ? first : Math.max(first, kept + 1), removal.from());
                }
                long end = applies() ? Math.min(last, removal.to()) : 0;
                long to = from >= end ? end : Math.min(end, store().sliceEnd(from, PurgeRecord.slice(store())));
                long held = from > to ? 0 : store().nextSequence(removal.filter(), from, to);
                lookups -= held == 0 && removal.filter().isAll() ? 1 : Math.clamp(to - from, 1, LOOKUPS_PER_TURN);
                from = (held == 0 ? to : take(held, to, records)) + 1;
                if (from > end) {
                    removal = null;
                }
            }
            if (scope != Scope.ERASURES && kept > SourcedRecord.position(stream.machine(), SourcePositions.KEPT)) {
                records.add(SourcedRecord.reset(stream.id(), SourcePositions.KEPT, "", kept, 0));
            }
        }

        private boolean applies() {
            return settled || removal.cause() != Removal.Cause.DISCARDED;
        }

        private boolean removes() {
            if (!mayDelete(config)) {
                return false;
            }
            return removal.cause() == Removal.Cause.ERASED
                    || (FollowingMirrors.follows(config)
                            && !config.denyPurge()
                            && removal.cause().compareTo(answer.followed()) >= 0);
        }

        /** Removes or keeps the messages of a range that begins with a held one; returns how far it came. */
        private long take(long held, long to, List<byte[]> records) {
            boolean erase = removal.cause() == Removal.Cause.ERASED;
            if (!removes()) {
                kept = Math.max(kept, store().lastSequence(removal.filter(), held, to));
                return to;
            }
            if (erase || held == to) {
                records.add(ErasureAdmission.admit(stream, held, erase)
                        .write(begin(RecordType.MESSAGE_DELETE))
                        .toBytes());
                return held;
            }
            records.add(new PurgeRecord(removal.filter(), to + 1, 0, held)
                    .write(begin(RecordType.PURGE))
                    .toBytes());
            return to;
        }

        private ByteWriter begin(RecordType type) {
            return new ByteWriter(48).u8(type.code()).varint(stream.id());
        }

        @Override
        public void applied(ApplyResult result) {
            failed |= result instanceof ApplyResult.Refused || result == ApplyResult.Status.MOVING;
            done();
        }

        @Override
        public void unknown(Throwable cause) {
            failed = true;
            done();
        }

        private void done() {
            if (--inFlight == 0) {
                stream.group().loop().execute(this::step);
            }
        }

        private void end() {
            boolean confirmed = settled && !failed;
            offset += confirmed ? answer.removals().length : 0;
            if (confirmed && answer.more()) {
                ask();
            } else {
                pause();
            }
        }
    }
}
