package io.penstock.jetstream.state.cut;

import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StreamStore;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;

/**
 * The {@link Removal}s that one standby or mirror has not confirmed. A scan of the store finds those from before the log began. It
 * is not replicated. Owned by the loop.
 */
public final class RemovalLog {
    /** Beyond this, not counting the scan's entries, the log gives up and a new one must scan again. */
    public static final int MAX_BYTES = 4 << 20;

    private static final int SCANNED_PER_SLICE = 16_384;

    /** A lookup in the store costs as much as passing so many sequences. */
    private static final int LOOKUP_COST = 16;

    private static final int RANGE_BYTES = 72;
    private static final int MIRROR_BYTES = 360;

    /** Which removals a log has. */
    public enum Content {
        /** The reader has stopped for good, so nothing waits for it. */
        NONE,
        ERASURES,
        ALL,
        /** All, but the gaps that a removal by subject has left stand for it. The reader's subjects are other ones. */
        ALL_BY_SEQUENCE
    }

    private final Content content;
    private final boolean forMirror;
    private final Erasures erasures;

    /** The ends of the ranges that the scan leaves out, by their beginnings. */
    private final NavigableMap<Long, Long> unproven;

    private long scanned;
    private long scanEnd;

    /** The range that the next scan covers. It ends at 0 while none is due. */
    private long rescanFrom = Long.MAX_VALUE;

    private long rescanTo;
    private ByteWriter entries = new ByteWriter(16);
    private int scanBytes;
    private boolean overflown;

    /** The standby has no message above this sequence. */
    private long horizon;

    /** Adjacent removals of one cause are joined here before they are written. Null for none. */
    private Removal.Cause runCause;

    private long runFrom;
    private long runTo;

    /** The stream had made so many erasures when the log handed out all of its {@link #offeredBytes}. */
    private long offeredErasures;

    private int offeredBytes;
    private long confirmedErasures;

    /** How many erasures each of the standby's own mirrors has confirmed to it. */
    private Map<String, Long> ofMirrors = Map.of();

    /** A standby's log. */
    RemovalLog(long horizon, Erasures erasures) {
        this.horizon = horizon;
        this.scanEnd = horizon;
        this.content = Content.ALL;
        this.erasures = erasures;
        this.forMirror = false;
        this.unproven = Collections.emptyNavigableMap();
    }

    /** A mirror's log. */
    RemovalLog(Content content, long last, NavigableMap<Long, Long> unproven, Erasures erasures) {
        boolean scans = content != Content.NONE && content != Content.ERASURES;
        this.horizon = content == Content.NONE ? 0 : Long.MAX_VALUE;
        this.scanEnd = scans ? last : 0;
        this.content = content;
        this.erasures = erasures;
        this.forMirror = true;
        this.unproven = scans ? unproven : Collections.emptyNavigableMap();
    }

    /** Notes a purge without a filter, which only a standby takes for the work of limits. */
    void purged(long from, long to) {
        add(forMirror ? Removal.Cause.DELETED : Removal.Cause.DISCARDED, from, to, SubjectFilter.ALL);
    }

    /** A mirror may have the only copy of a damaged message, so its log gives up, and the next leaves the message out. */
    void beforeLoss() {
        overflown |= forMirror;
    }

    void add(Removal.Cause cause, long from, long to, SubjectFilter filter) {
        long end = Math.min(to, horizon);
        overflown |= entries.length() - scanBytes > MAX_BYTES;
        if (from > end || overflown || (content == Content.ERASURES && cause != Removal.Cause.ERASED)) {
            return;
        }
        if (content == Content.ALL_BY_SEQUENCE && !filter.isAll()) {
            rescanFrom = Math.min(rescanFrom, from);
            rescanTo = Math.max(rescanTo, end);
            return;
        }
        if (filter.isAll() && cause == runCause && from == runTo + 1) {
            runTo = end;
            return;
        }
        endRun();
        if (filter.isAll()) {
            runCause = cause;
            runFrom = from;
            runTo = end;
        } else {
            Removal.write(entries, cause, from, end, filter);
        }
    }

