package io.penstock.jetstream.node;

import io.penstock.jetstream.group.DiskSpace;
import java.util.function.BooleanSupplier;

/** The room for a placement group's messages: its leader needs some on its own disk, and on those of a majority. */
record GroupRoom(DiskSpace node, BooleanSupplier majorityFull) implements DiskSpace {
    @Override
    public boolean full() {
        return node.full() || majorityFull.getAsBoolean();
    }

    @Override
    public boolean halfOfReserveUsed() {
        return node.halfOfReserveUsed() || (!node.full() && majorityFull.getAsBoolean());
    }

    @Override
    public boolean behind() {
        return node.behind();
    }
}
