package io.penstock.jetstream.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.jetstream.config.StateLimits;
import io.penstock.jetstream.state.RestoredStream;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.StreamConfig;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tar archives that real servers seldom or never write. Real ones are restored in TarRestoreWireTest. */
class TarSnapshotTest {
    private static final long TOMBSTONE = 1L << 62;
    private static final long ERASED = 1L << 63;
    private static final StreamConfig CONFIG =
            StreamConfig.builder().name("S").maxMsgSize(-1).build();
    private static final byte[] CONSUMER =
            "{\"Name\":\"c\",\"durable_name\":\"c\",\"ack_policy\":\"explicit\"}".getBytes(UTF_8);

    private final Map<String, byte[]> files =
            new LinkedHashMap<>(Map.of("meta.inf", "{\"name\":\"OLD\"}".getBytes(UTF_8)));
    private TarSnapshot.Terms terms = TarSnapshot.Terms.of(-1, 0);

    private static byte[] block(int number, int payload, long... sequences) {
        ByteBuffer out = ByteBuffer.allocate(sequences.length * (31 + payload)).order(ByteOrder.LITTLE_ENDIAN);
        HighwayHash hash = new HighwayHash("OLD-" + number);
        for (long sequence : sequences) {
            int at = out.position();
            out.putInt(31 + payload)
                    .putLong(sequence)
                    .putLong(1000)
                    .putShort((short) 1)
                    .put((byte) 's')
                    .put(new byte[payload]);
            hash.update(out.array(), at + 4, 16);
            hash.update(out.array(), at + 22, 1 + payload);
            out.putLong(hash.finish());
        }
        return out.array();
    }

