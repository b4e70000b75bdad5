package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.state.header.Headers;

/**
 * What an origin adds to the heartbeat of a mirror that has confirmed all of its removals. While the last thing that a mirror
 * heard is such a heartbeat, it need not ask.
 *
 * @param feed the mirror's feed in {@link RemovalFeeds}
 * @param schedules the digest of the origin's schedules
 */
record QuietOrigin(long feed, long schedules) {
    private static final String FEED = "Penstock-Removals";
    private static final String SCHEDULES = "Penstock-Schedules";

    /** Null for any other heartbeat. */
    static QuietOrigin read(byte[] heartbeat) {
        String feed = Headers.value(heartbeat, FEED);
        try {
            return feed == null
                    ? null
                    : new QuietOrigin(Long.parseLong(feed), Long.parseLong(Headers.value(heartbeat, SCHEDULES)));
        } catch (NumberFormatException _) {
            return null;
        }
    }

    String lines() {
        return FEED + ": " + feed + "\r\n" + SCHEDULES + ": " + schedules + "\r\n";
    }
}
