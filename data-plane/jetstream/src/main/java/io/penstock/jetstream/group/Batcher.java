package io.penstock.jetstream.group;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.SendWindow;
import io.penstock.consensus.SoloLog;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers records into log entries. While an entry is on its way, the next one fills, so that batches grow with the
 * load and a lone record waits for nothing. With a linger, an entry that is not full also keeps that distance from the last.
 * Where distance or a slow disk makes round trips long, a few entries overlap, so that a record does not wait for the round trip of the one before.
 *
 * <p>Each account's records wait in a queue of their own and keep their order. Entries are filled from the queues by
 * deficit round robin, so a record does not wait behind the backlog of another account. Owned by the loop.
 */
final class Batcher {
    private static final Logger LOG = LoggerFactory.getLogger(Batcher.class);

    private static final int FULL_BYTES = 256 << 10;
    private static final int FULL_RECORDS = 1_000;

    /** The minimum window for full entries, and the maximum for partly filled ones. */
    private static final int ENTRIES_IN_FLIGHT = 4;

    private static final int MAX_ENTRIES_IN_FLIGHT = 12;

    /** A shorter round trip is mostly processor time, which more entries would only add to. */
    private static final long MIN_OVERLAP_NANOS = 1_500_000;

    private static final long MAX_SPACING_NANOS = 2_000_000;

    /** What an account may put into an entry in one round. */
    private static final int QUANTUM_BYTES = 32 << 10;

    /** The least that a record counts for in a round, since applying a small one takes time too. */
    private static final int LEAST_COST_BYTES = FULL_BYTES / FULL_RECORDS;

    /** What a change of a consumer counts for: an entry takes 32, which are applied and answered in a few milliseconds. */
    private static final int CONSUMER_CHANGE_BYTES = 8 << 10;

    /** A byte of a consumer's progress counts for this many, since a few bytes may remove a message. */
    private static final int PROGRESS_FACTOR = 16;

    private static final int MAX_LENGTH_BYTES = 5;

    /** Records of this average size go to a solo log without being copied into one array. */
    private static final int LARGE_RECORD_BYTES = 4 << 10;

    /** A shorter entry is still joined, so that the loop can write it itself. */
    private static final int MIN_PARTS_BYTES = 16 << 10;

    /** An entry and those who wait for its records, by position. */
    static final class Entry {
        private final List<Waiter> waiters;
        private final List<Runnable> followers = new ArrayList<>();
        private final List<Lane> lanes = new ArrayList<>(2);

        /** The records of an entry that was proposed in parts, or null. The log has {@link #flags} in their first bytes. */
        List<byte[]> records;

        int flags;

        private long proposedAt;

        /** The entries in flight when it was proposed, including itself. */
        private int depth;

        private Entry(int records) {
            waiters = new ArrayList<>(records);
        }

        /** Tells who waits for a record what came of it. */
        void answer(int position, ApplyResult result) {
            Waiter waiter = waiters.get(position);
            try {
                if (result == ApplyResult.Status.MOVING) {
                    waiter.moving();
                } else if (result == ApplyResult.Status.BEHIND) {
                    waiter.unknown(new StorageException("the stream is being mended here"));
                } else {
                    waiter.applied(result);
                }
            } catch (RuntimeException e) {
                LOG.error("answering a record failed", e);
            }
        }

        /** Tells all who wait that the entry may have been committed or not. */
        void unknown(Throwable cause) {
            waiters.forEach(waiter -> waiter.unknown(cause));
        }

        /** Tells all who wait that the entry is not in the log and never will be. */
        void notProposed(Throwable cause) {
            waiters.forEach(waiter -> waiter.notProposed(cause));
        }
    }

    /** An action that waits for the first {@code records} that its lane ever got. */
    private record Follower(long records, Runnable action) {}

    /** One account's records that have no outcome yet. */
    private static final class Lane {
        private final String account;
        private final ArrayDeque<byte[]> records = new ArrayDeque<>();
        private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
        private final ArrayDeque<Follower> followers = new ArrayDeque<>();
        private long taken;
        private long deficit;

        /** The last entry with a record of this lane, while it is on its way. */
        private Entry last;

        Lane(String account) {
            this.account = account;
        }
    }

    private final GroupLoop loop;
    private final ReplicatedLog log;
    private long lingerNanos;
    private final Map<String, Lane> lanes = new LinkedHashMap<>();

    /** The lanes with records, the one whose turn is next first. */
    private final ArrayDeque<Lane> round = new ArrayDeque<>();

    /** The records of the entry that is being filled. */
    private final List<byte[]> chosen = new ArrayList<>();

