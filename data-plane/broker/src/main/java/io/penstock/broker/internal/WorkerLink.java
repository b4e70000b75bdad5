package io.penstock.broker.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * The client's connection or the leaf link that a consumer's deliveries go to. A consumer's leader sends a {@link #PROBE} behind
 * its deliveries, and that connection's node answers once its output is short again. The peer sees neither. A pull request names
 * its link in a header.
 *
 * @param id the same for all requests of the connection, or {@link #SUBSCRIBERS}
 * @param window the bytes that a leader may send beyond its last answered probe
 */
public record WorkerLink(long id, int window) {
    public static final String HEADER = "Penstock-Link";

    /** The id that stands for whoever subscribes to just the deliver subject of a push consumer. */
    public static final long SUBSCRIBERS = 0;

    /** A push consumer begins with a small window, because many may deliver to one connection. */
    public static final WorkerLink PUSH = new WorkerLink(SUBSCRIBERS, 256 << 10);

    /** The headers of a probe. Its reply subject is {@code $JS.FC.<stream>.<consumer>.link-<id>-<mark>}. */
    public static final String PROBE = "NATS/1.0 100 Link Probe\r\n\r\n";

    public static final String ANSWER_PREFIX = "$JS.FC.";

    /** Fills a link of 1 Gbit/s with a round trip of 25 ms. */
    static final int MAX_WINDOW = 4 << 20;

    private static final int MIN_WINDOW = 16 << 10;

    /** @param maxPending the output at which the connection is closed; several leaders may deliver to it */
    public static WorkerLink of(long id, long maxPending) {
        return new WorkerLink(id, Math.clamp(maxPending / 16, MIN_WINDOW, MAX_WINDOW));
    }

    /** Returns null for null, and for any other text that is no link. */
    public static WorkerLink parse(String text) {
        int blank = text == null ? -1 : text.indexOf(' ');
        try {
            return blank < 0
                    ? null
                    : new WorkerLink(
                            Long.parseUnsignedLong(text, 0, blank, 16),
                            Math.clamp(Long.parseLong(text, blank + 1, text.length(), 10), MIN_WINDOW, MAX_WINDOW));
        } catch (NumberFormatException _) {
            return null;
        }
    }

    /** The part of the window that each of so many consumers gets. */
    public WorkerLink dividedBy(int consumers) {
        return new WorkerLink(id, Math.max(MIN_WINDOW, window / consumers));
    }

    public String text() {
        return Long.toHexString(id) + " " + window;
    }

    public static byte[] probe() {
        return PROBE.getBytes(US_ASCII);
    }
}
