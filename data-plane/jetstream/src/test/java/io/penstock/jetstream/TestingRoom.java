package io.penstock.jetstream;

import io.penstock.jetstream.group.DiskSpace;

/** A disk that is never full, and whose checkpoints lag when a test says so. */
public final class TestingRoom implements DiskSpace {
    public boolean behind;

    @Override
    public boolean full() {
        return false;
    }

    @Override
    public boolean behind() {
        return behind;
    }
}
