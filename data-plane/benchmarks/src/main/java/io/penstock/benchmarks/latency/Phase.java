package io.penstock.benchmarks.latency;

import java.util.Locale;

/** A period at a constant rate, in messages a second. */
record Phase(Kind kind, int rate, int seconds) {
    /** The state of the nodes. */
    enum Kind {
        COLD,
        WARM,
        RESTART
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%s %,d/s", kind.name().toLowerCase(Locale.ROOT), rate);
    }
}
