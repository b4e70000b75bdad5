package io.penstock.broker.route;

/** What a node wants of the compression of its routes, and what a route does; the text is that of the configuration. */
public enum CompressionMode {
    /** Never. */
    OFF("off"),
    /** Whatever the other side asks for. */
    ACCEPT("accept"),
    /** A level by the round trip, see {@link RoundTripThresholds}. */
    AUTO("s2_auto"),
    /** Frames with plain bytes: what {@link #AUTO} does on a short way. */
    UNCOMPRESSED("s2_uncompressed"),
    /** The first repetition that is found. */
    FAST("s2_fast"),
    /** The longest of a few repetitions. */
    BETTER("s2_better"),
    /** The longest of many repetitions. */
    BEST("s2_best");

    private final String text;

    CompressionMode(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    /** The mode of this text; {@link #OFF} for null and for what is not known. */
    public static CompressionMode of(String text) {
        for (CompressionMode mode : values()) {
            if (mode.text.equals(text)) {
                return mode;
            }
        }
        return OFF;
    }

    /** What this side does when it wants this and the other {@code theirs}; never {@link #ACCEPT}. */
    public CompressionMode with(CompressionMode theirs) {
        if (this == OFF || theirs == OFF || (this == ACCEPT && theirs == ACCEPT)) {
            return OFF;
        }
        if (this == ACCEPT) {
            return theirs == AUTO ? FAST : theirs;
        }
        return this;
    }
}
