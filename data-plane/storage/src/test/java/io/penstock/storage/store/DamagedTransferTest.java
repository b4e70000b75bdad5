package io.penstock.storage.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.storage.DamagedCopyException;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.StreamStore;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.segment.RecordFormat;
import io.penstock.storage.store.StoreTransfer.Purpose;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What a scrub finds in a segment, and what becomes of it in a copy. */
class DamagedTransferTest {
    private static final StoreOptions SMALL = new StoreOptions(4096, 300, 600, 3000, 4, 6);
    private static final long INCARNATION = 5;
    private static final int MESSAGES = 300;

    enum Harm {
        FLIPPED,
        SHORT,
        MISSING,
        /** Sound records with the same sequences, of another stream. */
        FOREIGN
    }

    /** A node with one stream. */
    private static final class Node implements StoreTransfer.Source {
        final TestingDisk disk = new TestingDisk();
        final StorageMetrics metrics = new StorageMetrics();
        final StoreDirectory directory = StoreDirectory.open(disk, Path.of("/js"), SMALL, metrics);
        StreamStore store;

        Node fill(long incarnation, boolean compressed) throws IOException {
            store = directory.create("acc", "A", incarnation);
            store.compress(compressed);
            for (int i = 1; i <= MESSAGES; i++) {
                byte[] payload = payload(i);
                store.append(i, 1_000L + i, "s." + i % 7, payload, 0, 0, 0, payload.length);
            }
            for (int round = 0; round < 3; round++) {
                checkpoint();
            }
            assertThat(first().toString()).endsWith(compressed ? ".sg2" : ".seg");
            return this;
        }

        void checkpoint() throws IOException {
            store.beginCheckpoint(MESSAGES, new byte[] {1}).write();
            directory.syncDirectories();
        }

        List<Path> segments() {
            return disk.files().stream()
                    .filter(StoreDirectory::isSegment)
                    .sorted()
                    .toList();
        }

        /** The first of the full segments. */
        Path first() {
            return segments().stream()
                    .filter(p -> p.toString().endsWith(".sg2"))
                    .findFirst()
                    .orElse(segments().getFirst());
        }

        void flip(Path file, int at) {
            byte[] bytes = disk.bytes(file);
            bytes[at] ^= 1;
            disk.overwrite(file, bytes);
        }

        void suffer(Harm harm) throws IOException {
            Path file = first();
            switch (harm) {
                case FLIPPED -> flip(file, 200);
                case SHORT -> disk.overwrite(file, Arrays.copyOf(disk.bytes(file), 200));
                case MISSING -> disk.delete(file);
                case FOREIGN -> {
                    Node other =
                            new Node().fill(INCARNATION + 1, file.toString().endsWith(".sg2"));
                    disk.overwrite(file, other.disk.bytes(other.first()));
                }
            }
        }

        @Override
        public byte[] manifest() throws IOException {
            return directory.transfer().manifest();
        }

        @Override
        public InputStream open(String file) throws IOException {
            return directory.transfer().open(file);
        }

        void repairFrom(Node source) throws IOException {
            store.close();
            directory
                    .transfer()
                    .installOne(directory.transfer().fetchOne(source, Purpose.MEND, CopyThrottle.unlimited()));
        }

        void assertSound() throws IOException {
            assertThat(directory.scrub(read -> {})).isZero();
            StreamStore opened = directory.open(directory.find(INCARNATION));
            for (int i = 1; i <= MESSAGES; i++) {
                assertThat(opened.load(i).payload()).isEqualTo(payload(i));
            }
        }
    }

    private static byte[] payload(int sequence) {
        return ("value " + sequence).repeat(5).getBytes(UTF_8);
    }

    private static Node filled(boolean compressed) throws IOException {
        return new Node().fill(INCARNATION, compressed);
    }

