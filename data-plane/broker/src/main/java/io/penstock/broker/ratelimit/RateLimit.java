package io.penstock.broker.ratelimit;

import java.util.Locale;

/** One limit of an account or a user. */
public record RateLimit(Scope scope, Rate rate, long perSecond) {
    /** Whose connections share a limit. */
    public enum Scope {
        /** All connections of an account to this node. */
        ACCOUNT,
        /** All connections of a user to this node. */
        USER;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** For error messages: {@code account allows 5 connects a second}. */
    public String describe() {
        return scope.text() + " allows " + perSecond + " " + rate.text() + " a second";
    }
}
