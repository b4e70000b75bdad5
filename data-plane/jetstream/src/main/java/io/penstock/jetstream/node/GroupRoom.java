package io.penstock.jetstream.node;

import io.penstock.jetstream.group.DiskSpace;
import java.util.function.BooleanSupplier;

/** The room for a placement group's messages: its leader needs some on the disks of a majority. */
record GroupRoom(DiskSpace node, BooleanSupplier refuses) implements DiskSpace {
    @Override
    public boolean full() {
        return refuses.getAsBoolean();
    }

    @Override
    public boolean halfOfReserveUsed() {
        // If only other nodes are full, this one does not know how far.
        return node.halfOfReserveUsed() || (!node.full() && full());
    }

    @Override
    public boolean behind() {
        return node.behind();
    }
}
