package io.penstock.connectorapi;

/** The keys of a connector's saved positions that both the control plane and the workers use. */
public final class Positions {
    /** Names the message or the missing records at which the connector last stalled or failed. Empty means none. */
    public static final String BLOCKED = "blocked";

    /** A value of {@link #BLOCKED} that the tenant has asked to skip. */
    public static final String SKIP = "skip";

    private Positions() {}
}