    private void endRun() {
        if (runCause != null) {
            Removal.write(entries, runCause, runFrom, runTo, SubjectFilter.ALL);
            runCause = null;
        }
    }

    /** Scans one slice of the store; returns whether more is left. */
    public boolean scan(StreamStore store) {
        endRun();
        if (scanned >= scanEnd && rescanTo > 0) {
            scanned = Math.max(0, rescanFrom - 1);
            scanEnd = rescanTo;
            rescanFrom = Long.MAX_VALUE;
            rescanTo = 0;
        }
        int before = entries.length();
        for (long left = SCANNED_PER_SLICE; left > 0 && scanned < scanEnd; left -= LOOKUP_COST) {
            long from = scanned + 1;
            long held = store.nextSequence(SubjectFilter.ALL, from, scanEnd);
            if (held == from) {
                scanned = Math.min(scanEnd, from + left);
                store.deleted(from, scanned, missing -> {
                    scanned = missing - 1;
                    return false;
                });
                left -= scanned - from;
            } else {
                scanned = held == 0 ? scanEnd : held - 1;
                writeGap(from, scanned);
            }
        }
        scanBytes += entries.length() - before;
        return mustScan();
    }

    public boolean mustScan() {
        return scanned < scanEnd || rescanTo > 0;
    }

    private void writeGap(long first, long last) {
        long from = first;
        for (var range = unproven.floorEntry(first) == null ? unproven.firstEntry() : unproven.floorEntry(first);
                range != null && range.getKey() <= last;
                range = unproven.higherEntry(range.getKey())) {
            if (range.getKey() > from) {
                Removal.write(entries, Removal.Cause.DISCARDED, from, range.getKey() - 1, SubjectFilter.ALL);
            }
            from = Math.max(from, range.getValue() + 1);
        }
        if (from <= last) {
            Removal.write(entries, Removal.Cause.DISCARDED, from, last, SubjectFilter.ALL);
        }
    }

    /** Returns the entries for a cut that ends at this sequence. They stay until {@link #confirm}. */
    public byte[] cutAt(long last) {
        assert scanned == scanEnd && !overflown;
        horizon = last;
        endRun();
        offeredAll();
        return entries.toBytes();
    }

    private void offeredAll() {
        offeredErasures = erasures.count();
        offeredBytes = entries.length();
    }

    /** Returns the first entries, up to the one that passes this size. They stay until {@link #confirm}. */
    public byte[] page(int bytes) {
        endRun();
        ByteReader in = new ByteReader(entries.array(), 0, entries.length());
        while (in.hasMore() && in.position() < bytes) {
            var _ = Removal.read(in);
        }
        if (!in.hasMore() && !overflown) {
            offeredAll();
        }
        return Arrays.copyOf(entries.array(), in.position());
    }

    public int length() {
        return entries.length();
    }

    /** Drops as many bytes as {@link #cutAt} or {@link #page} returned. */
    public void confirm(int bytes) {
        entries = new ByteWriter(16).raw(entries.array(), bytes, entries.length() - bytes);
        scanBytes = 0;
        offeredBytes = Math.max(0, offeredBytes - bytes);
        confirmedErasures = offeredBytes == 0 ? offeredErasures : confirmedErasures;
    }

    long confirmedErasures() {
        return hasStopped() ? erasures.count() : confirmedErasures;
    }

    boolean hasStopped() {
        return content == Content.NONE;
    }

    /** Notes a standby's report of the erasures that its mirrors have confirmed. */
    public void confirmForMirrors(Map<String, Long> byName) {
        ofMirrors = byName;
    }

    long confirmedErasuresOf(String mirror) {
        return ofMirrors.getOrDefault(mirror, 0L);
    }

    public boolean isEmpty() {
        return entries.length() == 0 && runCause == null;
    }

    /** Whether it has missed removals. */
    public boolean overflown() {
        return overflown;
    }

    public long memoryBytes() {
        return entries.array().length + (long) RANGE_BYTES * unproven.size() + (long) MIRROR_BYTES * ofMirrors.size();
    }
}
