package io.penstock.jetstream.archive;

import io.penstock.jetstream.state.archive.ArchiveRecord;
import io.penstock.jetstream.state.archive.MappedObject;
import io.penstock.protocol.jetstream.StoreCompression;
import io.penstock.storage.ArchivedObject;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/** Writes the messages of a range into a new object, from segments or from older objects. Owned by the loop. */
final class ObjectUpload {
    private final Epoch epoch;
    private final StreamStore store;
    private final long first;
    private final long last;
    private final ObjectNumber number;
    private final String name;

    private FrozenMessages frozen;
    private long erasures;
    private MappedObject written;
    private boolean proposed;
    private volatile boolean cancelled;

    ObjectUpload(Epoch epoch, long first, long last) {
        this.epoch = epoch;
        this.store = epoch.stream.store();
        this.first = first;
        this.last = last;
        this.number = epoch.openObject();
        this.name = epoch.nameOf(number);
    }

    /** {@code done} gets the failure or null. It does not run after {@link #cancel} or the epoch's end. */
    void start(Consumer<Throwable> done) {
        epoch.run(this::freeze, (object, failure) -> {
            boolean wanted = !cancelled && !epoch.ended();
            if (frozen == null) {
                epoch.closeObject(number);
            } else {
                frozen.close();
                frozen = null;
                if (wanted && failure == null) {
                    written = object;
                } else {
                    epoch.discard(number, name);
                }
            }
            if (wanted) {
                done.accept(failure);
            }
        });
    }

    private Callable<MappedObject> freeze() {
        if (cancelled) {
            throw new CancellationException();
        }
        boolean compress = epoch.stream.config().compression() == StoreCompression.S2;
        erasures = epoch.stream.archive().erasures();
        frozen = store.freeze(first, last);
        return () -> {
            try {
                ArchivedObject object = epoch.context.archive().write(name, first, last, this::next, compress);
                epoch.context.jobs().uploadedBytes.add(object.size());
                return new MappedObject(object, frozen.state().bytes());
            } finally {
                frozen.closeReader();
            }
        };
    }

    private StoredMessage next() throws IOException {
        if (cancelled) {
            throw new IOException("the upload was cancelled");
        }
        return frozen.next();
    }

    boolean awaitsRecord() {
        return written != null && !proposed;
    }

    void commit(Runnable accepted) {
        propose(ArchiveRecord.commit(epoch.number(), erasures, written), accepted);
    }

    void replace(Runnable accepted) {
        propose(ArchiveRecord.replace(epoch.number(), erasures, written), accepted);
    }

    private void propose(byte[] record, Runnable accepted) {
        proposed = true;
        epoch.propose(record, () -> {
            epoch.closeObject(number);
            accepted.run();
        });
    }

    /** Stops the upload and deletes its object, unless a record names it. */
    void cancel() {
        if (!cancelled && awaitsRecord()) {
            epoch.discard(number, name);
        }
        cancelled = true;
    }
}
