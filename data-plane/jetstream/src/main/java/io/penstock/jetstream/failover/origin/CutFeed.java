package io.penstock.jetstream.failover.origin;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.failover.wire.CutAnswer;
import io.penstock.jetstream.failover.wire.CutPage;
import io.penstock.jetstream.failover.wire.CutRequest;
import io.penstock.jetstream.failover.wire.HandOverProgress;
import io.penstock.jetstream.failover.wire.Provenance;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.Cut;
import io.penstock.jetstream.state.CutRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.cut.Deletions;
import io.penstock.jetstream.state.cut.RemovalLog;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.storage.StorageException;
import io.penstock.storage.StreamStore;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Takes the cuts of one standby on its origin's leader, and remembers which of them the standby has. Owned by the loop. */
final class CutFeed {
    /** An idle origin answers one request for so long, because a request costs far more than an answer. */
    private static final long MAX_HELD_NANOS = 30_000_000_000L;

    private static final int FIXED_BYTES = 2_000;

    private record Waiting(CutRequest request, Consumer<LetterReply> reply, GroupLoop.Timer timer) {}

    /** @param removalBytes the part of the log of removals that it has */
    private record Offered(Cut cut, int removalBytes, CutReader reader) {}

    private final StreamLeader stream;
    private final StreamMachine machine;
    private final GroupLoop loop;
    private final Provenance.Leader leader;
    private final long session;
    private final RemovalLog removals;

    /** The scan takes a forgotten deletion for the work of a limit, so the first cut reports it. */
    private final Map<String, Long> missed;

    /** The cut that the standby has. Each of these three may be null. */
    private Cut base;

    private Offered offered;
    private Waiting waiting;
    private boolean woken;
    private boolean scanning;
    private boolean broken;
    private long askedAt;
    private long charged;

    /** Messages of the standby above this sequence came from another feed, and their removals may be unknown. */
    private long knownLast;

    CutFeed(StreamLeader stream, Provenance.Leader leader, CutRequest first) {
        this.leader = leader;
        this.stream = stream;
        this.machine = stream.machine();
        this.loop = stream.group().loop();
        this.session = first.session();
        this.removals = Cut.removalsOf(machine).open(first.standby(), first.last());
        Deletions deletions = machine.features().deletions();
        // Without a cut of this origin, the standby's count may be that of another stream.
        deletions.replay(first.cut() == 0 || first.deletions() == CutRequest.UNKNOWN ? 0 : first.deletions(), removals);
        this.missed = deletions.missed(first.deletions(), first.last());
        this.knownLast = first.last();
        this.scanning = true;
        stream.account().inSlices(this::scan);
    }

    private boolean scan() {
        try {
            scanning = !broken && removals.scan(machine.store());
        } catch (StorageException e) {
            scanning = false;
            broken = true;
        }
        if (!scanning) {
            wake();
        }
        return scanning;
    }

    /** Whether a difference from what this feed knows would be right for the standby. */
    boolean continues(CutRequest request) {
        return !broken
                && request.session() == session
                && !removals.overflown()
                && request.last() <= knownLast
                && (base == null || base.head().id() == request.cut() || isOffered(request.cut()));
    }

    private boolean isOffered(long id) {
        return offered != null && offered.cut.head().id() == id;
    }

    void ask(CutRequest request, Consumer<LetterReply> reply) {
        if (isOffered(request.cut())) {
            base = offered.cut;
            removals.confirm(offered.removalBytes);
        }
        removals.confirmForMirrors(request.erasures());
        withdraw();
        if (mustRecordDeletions()) {
            stream.write(CutRecord.recordDeletions(stream.id()), 0, Waiter.NOBODY);
        }
        askedAt = loop.steady();
        hold(request, reply);
        if (request.urgent()
                || base == null
                || machine.store().state().lastSequence() != base.head().last()) {
            wake();
        }
    }

    private boolean mustRecordDeletions() {
        return !machine.features().deletions().exists();
    }

    private void hold(CutRequest request, Consumer<LetterReply> reply) {
        Runnable timeout = () -> {
            if (scanning || request.urgent()) {
                answer(new CutAnswer.Preparing());
            } else {
                answerIfReady(waiting);
            }
        };
        waiting = new Waiting(request, reply, loop.schedule(CutRequest.HOLD_NANOS, timeout));
        woken = false;
    }

