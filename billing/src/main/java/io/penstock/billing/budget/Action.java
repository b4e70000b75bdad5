package io.penstock.billing.budget;

import java.util.Locale;

/** What happens when a budget is spent, from the mildest to the strictest. */
public enum Action {
    /** Mails only. */
    ALERT,
    /** Clients publish at the rates of {@link Throttle}. */
    THROTTLE,
    /** Streams accept no more messages. */
    BLOCK_GROWTH,
    /** Clients cannot publish. */
    STOP_PUBLISH,
    /** Clients cannot connect. */
    STOP_ALL;

    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
