package io.penstock.jetstream.repair;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StorageException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records messages as lost when no replica can read them, so that counts are true and consumers go on.
 *
 * <p>The leader reads each segment in which damage was reported and asks every other replica about the damaged messages.
 * Only those that all replicas confirm go into the log as lost. A replica that is away may have a sound copy, so the
 * leader waits for it. Messages that some replica can read are left to {@link Repairs}. Owned by the loop.
 */
public final class Losses {
    private static final Logger LOG = LoggerFactory.getLogger(Losses.class);

    /** Sequences in one record of the log. */
    private static final int MOST_AT_ONCE = 10_000;

    private static final long RETRY_NANOS = 2_000_000_000L;

    /** How long health reports a loss: long enough for any probe, and the node becomes healthy again by itself. */
    static final long REPORT_NANOS = 600_000_000_000L;

    /** A segment in which damage was reported. */
    private record Suspect(long stream, String file) {}

    /** What came of examining a segment. */
    private enum Outcome {
        /** The segment has no damaged message. */
        CLEAR,
        /** Some messages were recorded as lost; there may be more. */
        RECORDED,
        /** Nothing could be decided now. */
        UNDECIDED
    }

    private final GroupContext group;
    private final PeerRequests peers;
    private final RepairCounts counts;
    private final Set<Suspect> suspects = new LinkedHashSet<>();

    /** When each stream last lost messages, by the steady clock. */
    private final Map<Long, Long> lostAt = new LinkedHashMap<>();

    /** Set while a step is scheduled. */
    private GroupLoop.Timer timer;

    private boolean examining;

    /** From when on health may repeat failed reads, by the steady clock; null before the first time. */
    private Long nextReadRetry;

    Losses(GroupContext group, PeerRequests peers, RepairCounts counts) {
        this.group = group;
        this.peers = peers;
        this.counts = counts;
    }

    /** Damage was reported in a segment of a stream. */
    void suspect(long stream, String file) {
        if (suspects.add(new Suspect(stream, file))) {
            step();
        }
    }

    /** Examines the next segment, if this node leads. */
    void step() {
        assert OnLoop.check(group.loop());
        suspects.removeIf(suspect -> group.streams().get(suspect.stream) == null);
        if (examining || suspects.isEmpty() || !group.leading()) {
            return;
        }
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        Suspect suspect = suspects.iterator().next();
        examining = true;
        try {
            examine(suspect);
        } catch (StorageException e) {
            LOG.warn("cannot tell which messages of {} are damaged: {}", suspect.file, e.getMessage());
            ended(suspect, Outcome.UNDECIDED);
        }
    }

    private void examine(Suspect suspect) {
        StreamMachine stream = group.streams().get(suspect.stream);
        List<Replica> others = others();
        if (!group.writable() || others.stream().anyMatch(Replica::offline)) {
            ended(suspect, Outcome.UNDECIDED);
            return;
        }
        long[] damaged = stream.store().damagedIn(suspect.file, MOST_AT_ONCE);
        if (damaged.length == 0) {
            ended(suspect, Outcome.CLEAR);
        } else {
            confirm(suspect, encode(LongStream.of(damaged)), names(others), 0);
        }
    }

    private List<Replica> others() {
        if (!(group.log() instanceof RaftGroup raft)) {
            return List.of();
        }
        String self = group.options().serverName();
        return raft.replicas().stream()
                .filter(r -> !r.leader() && !r.node().equals(self))
                .toList();
    }

    private static List<String> names(List<Replica> replicas) {
        return replicas.stream().map(Replica::node).toList();
    }

    /** Asks one replica after the other; each answers with those of the sequences that it cannot read either. */
    private void confirm(Suspect suspect, byte[] sequences, List<String> nodes, int asked) {
        assert OnLoop.check(group.loop());
        if (sequences.length == 0 || !group.leading() || !nodes.containsAll(names(others()))) {
            ended(suspect, Outcome.UNDECIDED);
        } else if (asked == nodes.size()) {
            propose(suspect, sequences);
        } else {
            byte[] head = PeerQuestion.Kind.DAMAGED.encode(group.name(), suspect.stream, 0);
            byte[] question = new ByteWriter(head.length + sequences.length)
                    .raw(head, 0, head.length)
                    .raw(sequences, 0, sequences.length)
                    .toBytes();
            var _ = peers.ask(nodes.get(asked), question)
                    .whenComplete((answer, failure) -> group.loop()
                            .execute(() -> confirm(suspect, failure == null ? answer : new byte[0], nodes, asked + 1)));
        }
    }

