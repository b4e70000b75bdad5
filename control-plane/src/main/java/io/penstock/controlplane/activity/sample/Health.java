package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/**
 * The verdict on a stream or consumer that every list and page shows.
 *
 * @param reason a code for programs; null when it is steady
 * @param message a few words for people
 */
public record Health(State state, String reason, String message) {
    static final Health STEADY = new Health(State.STEADY, null, "Works");

    /** Worst first. */
    public enum State {
        /** It does not do its work. */
        FAULT,
        /** It needs a look. */
        WATCH,
        /** Somebody stopped it on purpose. */
        HELD,
        STEADY;

        @JsonValue
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }

        public boolean needsLook() {
            return this == FAULT || this == WATCH;
        }
    }

    static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }
}
