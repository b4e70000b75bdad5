package io.penstock.broker.hold;

import io.penstock.broker.internal.HoldAck.Stage;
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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The messages that one worker holds, and the acks that are due for them. It reads no clock and is not thread-safe. */
public final class HoldTable {
    /** The heap of an entry with its mark, its strings and its nodes in the collections. */
    private static final int ENTRY_BYTES = 384;

    private static final long MIN_INTERVAL_NANOS = 100_000_000L;

    /** With three progress acks in each wait, one may be lost. */
    private static final int ACKS_PER_WAIT = 3;

    /** Two more progress acks go out at this interval before the bound, so that the node learns of a raised hold. */
    private static final long LAST_ACKS_NANOS = 250_000_000L;

    private static final byte[] PROGRESS = "+WPI".getBytes(StandardCharsets.US_ASCII);

    /** The numbers at the end of an ack subject. The group is the stream sequence. */
    private static final Pattern ACK_NUMBERS = Pattern.compile("\\.\\d+(\\.\\d+)(?:\\.\\d+){3}$");

    /** @param returns whether it gives the message back; otherwise it reports progress */
    public record Ack(HoldMark mark, boolean returns, boolean begun, long ageNanos) {
        public String subject() {
            return mark.ackSubject();
        }

        public byte[] body() {
            return returns ? mark.nak(begun ? Stage.BEGUN : Stage.PREFETCHED) : mark.progress(ageNanos);
        }
    }

    /**
     * @param number rises with each delivery
     * @param since the delivery, or the worker's own last progress ack
     * @param returned whether its time is up. It stays for a while, because the worker probably hangs in it
     */
    private record Entry(HoldMark mark, String sid, long number, long since, long due, boolean returned) {
        static Entry of(HoldMark mark, String sid, long number, long since, long now) {
            long interval = Math.max(MIN_INTERVAL_NANOS, mark.waitNanos() / ACKS_PER_WAIT);
            long left = since + mark.boundNanos() - now;
            long early =
                    left > 2 * LAST_ACKS_NANOS ? 2 * LAST_ACKS_NANOS : left > LAST_ACKS_NANOS ? LAST_ACKS_NANOS : 0;
            return new Entry(mark, sid, number, since, now + Math.min(interval, left - early), false);
        }

        Entry hungAt(long now) {
            return new Entry(mark, sid, number, since, now + 2 * mark.boundNanos(), true);
        }

        /** The same for all deliveries of a message. */
        String job() {
            return ACK_NUMBERS.matcher(subject()).replaceFirst("$1");
        }

        String subject() {
            return mark.ackSubject();
        }
    }

    /** The entries of one subscription. */
    private static final class Batch {
        /** By number, the entries that no answer has overtaken. The worker is at the first. */
        final TreeMap<Long, Entry> line = new TreeMap<>();

        int size;

        /** The ack subject of the newest delivery. */
        String last;

        boolean hasBegun(Entry entry) {
            return !line.containsKey(entry.number)
                    || line.firstEntry().getValue().job().equals(entry.job());
        }
    }

    private final TreeSet<Entry> byDue =
            new TreeSet<>(Comparator.comparingLong(Entry::due).thenComparing(Entry::subject));

    /** In the order of delivery. */
    private SequencedMap<String, Entry> bySubject = new LinkedHashMap<>();

    private Map<String, Batch> bySid = new HashMap<>();

    /** The most entries that {@link #bySubject} has had. */
    private int peak;

    private long deliveries;
    private long bytes;
    private boolean abandoned;

    static boolean isProgress(byte[] body) {
        return Arrays.equals(body, PROGRESS);
    }

    static long cost(String sid, HoldMark mark) {
        return (long) ENTRY_BYTES + sid.length() + mark.ackSubject().length();
    }

    public void add(String sid, HoldMark mark, long now) {
        forget(mark.ackSubject());
        Batch batch = bySid.computeIfAbsent(sid, _ -> new Batch());
        Entry entry = Entry.of(mark, sid, ++deliveries, now, now);
        batch.size++;
        batch.last = mark.ackSubject();
        batch.line.put(entry.number, entry);
        put(entry);
        Entry first = batch.line.firstEntry().getValue();
        if (first.returned && !abandoned) {
            put(first.hungAt(now));
        }
        bytes += cost(sid, mark);
        peak = Math.max(peak, size());
    }

    /** Restarts a message's bound, because the worker itself has reported progress. */
    public void renew(String subject, long now) {
        Entry entry = bySubject.get(subject);
        if (entry != null && !entry.returned) {
            reached(entry);
            put(Entry.of(entry.mark, entry.sid, entry.number, now, now));
        }
    }

    /** Gives a message a higher bound, unless it was returned already. Its next ack stays due when it was. */
    void raise(String subject, long boundNanos) {
        Entry entry = bySubject.get(subject);
        if (entry != null && !entry.returned && boundNanos > entry.mark.boundNanos()) {
            put(new Entry(entry.mark.withBound(boundNanos), entry.sid, entry.number, entry.since, entry.due, false));
        }
    }

    private void put(Entry entry) {
        Entry before = bySubject.put(entry.subject(), entry);
        if (before != null) {
            byDue.remove(before);
        }
        byDue.add(entry);
        bySid.get(entry.sid).line.replace(entry.number, entry);
    }

    private void reached(Entry entry) {
        bySid.get(entry.sid).line.headMap(entry.number).clear();
    }

    /** Removes a message that the worker has answered. */
    public void remove(String subject) {
        Entry entry = bySubject.get(subject);
        if (entry != null) {
            reached(entry);
            forget(subject);
        }
    }

    private void forget(String subject) {
        Entry entry = bySubject.remove(subject);
        if (entry == null) {
            return;
        }
        byDue.remove(entry);
        bytes -= cost(entry.sid, entry.mark);
        Batch batch = bySid.get(entry.sid);
        if (!abandoned) {
            // The line of a worker that is gone stays as the worker left it.
            batch.line.remove(entry.number);
        }
        if (--batch.size == 0) {
            bySid.remove(entry.sid);
        }
        if (size() < peak / 64) {
            // A hash map never shrinks its array.
            bySubject = new LinkedHashMap<>(bySubject);
            bySid = new HashMap<>(bySid);
            peak = size();
        }
    }

    String lastDelivery(String sid) {
        Batch batch = bySid.get(sid);
        return batch == null ? null : batch.last;
    }

    /** Makes every message due for its return, because the worker is gone. */
    public void abandon() {
        abandoned = true;
    }

    /** Takes the acks that are due. */
    public List<Ack> takeDue(long now, int most) {
        List<Ack> acks = new ArrayList<>();
        for (int i = 0; i < most && nextDue(now) <= now; i++) {
            Entry entry = abandoned ? bySubject.firstEntry().getValue() : byDue.first();
            long age = now - entry.since;
            boolean returns = abandoned || age >= entry.mark.boundNanos();
            Batch batch = bySid.get(entry.sid);
            if (!entry.returned) {
                acks.add(new Ack(entry.mark, returns, returns && batch.hasBegun(entry), age));
            }
            if (!returns) {
                put(Entry.of(entry.mark, entry.sid, entry.number, entry.since, now));
            } else if (!abandoned
                    && !entry.returned
                    && !batch.line.isEmpty()
                    && batch.line.firstKey() == entry.number) {
                put(entry.hungAt(now));
            } else {
                forget(entry.subject());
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
