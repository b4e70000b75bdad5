package io.penstock.storage.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.DamagedMessageException;
import io.penstock.storage.StorageException;
import io.penstock.storage.file.FileStreamStore;
import io.penstock.storage.file.LocalSegments;
import io.penstock.storage.store.IncrementalCopyTest.Replica;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica that is behind, on a disk that something else has filled to its last byte. */
class CopyRoomTest {
    private record Snapshot(Replica source, boolean committedWithoutTarget) implements StoreTransfer.Source {
        @Override
        public byte[] manifest() throws IOException {
            return source.manifest();
        }

        @Override
        public InputStream open(String file) throws IOException {
            return source.open(file);
        }
    }

    private static Replica holding(int messages) {
        return new Replica(4096, false).append(messages);
    }

    private static Replica filled(Replica replica) {
        replica.disk.capacity(replica.usedBytes());
        return replica;
    }

    /** Takes checkpoints for as long as the store asks for them, as an idle node does. */
    private static Replica settled(Replica replica, long index) throws IOException {
        while (replica.store.dirty()) {
            replica.store.beginCheckpoint(index, new byte[0]).write();
        }
        replica.directory.syncDirectories();
        return replica;
    }

    /** Keeps one message in seven, and so some in each segment. */
    private static Replica scattered(Replica replica) {
        replica.store.purge(SubjectFilter.of("s.1", "s.2", "s.3", "s.4", "s.5", "s.6"), 0, 0);
        return replica;
    }

    private static boolean fetched(Replica target, StoreTransfer.Source snapshot) {
        try {
            target.directory.transfer().fetch(snapshot, target.throttle);
            return true;
        } catch (IOException e) {
            assertThat(e).hasMessageMatching("no room for the copy.*|No space left on device");
            return false;
        }
    }

    /** The link fails with the first request that follows the making of room. */
    private static void makeRoomOnly(Replica target, Replica source) {
        source.onRequest = (file, _) -> {
            if (file.endsWith(CheckpointServer.ERASED)) {
                throw new IOException("the link is down");
            }
        };
        assertThatThrownBy(() -> target.directory.transfer().fetch(new Snapshot(source, true), target.throttle))
                .hasMessage("the link is down");
    }

    private static void tryCheckpoint(Replica target, long index) {
        try {
            target.checkpoint(index);
        } catch (IOException | StorageException e) {
            assertThat(e).hasMessageMatching("cannot write .* for a checkpoint|No space left on device");
        }
    }

