package io.penstock.jetstream.cluster.membership;

import io.penstock.consensus.RaftEngine;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaStore;
import io.penstock.storage.StorageException;
import java.util.Random;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads what a starting node has stored of its cluster. */
public final class NodeIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(NodeIdentity.class);

    private NodeIdentity() {}

    /**
     * Loads the latest snapshot into the machine. A node whose files are damaged or gone discards its metadata log and
     * draws a new incarnation, so it fetches everything from the others.
     *
     * @return this node's incarnation
     */
    public static String recover(MetaStore store, MetaMachine machine, RaftEngine raft, Random random) {
        MetaStore.Snapshot snapshot = null;
        try {
            store.hosted();
            store.founding();
            store.incarnation();
            snapshot = store.snapshot();
        } catch (StorageException e) {
            LOG.error(
                    "the metadata on this node cannot be used: {}. It is put aside, and fetched from the others",
                    e.getMessage());
            store.forget();
            if (raft.stored().contains(MetaMachine.GROUP)) {
                raft.remove(MetaMachine.GROUP);
            }
        }
        if (snapshot != null) {
            machine.load(snapshot);
        }
        String known = store.incarnation();
        if (known != null) {
            return known;
        }
        if (raft.stored().contains(MetaMachine.GROUP)) {
            LOG.error("this node's cluster metadata is missing: fetching it from the other nodes");
            raft.remove(MetaMachine.GROUP);
        }
        String drawn = String.format("%016x%016x", random.nextLong(), random.nextLong());
        store.incarnation(drawn);
        return drawn;
    }
}
