package io.penstock.jetstream.group;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.jetstream.state.ByteWriter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.storage.StorageException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers records into log entries. There is no timer: while an entry is on its way, the next one fills, so that batches
 * grow with the load and a lone record waits for nothing. Owned by the loop.
 */
public final class Batcher {
    private static final Logger LOG = LoggerFactory.getLogger(Batcher.class);
    private static final int FULL_BYTES = 256 << 10;
    private static final int FULL_RECORDS = 1_000;
    private static final int FULL_ENTRIES_IN_FLIGHT = 4;
    private static final int FIRST_CAPACITY = 4 << 10;

    /** An entry and those who wait for its records, by position. */
    public static final class Entry {
        private final ByteWriter bytes;
        private final List<Waiter> waiters = new ArrayList<>();
        private final List<Runnable> followers = new ArrayList<>();

        /** Whether none of its records needs the disk forced: one that does has it forced for all. */
        private boolean async = true;

        private Entry(int capacity) {
            bytes = new ByteWriter(capacity);
        }

        /** Tells who waits for a record what came of it. */
        public void answer(int position, Object result) {
            Waiter waiter = waiters.get(position);
            try {
                if (result == StreamSet.MOVING) {
                    waiter.moving();
                } else if (result == StreamSet.BEHIND) {
                    waiter.unknown(new StorageException("the stream is being mended here"));
                } else {
                    waiter.applied(result);
                }
            } catch (RuntimeException e) {
                LOG.error("answering a record failed", e);
            }
        }

        /** Tells all who wait that the entry may have been committed or not. */
        public void unknown(Throwable cause) {
            waiters.forEach(waiter -> waiter.unknown(cause));
        }

        /** Tells all who wait that the entry is not in the log and never will be. */
        public void notProposed(Throwable cause) {
            waiters.forEach(waiter -> waiter.notProposed(cause));
        }

        int length() {
            return bytes.length();
        }

        /** What waits for the outcome of this entry and of all before it. */
        public List<Runnable> followers() {
            return followers;
        }
    }

    private final GroupLoop loop;
    private final ReplicatedLog log;
    private final ArrayDeque<Entry> full = new ArrayDeque<>();
    private Entry current;

    /** The last entry proposed, null when none is on its way; its outcome comes after those of all before it. */
    private Entry last;

    private int capacity = FIRST_CAPACITY;
    private int inFlight;
    private long lastTime;

    public Batcher(GroupLoop loop, ReplicatedLog log) {
        this.loop = loop;
        this.log = log;
    }

    /** Adds a record that is already encoded: type, stream, body. */
    public void add(byte[] record, Waiter waiter) {
        Entry entry = open();
        entry.bytes.varint(record.length).raw(record, 0, record.length);
        added(entry, waiter);
    }

    /** Adds a record with this body. */
    public void add(RecordType type, long stream, byte[] body, Waiter waiter) {
        ByteWriter head = new ByteWriter(body.length + 12);
        head.u8(type.code());
        if (type != RecordType.STREAM_CREATE) {
            head.varint(stream);
        }
        head.raw(body, 0, body.length);
        Entry entry = open();
        entry.bytes.varint(head.length()).raw(head.array(), 0, head.length());
        added(entry, waiter);
    }

    private Entry open() {
        if (current == null) {
            current = new Entry(capacity);
        }
        return current;
    }

    private void added(Entry entry, Waiter waiter) {
        entry.waiters.add(waiter);
        entry.async = entry.async && waiter.async();
        if (entry.length() >= FULL_BYTES || entry.waiters.size() >= FULL_RECORDS) {
            full.add(entry);
            current = null;
        }
    }

    /** Runs this after everything added so far has its outcome; at once when nothing is on its way. */
    public void afterPending(Runnable action) {
        Entry newest = current != null ? current : full.isEmpty() ? last : full.getLast();
        if (idle()) {
            action.run();
        } else {
            newest.followers.add(action);
        }
    }

    public boolean isEmpty() {
        return current == null && full.isEmpty();
    }

    public boolean idle() {
        return inFlight == 0 && isEmpty();
    }

    /** Proposes what may go now. */
    public void pump() {
        while (!full.isEmpty() && inFlight < FULL_ENTRIES_IN_FLIGHT) {
            propose(full.remove());
        }
        if (current != null && inFlight == 0) {
            Entry entry = current;
            current = null;
            propose(entry);
        }
    }

    private void propose(Entry entry) {
        long time = Math.max(loop.now(), lastTime + 1);
        lastTime = time + entry.waiters.size();
        capacity = Math.max(FIRST_CAPACITY, Math.min(FULL_BYTES * 2, entry.length() * 2));
        inFlight++;
        last = entry;
        log.propose(time, entry.bytes.array(), entry.length(), entry, entry.async);
    }

    /** An entry of ours has its outcome. */
    public void settled() {
        if (--inFlight == 0) {
            last = null;
        }
    }

    /** Entries from elsewhere carry later times; ours must not fall behind. */
    public void sawTime(long time) {
        lastTime = Math.max(lastTime, time);
    }

    /** The time of the log, which never goes back: the wall clock's unless entries carry later ones. */
    public long logTime() {
        return Math.max(loop.now(), lastTime);
    }

    /** Drops everything that was not proposed, and tells those who wait. */
    public void abandon(Throwable cause) {
        List<Entry> dropped = new ArrayList<>(full);
        if (current != null) {
            dropped.add(current);
        }
        full.clear();
        current = null;
        dropped.forEach(entry -> entry.notProposed(cause));
        dropped.forEach(entry -> entry.followers.forEach(Runnable::run));
    }
}
