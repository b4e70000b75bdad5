package io.penstock.storage.archive;

import io.penstock.storage.ArchivedObject;
import io.penstock.storage.ArchivedRanges;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Keeps several requests in flight ahead of sequential readers. A reader's window grows with what it has read, and starts
 * small again after a cache miss, so windows shrink when readers compete for the cache. Thread-safe.
 */
final class ReadAhead {
    private static final int MAX_REQUESTS = 32;
    private static final long MAX_WINDOW_BYTES = 32 << 20;
    private static final long FIRST_WINDOW_BYTES = 1 << 20;
    private static final int REQUESTS_PER_WINDOW = 6;

    /** A filtered reader still counts as sequential if it skips fewer frames than this. */
    private static final int NEARBY_FRAMES = 4;

    /** A frame's distance in bytes from the start of a scan. */
    record Mark(Scan scan, long position) {}

    /** One reader's pass. Only the holder of {@code planning} changes {@code nextSequence} and {@code requested}. */
    static final class Scan {
        private final String account;
        private final Semaphore planning = new Semaphore(1);
        private long nextSequence;
        private long requested;
        private volatile long consumed;

        private Scan(String account, long nextSequence) {
            this.account = account;
            this.nextSequence = nextSequence;
        }
    }

    private final FrameFetcher fetcher;
    private final FrameCache cache;
    private final Executor executor;
    private final Semaphore requests = new Semaphore(MAX_REQUESTS);

    /** @param executor null turns read-ahead off */
    ReadAhead(FrameFetcher fetcher, Executor executor) {
        this.fetcher = fetcher;
        this.cache = fetcher.cache();
        this.executor = executor;
    }

    /** Starts a scan after a missed frame if the read looks sequential. */
    void missed(String account, ArchivedRanges ranges, FrameTable table, int frame, long sequence) {
        long nearby = table.first(Math.max(0, frame - NEARBY_FRAMES));
        if (executor != null
                && (sequence == table.object.first() || cache.hasFrameIn(table.object, nearby, table.first(frame)))) {
            advance(new Scan(account, table.last(frame) + 1), ranges);
        }
    }

    /** Moves the window when a reader first uses a frame. Never blocks. */
    void reached(FrameCache.Entry entry, ArchivedRanges ranges) {
        Mark mark = entry.mark;
        if (mark != null) {
            entry.mark = null;
            mark.scan().consumed = mark.position();
            advance(mark.scan(), ranges);
        }
    }

    private long window(Scan scan) {
        return Math.min(FIRST_WINDOW_BYTES + 2 * scan.consumed, Math.min(MAX_WINDOW_BYTES, cache.budget * 2 / 5));
    }

    private long requestBytes(Scan scan) {
        return Math.max(2L * ObjectFormat.FRAME_BYTES, window(scan) / REQUESTS_PER_WINDOW);
    }

    private void advance(Scan scan, ArchivedRanges ranges) {
        if (!scan.planning.tryAcquire()) {
            return;
        }
        boolean due = scan.requested - scan.consumed + requestBytes(scan) <= window(scan);
        ArchivedObject object = due ? ranges.objectOf(scan.nextSequence) : null;
        if (object == null || !requests.tryAcquire()) {
            scan.planning.release();
            return;
        }
        executor.execute(() -> {
            try {
                request(scan, ranges, object);
            } catch (IOException e) {
                // The scan ends. Its reader repeats the request and reports the failure.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                requests.release();
            }
        });
    }

    private void request(Scan scan, ArchivedRanges ranges, ArchivedObject object)
            throws IOException, InterruptedException {
        FrameTable table = fetcher.table(scan.account, object);
        if (table == null) {
            return;
        }
        List<FrameCache.Entry> reserved = new ArrayList<>();
        long before = scan.requested;
        int first = reserve(scan, table, reserved);
        boolean progressed = scan.requested > before;
        scan.planning.release();
        if (progressed) {
            advance(scan, ranges);
        }
        if (!reserved.isEmpty()) {
            fetcher.frames(table, first, reserved);
        }
        // Without the next object's table, the scan could send no request for a round trip when it gets there.
        ArchivedObject next = first == 0 && before > 0 ? ranges.objectOf(object.last() + 1) : null;
        if (next != null) {
            var _ = fetcher.table(scan.account, next);
        }
    }

    /** Marks the scan's next frames, reserves consecutive ones that are missing, and returns the first of those. */
    private int reserve(Scan scan, FrameTable table, List<FrameCache.Entry> reserved) {
        long end = scan.requested + requestBytes(scan);
        int first = table.frameOf(scan.nextSequence);
        for (int frame = first; frame < table.frames() && scan.requested < end; frame++) {
            FrameCache.Entry wanted = FrameCache.Entry.ofFrame(scan.account, table, frame);
            FrameCache.Entry entry = cache.tryAcquire(wanted);
            if (wanted.equals(entry)) {
                reserved.add(entry);
            } else if (entry != null && reserved.isEmpty()) {
                first++;
            } else {
                break;
            }
            // A small frame counts as a full one, which bounds the requests for small objects.
            scan.requested += Math.max(ObjectFormat.FRAME_BYTES, table.heapBytes(frame));
            scan.nextSequence = table.last(frame) + 1;
            entry.mark = new Mark(scan, scan.requested);
        }
        return first;
    }
}
