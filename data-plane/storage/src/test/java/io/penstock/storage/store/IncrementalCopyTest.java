package io.penstock.storage.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.DamagedCopyException;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.file.TestingUploader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What a snapshot costs and what it gives, between replicas whose segments differ. */
@Tag("generated")
class IncrementalCopyTest {
    private static final Path ROOT = Path.of("/js");
    private static final long STREAM = 5;

    /** Header, subject and payload. */
    private static final long RECORD = 32 + 3 + 100;

    /** Enough for seven subjects. */
    private static final long SUBJECT_RUNS = 400;

    static final class Replica implements StoreTransfer.Source {
        final StorageMetrics metrics = new StorageMetrics();
        final CopyThrottle throttle = CopyThrottle.unlimited();
        final StoreOptions options;
        final boolean compressed;
        TestingDisk disk = new TestingDisk();
        StoreDirectory directory;
        StreamStore store;
        long clock = 1_000;
        long snapshotIndex;
        TestingDisk.Fault onRequest = (file, path) -> {};

        /** Shared by the replicas of an archived stream; otherwise null. */
        final TestingUploader uploader;

        Replica(int segmentBytes, boolean compressed) {
            this(segmentBytes, compressed, null);
        }

        Replica(int segmentBytes, boolean compressed, TestingUploader uploader) {
            this.uploader = uploader;
            this.options = new StoreOptions(segmentBytes, 300, 600, 3000, 4, 6)
                    .withArchive(uploader == null ? null : uploader.archive);
            this.compressed = compressed;
            directory = StoreDirectory.open(disk, ROOT, options, metrics);
            store = directory.create("acc", "A", STREAM);
            store.compress(compressed);
        }

        Replica append(int count) {
            long first = store.state().lastSequence() + 1;
            for (long i = first; i < first + count; i++) {
                byte[] payload = "value%5d".formatted(i).repeat(10).getBytes(UTF_8);
                store.append(i, clock + i, "s." + i % 7, payload, 0, 0, 0, payload.length);
            }
            return this;
        }

        /** Twice, so that compactions take effect. */
        Replica checkpoint(long index) throws IOException {
            store.beginCheckpoint(index, new byte[0]).write();
            store.beginCheckpoint(index, new byte[0]).write();
            directory.syncDirectories();
            return this;
        }

        Replica archive(long last) {
            uploader.upload(store, last);
            store.archive(uploader.ranges());
            return this;
        }

        void damage(String suffix) {
            disk.files().stream()
                    .filter(file -> file.toString().endsWith(suffix))
                    .forEach(file -> disk.overwrite(file, new byte[50]));
        }

        void catchUp(Replica source) throws IOException {
            directory.transfer().fetch(source, throttle);
            store.close();
            directory.transfer().install();
            directory.syncDirectories();
            reopen();
        }

        void losePower(Random random) {
            disk = disk.powerLoss(random);
            directory = StoreDirectory.open(disk, ROOT, options, metrics);
            reopen();
        }

        private void reopen() {
            store = directory.open(directory.find(STREAM));
            store.compress(compressed);
        }

        void failAfterSegments(int count) {
            AtomicInteger left = new AtomicInteger(count);
            onRequest = (file, path) -> {
                if ((file.endsWith(".range") ? left.decrementAndGet() : left.get()) < 0) {
                    throw new IOException("the link is down");
                }
            };
        }

        List<String> content() {
            List<String> all = new ArrayList<>(List.of(store.state().toString()));
            if (uploader != null) {
                store.archive(uploader.ranges());
            }
            for (long at = store.nextSequence(SubjectFilter.ALL, 1);
                    at != 0;
                    at = store.nextSequence(SubjectFilter.ALL, at + 1)) {
                StoredMessage m = TestingUploader.load(store, at);
                assertThat(store.timestampOf(at)).isEqualTo(m.timestampNanos());
                all.add(m.sequence() + " " + m.timestampNanos() + " " + m.subject() + new String(m.payload(), UTF_8));
            }
            return all;
        }

