package io.penstock.jetstream.cluster.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.penstock.protocol.binary.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What earlier versions left on disk, written here field by field as they did. */
class OlderMetadataTest {
    private static byte[] config(String name, int replicas) {
        return "{\"name\":\"%s\",\"subjects\":[\"%s\"],\"num_replicas\":%d}"
                .formatted(name, name, replicas)
                .getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void readsASnapshotWhoseMovesHaveNoTime() {
        ByteWriter old = new ByteWriter(256).u8(1).varint(42).varint(0).varint(0);
        old.text("A").block(config("MOVING", 1)).text("one").text("three").block(config("MOVING", 3));
        old.varint(1_000).varint(5).varint(6);
        old.text("A").block(config("STILL", 1)).text("one").text("").block(new byte[0]);
        old.varint(2_000).varint(7).varint(7);

        MetaState state = MetaState.decode(old.toBytes());

        MetaState.Move move = state.move(state.stream("A", "MOVING"));
        assertThat(move.desired().numReplicas()).isEqualTo(3);
        assertThat(move.since()).isEqualTo(1_000);
        assertThat(state.stream("A", "STILL").generation()).isEqualTo(7);
        assertThat(state.move(state.stream("A", "STILL"))).isNull();
    }

    @Test
    void readsTheSnapshotsOfEarlierFormatsAndWritesThemAgainUnchangedInMeaning() {
        MetaState second = MetaState.decode(new byte[] {2, 42, 0, 0});
        MetaState third = MetaState.decode(new byte[] {3, 3, 42, 0, 0});
        MetaState fourth = MetaState.decode(new byte[] {4, 8, 1, 42, 0, 0});

        assertThat(Stream.of(second, third, fourth).map(state -> MetaState.decode(state.encode())))
                .extracting(MetaState::clusterVersion, MetaState::balancerPaused, MetaState::origin, MetaState::deleted)
                .containsExactly(
                        tuple(0, false, 42L, DeletedStreams.UNLISTED),
                        tuple(3, false, 42L, DeletedStreams.UNLISTED),
                        tuple(8, true, 42L, DeletedStreams.UNLISTED));
    }

    @Test
    void readsAChangeThatNamesNoVersionAsOneThatFitsAny() {
        ByteWriter old = new ByteWriter(256)
                .u8(8)
                .text("A")
                .text("S")
                .varint(5)
                .text("three")
                .block(config("S", 3));

        assertThat(MetaRecord.decode(old.array(), old.length()))
                .singleElement()
                .usingRecursiveComparison()
                .isEqualTo(new MetaRecord.StreamChanged("A", "S", 5, "three", config("S", 3), 0, null));
    }
}
