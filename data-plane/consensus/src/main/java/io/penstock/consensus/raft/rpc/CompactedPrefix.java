package io.penstock.consensus.raft.rpc;

import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.util.List;

/**
 * Lets a follower accept an append that starts inside its snapshot. A leader sends one after it has missed the follower's
 * answers. SOFAJRaft would reject it as a conflict, and then ignore the leader's older snapshot, without end.
 */
public final class CompactedPrefix {

    private CompactedPrefix() {}

    /**
     * Returns the request without the entries that the snapshot covers. The leader must have committed them, so that
     * accepting them unseen adds to no majority.
     *
     * @param snapshot the follower's last one, or null
     */
    public static AppendEntriesRequest skip(AppendEntriesRequest append, SnapshotMeta snapshot) {
        long index = snapshot == null ? 0 : snapshot.getLastIncludedIndex();
        long covered = index - append.getPrevLogIndex();
        if (covered <= 0 || append.getCommittedIndex() < index) {
            return append;
        }
        List<EntryMeta> entries = append.getEntriesList();
        AppendEntriesRequest.Builder rest =
                append.toBuilder().setPrevLogIndex(index).clearEntries();
        if (covered > entries.size()) {
            return rest.setPrevLogTerm(snapshot.getLastIncludedTerm())
                    .clearData()
                    .build();
        }
        List<EntryMeta> skipped = entries.subList(0, (int) covered);
        long skippedBytes = skipped.stream().mapToLong(EntryMeta::getDataLen).sum();
        return rest.setPrevLogTerm(skipped.getLast().getTerm())
                .addAllEntries(entries.subList(skipped.size(), entries.size()))
                .setData(append.getData().substring((int) skippedBytes))
                .build();
    }
}