    /** Tries the copy as a node does, with its own checkpoints in between. */
    private static void recover(Replica target, long index, Replica source) throws IOException {
        for (int attempt = 1; !fetched(target, new Snapshot(source, true)); attempt++) {
            assertThat(attempt).isLessThan(4);
            tryCheckpoint(target, index);
        }
        target.store.close();
        target.directory.transfer().install();
        target.directory.syncDirectories();
        target.losePower(new Random(1));
        target.assertEqualTo(source);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 100, 1000})
    void aPurgeFreesSegmentsWhetherOrNotACheckpointNamesThem(int checkpointed) throws IOException {
        Replica source = holding(1500);
        source.store.purge(SubjectFilter.ALL, 0, 300);
        Replica target = holding(checkpointed);
        if (checkpointed > 0) {
            target.checkpoint(1);
        }
        filled(target.append(1000 - checkpointed)).append(40);

        recover(target, 2, settled(source, 3));
    }

    @Test
    void aPurgeFreesTheSegmentThatIsStillWrittenTo() throws IOException {
        Replica source = holding(30);
        source.store.purge(SubjectFilter.ALL, 0, 0);

        recover(filled(holding(25).checkpoint(1)), 1, settled(source, 3));
    }

    @Test
    void aPurgeThatWasAppliedBeforeTheDiskFilledFreesItsSegments() throws IOException {
        Replica source = holding(1000);
        Replica target = holding(500).checkpoint(1).append(500);
        source.store.purge(SubjectFilter.ALL, 0, 0);
        target.store.purge(SubjectFilter.ALL, 0, 0);

        recover(filled(target), 2, settled(source.append(700), 3));
    }

    @Test
    void theReplicasOwnCheckpointSucceedsWithoutTheSegmentsThatItGaveUp() throws IOException {
        Replica source = holding(1500);
        source.store.purge(SubjectFilter.ALL, 500, 0);
        Replica target = filled(holding(1000)).append(10);

        makeRoomOnly(target, settled(source, 3));

        target.checkpoint(2);
        target.losePower(new Random(1));
        assertThat(LongStream.rangeClosed(500, 1010)).allMatch(sequence -> target.store.load(sequence) != null);
    }

    @Test
    void scatteredDeletionsFreeRoomOnceTheIdleSourceHasCompacted() throws IOException {
        Replica source = settled(scattered(settled(holding(1500), 1)), 3);

        recover(filled(holding(1000).checkpoint(1)), 1, source);
    }

    @Test
    void liveMessagesStayUnlessOthersHoldThemAndTheCopyFits() throws IOException {
        Replica source = settled(scattered(settled(holding(1500), 1)), 3);
        Replica target = filled(holding(1000).checkpoint(1));
        List<String> before = target.content();

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(fetched(target, new Snapshot(source, false))).isFalse();
        }
        assertThat(fetched(target, new Snapshot(settled(source.append(2000), 4), true)))
                .isFalse();

        target.losePower(new Random(1));
        assertThat(target.content()).isEqualTo(before);
    }

    @Test
    void aReplicaThatBecomesCurrentWithoutTheCopyReportsWhatItGaveUp() throws IOException {
        Replica source = settled(scattered(settled(holding(1500), 1)), 3);
        Replica target = filled(holding(1000).checkpoint(1));
        makeRoomOnly(target, source);
        assertThat(target.metrics.damagedCount()).isZero();

        target.directory.transfer().reportGivenUp();

        assertThat(target.metrics.damagedCount()).isPositive();
        assertThat(target.store.isDamaged(7)).isTrue();
    }

    @Test
    void aRepairThatLinksToFreedSegmentsIsStaleAndItsNextTryIsWhole() throws IOException {
        Replica source = settled(scattered(settled(holding(1500), 1)), 3);
        Replica target = holding(1000).checkpoint(1);
        StoreTransfer transfer = target.directory.transfer();
        transfer.fetchOne(source, StoreTransfer.Purpose.MEND, target.throttle);
        assertThat(transfer.freedSinceRepairBegan()).isFalse();

        makeRoomOnly(filled(target), source);
        assertThat(transfer.freedSinceRepairBegan()).isTrue();

        source.onRequest = (_, _) -> {};
        target.disk.capacity(10L << 20);
        String name = transfer.fetchOne(source, StoreTransfer.Purpose.MEND, target.throttle);
        assertThat(fetched(filled(target), new Snapshot(source, true))).isFalse();
        assertThat(transfer.freedSinceRepairBegan()).isFalse();
        target.disk.capacity(10L << 20);
        target.store.close();
        transfer.installOne(name);
        target.directory.syncDirectories();
        target.losePower(new Random(1));
        target.assertEqualTo(source);
    }

    @Test
    void givenUpMessagesAreCountedButNeitherReadNorCopied() throws IOException {
        Replica source = settled(scattered(settled(holding(1500), 1)), 3);
        Replica target = filled(holding(1000).checkpoint(1));
        makeRoomOnly(target, source);

        scattered(target).append(1);

        assertThat(target.store.state().messages()).isEqualTo(1001 / 7);
        assertThat(target.store.nextSequence(SubjectFilter.of("s.0"), 8)).isEqualTo(14);
        assertThatThrownBy(() -> target.store.load(14)).isInstanceOf(DamagedMessageException.class);
        assertThatThrownBy(() -> target.store.exactSequenceAt(target.clock + 14))
                .isInstanceOf(DamagedMessageException.class);
        assertThat(source.store.exactSequenceAt(source.clock + 14)).isEqualTo(14);
        assertThatThrownBy(() -> holding(0).catchUp(target)).isInstanceOf(IOException.class);
    }

    @Test
    void aReplicaWithAnotherHistoryKeepsSegmentsThatNoCheckpointNames() throws IOException {
        Replica source = new Replica(4096, false);
        source.clock = 9_000;
        source.append(1500).store.purge(SubjectFilter.ALL, 900, 0);
        Replica target = filled(holding(1000));
        List<String> before = target.content();

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(fetched(target, new Snapshot(settled(source, 3), true))).isFalse();
        }

        assertThat(target.content()).isEqualTo(before);
    }

    @Test
    void liveMessagesStayIfTheyAreDamagedAtTheSource() throws IOException {
        Replica source = settled(scattered(settled(holding(1500), 1)), 3);
        Replica target = filled(holding(1000).checkpoint(1));
        List<String> before = target.content();
        source.damage(".seg");

        for (int attempt = 0; attempt < 3; attempt++) {
            assertThatThrownBy(() -> target.directory.transfer().fetch(new Snapshot(source, true), target.throttle))
                    .isInstanceOf(IOException.class);
        }

        assertThat(target.content()).isEqualTo(before);
    }

    @Test
    void aSegmentStaysIfTheLogAddsToItAfterItWasListed() throws IOException {
        Replica target = holding(5).checkpoint(1);
        LocalSegments segments = new LocalSegments((FileStreamStore) target.store);
        List<LocalSegments.Segment> listed = segments.list().held();
        List<String> content = target.append(1).content();

        assertThat(listed).hasSize(1);
        assertThat(segments.giveUp(listed)).isEmpty();
        target.checkpoint(2).losePower(new Random(1));
        assertThat(target.content()).isEqualTo(content);
    }

    @Test
    void aCompressedSegmentStaysIfAMessageIsErasedAfterItWasListed() throws IOException {
        Replica target = settled(new Replica(4096, true).append(100), 1);
        LocalSegments segments = new LocalSegments((FileStreamStore) target.store);
        LocalSegments.Segment first = segments.list().held().getFirst();

        target.store.remove(1, true);

        assertThat(segments.giveUp(List.of(first))).isEmpty();
    }

    /** The power fails at a request to the source, and the replica applies the deletions from the next leader's log. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aCrashDuringTheCopyLeavesNoSilentGapAndTheNextCopyEndsIt(long seed) throws IOException {
        Random random = new Random(seed);
        Replica source = settled(scattered(settled(holding(1500), 1)), 3);
        Replica target = filled(holding(1000).checkpoint(1));
        AtomicInteger left = new AtomicInteger(random.nextInt(80));
        source.onRequest = (_, _) -> {
            if (left.decrementAndGet() < 0) {
                throw new IOException("the link is down");
            }
        };
        var _ = catchThrowable(() -> target.directory.transfer().fetch(new Snapshot(source, true), target.throttle));
        source.onRequest = (_, _) -> {};

        target.losePower(random);
        if (target.metrics.damagedCount() == 0) {
            assertThat(LongStream.rangeClosed(1, 1000)).noneMatch(target.store::isDamaged);
        }
        if (target.store.checkpointIndex() == 1) {
            scattered(target).checkpoint(2);
        }

        target.disk.capacity(10L << 20);
        target.catchUp(source);
        assertThat(target.content()).isEqualTo(source.content());
    }

    static LongStream seeds() {
        return LongStream.range(0, 60);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void recoversWhenMostMessagesAreDeletedInAnyWay(long seed) throws IOException {
        Random random = new Random(seed);
        boolean compressed = random.nextBoolean();
        Replica source = new Replica(4096 + random.nextInt(4000), compressed).append(2200);
        Replica target = new Replica(4096 + random.nextInt(4000), false);
        int early = random.nextInt(2000);
        filled(target.append(early).checkpoint(1).append(2000 - early)).append(random.nextInt(50));
        settled(source, 2);
        switch (random.nextInt(3)) {
            case 0 -> source.store.purge(SubjectFilter.ALL, 0, random.nextInt(900));
            case 1 -> scattered(source);
            default -> random.longs(4000, 1, 2201).forEach(sequence -> source.store.remove(sequence, false));
        }

        recover(target, 2, settled(source, 3));
    }
}
