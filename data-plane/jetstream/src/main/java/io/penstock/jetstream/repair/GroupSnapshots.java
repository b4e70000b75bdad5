package io.penstock.jetstream.repair;

import io.penstock.consensus.SnapshotProgress;
import io.penstock.consensus.Snapshots;
import io.penstock.storage.store.CopyThrottle;
import io.penstock.storage.store.StoreTransfer;
import java.io.IOException;
import java.io.InputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A group's streams on their way to a replica that is behind the log: the files of their checkpoints. */
public final class GroupSnapshots implements Snapshots {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSnapshots.class);

    /** Puts other files in place while no stream is open. */
    public interface Replacement {
        void run() throws IOException;
    }

    /** Closes the group's streams, runs a replacement, and opens them again. */
    public interface Installer {
        void install(Replacement replacement) throws IOException;
    }

    private final StoreTransfer transfer;
    private final CopyThrottle throttle;

    /** Owned by the loop. */
    private Installer installer;

    public GroupSnapshots(StoreTransfer transfer, CopyThrottle throttle) {
        this.throttle = throttle;
        this.transfer = transfer;
    }

    /** Sets who installs a copy; before the log is started. */
    public void of(Installer group) {
        installer = group;
    }

    @Override
    public byte[] manifest() throws IOException {
        return transfer.manifest();
    }

    @Override
    public InputStream open(String file) throws IOException {
        return transfer.open(file);
    }

    @Override
    public Staged fetch(Fetcher fetcher) throws IOException {
        transfer.fetch(
                new StoreTransfer.Source() {
                    @Override
                    public byte[] manifest() throws IOException {
                        return fetcher.manifest();
                    }

                    @Override
                    public InputStream open(String file) throws IOException {
                        return fetcher.open(file);
                    }

                    @Override
                    public long snapshotIndex() {
                        return fetcher.index();
                    }

                    @Override
                    public void progress(long bytes, long totalBytes) {
                        fetcher.progress(new SnapshotProgress(bytes, totalBytes));
                    }
                },
                throttle);
        return new Copy();
    }

    private final class Copy implements Staged {
        @Override
        public void install(long index) throws IOException {
            installer.install(transfer::install);
        }

        @Override
        public void discard() {
            try {
                transfer.unmark();
            } catch (IOException e) {

                LOG.warn("cannot discard an unused snapshot: {}", e.toString());
            }
        }
    }
}
