package io.penstock.jetstream.node;

import io.penstock.jetstream.host.HostedGroup;
import io.penstock.storage.StorageListener;
import io.penstock.storage.store.StoreDirectory;
import java.nio.file.Path;

/** Tells a group of damage found in the segments of its streams. Any thread. */
public final class DamagedStreams implements StorageListener {
    private final StorageListener events;

    /** Set before any stream is opened. */
    private volatile HostedGroup hosted;

    /** @param events hears everything too */
    public DamagedStreams(StorageListener events) {
        this.events = events;
    }

    public void of(HostedGroup owner) {
        hosted = owner;
    }

    @Override
    public void damaged(String file, long offset, String detail) {
        events.damaged(file, offset, detail);
        HostedGroup owner = hosted;
        // Indexes and manifests mend themselves, or the stream cannot be opened, which is told otherwise.
        if (owner != null && StoreDirectory.isSegment(Path.of(file))) {
            long id = StoreDirectory.incarnationOf(Path.of(file));
            if (id >= 0) {
                owner.damaged(id, file, detail);
            }
        }
    }

    @Override
    public void writeFailed(String file, Exception cause) {
        events.writeFailed(file, cause);
    }

    @Override
    public void unknown(String file, String detail) {
        events.unknown(file, detail);
    }
}