    private int waitingRecords;

    /** The sum of the {@link #weight}s of the waiting records. */
    private long waitingBytes;

    private int flags = RecordType.KEEP_ORDER;
    private int inFlight;
    private long lastTime;

    /** By the loop's steady clock. */
    private long lastProposedAt = Long.MIN_VALUE;

    private final SendWindow window = new SendWindow(1, MAX_ENTRIES_IN_FLIGHT);

    Batcher(GroupLoop loop, ReplicatedLog log, long lingerNanos) {
        this.lingerNanos = lingerNanos;
        this.loop = loop;
        this.log = log;
    }

    /** Adds a record that is already encoded: type, stream, body. */
    void add(String account, byte[] record, Waiter waiter) {
        Lane lane = lanes.computeIfAbsent(account, Lane::new);
        if (lane.records.isEmpty()) {
            round.add(lane);
        }
        lane.records.add(record);
        lane.waiters.add(waiter);
        waitingRecords++;
        waitingBytes += weight(record, waiter);
    }

    /** Runs this after the account's records so far have their outcome; at once when it has none on their way. */
    void afterPending(String account, Runnable action) {
        Lane lane = lanes.get(account);
        if (lane == null) {
            action.run();
        } else if (lane.records.isEmpty()) {
            lane.last.followers.add(action);
        } else {
            lane.followers.add(new Follower(lane.taken + lane.records.size(), action));
        }
    }

    /** Runs this after all records so far have their outcome. */
    void afterAllPending(Runnable action) {
        Countdown countdown = new Countdown(action);
        List.copyOf(lanes.keySet()).forEach(account -> afterPending(account, countdown.part()));
        countdown.start();
    }

    boolean isEmpty() {
        return waitingRecords == 0;
    }

    boolean idle() {
        return inFlight == 0 && isEmpty();
    }

    /** Proposes what may go now. Returns the nanoseconds until the rest may go, or 0. */
    long pump() {
        while (waitingRecords > 0 && inFlight < maxInFlight()) {
            long now = loop.steady();
            long spacing = inFlight == 0 ? 0 : Math.min(MAX_SPACING_NANOS, window.shortestNanos() / ENTRIES_IN_FLIGHT);
            long due = lastProposedAt + Math.max(lingerNanos, spacing);
            if (now < due && !hasFullEntry()) {
                return due - now;
            }
            lastProposedAt = now;
            propose(fill());
        }
        return 0;
    }

    private long maxInFlight() {
        if (hasFullEntry()) {
            return Math.max(ENTRIES_IN_FLIGHT, window.size());
        }
        return window.shortestNanos() < MIN_OVERLAP_NANOS ? 1 : Math.min(ENTRIES_IN_FLIGHT, window.size());
    }

    /** Gives all later entries the bit {@link RecordType#SAFE_RULES}. */
    void useSafeRules() {
        flags |= RecordType.SAFE_RULES;
    }

    void stopLingering() {
        lingerNanos = 0;
    }

    private boolean hasFullEntry() {
        return waitingBytes >= FULL_BYTES || waitingRecords >= FULL_RECORDS;
    }

    private Entry fill() {
        Entry entry = new Entry(Math.min(waitingRecords, FULL_RECORDS));
        long enough = waitingBytes - FULL_BYTES;
        while (!round.isEmpty() && waitingBytes > enough && chosen.size() < FULL_RECORDS) {
            Lane lane = round.remove();
            lane.deficit += QUANTUM_BYTES;
            while (!lane.records.isEmpty() && cost(lane) <= lane.deficit && chosen.size() < FULL_RECORDS) {
                lane.deficit -= cost(lane);
                take(lane, entry);
            }
            if (lane.records.isEmpty()) {
                lane.deficit = 0;
            } else {
                lane.deficit = Math.min(lane.deficit, cost(lane));
                round.add(lane);
            }
        }
        return entry;
    }

    private static int cost(Lane lane) {
        return Math.max(LEAST_COST_BYTES, weight(lane.records.element(), lane.waiters.element()));
    }

    /** The bytes that a record counts for: its length, or more when applying it takes longer than its length suggests. */
    private static int weight(byte[] record, Waiter waiter) {
        int type = record[record[0] == RecordType.AUDITED.code() ? 1 : 0];
        if (waiter.storedBytes() > record.length) {
            return Math.max(record.length, (int) Math.min(FULL_BYTES, waiter.storedBytes()));
        }
        if (type == RecordType.CONSUMER_OPS.code()) {
            return Math.clamp(
                    (long) record.length * PROGRESS_FACTOR, record.length, Math.max(record.length, FULL_BYTES));
        }
        if (type == RecordType.DEFERRED.code() || type == RecordType.CLEANUP.code()) {
            return Math.max(record.length, FULL_BYTES / 2);
        }
        boolean changesConsumer = type == RecordType.CONSUMER_PUT.code() || type == RecordType.CONSUMER_DELETE.code();
        return changesConsumer ? Math.max(record.length, CONSUMER_CHANGE_BYTES) : record.length;
    }

