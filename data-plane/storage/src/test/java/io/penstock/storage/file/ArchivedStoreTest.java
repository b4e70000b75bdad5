package io.penstock.storage.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.StreamStore;
import io.penstock.storage.archive.ObjectArchive;
import io.penstock.storage.block.Block;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.segment.Outline;
import io.penstock.storage.segment.SegmentFiles;
import io.penstock.storage.store.StoreDirectory;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a store keeps and answers once its messages are archived. */
class ArchivedStoreTest {
    private static final Path ROOT = Path.of("/js");
    private static final StoreOptions SMALL = new StoreOptions(4096, 300, 600, 30_000, 4, 6);

    private final TestingUploader uploader = new TestingUploader();
    private final StorageMetrics metrics = new StorageMetrics();
    private final TestingDisk disk = new TestingDisk();
    private StoreDirectory directory = StoreDirectory.open(disk, ROOT, SMALL.withArchive(uploader.archive), metrics);
    private StreamStore store = directory.create("acc", "A", 5);
    private long last;

    private void append(int count) {
        for (int i = 0; i < count; i++) {
            append("", "value%5d".formatted(last + 1).repeat(20));
        }
    }

    private void append(String headers, String payload) {
        last++;
        store.append(
                last,
                10 * last,
                "s." + last % 7,
                (headers + payload).getBytes(UTF_8),
                0,
                headers.length(),
                headers.length(),
                payload.length());
    }

    private void settle() throws IOException {
        for (int i = 0; store.dirty(); i++) {
            assertThat(i).isLessThan(20);
            store.beginCheckpoint(1, new byte[0]).write();
        }
    }

    private void archiveAll() throws IOException {
        uploader.upload(store, last);
        settle();
    }

    private void restart(ObjectArchive archive) {
        store.close();
        directory = StoreDirectory.open(disk, ROOT, SMALL.withArchive(archive), metrics);
        store = directory.open(directory.find(5));
        store.archive(uploader.ranges());
    }

    private List<Path> files(String suffix) {
        return disk.files().stream()
                .filter(file -> file.toString().endsWith(suffix))
                .sorted()
                .toList();
    }

    private void damageFirst(String suffix, int position) {
        Path file = files(suffix).getFirst();
        byte[] bytes = disk.bytes(file);
        bytes[position] ^= 1;
        disk.overwrite(file, bytes);
    }

    private void assertAllAnswered() {
        for (long sequence = 1; sequence <= last; sequence++) {
            assertThat(store.sequenceAt(10 * sequence)).isEqualTo(sequence);
            assertThat(store.subjectOf(sequence)).isEqualTo("s." + sequence % 7);
            assertThat(TestingUploader.load(store, sequence).timestampNanos()).isEqualTo(10 * sequence);
        }
    }

    @Test
    void aSilentStreamGivesUpItsOpenSegment() throws IOException {
        append(500);
        assertThat(store.localBytes()).isEqualTo(store.bytes());
        archiveAll();
        assertThat(files(".seg")).isEmpty();
        assertThat(store.localBytes()).isEqualTo(directory.usedBytes()).isBetween(1L, store.bytes() / 10);
        restart(uploader.archive);
        assertThat(store.dirty()).isFalse();
        assertAllAnswered();
        store.purge(SubjectFilter.ALL, 0, 0);
        settle();
        assertThat(store.localBytes()).isZero();
        assertThat(disk.files())
                .noneMatch(file -> SegmentFiles.isOne(file.getFileName().toString()));
    }

    @Test
    void aSlowStreamKeepsFewFiles() throws IOException {
        for (int i = 0; i < 30; i++) {
            append(1);
            archiveAll();
        }
        assertThat(files(".otl")).hasSize(1);
        assertAllAnswered();
    }

    @Test
    void knowsDeleteMarkersWithoutTheArchive() throws IOException {
        for (String line : List.of(
                "Nats-Marker-Reason: MaxAge", "Nats-Marker-Reason: ", "KV-Operation:PURGE", "KV-Operation: DEL")) {
            append("NATS/1.0\r\n" + line + "\r\n\r\n", "");
        }
        append(20);
        archiveAll();
        assertThat(LongStream.rangeClosed(0, last + 1).filter(store::isDeleteMarker))
                .containsExactly(1L, 3L);
    }

    @Test
    void overlappingUploadsKeepOnlyTheirOwnSegments() throws IOException {
        append(200);
        try (FrozenMessages later = store.freeze(200, 200)) {
            archiveAll();
            assertThat(store.isFrozen()).isFalse();
            assertThat(files(".seg")).hasSize(1);
            assertThat(later.next().sequence()).isEqualTo(200);
        }
        settle();
        assertThat(files(".seg")).isEmpty();
    }