    @ParameterizedTest
    @EnumSource
    void aScrubFindsIt(Harm harm) throws IOException {
        Node node = filled(false);
        node.suffer(harm);
        assertThat(node.directory.scrub(read -> {})).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void aScrubFindsItInACompressedSegment(Harm harm) throws IOException {
        Node node = filled(true);
        node.suffer(harm);
        assertThat(node.directory.scrub(read -> {})).isOne();
    }

    @Test
    void aScrubFindsSoundRecordsAtTheWrongPlace() throws IOException {
        Node node = filled(false);
        byte[] bytes = node.disk.bytes(node.first());
        int length = RecordFormat.length(bytes, RecordFormat.FILE_HEADER);
        System.arraycopy(bytes, RecordFormat.FILE_HEADER, bytes, RecordFormat.FILE_HEADER + length, length);
        node.disk.overwrite(node.first(), bytes);
        assertThat(node.directory.scrub(read -> {})).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void theCopyIsRefusedAndTheSourceHearsOfIt(Harm harm) throws IOException {
        Node source = filled(false);
        source.suffer(harm);
        Node target = new Node();
        assertThatThrownBy(() -> target.directory.transfer().fetch(source, CopyThrottle.unlimited()))
                .isInstanceOf(DamagedCopyException.class);
        assertThat(source.metrics.damagedCount()).isPositive();
        assertThat(target.metrics.damagedCount()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "FLIPPED,false,false",
        "FLIPPED,true,false",
        "SHORT,true,true",
        "MISSING,false,true",
        "FOREIGN,true,true"
    })
    void theTargetKeepsWhatItHasIntact(Harm harm, boolean sourceCompressed, boolean targetCompressed)
            throws IOException {
        Node source = filled(sourceCompressed);
        source.suffer(harm);
        Node target = filled(targetCompressed);

        target.repairFrom(source);

        target.assertSound();
    }

    @Test
    void twoDamagedCopiesOfASegmentCompleteEachOther() throws IOException {
        Node source = filled(false);
        source.suffer(Harm.FLIPPED);
        Node target = filled(false);
        target.flip(target.first(), 2000);

        target.repairFrom(source);

        target.assertSound();
        assertThat(source.metrics.damagedCount()).isPositive();
    }

    @Test
    void aTargetThatIsNotTrustedFillsInNothing() throws IOException {
        Node source = filled(false);
        source.suffer(Harm.FLIPPED);
        Node target = filled(false);

        assertThatThrownBy(
                        () -> target.directory.transfer().fetchOne(source, Purpose.REPLACE, CopyThrottle.unlimited()))
                .isInstanceOf(DamagedCopyException.class);
    }

    @ParameterizedTest
    @EnumSource
    void whatCannotBeMendedIsTakenAndToldAtTheTarget(Harm harm) throws IOException {
        Node source = filled(false);
        source.suffer(harm);
        source.directory.transfer().unmendable(Set.of(INCARNATION));
        Node target = new Node();
        target.directory.transfer().fetch(source, CopyThrottle.unlimited());
        target.directory.transfer().install();
        assertThat(target.metrics.damagedCount()).isOne();
        StreamStore copy = target.directory.open(target.directory.find(INCARNATION));
        assertThat(copy.state().messages()).isEqualTo(MESSAGES);
        assertThat(copy.load(MESSAGES).payload()).isEqualTo(payload(MESSAGES));
    }

    @Test
    void damageInAMessageThatIsDeletedHoldsNothingUp() throws IOException {
        Node source = filled(false);
        source.store.remove(1, false);
        source.checkpoint();
        source.flip(source.first(), RecordFormat.FILE_HEADER);
        new Node().directory.transfer().fetch(source, CopyThrottle.unlimited());
        assertThat(source.directory.scrub(read -> {})).isZero();
    }

    @Test
    void damageOnTheWayIsNotHeldAgainstTheSource() throws IOException {
        Node source = filled(false);
        StoreTransfer.Source way = new StoreTransfer.Source() {
            @Override
            public byte[] manifest() throws IOException {
                return source.manifest();
            }

            @Override
            public InputStream open(String file) throws IOException {
                try (InputStream in = source.open(file)) {
                    byte[] bytes = in.readAllBytes();
                    if (file.contains("1.seg:")) {
                        bytes[200] ^= 1;
                    }
                    return new ByteArrayInputStream(bytes);
                }
            }
        };
        assertThatThrownBy(() -> new Node().directory.transfer().fetch(way, CopyThrottle.unlimited()))
                .hasMessageContaining("did not arrive");
        assertThat(source.metrics.damagedCount()).isZero();
    }
}
