package io.penstock.jetstream.failover;

import io.penstock.jetstream.sourcing.SourceViews;
import io.penstock.jetstream.state.FailoverRecord;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.state.source.SourcePositions;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.StreamStore;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Removes from the failover mirror of a queue or bucket what its origin has removed. It searches only while the mirror has
 * more messages than the origin has of the same range. Owned by the loop.
 */
final class Removals {
    private static final int SEQUENCES_PER_PAGE = 2_000;
    private static final int PAGES_PER_ROUND = 8;
    private static final long POLL_NANOS = 50_000_000L;
    private static final int MAX_POLLS = 10;

    private final StreamLeader stream;
    private final StreamStore store;

    /** Where the search goes on in the next round. */
    private long cursor;

    Removals(StreamLeader stream) {
        this.stream = stream;
        this.store = stream.machine().store();
    }

    void follow(Round round, OriginState origin, Runnable done) {
        if (!(origin.queue() || origin.bucket()) || surplus(round, origin) <= 0) {
            cursor = 0;
            done.run();
            return;
        }
        long from = knownFrom(origin);
        long below = Math.min(origin.first(), round.start().lastSequence() + 1);
        cursor = Math.max(cursor, from);
        Runnable search = () -> search(round, origin, PAGES_PER_ROUND, done);
        long first = store.state().firstSequence();
        if (from <= first && below > first) {
            Runnable write =
                    () -> stream.write(FailoverRecord.remove(stream.id(), below, List.of()), 0, round.required(search));
            whenReplaced(round, origin.bucket() ? origin.last() : 0, MAX_POLLS, write, done);
        } else {
            search.run();
        }
    }

    /** Below this sequence, a message that the origin lacks may be one that it never had. */
    long knownFrom(OriginState origin) {
        SourcePosition former = stream.machine().features().positions().of(SourcePositions.FORMER_ORIGIN);
        // The creation times cover an origin that was replaced before this became a failover mirror.
        long byTime = origin.created() > stream.machine().created() ? store.sequenceAt(origin.created()) : 0;
        return Math.max(
                former.identity().isEmpty() ? byTime : former.storedAt() + 1,
                hasSkipped(origin) ? origin.skipped().last() + 1 : 0);
    }

    /** Whether this mirror had copied more than the one that was promoted. */
    private boolean hasSkipped(OriginState origin) {
        SkippedSequences skipped = origin.skipped();
        return !skipped.isEmpty() && store.nextSequence(SubjectFilter.ALL, skipped.first(), skipped.last()) != 0;
    }

    /** Whether the positions of the origin's consumers could pass over jobs that it never had. */
    boolean hasUnknownJobs(OriginState origin) {
        return origin.queue()
                && store.state().messages() > 0
                && store.state().firstSequence() < knownFrom(origin)
                && stream.machine().consumers().stream()
                        .map(ConsumerState::origin)
                        .anyMatch(copied -> copied != null && !copied.identity().equals(origin.identity()));
    }

    private long surplus(Round round, OriginState origin) {
        return store.state().messages()
                - store.pending(SubjectFilter.ALL, round.start().lastSequence() + 1, false)
                - origin.held();
    }

    private void search(Round round, OriginState origin, int pages, Runnable done) {
        long last = round.start().lastSequence();
        if (cursor > last || surplus(round, origin) <= 0) {
            cursor = 0;
            done.run();
            return;
        }
        if (pages == 0) {
            done.run();
            return;
        }
        List<Long> held = LongStream.iterate(
                        store.nextSequence(SubjectFilter.ALL, Math.max(1, cursor)),
                        sequence -> sequence != 0 && sequence <= last,
                        sequence -> store.nextSequence(SubjectFilter.ALL, sequence + 1))
                .limit(SEQUENCES_PER_PAGE)
                .boxed()
                .toList();
        Runnable next = () -> {
            cursor = (held.size() < SEQUENCES_PER_PAGE ? last : held.getLast()) + 1;
            search(round, origin, pages - 1, done);
        };
        round.ask(FailoverService.removed(origin.leader(), held), answer -> {
            long originLast = answer.varint();
            List<Long> removed = new ArrayList<>();
            while (answer.hasMore()) {
                removed.add(answer.varint());
            }
            if (removed.isEmpty()) {
                next.run();
                return;
            }
            Runnable write =
                    () -> stream.write(FailoverRecord.remove(stream.id(), 0, removed), 0, round.required(next));
            whenReplaced(round, origin.bucket() ? originLast : 0, MAX_POLLS, write, done);
        });
    }

    /**
     * A bucket's old value stays until the mirror has the one that replaced it, or a failover would lose the key. A mirror
     * that is full cannot wait for that.
     */
    private void whenReplaced(Round round, long sequence, int polls, Runnable remove, Runnable giveUp) {
        if (store.state().lastSequence() >= sequence || (polls == 0 && SourceViews.isFullMirror(stream))) {
            remove.run();
        } else if (polls == 0) {
            giveUp.run();
        } else {
            stream.group()
                    .loop()
                    .schedule(
                            POLL_NANOS,
                            () -> round.run(() -> whenReplaced(round, sequence, polls - 1, remove, giveUp)));
        }
    }
}
