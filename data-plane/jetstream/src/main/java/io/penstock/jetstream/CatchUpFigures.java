package io.penstock.jetstream;

import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.SnapshotProgress;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.storage.journal.Journal;
import io.penstock.storage.store.CopyThrottle;

/**
 * How this node's replicas catch up, for monitoring.
 *
 * @param groupsBehind replicas that are not current
 * @param remainingBytes what running snapshots still have to fetch or compare
 * @param fetchedBytes by snapshots and repairs since the start
 * @param snapshots installed since the start
 * @param retainedBytes journal that checkpoints cover, kept for replication
 */
public record CatchUpFigures(
        long groupsBehind, long remainingBytes, long fetchedBytes, long snapshots, long retainedBytes) {
    static CatchUpFigures of(GroupHosts hosts, Journal journal, CopyThrottle copies) {
        long behind = 0;
        long remaining = 0;
        for (HostedGroup group : hosts.groups().replicas()) {
            behind += group.caughtUp() ? 0 : 1;
            SnapshotProgress snapshot = group.log() instanceof RaftGroup raft ? raft.fetching() : null;
            remaining += snapshot == null ? 0 : snapshot.totalBytes() - snapshot.bytes();
        }
        long retained = Math.max(0, journal.bytes() - journal.uncheckpointedBytes());
        return new CatchUpFigures(
                behind,
                remaining,
                copies.fetchedBytes(),
                hosts.repairCounts().snapshots.sum(),
                retained);
    }
}
