package io.penstock.broker.memory;

/** The kinds of memory that have a budget each. */
public enum MemoryKind {
    /** Direct buffers that wait for a socket. */
    OUTPUT("pending output"),
    /** Partial messages, and input that was read while its connection was paused. */
    INPUT("buffered input"),
    /** Connections, subscriptions and entries for replies. */
    SUBSCRIPTIONS("subscriptions"),
    /** Cached delivery plans; evicting them closes nothing. */
    PLANS("delivery plans");

    private final String description;

    MemoryKind(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }
}
