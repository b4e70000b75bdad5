package io.penstock.jetstream.failover.standby;

import io.penstock.consensus.SendWindow;
import io.penstock.jetstream.failover.wire.CutPage;

/** Fits the size of a cut's pages, their number in flight and the time allowed for one, to the link. Pure. */
final class PageSize {
    private static final long AIM_NANOS = 1_000_000_000L;
    private static final long MIN_TIMEOUT_NANOS = 3_000_000_000L;
    private static final long MAX_TIMEOUT_NANOS = 96_000_000_000L;

    private final SendWindow window = new SendWindow(1, (long) CutPage.MAX_PAGES * CutPage.MAX_BYTES);
    private int pages = 1;
    private int bytes = CutPage.MIN_BYTES;
    private long timeoutNanos = MIN_TIMEOUT_NANOS;

    int bytes() {
        return bytes;
    }

    /** How many pages to ask for at once. */
    int pages() {
        return pages;
    }

    /** Measures a finished request. The number of pages grows only once a page has reached its maximum size. */
    void answered(CutPage last, long totalBytes, long nanos) {
        window.answered(totalBytes, nanos);
        boolean full = last.bytes() >= CutPage.MAX_BYTES || last.count() == CutPage.MAX_MESSAGES;
        pages = full ? Math.clamp(Math.ceilDiv(window.size(), last.bytes()), 1, CutPage.MAX_PAGES) : 1;
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    void arrived(int length, long nanos) {
        if (nanos > AIM_NANOS) {
            bytes = Math.max(CutPage.MIN_BYTES, bytes / 2);
        } else if (length >= bytes && nanos < AIM_NANOS / 2) {
            bytes = Math.min(CutPage.MAX_BYTES, bytes * 2);
        }
        timeoutNanos =
                Math.clamp(Math.max(4 * nanos, timeoutNanos - timeoutNanos / 16), MIN_TIMEOUT_NANOS, MAX_TIMEOUT_NANOS);
    }

    /** A page has at least one message, which may take longer than was allowed. */
    void timedOut() {
        shrink();
        timeoutNanos = Math.min(MAX_TIMEOUT_NANOS, 2 * timeoutNanos);
    }

    void shrink() {
        pages = 1;
        bytes = CutPage.MIN_BYTES;
    }
}
