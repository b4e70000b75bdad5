package io.penstock.benchmarks.comparison;

/** Whose figures they are. */
public enum Side {
    /** This broker. */
    OURS,
    /** nats-server. */
    REFERENCE
}