        void assertEqualTo(Replica source) throws IOException {
            assertThat(content()).isEqualTo(source.content());
            assertThat(directory.scrub(read -> {})).isZero();
            assertThat(metrics.damagedCount() + source.metrics.damagedCount()).isZero();
        }

        long usedBytes() {
            return disk.totalSpace(ROOT) - disk.usableSpace(ROOT);
        }

        @Override
        public long snapshotIndex() {
            return snapshotIndex;
        }

        @Override
        public byte[] manifest() throws IOException {
            return directory.transfer().manifest();
        }

        @Override
        public InputStream open(String file) throws IOException {
            onRequest.check(file, ROOT);
            return directory.transfer().open(file);
        }
    }

    private static Replica holding(int messages, long index) throws IOException {
        return new Replica(4096, false).append(messages).checkpoint(index);
    }

    @ParameterizedTest
    @CsvSource({"200,false", "2000,false", "2000,true"})
    void fetchesOnlyWhatWasMissedAndNeedsNoRoomForASecondCopy(int held, boolean compressed) throws IOException {
        Replica source = new Replica(4096, compressed).append(held + 50);
        source.store.purge(SubjectFilter.ALL, 45, 0);
        source.checkpoint(2);
        Replica target = new Replica(7000, compressed).append(held).checkpoint(1);
        target.disk.capacity(target.usedBytes() + 60_000);

        target.catchUp(source);

        target.assertEqualTo(source);
        assertThat(target.throttle.fetchedBytes()).isBetween(50 * RECORD, 50 * RECORD + SUBJECT_RUNS);
    }

    @Test
    void aStreamThatDidNotChangeCostsNoRequest() throws IOException {
        Replica source = holding(300, 7);
        source.snapshotIndex = 9;
        List<String> requests = new ArrayList<>();
        source.onRequest = (file, path) -> requests.add(file);
        Replica target = holding(300, 6);

        target.catchUp(source);

        target.assertEqualTo(source);
        assertThat(requests).containsExactly(CheckpointServer.LIST);
    }

    @Test
    void resumesAfterARestartFromAnotherSource() throws IOException {
        Replica first = holding(1000, 2);
        first.failAfterSegments(20);
        Replica target = holding(0, 1);
        assertThatThrownBy(() -> target.catchUp(first)).hasMessage("the link is down");
        target.disk.forceDirectory(ROOT);
        target.losePower(new Random(1));
        Replica second = new Replica(7000, true).append(1100).checkpoint(3);

        target.catchUp(second);

        target.assertEqualTo(second);
        assertThat(target.throttle.fetchedBytes()).isLessThanOrEqualTo(1100 * RECORD + 4096 + SUBJECT_RUNS);
    }

    @Test
    void finishesWhileRetentionDropsSegmentsAheadOfIt() throws IOException {
        Replica source = holding(1500, 2);
        AtomicInteger segments = new AtomicInteger();
        source.onRequest = (file, path) -> {
            if (file.endsWith(".range") && segments.getAndIncrement() % 8 == 0) {
                source.append(70).store.purge(SubjectFilter.ALL, 0, 1500);
                source.checkpoint(2 + segments.get());
            }
        };
        Replica target = holding(0, 1);

        target.catchUp(source);
        source.onRequest = (file, path) -> {};
        target.catchUp(source);

        target.assertEqualTo(source);
        assertThat(target.throttle.fetchedBytes())
                .isLessThanOrEqualTo(source.store.state().lastSequence() * RECORD);
    }

    @Test
    void anEraseThatWasMissedRemovesTheBytes() throws IOException {
        Replica source = holding(300, 1);
        source.store.remove(100, true);
        source.store.remove(291, true);
        source.checkpoint(2);
        Replica target = holding(290, 1).append(5);

        target.catchUp(source);
        target.checkpoint(2);

        target.assertEqualTo(source);
        assertThat(target.disk.files())
                .map(file -> new String(target.disk.bytes(file), UTF_8))
                .anyMatch(text -> text.contains("value  101"))
                .noneMatch(text -> text.contains("value  100") || text.contains("value  291"));
    }

