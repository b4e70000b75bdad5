package io.penstock.broker.hold;

import io.penstock.broker.internal.HoldMark;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** The messages that one worker holds, and the acks that are due for them. It reads no clock and is not thread-safe. */
public final class HoldTable {
    /** The heap of an entry with its string and its nodes in both collections. */
    private static final int ENTRY_BYTES = 176;

    private static final int MAX_SEARCHED_ENTRIES = 2_000;
    private static final long MIN_INTERVAL_NANOS = 100_000_000L;

    /** With three progress acks in each wait, one may be lost. */
    private static final int ACKS_PER_WAIT = 3;

    private static final byte[] PROGRESS = "+WPI".getBytes(StandardCharsets.US_ASCII);

    /** @param returns whether it gives the message back; otherwise it reports progress */
    public record Ack(String subject, boolean returns) {
        public byte[] body() {
            return returns ? HoldMark.nak() : PROGRESS.clone();
        }
    }

    private record Entry(String subject, long interval, long bound, long end, long due) {
        Entry next(long now, long until) {
            return new Entry(subject, interval, bound, until, now + Math.min(interval, until - now));
        }
    }

    private final TreeSet<Entry> byDue =
            new TreeSet<>(Comparator.comparingLong(Entry::due).thenComparing(Entry::subject));
    private Map<String, Entry> bySubject = new HashMap<>();

    /** The most entries that {@link #bySubject} has had. */
    private int peak;

    private long bytes;
    private boolean abandoned;

    static boolean isProgress(byte[] body) {
        return Arrays.equals(body, PROGRESS);
    }

    static long cost(String subject) {
        return (long) ENTRY_BYTES + subject.length();
    }

    public void add(HoldMark mark, long now) {
        long interval = Math.max(MIN_INTERVAL_NANOS, mark.waitNanos() / ACKS_PER_WAIT);
        long bound = mark.boundNanos();
        put(new Entry(mark.ackSubject(), interval, bound, now + bound, now + Math.min(interval, bound)));
    }

    /** Restarts a message's bound, because the worker itself has reported progress. */
    public void renew(String subject, long now) {
        Entry entry = bySubject.get(subject);
        if (entry != null) {
            put(entry.next(now, now + entry.bound));
        }
    }

    private void put(Entry entry) {
        Entry before = bySubject.put(entry.subject, entry);
        if (before == null) {
            bytes += cost(entry.subject);
            peak = Math.max(peak, size());
        } else {
            byDue.remove(before);
        }
        byDue.add(entry);
    }

    public void remove(String subject) {
        Entry entry = bySubject.remove(subject);
        if (entry == null) {
            return;
        }
        byDue.remove(entry);
        bytes -= cost(subject);
        if (size() < peak / 64) {
            // A hash map never shrinks its array.
            bySubject = new HashMap<>(bySubject);
            peak = size();
        }
    }

    /** Whether it has a message of {@code stream.consumer}. A table that is too large to search is assumed to. */
    boolean mayHold(String consumer) {
        String tokens = "." + consumer + ".";
        return size() > MAX_SEARCHED_ENTRIES || bySubject.keySet().stream().anyMatch(ack -> ack.contains(tokens));
    }

    /** Makes every message due for its return, because the worker is gone. */
    public void abandon() {
        abandoned = true;
    }

    /** Takes the acks that are due. A returned message leaves the table. */
    public List<Ack> takeDue(long now, int most) {
        List<Ack> acks = new ArrayList<>();
        while (acks.size() < most && nextDue(now) <= now) {
            Entry entry = byDue.first();
            boolean returns = abandoned || entry.end <= now;
            if (returns) {
                remove(entry.subject);
            } else {
                put(entry.next(now, entry.end));
            }
            acks.add(new Ack(entry.subject, returns));
        }
        return acks;
    }

    /** Returns {@link Long#MAX_VALUE} for an empty table. */
    long nextDue(long now) {
        if (byDue.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return abandoned ? now : byDue.first().due;
    }

    int size() {
        return bySubject.size();
    }

    long bytes() {
        return bytes;
    }
}
