package io.penstock.benchmarks.latency;

import java.util.Locale;

/** A period at a constant rate, in messages a second. */
public record Phase(boolean cold, int rate, int seconds) {
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%s %,d/s", cold ? "cold" : "warm", rate);
    }
}
