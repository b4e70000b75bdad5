package io.penstock.controlplane.tenants.plan;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** What the broker refuses an account, weakest first. */
public enum Restriction {
    NONE,
    /** Streams take no messages and cannot be created or enlarged. */
    BLOCK_GROWTH,
    /** Clients cannot publish either. */
    STOP_PUBLISH,
    /** Clients cannot connect. */
    STOP_ALL;

    @JsonValue
    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** As it stands in an account's row and claims, such as {@code stop_all:abuse}; null for none. */
    public String because(String reason) {
        return this == NONE ? null : code() + ":" + (reason == null ? "other" : reason);
    }

    /** Whether a result of {@link #because} names this restriction. */
    public boolean isNamedBy(String text) {
        return text != null && text.startsWith(code() + ":");
    }
}