    /** A replica's answer to the leader: which of these messages are damaged here. */
    public CompletionStage<byte[]> answer(long id, ByteReader sequences) {
        StreamMachine stream = group.streams().get(id);
        LongStream.Builder damaged = LongStream.builder();
        try {
            while (stream != null && sequences.hasMore()) {
                long sequence = sequences.varint();
                if (stream.store().isDamaged(sequence)) {
                    damaged.add(sequence);
                }
            }
        } catch (StorageException e) {
            return CompletableFuture.failedFuture(e);
        }
        return CompletableFuture.completedFuture(encode(damaged.build()));
    }

    private static byte[] encode(LongStream sequences) {
        ByteWriter out = new ByteWriter(64);
        sequences.forEach(out::varint);
        return out.toBytes();
    }

    private void propose(Suspect suspect, byte[] sequences) {
        group.propose(RecordType.MESSAGES_LOST, suspect.stream, sequences, new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                ended(suspect, result == ApplyResult.Status.DONE ? Outcome.RECORDED : Outcome.UNDECIDED);
            }

            @Override
            public void unknown(Throwable cause) {
                ended(suspect, Outcome.UNDECIDED);
            }
        });
    }

    private void ended(Suspect suspect, Outcome outcome) {
        examining = false;
        suspects.remove(suspect);
        if (outcome != Outcome.CLEAR) {
            // Behind the others, so that each gets its turn.
            suspects.add(suspect);
        }
        timer = group.loop().schedule(outcome == Outcome.UNDECIDED ? RETRY_NANOS : 0, this::step);
    }

    /** Messages were removed as lost; on every replica. */
    void recorded(StreamMachine stream, long[] sequences) {
        lostAt.put(stream.id(), group.loop().steady());
        LOG.error(
                "stream {} has lost {} damaged messages between sequences {} and {}; consumers go on without them",
                stream.name(),
                sequences.length,
                sequences[0],
                sequences[sequences.length - 1]);
        if (group.leading()) {
            counts.lost.add(sequences.length);
        }
    }

    /** What health reports about read errors on this node and about damage in the streams led here, or null. */
    public String problem() {
        long now = group.loop().steady();
        lostAt.values().removeIf(at -> now - at > REPORT_NANOS);
        String unreadable = readFailure(now);
        if (unreadable != null || !group.leading()) {
            return unreadable;
        }
        for (long id : lostAt.keySet()) {
            StreamMachine stream = group.streams().get(id);
            if (stream != null && stream.lost().count() > 0) {
                return describe(stream) + " has lost " + stream.lost().count()
                        + " messages to damage in storage; its info lists them";
            }
        }
        for (Suspect suspect : suspects) {
            StreamMachine stream = group.streams().get(suspect.stream);
            if (stream != null) {
                return describe(stream) + " has damage in storage that is not repaired yet";
            }
        }
        return null;
    }

    /** Repeats failed reads, so that health recovers without a client; not at every probe, as a failing disk is slow. */
    private String readFailure(long now) {
        boolean due = nextReadRetry == null || now - nextReadRetry >= 0;
        for (StreamMachine stream : group.streams().all()) {
            if (due && stream.store().readFailure() != null) {
                stream.store().retryFailedReads();
                nextReadRetry = group.loop().steady() + RETRY_NANOS;
            }
            String failure = stream.store().readFailure();
            if (failure != null) {
                return describe(stream) + " has a read error: " + failure;
            }
        }
        return null;
    }

    private static String describe(StreamMachine stream) {
        return "JetStream stream '" + stream.account() + " > " + stream.config().name() + "'";
    }
}
