package io.penstock.broker.hold;

import io.penstock.broker.internal.HoldMark;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeSet;

/** The messages that one worker holds, and the acks that are due for them. It reads no clock and is not thread-safe. */
public final class HoldTable {
    /** The heap of an entry with its mark, its strings and its nodes in the collections. */
    private static final int ENTRY_BYTES = 320;

    private static final long MIN_INTERVAL_NANOS = 100_000_000L;

    /** With three progress acks in each wait, one may be lost. */
    private static final int ACKS_PER_WAIT = 3;

    private static final byte[] PROGRESS = "+WPI".getBytes(StandardCharsets.US_ASCII);

    /** @param returns whether it gives the message back; otherwise it reports progress */
    public record Ack(HoldMark mark, boolean returns, boolean begun, long ageNanos) {
        public String subject() {
            return mark.ackSubject();
        }

        public byte[] body() {
            return returns ? mark.nak(begun) : mark.progress(ageNanos);
        }
    }

    /** @param since the delivery, or the worker's own last progress ack */
    private record Entry(HoldMark mark, String sid, long since, long due) {
        static Entry of(HoldMark mark, String sid, long since, long now) {
            long interval = Math.max(MIN_INTERVAL_NANOS, mark.waitNanos() / ACKS_PER_WAIT);
            return new Entry(mark, sid, since, now + Math.min(interval, since + mark.boundNanos() - now));
        }

        String subject() {
            return mark.ackSubject();
        }
    }

    /** The entries of one subscription. */
    private static final class Batch {
        int size;
        boolean firstReturned;
    }

    private final TreeSet<Entry> byDue =
            new TreeSet<>(Comparator.comparingLong(Entry::due).thenComparing(Entry::subject));

    /** In the order of delivery. */
    private SequencedMap<String, Entry> bySubject = new LinkedHashMap<>();

    private Map<String, Batch> bySid = new HashMap<>();

    /** The most entries that {@link #bySubject} has had. */
    private int peak;

    private long bytes;
    private boolean abandoned;

    static boolean isProgress(byte[] body) {
        return Arrays.equals(body, PROGRESS);
    }

    static long cost(String sid, HoldMark mark) {
        return (long) ENTRY_BYTES + sid.length() + mark.ackSubject().length();
    }

    public void add(String sid, HoldMark mark, long now) {
        remove(mark.ackSubject());
        put(Entry.of(mark, sid, now, now));
        bySid.computeIfAbsent(sid, _ -> new Batch()).size++;
        bytes += cost(sid, mark);
        peak = Math.max(peak, size());
    }

    /** Restarts a message's bound, because the worker itself has reported progress. */
    public void renew(String subject, long now) {
        Entry entry = bySubject.get(subject);
        if (entry != null) {
            put(Entry.of(entry.mark, entry.sid, now, now));
        }
    }

    private void put(Entry entry) {
        Entry before = bySubject.put(entry.subject(), entry);
        if (before != null) {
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
        bytes -= cost(entry.sid, entry.mark);
        if (--bySid.get(entry.sid).size == 0) {
            bySid.remove(entry.sid);
        }
        if (size() < peak / 64) {
            // A hash map never shrinks its array.
            bySubject = new LinkedHashMap<>(bySubject);
            bySid = new HashMap<>(bySid);
            peak = size();
        }
    }

    boolean holdsFor(String sid) {
        return bySid.containsKey(sid);
    }

    /** Makes every message due for its return, because the worker is gone. */
    public void abandon() {
        abandoned = true;
    }

    /** Takes the acks that are due. A returned message leaves the table. */
    public List<Ack> takeDue(long now, int most) {
        List<Ack> acks = new ArrayList<>();
        while (acks.size() < most && nextDue(now) <= now) {
            Entry entry = abandoned ? bySubject.firstEntry().getValue() : byDue.first();
            long age = now - entry.since;
            boolean returns = abandoned || age >= entry.mark.boundNanos();
            Batch batch = bySid.get(entry.sid);
            acks.add(new Ack(entry.mark, returns, !batch.firstReturned, age));
            batch.firstReturned = abandoned;
            if (returns) {
                remove(entry.subject());
            } else {
                put(Entry.of(entry.mark, entry.sid, entry.since, now));
            }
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
