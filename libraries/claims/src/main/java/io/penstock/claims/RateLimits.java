package io.penstock.claims;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * The rates of an account or a user, each a number a second on one node. Tokens carry them as tags {@code
 * penstock-rate:<name>:<n>}, which nats-server ignores.
 *
 * @param messages messages published
 * @param bytes bytes of headers and payloads published
 * @param apiCalls requests to the JetStream API, without pulls and direct gets
 * @param connects new connections
 */
public record RateLimits(long messages, long bytes, long apiCalls, long connects) {
    public static final long UNLIMITED = ClaimLimit.UNLIMITED;
    public static final RateLimits NONE = new RateLimits(UNLIMITED, UNLIMITED, UNLIMITED, UNLIMITED);

    private static final String TAG = "penstock-rate";
    private static final List<String> NAMES = List.of("messages", "bytes", "api_calls", "connects");

    /** @throws IllegalArgumentException if a rate is neither positive nor {@link #UNLIMITED} */
    public RateLimits {
        long[] rates = {messages, bytes, apiCalls, connects};
        for (int i = 0; i < rates.length; i++) {
            if (rates[i] < 1 && rates[i] != UNLIMITED) {
                throw new IllegalArgumentException(
                        "rate limit '" + NAMES.get(i) + "' must be at least 1, or -1 for none, not " + rates[i]);
            }
        }
    }

    /**
     * Reads the rates from a token's tags. The lowest of repeated rates holds. Names that this release does not know
     * are ignored.
     *
     * @throws IllegalArgumentException if a known rate has no valid number
     */
    public static RateLimits fromTags(Collection<String> tags) {
        RateLimits found = NONE;
        for (String tag : tags) {
            if (!isTag(tag)) {
                continue;
            }
            String[] parts = tag.toLowerCase(Locale.ROOT).split(":", 3);
            int index = parts.length > 1 ? NAMES.indexOf(parts[1].strip()) : -1;
            if (index >= 0) {
                long[] rates = NONE.rates();
                rates[index] = number(NAMES.get(index), parts.length > 2 ? parts[2].strip() : "");
                found = found.min(new RateLimits(rates[0], rates[1], rates[2], rates[3]));
            }
        }
        return found;
    }

    /** Whether this is a rate tag. A service that takes tags from users must refuse these. */
    public static boolean isTag(String tag) {
        return tag.split(":", 2)[0].strip().equalsIgnoreCase(TAG);
    }

    /** One tag for each rate that is limited. */
    public List<String> toTags() {
        List<String> tags = new ArrayList<>();
        long[] rates = rates();
        for (int i = 0; i < rates.length; i++) {
            if (rates[i] != UNLIMITED) {
                tags.add(TAG + ":" + NAMES.get(i) + ":" + rates[i]);
            }
        }
        return List.copyOf(tags);
    }

    /** The stricter of each rate. */
    public RateLimits min(RateLimits other) {
        return new RateLimits(
                min(messages, other.messages),
                min(bytes, other.bytes),
                min(apiCalls, other.apiCalls),
                min(connects, other.connects));
    }

    /** Whether no rate is limited. */
    public boolean unlimited() {
        return messages == UNLIMITED && bytes == UNLIMITED && apiCalls == UNLIMITED && connects == UNLIMITED;
    }

    private long[] rates() {
        return new long[] {messages, bytes, apiCalls, connects};
    }

    private static long min(long one, long other) {
        return one == UNLIMITED || other == UNLIMITED ? Math.max(one, other) : Math.min(one, other);
    }

    private static long number(String name, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException notANumber) {
            throw new IllegalArgumentException(
                    "the tag " + TAG + ":" + name + " needs a whole number a second, such as 1000", notANumber);
        }
    }
}
