package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.penstock.consensus.SnapshotProgress;
import io.penstock.consensus.Snapshots;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.consensus.raft.rpc.FollowerProgress;
import io.penstock.consensus.raft.rpc.LinkRpcClient;
import io.penstock.consensus.raft.rpc.Rpc;
import io.penstock.protocol.text.ByteSizes;
import io.penstock.storage.NoRoomException;
import io.penstock.storage.StorageException;
import io.penstock.storage.journal.JournalGroup;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches a copy of a group's state from another node, serves copies to others, and installs a fetched one. */
final class SnapshotTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTransfer.class);

    /** Prefix of the file names by which a target reports its progress. */
    private static final String PROGRESS = ".progress/";

    private static final long REPORT_NANOS = 500_000_000L;

    /** A snapshot that did not fit is tried again after this time. The group may have deleted messages by then. */
    private static final long ROOM_RETRY_NANOS = 3_000_000_000L;

    private final NodeContext node;
    private final PeerLinks links;
    private final String group;
    private final Snapshots snapshots;
    private final EngineHandle engine;
    private final JournalGroup log;

    /** When a snapshot last did not fit; 0 once one has. */
    private volatile long noRoomAt;

    SnapshotTransfer(NodeContext node, String group, Snapshots snapshots, EngineHandle engine) {
        this.node = node;
        this.links = node.links();
        this.group = group;
        this.snapshots = snapshots;
        this.engine = engine;
        this.log = node.journal().group(node.table().find(group).number());
    }

    /** Blocks until the copy lies beside the present state. */
    Snapshots.Staged fetch(String source, long index) throws IOException {
        // No checkpoint can release these entries during the fetch, and other groups' publishers must not wait for one.
        log.checkpointed(Math.max(index, log.lastIndex()));
        engine.fetching(new SnapshotProgress(0, 0));
        try {
            Snapshots.Staged staged = snapshots.fetch(new LinkFetcher(source, index));
            noRoomAt = 0;
            return staged;
        } catch (IOException e) {
            if (!(e instanceof NoRoomException) && !node.isOutOfSpace()) {
                throw e;
            }
            if (noRoomAt == 0) {
                LOG.warn("group {}: the snapshot from {} waits for room on this disk", group, source);
            }
            noRoomAt = System.nanoTime();
            throw new NoRoomException(e.getMessage());
        } finally {
            engine.fetching(null);
        }
    }

    boolean waitsForRoom() {
        long failedAt = noRoomAt;
        return failedAt != 0 && System.nanoTime() - failedAt < ROOM_RETRY_NANOS;
    }

    private final class LinkFetcher implements Snapshots.Fetcher {
        private final String source;
        private final long index;
        private long reportedAt = System.nanoTime() - REPORT_NANOS;
        private boolean logged = noRoomAt != 0;

        LinkFetcher(String source, long index) {
            this.source = source;
            this.index = index;
        }

        @Override
        public long index() {
            return index;
        }

        @Override
        public boolean committedWithoutTarget() {
            return index > log.lastIndex();
        }

        @Override
        public byte[] manifest() throws IOException {
            try (InputStream in = open("")) {
                return in.readAllBytes();
            }
        }

        @Override
        public InputStream open(String file) throws IOException {
            return links.fetch(source, Rpc.FILES, group + "/" + file);
        }

        @Override
        public void progress(SnapshotProgress progress) {
            engine.fetching(progress);
            if (!logged && progress.totalBytes() > 0) {
                logged = true;
                LOG.info(
                        "group {}: installing a snapshot from {} ({}): the leader's log starts after our last entry",
                        group,
                        source,
                        ByteSizes.rounded(progress.totalBytes()));
            }
            if (System.nanoTime() - reportedAt >= REPORT_NANOS) {
                reportedAt = System.nanoTime();
                try {
                    open(PROGRESS + progress.bytes() + "/" + progress.totalBytes())
                            .close();
                } catch (IOException e) {
                    LOG.debug("group {}: {} did not take the progress report: {}", group, source, e.toString());
                }
            }
        }
    }

    /** A file for another node; the empty name is the manifest. */
    InputStream serve(String peer, String file) throws IOException {
        LinkRpcClient client = engine.client();
        if (client != null) {
            client.traffic(peer).fetched();
        }
        if (!file.startsWith(PROGRESS)) {
            return file.isEmpty() ? new ByteArrayInputStream(snapshots.manifest()) : snapshots.open(file);
        }
        FollowerProgress follower = engine.follower(peer);
        if (follower != null) {
            String[] parts = file.split("/", -1);
            follower.reported(new SnapshotProgress(Long.parseLong(parts[1]), Long.parseLong(parts[2])));
        }
        return InputStream.nullInputStream();
    }

    /** Waits until the loop has installed a copy, then saves its mark; false when that failed or the group closes. */
    boolean awaitInstalled(Future<Void> installed, SnapshotMeta meta, ReplicaState state, BooleanSupplier closing) {
        try {
            while (!closing.getAsBoolean()) {
                try {
                    installed.get(100, TimeUnit.MILLISECONDS);
                    state.installed(meta);
                    LOG.info("group {}: installed a snapshot at entry {}", group, meta.getLastIncludedIndex());
                    return true;
                } catch (TimeoutException e) {
                    LOG.trace("the loop installs a copy");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | IOException | StorageException e) {
            LOG.error("group {}: the snapshot cannot be installed", group, e);
        }
        return false;
    }
}