    @Test
    void keepsNothingOfAReplicaWithOtherMessagesUnderTheSameSequences() throws IOException {
        Replica source = holding(300, 2);
        Replica target = holding(200, 1);
        target.clock += 5;
        target.append(10).checkpoint(1);

        target.catchUp(source);

        target.assertEqualTo(source);
        assertKeptAsDiverged(target, 210);
    }

    @Test
    void setsAsideAReplicaWithMessagesThatALaterCheckpointNeverHad() throws IOException {
        Replica source = holding(11, 2);
        Replica target = holding(70, 1);

        target.catchUp(source);

        target.assertEqualTo(source);
        assertKeptAsDiverged(target, 70);
    }

    private static void assertKeptAsDiverged(Replica replica, long messages) throws IOException {
        List<Path> kept = KeptStream.quarantined(replica.disk, ROOT);
        assertThat(kept).map(QuarantineCause::of).containsExactly(QuarantineCause.DIVERGED);
        assertThat(KeptStream.summary(replica.disk, kept.getFirst(), replica.options)
                        .messages())
                .isEqualTo(messages);
    }

    @Test
    void keepsNothingOfAStreamThatIsKnownToDiffer() throws IOException {
        Replica source = holding(300, 1);
        source.store.remove(100, false);
        source.append(1).checkpoint(2);
        Replica target = holding(300, 1);
        target.store.remove(101, false);
        target.directory.transfer().markDiverged(STREAM);
        target.checkpoint(1).losePower(new Random(1));

        target.catchUp(source);

        target.assertEqualTo(source);
        assertKeptAsDiverged(target, 299);
    }

    @Test
    void stopsBeforeTheDiskIsFull() throws IOException {
        Replica target = holding(0, 1);
        target.disk.capacity(200_000);

        assertThatThrownBy(() -> target.catchUp(holding(2000, 2))).hasMessageContaining("no room for the copy");
        assertThat(target.disk.usableSpace(ROOT)).isPositive();
    }

    @Test
    void makesRoomOnAFullDiskFromWhatTheSourceHasDeleted() throws IOException {
        Replica source = holding(1500, 1);
        source.store.purge(SubjectFilter.ALL, 900, 0);
        source.checkpoint(2);
        Replica target = holding(1000, 1);
        target.disk.capacity(target.usedBytes());

        target.catchUp(source);

        target.assertEqualTo(source);
    }

    @Test
    void aCrashAfterMakingRoomCostsOnlyDeletedMessages() throws IOException {
        Replica source = holding(1500, 1);
        source.store.purge(SubjectFilter.ALL, 900, 0);
        source.checkpoint(2).failAfterSegments(2);
        Replica target = holding(1000, 1);
        target.disk.capacity(target.usedBytes());
        assertThatThrownBy(() -> target.catchUp(source)).hasMessageContaining("the link is down");

        target.disk.forceDirectory(target.directory.streamDirectories().getFirst());
        target.losePower(new Random(1));

        assertThat(target.store.isDamaged(1)).isTrue();
        assertThat(LongStream.rangeClosed(900, 1000)).allMatch(sequence -> target.store.load(sequence) != null);
        source.failAfterSegments(Integer.MAX_VALUE);
        target.catchUp(source);
        assertThat(target.content()).isEqualTo(source.content());
        assertThat(target.directory.scrub(_ -> {})).isZero();
    }

    @Test
    void aRepairLeavesTheRoomToASnapshot() throws IOException {
        Replica source = holding(2000, 2);
        Replica target = holding(0, 1);
        target.disk.capacity(source.usedBytes() * 5 / 4);
        source.failAfterSegments(30);
        assertThatThrownBy(() -> target.catchUp(source)).hasMessageContaining("the link is down");
        source.failAfterSegments(Integer.MAX_VALUE);
        assertThatThrownBy(() -> mend(target, source)).hasMessageContaining("no room");

        target.catchUp(source);

        target.assertEqualTo(source);
    }

