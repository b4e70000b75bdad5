package io.penstock.consensus.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RpcTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 127, 128, 300_000})
    void theHeadOfAnAppendAndItsDataAreTheBytesOfTheWholeMessage(int length) {
        byte[] data = new byte[length];
        new Random(length).nextBytes(data);
        AppendEntriesRequest append = AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a:1")
                .setPeerId("b:1")
                .setTerm(3)
                .setPrevLogTerm(2)
                .setPrevLogIndex(70)
                .setCommittedIndex(69)
                .addEntries(EntryMeta.newBuilder()
                        .setTerm(3)
                        .setType(EntryType.ENTRY_TYPE_DATA)
                        .setDataLen(length))
                .setData(ByteString.copyFrom(data))
                .build();

        byte[] head = Rpc.encodeHead(append);

        assertThat(ByteBuffer.allocate(head.length + length).put(head).put(data).array())
                .isEqualTo(Rpc.encode(append));
    }
}
