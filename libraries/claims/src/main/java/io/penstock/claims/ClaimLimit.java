package io.penstock.claims;

/** Reads a count or size limit of a token. */
public final class ClaimLimit {
    /** The only value that means no limit. */
    public static final long UNLIMITED = -1;

    private ClaimLimit() {}

    /** The limit to enforce: other negative numbers allow nothing, as on nats-server. */
    public static long of(long claimed) {
        return claimed < UNLIMITED ? 0 : claimed;
    }
}