    @Test
    void makesRoomFromFetchedMessagesThatTheSourceHasDeletedSince() throws IOException {
        Replica source = holding(0, 2);
        StreamStore first = source.store;
        source.store = source.directory.create("acc", "B", STREAM + 1);
        source.append(2000).checkpoint(2);
        Replica target = holding(0, 1);
        target.disk.capacity(200_000);
        assertThatThrownBy(() -> target.catchUp(source)).hasMessageContaining("no room");

        source.store.purge(SubjectFilter.ALL, 0, 0);
        source.checkpoint(3).store = first;
        target.catchUp(source.append(300).checkpoint(3));

        assertThat(target.content()).isEqualTo(source.content());
    }

    @Test
    void makesNoRoomFromAStreamWithAnotherHistory() throws IOException {
        Replica source = new Replica(4096, false);
        source.clock = 9_000;
        source.append(1500).store.purge(SubjectFilter.ALL, 900, 0);
        source.checkpoint(2);
        Replica target = holding(1000, 1);
        List<String> before = target.content();
        target.disk.capacity(target.usedBytes());

        assertThatThrownBy(() -> target.catchUp(source)).isInstanceOf(IOException.class);

        target.disk.capacity(Long.MAX_VALUE);
        target.losePower(new Random(1));
        assertThat(target.content()).isEqualTo(before);
    }

    @Test
    void makesNoRoomFromAStreamThatTheSourceMerelyLacks() throws IOException {
        Replica source = holding(0, 2);
        source.store.delete();
        Replica target = holding(1000, 1);
        target.disk.capacity(target.usedBytes() + 1000);

        target.directory.transfer().fetch(source, target.throttle);
        target.store.close();
        target.directory.transfer().install();

        Path kept = KeptStream.quarantined(target.disk, ROOT).getFirst();
        assertThat(KeptStream.summary(target.disk, kept, target.options).messages())
                .isEqualTo(1000);
    }

    @Test
    void anAbandonedCopyGivesItsRoomBack() throws IOException {
        Replica source = holding(1000, 2);
        source.failAfterSegments(20);
        Replica target = holding(0, 1);
        long before = target.usedBytes();
        assertThatThrownBy(() -> target.catchUp(source)).hasMessage("the link is down");

        target.directory.transfer().discardUnfinished();
        target.directory.syncDirectories();

        assertThat(target.usedBytes()).isEqualTo(before);
    }

    @Test
    void keepsToItsRateAndDoublesItInEachFurtherRound() throws IOException {
        AtomicLong now = new AtomicLong();
        CopyThrottle throttle = new CopyThrottle(() -> 1000, now::get, now::addAndGet);

        throttle.acquire(4000, 0);
        throttle.acquire(4000, 1);
        assertThat(now).hasValue(4_000_000_000L);
        throttle.acquire(1, 0);
        assertThat(now).hasValue(6_000_000_000L);
    }

    @Test
    void aNewReplicaOfAnArchivedStreamCopiesOnlyOutlinesAndTheTail() throws IOException {
        var uploader = new TestingUploader();
        Replica source =
                new Replica(4096, false, uploader).append(1500).archive(1480).checkpoint(2);
        Replica target = new Replica(7000, false, uploader).checkpoint(1);
        target.catchUp(source);
        target.assertEqualTo(source);
        assertThat(target.throttle.fetchedBytes()).isLessThan(1500 * RECORD / 20);
    }

    @Test
    void finishesWhileTheSourceArchivesSegmentsAheadOfIt() throws IOException {
        var uploader = new TestingUploader();
        Replica source = new Replica(4096, false, uploader).append(900).checkpoint(2);
        AtomicInteger segments = new AtomicInteger();
        source.onRequest = (file, path) -> {
            if (file.endsWith(".range") && segments.getAndIncrement() % 8 == 0) {
                source.append(70)
                        .archive(source.store.state().lastSequence() - 600)
                        .checkpoint(2 + segments.get());
            }
        };
        // The source works on the target's stack here.
        uploader.objects.heal();
        Replica target = new Replica(7000, false, uploader).checkpoint(1);
        target.catchUp(source);
        source.onRequest = (file, path) -> {};
        target.catchUp(source);
        target.assertEqualTo(source);
    }