    /** Answers a waiting request in a later turn, which lies between two records. */
    void wake() {
        if (waiting == null || woken || scanning) {
            return;
        }
        woken = true;
        Waiting asked = waiting;
        Runnable later = () -> loop.execute(() -> answerIfReady(asked));
        if (asked.request.urgent() || mustRecordDeletions()) {
            stream.ledConsumers().logProgress();
            stream.afterPending(() -> stream.group().afterPending(machine.account(), later));
        } else {
            later.run();
        }
    }

    private void answerIfReady(Waiting asked) {
        assert OnLoop.check(loop);
        if (asked != waiting) {
            return;
        }
        try {
            if (broken || machine.failure() != null || stream.group().streams().diverged(machine.id())) {
                refuse("has a damaged replica");
            } else if (MetadataFlag.SUSPENDED.isSet(machine.config())) {
                refuse("is deleted or suspended");
            } else if (!stream.group().sure() || removals.overflown() || machine.work()) {
                answer(new CutAnswer.Preparing());
            } else {
                CutAnswer answer = cut(asked.request, loop.steady() - askedAt);
                answer(answer);
                if (answer instanceof CutAnswer.Unchanged unchanged && unchanged.more()) {
                    hold(asked.request, asked.reply);
                }
            }
        } catch (StorageException e) {
            refuse("can not be read");
        } catch (JsException e) {
            refuse("has no memory for a cut: " + e.error().description());
        }
    }

    private CutAnswer cut(CutRequest request, long heldNanos) {
        List<ConsumerState> untracked = stream.ledConsumers().untrackedDurables();
        if (base != null && !request.allConsumers() && removals.isEmpty() && base.isCurrent(machine, untracked)) {
            return new CutAnswer.Unchanged(heldNanos, !request.urgent() && heldNanos < MAX_HELD_NANOS);
        }
        long stateBytes = Cut.estimateBytes(machine, request.lastId(), base == null || request.allConsumers());
        ApiError noMemory = stateBytes > CutPage.MIN_BYTES ? stream.account().memoryRefusal(stateBytes) : null;
        if (noMemory != null) {
            throw new JsException(noMemory);
        }
        StreamStore store = machine.store();
        Provenance origin = Provenance.of(stream, leader, base == null ? request.last() : 0);
        Cut cut = new Cut(CutRequest.newId(stream), machine, untracked);
        byte[] removed = removals.cutAt(cut.head().last());
        CutReader reader = new CutReader(
                stream,
                request.last(),
                stateBytes,
                cut.since(
                        base,
                        machine,
                        removed,
                        base == null ? missed : Map.of(),
                        request.lastId(),
                        request.allConsumers(),
                        request.pendingChanges()));
        offered = new Offered(cut, removed.length, reader);
        return new CutAnswer.Offer(
                heldNanos,
                cut.head().id(),
                origin,
                reader.messages(),
                store.bytes(),
                store.sizeOf(0, 0, 0),
                machine.memoryBytes() - store.memoryBytes(),
                request.urgent() ? HandOverProgress.of(machine) : 0,
                machine.features().receivers().since(request.receivers()),
                request.urgent() && machine.consumers().stream().anyMatch(HandOverProgress::hasRedriven),
                leader.nextConsumerAtStart());
    }

    private void answer(CutAnswer answer) {
        reply(LetterReply.ok(answer.encode()));
    }

    private void refuse(String why) {
        reply(LetterReply.refused("stream " + stream.name() + " " + why));
    }

    private void reply(LetterReply reply) {
        Waiting asked = waiting;
        waiting = null;
        asked.timer.cancel();
        asked.reply.accept(reply);
    }

    /** Returns false when the cut is not offered any more. */
    boolean page(long cut, int number, int bytes, int pages, Consumer<LetterReply> reply) {
        boolean expected = isOffered(cut) && offered.reader.expects(number);
        if (expected) {
            askedAt = loop.steady();
            knownLast = offered.cut.head().last();
            offered.reader.read(bytes, pages, reply);
        }
        return expected;
    }

    long idleNanos() {
        return loop.steady() - askedAt;
    }

    /** Brings the account's memory up to date. */
    void charge() {
        long bytes = FIXED_BYTES + removals.memoryBytes();
        stream.account().shared().memory().charge(bytes - charged);
        charged = bytes;
    }

    private void withdraw() {
        if (waiting != null) {
            refuse("has ended the cut");
        }
        if (offered != null) {
            offered.reader.close();
            offered = null;
        }
    }

    void close() {
        broken = true;
        withdraw();
        Cut.removalsOf(machine).close(removals);
        stream.account().shared().memory().charge(-charged);
    }
}
