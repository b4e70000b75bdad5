package io.penstock.jetstream;

import io.penstock.consensus.RaftEngine;
import io.penstock.jetstream.cluster.hosting.GroupHosting;
import io.penstock.jetstream.cluster.membership.StoreIdentity;
import io.penstock.jetstream.group.DiskSpace;
import io.penstock.jetstream.host.ClusterMember;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.journal.Journal;
import java.nio.file.Path;
import java.util.function.Function;

/** What makes a node a member of a cluster; called once each while JetStream starts. */
public interface ClusterJoin {
    /**
     * Opens the engine of the replicated logs.
     *
     * @param journal the node's journal; its group 0 is the log of streams that only this node has
     * @param directory for the engine's own files
     */
    RaftEngine raft(Journal journal, Disk disk, Path directory);

    /**
     * Makes the node's part of the metadata.
     *
     * @param groups gives the placement groups of each group loop
     */
    ClusterMember member(
            GroupHosts hosts,
            Function<GroupHost, GroupHosting> groups,
            RaftEngine raft,
            StoreIdentity identity,
            DiskSpace room);

    /** Bytes a second that snapshots and repairs may fetch to this node now; 0 for no limit. */
    long copyRate();
}