    @Test
    void aRepairReplacesOutlinesOfWhichBothCopiesAreDamaged() throws IOException {
        var uploader = new TestingUploader();
        Replica source =
                new Replica(4096, false, uploader).append(300).archive(290).checkpoint(1);
        Replica target =
                new Replica(7000, false, uploader).append(300).archive(290).checkpoint(1);
        target.damage(".otl");
        target.damage(".ot2");
        mend(target, source);
        target.assertEqualTo(source);
    }

    @Test
    void keepsNoHollowSegmentWhoseObjectsTheSourceMayNotKnow() throws IOException {
        var uploader = new TestingUploader();
        Replica source = new Replica(4096, false, uploader).append(300).checkpoint(1);
        Replica target =
                new Replica(4096, false, uploader).append(300).archive(300).checkpoint(2);
        mend(target, source);
        assertThat(target.store.load(1).subject()).isEqualTo("s.1");
    }

    @Test
    void takesOutlinesWithoutTimesOnlyWhenNoReplicaHasThem() throws IOException {
        var uploader = new TestingUploader();
        Replica source =
                new Replica(4096, false, uploader).append(100).archive(100).checkpoint(2);
        source.damage(".otl");
        source.damage(".ot2");
        Replica target = new Replica(4096, false, uploader).checkpoint(1);
        assertThatThrownBy(() -> target.catchUp(source)).isInstanceOf(DamagedCopyException.class);
        source.directory.transfer().unmendable(Set.of(STREAM));
        target.catchUp(source);
        assertThat(TestingUploader.load(target.archive(100).store, 50).timestampNanos())
                .isEqualTo(1050);
    }

    private static void mend(Replica target, Replica source) throws IOException {
        String name = target.directory.transfer().fetchOne(source, StoreTransfer.Purpose.MEND, target.throttle);
        target.store.close();
        target.directory.transfer().installOne(name);
        target.reopen();
    }

    static LongStream seeds() {
        int sample = Integer.getInteger("test.sample", 1);
        return LongStream.range(0, Long.getLong("penstock.seeds", 50))
                .filter(seed -> (seed + Long.getLong("test.seed", 0)) % sample == 0);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void equalsTheSourceAfterRandomChangesAndPowerLosses(long seed) throws IOException {
        Random random = new Random(seed);
        TestingUploader uploader = seed % 2 == 0 ? new TestingUploader() : null;
        Replica source = new Replica(4096 + random.nextInt(4000), random.nextBoolean(), uploader);
        Replica target = new Replica(4096 + random.nextInt(4000), random.nextBoolean(), uploader);
        for (long index = 1; index < 12; index += 3) {
            change(random, index, source, target);
            change(random, index + 1, source);
            target.disk.crashAfter(random.nextInt(120));
            try {
                target.directory.transfer().fetch(source, target.throttle);
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("the power is gone");
            }
            target.losePower(random);
            change(random, index + 2, source);

            target.catchUp(source);
            target.losePower(random);

            target.assertEqualTo(source);
            assertThat(KeptStream.quarantined(target.disk, ROOT)).isEmpty();
        }
    }

    private static void change(Random random, long index, Replica... replicas) throws IOException {
        long seed = random.nextLong();
        for (Replica replica : replicas) {
            Random same = new Random(seed);
            for (int step = 0; step < 8; step++) {
                long last = replica.append(1 + same.nextInt(40)).store.state().lastSequence();
                long from = 1 + same.nextLong(last);
                switch (same.nextInt(5)) {
                    case 0 -> replica.store.purge(SubjectFilter.ALL, 1 + from / 3, 0);
                    case 1 -> replica.store.remove(from, true);
                    case 2 -> same.longs(80, from, from + 60).forEach(each -> replica.store.remove(each, false));
                    default -> {}
                }
                if (step == 7 && replica.uploader != null) {
                    replica.archive(last - same.nextInt(3) * 50L);
                }
                if (step == 7 || random.nextInt(3) == 0) {
                    replica.checkpoint(index);
                }
            }
        }
    }
}
