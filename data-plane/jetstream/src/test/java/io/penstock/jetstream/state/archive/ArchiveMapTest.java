package io.penstock.jetstream.state.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.ArchivedObject;
import io.penstock.storage.StreamStore;
import io.penstock.storage.store.MemoryStreamStore;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ArchiveMapTest {
    private final StreamStore store = new MemoryStreamStore();
    private final ArchiveMap map = new ArchiveMap(store);

    @BeforeEach
    void archiveTenOfTwenty() {
        for (int sequence = 1; sequence <= 20; sequence++) {
            store.append(sequence, sequence, "s", new byte[0], 0, 0, 0, 0);
        }
        apply(ArchiveRecord.begin("f/"));
        assertThat(apply(ArchiveRecord.commit(1, 0, object(1, 10)))).isTrue();
    }

    private boolean apply(byte[] record) {
        return ArchiveRecord.apply(map, new ByteReader(record));
    }

    private static MappedObject object(long first, long last) {
        return new MappedObject(new ArchivedObject(first, last, "f/" + first, new byte[32], 100, 10), 50);
    }

    @Test
    void refusesOldEpochsGapsOverlapsAndDroppingHeldMessages() {
        apply(ArchiveRecord.begin("ignored/"));
        long digest = map.digest(0);
        assertThat(List.of(
                        ArchiveRecord.commit(1, 0, object(11, 20)),
                        ArchiveRecord.commit(2, 0, object(12, 20)),
                        ArchiveRecord.commit(2, 0, object(10, 20)),
                        ArchiveRecord.commit(2, 0, object(11, 21)),
                        ArchiveRecord.replace(1, 0, object(1, 10)),
                        ArchiveRecord.replace(2, 0, object(2, 10)),
                        ArchiveRecord.replace(2, 0, object(1, 9)),
                        ArchiveRecord.drop(2, 1, 10)))
                .noneMatch(this::apply);
        assertThat(map.digest(0)).isEqualTo(digest);
        assertThat(map.folder()).isEqualTo("f/");
    }

    @Test
    void marksAnObjectWhenItsUploadSawMoreErasuresThanAreRemembered() {
        for (int i = 0; i <= ArchiveMap.MAX_RECENT_ERASURES; i++) {
            map.erased(100 + i);
        }
        apply(ArchiveRecord.commit(1, 1, object(11, 15)));
        apply(ArchiveRecord.commit(1, 0, object(16, 20)));
        assertThat(map.withErased()).containsExactly(20L);
    }

    @Test
    void aCheckpointKeepsTheErasuresThatALaterCommitNeeds() {
        map.erased(3);
        map.erased(12);
        ByteWriter out = new ByteWriter(64);
        map.freeze().accept(out);
        ArchiveMap copy = new ArchiveMap(store);
        copy.decode(new ByteReader(out.toBytes()));
        assertThat(copy.digest(0)).isEqualTo(map.digest(0));
        copy.commit(1, object(11, 15));
        copy.commit(1, object(16, 20));
        assertThat(copy.withErased()).containsExactly(10L, 15L);
    }
}
