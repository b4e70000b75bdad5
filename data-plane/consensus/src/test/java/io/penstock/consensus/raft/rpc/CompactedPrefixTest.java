package io.penstock.consensus.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class CompactedPrefixTest {

    private static final SnapshotMeta SNAPSHOT = SnapshotMeta.newBuilder()
            .setLastIncludedIndex(10)
            .setLastIncludedTerm(2)
            .build();

    /** Each character of the data is an entry of term 3. */
    private static AppendEntriesRequest append(long previous, long previousTerm, long committed, String data) {
        var append = AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a")
                .setPeerId("b")
                .setTerm(3)
                .setPrevLogIndex(previous)
                .setPrevLogTerm(previousTerm)
                .setCommittedIndex(committed);
        data.chars()
                .forEach(_ -> append.addEntries(EntryMeta.newBuilder()
                        .setTerm(3)
                        .setType(EntryType.ENTRY_TYPE_DATA)
                        .setDataLen(1)));
        return (data.isEmpty() ? append : append.setData(ByteString.copyFromUtf8(data))).build();
    }

    @Test
    void keepsTheLeadersTermForTheSnapshotsLastEntry() {
        assertThat(CompactedPrefix.skip(append(8, 1, 10, "abcd"), SNAPSHOT)).isEqualTo(append(10, 3, 10, "cd"));
    }

    @Test
    void turnsCoveredEntriesIntoAHeartbeat() {
        assertThat(CompactedPrefix.skip(append(5, 1, 10, "ab"), SNAPSHOT)).isEqualTo(append(10, 2, 10, ""));
    }

    @Test
    void skipsNothingThatTheLeaderHasNotCommitted() {
        assertThat(CompactedPrefix.skip(append(8, 1, 9, "abcd"), SNAPSHOT)).isEqualTo(append(8, 1, 9, "abcd"));
    }
}
