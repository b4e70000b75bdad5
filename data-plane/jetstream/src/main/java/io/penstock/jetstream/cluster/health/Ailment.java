package io.penstock.jetstream.cluster.health;

/** What makes a node sick. The names travel between nodes, and in lower case they label a metric. */
public enum Ailment {
    NONE(""),
    WRITES_HANG("its disk does not finish writes or syncs"),
    READS_HANG("its disk does not finish a read"),
    LOOP_HANGS("one of its JetStream loops hangs"),
    SLOW_DISK("its disk is much slower than those of the other nodes");

    private final String cause;

    Ailment(String cause) {
        this.cause = cause;
    }

    /** A clause about the node. */
    public String cause() {
        return cause;
    }

    public boolean isHang() {
        return this != NONE && this != SLOW_DISK;
    }
}
