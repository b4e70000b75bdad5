package io.penstock.jetstream.cluster.health;

/** What makes a node sick. The names travel between nodes, and in lower case they label a metric. */
public enum Ailment {
    NONE(""),
    WRITES_HANG("its disk does not finish writes or syncs"),
    READS_HANG("its disk does not finish a read"),
    LOOP_HANGS("one of its JetStream loops hangs"),
    SLOW_DISK("its disk is much slower than those of the other nodes"),
    STALLS("its process keeps stalling"),
    LINK_CUT("its link to a running node is cut");

    private final String cause;

    Ailment(String cause) {
        this.cause = cause;
    }

    /** A clause about the node. */
    public String cause() {
        return cause;
    }

    /** Whether the node's loops may not answer. */
    public boolean isHang() {
        return resigns() && this != LINK_CUT;
    }

    /** Whether the node gives up leading at once. A planned transfer would wait for what ails it. */
    public boolean resigns() {
        return this != NONE && this != SLOW_DISK;
    }
}
