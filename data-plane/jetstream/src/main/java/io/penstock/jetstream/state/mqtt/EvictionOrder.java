package io.penstock.jetstream.state.mqtt;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.StreamStore;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Finds, in slices, the messages that a full queue gives up: the oldest of the sessions that hold most.
 *
 * <p>The search goes from the newest message to the oldest. A message's depth is the backlog that a session has from this
 * message on, and the deepest go first. If several sessions need it, the smallest backlog counts, so a session that holds
 * little loses nothing for one that subscribes to everything. Owned by the group's loop.
 */
public final class EvictionOrder {

    private static final int ENTRY_BYTES = 96;

    /** One search yields up to this part of the messages, so its memory is bounded and its cost is spread. */
    private static final int PARTS = 16;

    private static final int LEAST_CANDIDATES = 4_096;

    /** Stands for the sessions that have a message in flight and no longer subscribe to it. */
    private static final Object UNSUBSCRIBED = new Object();

    /** A message that may be dropped. */
    public record Candidate(long sequence, long bytes, long depth) {}

    private static final Comparator<Candidate> FIRST_TO_GO =
            Comparator.comparingLong(Candidate::depth).reversed().thenComparingLong(Candidate::sequence);

    private static final class Backlog {
        long bytes;
        /** A session's filters may overlap. */
        long lastCounted;
    }

    private final MqttSessionTable table;
    private final QueueInterest interest;
    private final StreamStore store;
    private final long wantedBytes;
    private final long maxCandidates;
    private final Visit visit = new Visit();

    /** By session id, or by the pattern of a crowd. */
    private final Map<Object, Backlog> backlogs = new HashMap<>();

    private final PriorityQueue<Candidate> candidates = new PriorityQueue<>(FIRST_TO_GO.reversed());
    private final ArrayDeque<Candidate> sorted = new ArrayDeque<>();
    private long candidateBytes;
    private long upTo;

    EvictionOrder(MqttSessionTable table, QueueInterest interest, StreamStore store, long wantedBytes) {
        this.table = table;
        this.interest = interest;
        this.store = store;
        this.wantedBytes = wantedBytes;
        this.maxCandidates = Math.max(LEAST_CANDIDATES, store.state().messages() / PARTS);
        this.upTo = store.state().lastSequence();
    }

    public boolean isComplete() {
        return upTo == 0 && candidates.isEmpty();
    }

    /** Measures or sorts one more message, and returns how many backlogs that touched. */
    public int step() {
        if (upTo == 0) {
            sorted.addFirst(candidates.remove());
            return 0;
        }
        long sequence = store.lastSequence(SubjectFilter.ALL, upTo);
        if (sequence == 0) {
            upTo = 0;
            return 0;
        }
        visit.measure(sequence, store.subjectOf(sequence), store.storedSize(sequence));
        upTo = sequence - 1;
        candidates.add(new Candidate(sequence, visit.bytes, visit.depth));
        candidateBytes += visit.bytes;
        while (candidates.size() > maxCandidates || candidateBytes - candidates.element().bytes >= wantedBytes) {
            candidateBytes -= candidates.remove().bytes;
        }
        return visit.holders;
    }

    /** The messages in the order in which they go. They may add up to less than was asked for. */
    public Iterator<Candidate> result() {
        return sorted.iterator();
    }

    public long memoryBytes() {
        return (long) ENTRY_BYTES * (candidates.size() + sorted.size() + backlogs.size());
    }

    /** Adds one message to the backlogs of those who need it. */
    private final class Visit implements QueueInterest.Holders {
        long sequence;
        long bytes;
        /** The highest value if nobody needs the message. */
        long depth;

        int holders;

        void measure(long next, String subject, long size) {
            sequence = next;
            bytes = size;
            depth = Long.MAX_VALUE;
            holders = 0;
            interest.visitHolders(sequence, subject, this);
            if (holders == 0 && interest.isInFlight(sequence)) {
                add(UNSUBSCRIBED);
            }
        }

        @Override
        public void session(long id, boolean unsent) {
            if (unsent || table.get(id).isInFlight(sequence)) {
                add(id);
            }
        }

        @Override
        public void crowd(String pattern) {
            add(pattern);
        }

        private void add(Object holder) {
            Backlog backlog = backlogs.computeIfAbsent(holder, _ -> new Backlog());
            if (backlog.lastCounted != sequence) {
                backlog.lastCounted = sequence;
                backlog.bytes += bytes;
                depth = Math.min(depth, backlog.bytes);
                holders++;
            }
        }
    }
}
