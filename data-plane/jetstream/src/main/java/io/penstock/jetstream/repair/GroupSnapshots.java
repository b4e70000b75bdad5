package io.penstock.jetstream.repair;

import io.penstock.consensus.SnapshotProgress;
import io.penstock.consensus.Snapshots;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.storage.store.CopyThrottle;
import io.penstock.storage.store.StoreTransfer;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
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

    private volatile GroupContext group;

    public GroupSnapshots(StoreTransfer transfer, CopyThrottle throttle) {
        this.throttle = throttle;
        this.transfer = transfer;
    }

    /** Sets who installs a copy; before the log is started. */
    public void of(Installer replacer, GroupContext context) {
        installer = replacer;
        group = context;
    }

    /** Whether the metadata records the stream's deletion or its finished move. */
    private boolean hasLeft(StreamMachine stream) {
        Assignments view = group.assignments();
        StreamAssignment now = view.get(stream.account(), stream.config().name());
        if (now == null || now.generation() != stream.generation()) {
            return view.wasDeleted(stream);
        }
        return now.version() > stream.version()
                && now.target().isEmpty()
                && !now.group().equals(group.assignedName());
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
                    public boolean committedWithoutTarget() {
                        return fetcher.committedWithoutTarget();
                    }

                    @Override
                    public Executor loop() {
                        return group.loop().inLoop() ? Runnable::run : group.loop();
                    }

                    @Override
                    public Set<Long> deletedStreams() {
                        return group.streams().all().stream()
                                .filter(GroupSnapshots.this::hasLeft)
                                .map(StreamMachine::id)
                                .collect(Collectors.toSet());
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