    @Test
    void anEraseLeavesTheCacheAndOpenBackups() throws IOException {
        append(10);
        archiveAll();
        assertAllAnswered();
        try (FrozenMessages backup = store.freeze()) {
            assertThat(store.isFrozen()).isTrue();
            store.remove(1, true);
            store.remove(2, false);
            assertThat(backup.next().sequence()).isEqualTo(2);
        }
        assertThat(store.load(1)).isNull();
        assertThatThrownBy(() -> store.load(3)).isInstanceOf(NotCachedException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEraseRemovesTheSubjectFromIndexAndOutline(boolean restart) throws IOException {
        append(7);
        archiveAll();
        store.remove(2, true);
        store.beginCheckpoint(1, new byte[0]).write();
        // This erase comes while the rewrite for the first is not in use yet.
        store.remove(3, true);
        store.beginCheckpoint(1, new byte[0]).write();
        if (restart) {
            restart(uploader.archive);
        }
        settle();

        assertThat(files(".idx")).hasSize(1);
        assertThat(new String(disk.bytes(files(".idx").getFirst()), UTF_8))
                .contains("s.4")
                .doesNotContain("s.2", "s.3");
        assertThat(files(".otl")).hasSize(1);
        assertThat(Outline.times(disk.bytes(files(".otl").getFirst()))).containsExactly(10, 40, 50, 60, 70);
    }

    @Test
    void aDamagedRecordThatIsStillCachedIsWrittenBackAndUploaded() throws IOException {
        append(100);
        store.load(1);
        store.load(2);
        try (DiskFile file = disk.open(files(".seg").getFirst())) {
            file.writeFully(ByteBuffer.allocate(1), 400);
        }
        assertThat(store.isDamaged(2)).isFalse();
        archiveAll();
        assertAllAnswered();
    }

    @Test
    void aMissingObjectOrSettingIsAReadErrorAndNoLoss() throws IOException {
        append(10);
        archiveAll();
        uploader.objects.contents.clear();
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> TestingUploader.load(store, 1)).isInstanceOf(ReadFailedException.class);
            try (FrozenMessages backup = store.freeze()) {
                assertThatThrownBy(backup::next).isInstanceOf(IOException.class);
            }
            assertThat(store.isDamaged(1)).isFalse();
            restart(null);
        }
        assertThat(metrics.damagedCount()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {".otl", ".ot2", ".idx"})
    void mendsAnyOneFileOfAHollowSegmentByItself(String suffix) throws IOException {
        append(100);
        archiveAll();
        damageFirst(suffix, 40);
        assertThat(directory.scrub(_ -> {})).isOne();
        assertAllAnswered();
        settle();
        assertThat(directory.scrub(_ -> {})).isZero();

        disk.delete(files(suffix).getFirst());
        restart(uploader.archive);
        settle();
        assertThat(directory.scrub(_ -> {})).isZero();
        assertAllAnswered();
    }

    @Test
    void withoutBothOutlinesMessagesAreServedAndNoneExpiresEarly() throws IOException {
        append(100);
        archiveAll();
        damageFirst(".otl", 40);
        damageFirst(".ot2", 40);
        assertThat(store.timestampOf(5)).isEqualTo(1000);
        assertThat(metrics.damagedCount()).isPositive();
        settle();
        assertThat(TestingUploader.load(store, 5).timestampNanos()).isEqualTo(50);
    }

    @Test
    void aReadErrorOfAnOutlineIsReportedUntilItPasses() throws IOException {
        append(100);
        archiveAll();
        disk.failReads(files(".otl").getFirst(), 0);
        assertThatThrownBy(() -> store.timestampOf(5)).isInstanceOf(ReadFailedException.class);
        assertThat(store.readFailure()).contains(".otl");
        disk.allowReads();
        store.retryFailedReads();
        assertThat(store.readFailure()).isNull();
    }

    @Test
    void damageAfterTheUploadLosesNothing() throws IOException {
        append(100);
        uploader.upload(store, last);
        damageFirst(".seg", 400);
        assertThat(store.damagedIn(files(".seg").getFirst().toString(), 10)).isEmpty();
        settle();
        assertAllAnswered();
    }

    @Test
    void damageStopsAnUploadUntilTheMessageIsRemoved() throws IOException {
        append(100);
        damageFirst(".seg", 400);
        assertThatThrownBy(this::archiveAll).hasMessageContaining("is damaged at offset");
        assertThat(metrics.damagedCount()).isOne();
        store.remove(2, false);
        archiveAll();
        assertThat(TestingUploader.load(store, 3).sequence()).isEqualTo(3);
    }

    @Test
    void aScanLeavesABoundedNumberOfIndexesLoaded() throws IOException {
        for (int i = 0; i < ArchivedPart.MAX_LOADED_INDEXES + 5; i++) {
            last += Block.MAX_SPAN;
            append(1);
        }
        archiveAll();
        for (long at = store.nextSequence(SubjectFilter.ALL, 1);
                at != 0;
                at = store.nextSequence(SubjectFilter.ALL, at + 1)) {
            assertThat(store.subjectOf(at)).isEqualTo("s." + at % 7);
        }
        assertThat(((FileStreamStore) store).blocks)
                .filteredOn(block -> ((FileBlock) block).loadedIndex() != null)
                .hasSize(ArchivedPart.MAX_LOADED_INDEXES);
    }
}