    private void take(Lane lane, Entry entry) {
        byte[] record = lane.records.remove();
        chosen.add(record);
        Waiter waiter = lane.waiters.remove();
        entry.waiters.add(waiter);
        waitingRecords--;
        waitingBytes -= weight(record, waiter);
        lane.taken++;
        if (lane.last != entry) {
            lane.last = entry;
            entry.lanes.add(lane);
        }
        while (!lane.followers.isEmpty() && lane.followers.element().records() <= lane.taken) {
            entry.followers.add(lane.followers.remove().action());
        }
    }

    private void propose(Entry entry) {
        int size = 0;
        // One record that needs the disk forced has it forced for all.
        boolean async = true;
        for (int i = 0; i < chosen.size(); i++) {
            size += MAX_LENGTH_BYTES + chosen.get(i).length;
            async = async && entry.waiters.get(i).async();
        }
        long time = logTime();
        lastTime = time + entry.waiters.size();
        entry.proposedAt = lastProposedAt;
        entry.depth = ++inFlight;
        entry.flags = flags;
        // Raft needs an entry in one array.
        if (log instanceof SoloLog solo && size > MIN_PARTS_BYTES && size / chosen.size() >= LARGE_RECORD_BYTES) {
            entry.records = List.copyOf(chosen);
            chosen.clear();
            solo.proposeParts(time, parts(entry), entry, async);
            return;
        }
        ByteWriter bytes = new ByteWriter(size + ReplicatedLog.SPARE_BYTES);
        for (byte[] record : chosen) {
            head(bytes, record, flags).raw(record, 1, record.length - 1);
        }
        chosen.clear();
        log.propose(time, bytes.array(), bytes.length(), entry, async);
    }

    private static ByteWriter head(ByteWriter out, byte[] record, int flags) {
        return out.varint(record.length).u8(record[0] | flags);
    }

    private static ByteBuffer[] parts(Entry entry) {
        ByteBuffer[] parts = new ByteBuffer[2 * entry.records.size()];
        ByteWriter heads = new ByteWriter((MAX_LENGTH_BYTES + 1) * entry.records.size());
        int next = 0;
        for (byte[] record : entry.records) {
            int start = heads.length();
            head(heads, record, entry.flags);
            parts[next++] = ByteBuffer.wrap(heads.array(), start, heads.length() - start);
            parts[next++] = ByteBuffer.wrap(record, 1, record.length - 1);
        }
        return parts;
    }

    /** Measures the round trip of an entry of ours that was applied. */
    void applied(Entry entry) {
        if (!(log instanceof SoloLog)) {
            window.answered(entry.depth, loop.steady() - entry.proposedAt);
        }
    }

    /** An entry of ours has its outcome; what waited for it is added to {@code released}. */
    void settled(Entry entry, Collection<Runnable> released) {
        inFlight--;
        released.addAll(entry.followers);
        for (Lane lane : entry.lanes) {
            if (lane.last == entry) {
                lane.last = null;
                dropIfIdle(lane);
            }
        }
    }

    private void dropIfIdle(Lane lane) {
        if (lane.last == null && lane.records.isEmpty()) {
            lanes.remove(lane.account, lane);
        }
    }

    /** Entries from elsewhere carry later times; ours must not fall behind. */
    void sawTime(long time) {
        lastTime = Math.max(lastTime, time);
    }

    /** The time that the next entry would get. */
    long logTime() {
        return ReplicatedLog.entryTime(lastTime, loop.now());
    }

    /** Drops everything that was not proposed, and tells those who wait. */
    void abandon(Throwable cause) {
        Entry dropped = new Entry(waitingRecords);
        for (Lane lane : round) {
            dropped.waiters.addAll(lane.waiters);
            lane.followers.forEach(follower -> dropped.followers.add(follower.action()));
            lane.records.clear();
            lane.waiters.clear();
            lane.followers.clear();
            dropIfIdle(lane);
        }
        round.clear();
        window.reset();
        waitingRecords = 0;
        waitingBytes = 0;
        dropped.notProposed(cause);
        dropped.followers.forEach(Runnable::run);
    }
}
