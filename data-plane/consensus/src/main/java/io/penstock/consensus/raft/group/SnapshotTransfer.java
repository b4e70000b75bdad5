package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.penstock.consensus.Snapshots;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.consensus.raft.rpc.Rpc;
import io.penstock.storage.StorageException;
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

    private final PeerLinks links;
    private final String group;
    private final Snapshots snapshots;

    SnapshotTransfer(PeerLinks links, String group, Snapshots snapshots) {
        this.links = links;
        this.group = group;
        this.snapshots = snapshots;
    }

    /** Blocks until the copy lies beside the present state. */
    Snapshots.Staged fetch(String source) throws IOException {
        return snapshots.fetch(new Snapshots.Fetcher() {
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
        });
    }

    /** A file for another node; the empty name is the manifest. */
    InputStream serve(String file) throws IOException {
        return file.isEmpty() ? new ByteArrayInputStream(snapshots.manifest()) : snapshots.open(file);
    }

    /** Waits until the loop has installed a copy, then saves its mark; false when that failed or the group closes. */
    boolean awaitInstalled(Future<Void> installed, SnapshotMeta meta, ReplicaState state, BooleanSupplier closing) {
        try {
            while (!closing.getAsBoolean()) {
                try {
                    installed.get(100, TimeUnit.MILLISECONDS);
                    state.installed(meta);
                    LOG.info("group {}: installed a copy of the state at entry {}", group, meta.getLastIncludedIndex());
                    return true;
                } catch (TimeoutException e) {
                    LOG.trace("the loop installs a copy");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | IOException | StorageException e) {
            LOG.error("group {}: a copy of the state cannot be installed", group, e);
        }
        return false;
    }
}