    private static byte[] numbers(long... values) {
        ByteWriter out = new ByteWriter(64);
        Arrays.stream(values).forEach(out::varint);
        return out.toBytes();
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    private static byte[] lastEight(byte[] block) {
        return Arrays.copyOfRange(block, block.length - 8, block.length);
    }

    /** An index of version 1 for block 1, which ends as this one does. */
    private static byte[] index(long first, long last, byte[] block) {
        return hashed(
                join(numbers(11, 1, 0, 0, first, 0, last, 0, 0, 1, 1, 0, first, 0, last, 0, 0, 1), lastEight(block)));
    }

    private static byte[] hashed(byte[] body) {
        HighwayHash hash = new HighwayHash("OLD");
        hash.update(body, 0, body.length);
        return join(
                body,
                ByteBuffer.allocate(8)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(hash.finish())
                        .array());
    }

    private static byte[] framed(byte[] content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (FrameOutput out = new FrameOutput(bytes)) {
            out.write(content);
        }
        return bytes.toByteArray();
    }

    private static byte[] compressed(byte[] block) throws IOException {
        byte[] frames = framed(Arrays.copyOf(block, block.length - 8));
        return join(numbers('c', 'm', 'p', 1, block.length), frames, lastEight(block));
    }

    private byte[] tar(TarArchiveEntry... more) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream out = new TarArchiveOutputStream(bytes)) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                TarArchiveEntry entry = new TarArchiveEntry(file.getKey(), true);
                entry.setSize(file.getValue().length);
                entry.setModTime(0);
                out.putArchiveEntry(entry);
                out.write(file.getValue());
                out.closeArchiveEntry();
            }
            for (TarArchiveEntry entry : more) {
                out.putArchiveEntry(entry);
                out.closeArchiveEntry();
            }
        }
        return bytes.toByteArray();
    }

    private List<Long> restore(byte[] tar) throws IOException, InterruptedException {
        byte[] bytes = framed(tar);
        Archive archive = new Archive(() -> new ByteArrayInputStream(bytes), terms, new StateLimits(1L << 30));
        archive.verify(CONFIG, new RestoredStream("A", CONFIG, 2000), Optional::of, 0, (s, h, p) -> p);
        List<Long> sequences = new ArrayList<>();
        archive.messages(message -> sequences.add(message.sequence()));
        return sequences;
    }

    private void refuses(String because, TarArchiveEntry... more) {
        assertThatThrownBy(() -> restore(tar(more)))
                .isInstanceOf(ArchiveException.class)
                .hasMessageContaining(because);
    }

    @Test
    void withoutAnIndexTombstonesOfLaterBlocksDelete() throws Exception {
        files.put("msgs/1.blk", block(1, 3, 1, 2, 3 | ERASED, 4, 7));
        files.put("msgs/3.blk", compressed(block(3, 3, 8, 2 | TOMBSTONE, 9, 8 | TOMBSTONE)));
        assertThat(restore(tar())).containsExactly(1L, 4L, 7L, 9L);
    }

    @Test
    void anIndexThatFitsTheBlocksSaysWhatIsGone() throws Exception {
        files.put("msgs/1.blk", block(1, 3, 1, 2, 3, 4));
        files.put("msgs/index.db", index(3, 4, files.get("msgs/1.blk")));
        assertThat(restore(tar())).containsExactly(3L, 4L);

        files.get("msgs/index.db")[4] = 4;
        assertThat(restore(tar())).as("with a damaged index").containsExactly(1L, 2L, 3L, 4L);
    }

    /** A node of the bitmap has 64 words in its first version, and 32 later. */
    @ParameterizedTest
    @CsvSource({"1, 1, 64", "2, 2, 32", "3, 2, 32", "4, 2, 32"})
    void eachVersionOfTheIndexListsSubjectsAndDeletedMessages(int version, int bitmap, int words) throws Exception {
        byte[] block = block(1, 3, 1, 2, 3, 65, 66, 67);
        ByteBuffer deleted = ByteBuffer.allocate(20 + 8 * words).order(ByteOrder.LITTLE_ENDIAN);
        deleted.put((byte) 22)
                .put((byte) bitmap)
                .putInt(1)
                .putInt(2)
                .putLong(0)
                .putLong(1 << 2)
                .putLong(1 << 2);
        byte[] subjects = join(numbers(2, 1, 's', 3, 1, 1, 1, 't', 1, 1), version == 4 ? numbers(1) : numbers());
        byte[] blocks = join(numbers(1, 1, 0, 1, 0, 67, 0, 2), new byte[Math.min(version, 3) - 1], deleted.array());
        files.put("msgs/1.blk", block);
        files.put(
                "msgs/index.db",
                hashed(join(numbers(11, version, 0, 0, 1, 0, 67, 0), subjects, blocks, numbers(1), lastEight(block))));
        assertThat(restore(tar())).containsExactly(1L, 3L, 65L, 67L);
    }

    @Test
    void anIndexOfALaterMomentRemovesOnlyWhatWasGoneWhenTheBackupBegan() throws Exception {
        files.put("msgs/1.blk", block(1, 3, 1, 2, 3, 4));
        files.put("msgs/index.db", index(4, 6, block(1, 3, 1, 2, 3, 4, 5, 6)));
        terms = TarSnapshot.Terms.of(-1, 2);
        assertThat(restore(tar())).containsExactly(2L, 3L, 4L);
    }

    @Test
    void pendingMessagesWhoseConsumerSequencesDoNotRiseAreTaken() throws Exception {
        files.put("msgs/1.blk", block(1, 3, 1, 2, 3));
        files.put("obs/c/meta.inf", CONSUMER);
        files.put("obs/c/o.dat", numbers(22, 2, 0, 0, 4, 3, 3, 0, 1, 4, 0, 2, 2, 0, 3, 0, 0, 1, 1, 1));
        assertThat(restore(tar())).hasSize(3);
    }

    @Test
    void aDamagedRecordIsNamed() {
        files.put("msgs/1.blk", block(1, 3, 1, 2));
        files.get("msgs/1.blk")[34 + 24] ^= 1;
        refuses("msgs/1.blk is damaged at offset 34");
    }

    @Test
    void aBackupThatFailedAtItsSourceIsRefused() {
        files.put("errors.txt", "Could not read message block [2]".getBytes(UTF_8));
        refuses("Could not read message block [2]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"../../outside", "/outside", "msgs/../x.blk", "obs/../meta.inf", "obs/a.b/o.dat"})
    void namesThatAreNoFilesOfAStreamAreRefused(String name) {
        files.put(name, new byte[1]);
        refuses("is not ");
    }

    @Test
    void linksAreRefused() {
        TarArchiveEntry link = new TarArchiveEntry("msgs/1.blk", TarArchiveEntry.LF_SYMLINK);
        link.setLinkName("elsewhere");
        refuses("is not a regular file", link);
    }

    @Test
    void headersAreBounded() {
        TarArchiveEntry entry = new TarArchiveEntry("meta.sum");
        entry.addPaxHeader("comment", "x".repeat(100_000));
        refuses("the tar headers of a file have more than", entry);
    }

    @Test
    void unpackedBytesAreBoundedInsideCompressedBlocksToo() throws IOException {
        terms = new TarSnapshot.Terms(500_000, 0);
        files.put("msgs/1.blk", block(1, 300_000, 1, 2));
        refuses("unpacks to more than the storage limit allows");
        files.put("msgs/1.blk", compressed(block(1, 300_000, 1, 2)));
        refuses("unpacks to more than the storage limit allows");
    }

    @Test
    void lengthsAndCountsAreNotBelieved() {
        files.put("msgs/1.blk", block(1, 3, 1));
        ByteBuffer.wrap(files.get("msgs/1.blk")).order(ByteOrder.LITTLE_ENDIAN).putInt(Integer.MAX_VALUE);
        refuses("impossible length");
        files.remove("msgs/1.blk");
        files.put("obs/c/o.dat", numbers(22, 2, 0, 0, 0, 0, 1L << 40));
        refuses("pending messages");
    }

    @Test
    void deletedSequencesAreBounded() {
        long[] scattered = new long[140_000];
        Arrays.setAll(scattered, i -> (i * 4096L + 1) | TOMBSTONE);
        files.put("msgs/1.blk", block(1, 0, scattered));
        refuses("deleted messages are spread over more than");
    }

    @Test
    void aCutIsRefusedAndAnyOtherChangeIsRefusedOrLosesNoMessage() throws Exception {
        files.put("msgs/1.blk", block(1, 3, 1, 2, 3));
        files.put("msgs/index.db", index(1, 3, files.get("msgs/1.blk")));
        files.put("obs/c/meta.inf", CONSUMER);
        files.put("obs/c/o.dat", numbers(22, 2, 0, 0, 1, 1, 1, 0, 1, 1, 0, 0));
        byte[] whole = tar();
        assertThat(restore(whole)).hasSize(3);
        for (int length = 256; length <= whole.length - 1024; length += 256) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> restore(cut)).as("cut at %d", length).isInstanceOf(ArchiveException.class);
        }
        Random random = new Random(7);
        for (int at = 0; at < whole.length - 1024; at++) {
            if (whole[at] != 0) {
                byte[] changed = whole.clone();
                changed[at] ^= (byte) (1 << random.nextInt(8));
                assertThat(outcome(changed)).as("a flip at %d", at).isIn("refused", "[1, 2, 3]");
            }
        }
    }

    private String outcome(byte[] tar) throws IOException, InterruptedException {
        try {
            return restore(tar).toString();
        } catch (ArchiveException e) {
            return "refused";
        }
    }
}
