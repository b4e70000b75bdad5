package io.penstock.broker.internal;

import java.util.Collection;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * What the operator forbids an account, from the claim tag {@code penstock-restriction:<level>:<reason>}.
 *
 * @param reason a code for clients, such as {@code payment_overdue}
 * @param keepsData whether nothing may expire, from the tag {@value #LEGAL_HOLD}
 */
public record Restriction(Level level, String reason, boolean keepsData) {
    public static final Restriction NONE = new Restriction(Level.NONE, "");

    private static final String TAG = "penstock-restriction";
    private static final String LEGAL_HOLD = "penstock.legal_hold";
    private static final Pattern REASON = Pattern.compile("[a-z0-9_]{1,64}");

    /** Each level includes those before it. */
    public enum Level {
        /** Nothing is forbidden. */
        NONE,
        /** Streams take no messages and are not created or enlarged. */
        BLOCK_GROWTH,
        /** Clients publish only to the JetStream and system APIs. */
        STOP_PUBLISH,
        /** Clients are closed and refused, and consumers stand still. */
        STOP_ALL;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Restriction(Level level, String reason) {
        this(level, reason, false);
    }

    /** The strongest restriction in the tags. A level that this release does not know stops everything. */
    public static Restriction of(Collection<String> tags) {
        Restriction strongest = NONE;
        for (String tag : tags) {
            String[] parts = tag.toLowerCase(Locale.ROOT).split(":", 3);
            if (!parts[0].strip().equals(TAG)) {
                continue;
            }
            Level level = level(parts.length > 1 ? parts[1].strip() : "");
            // The reason goes into protocol lines, so it must not hold quotes or line ends.
            String reason = parts.length > 2 ? parts[2].strip() : "";
            if (level.compareTo(strongest.level) > 0) {
                strongest = new Restriction(level, REASON.matcher(reason).matches() ? reason : "other");
            }
        }
        return tags.contains(LEGAL_HOLD) ? new Restriction(strongest.level, strongest.reason, true) : strongest;
    }

    private static Level level(String word) {
        for (Level level : Level.values()) {
            if (level.word().equals(word)) {
                return level;
            }
        }
        return Level.STOP_ALL;
    }

    public boolean blocksGrowth() {
        return level != Level.NONE;
    }

    public boolean stopsPublishing() {
        return level == Level.STOP_PUBLISH || level == Level.STOP_ALL;
    }

    public boolean stopsAll() {
        return level == Level.STOP_ALL;
    }

    /** The level and the reason, for error messages. */
    public String describe() {
        return level.word() + " is in force: " + reason;
    }
}
