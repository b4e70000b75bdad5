package io.penstock.controlplane.recovery.accountdata;

import static io.penstock.controlplane.recovery.accountdata.TestingStreams.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.support.problem.ProblemException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExportFileTest {
    private static final Manifest MANIFEST = new Manifest(
            "acct_a",
            "2026-01-01T00:00:00Z",
            List.of(new Manifest.Entry("A", "A", false), new Manifest.Entry("B", "B", true)));
    private static final List<String> CONTENT = List.of("A memory archive", "B memory archive");

    private static byte[] export(List<Manifest.Entry> written, List<String> deleted, byte[] archive)
            throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        ExportWriter writer = new ExportWriter(file, MANIFEST.toJson(List.of()));
        for (Manifest.Entry entry : written) {
            writer.begin(entry, json("storage:'memory'"), json("messages:1")).write(archive);
        }
        writer.finish(deleted);
        return file.toByteArray();
    }

    private static byte[] whole() throws IOException {
        return export(MANIFEST.streams(), List.of(), "archive".getBytes(StandardCharsets.UTF_8));
    }

    /** Adds each stream once its archive has ended, as an import would finish it. */
    private static List<String> read(byte[] file, List<String> finished) throws IOException {
        ExportReader reader = new ExportReader(new ByteArrayInputStream(file));
        for (Optional<ExportReader.Stream> next = reader.next(); next.isPresent(); next = reader.next()) {
            ByteArrayOutputStream archive = new ByteArrayOutputStream();
            for (byte[] piece = reader.piece(); piece.length > 0; piece = reader.piece()) {
                archive.write(piece);
            }
            finished.add(next.get().entry().name() + " "
                    + next.get().config().path("storage").asText() + " " + archive.toString(StandardCharsets.UTF_8));
        }
        return finished;
    }

    @Test
    void aFileThatIsCutAnywhereIsNotWholeAndFinishesOnlyWholeStreams() throws IOException {
        byte[] file = whole();
        assertThat(read(file, new ArrayList<>())).isEqualTo(CONTENT);

        for (int length = 0; length < file.length; length++) {
            byte[] cut = Arrays.copyOf(file, length);
            List<String> finished = new ArrayList<>();
            assertThatThrownBy(() -> read(cut, finished)).as("at %d", length).isInstanceOf(IOException.class);
            assertThat(finished).isEqualTo(CONTENT.subList(0, finished.size()));
        }
    }

    @Test
    void aChangedByteIsRefusedUnlessItChangesNoContent() throws IOException {
        byte[] file = whole();
        for (int at = 0; at < file.length; at++) {
            byte[] changed = file.clone();
            changed[at] ^= 1;
            List<String> finished = new ArrayList<>();
            try {
                assertThat(read(changed, finished)).as("at %d", at).isEqualTo(CONTENT);
            } catch (IOException refused) {
                assertThat(finished).as("at %d", at).isEqualTo(CONTENT.subList(0, finished.size()));
            }
        }
    }

    @Test
    void aStreamMayBeAbsentOnlyIfTheExportSaysThatItWasDeleted() throws IOException {
        List<Manifest.Entry> onlyB = MANIFEST.streams().subList(1, 2);

        assertThat(read(export(onlyB, List.of("A"), new byte[0]), new ArrayList<>()))
                .containsExactly("B memory ");
        assertThatThrownBy(() -> read(export(onlyB, List.of(), new byte[0]), new ArrayList<>()))
                .hasMessage("it lacks streams that export.json lists");
    }

    @Test
    void aSmallFileCannotUnpackToALargeOne() throws IOException {
        byte[] file = export(MANIFEST.streams(), List.of(), new byte[2 << 20]);
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(file));
                ZipOutputStream out = new ZipOutputStream(packed)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                out.putNextEntry(new ZipEntry(entry.getName()));
                in.transferTo(out);
            }
        }

        assertThat(read(file, new ArrayList<>())).hasSize(2);
        assertThatThrownBy(() -> read(packed.toByteArray(), new ArrayList<>())).hasMessage("it was compressed again");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "format:2",
                "account:''",
                "streams:[{name:'A'},{name:'A'}]",
                "streams:[{name:'A.>'}]",
                "streams:[{name:'$MQTT/queue'}]",
                "streams:[{name:'PENSTOCK_SNAPSHOT_snap_00000000000000000000000000'}]"
            })
    void anEditedManifestIsRefused(String edit) {
        assertThatThrownBy(() -> Manifest.of(MANIFEST.toJson(List.of()).setAll(json(edit))))
                .isInstanceOf(ProblemException.class)
                .hasMessageStartingWith("The file's export.json");
    }

    @Test
    void aClientMayFallAMinuteBehindHoweverFastItWasBefore() {
        Pace pace = new Pace();
        pace.count(0, 1 << 30);
        pace.count(Pace.MAX_DELAY.plusSeconds(1).toNanos(), Pace.MIN_BYTES_A_SECOND);

        assertThatThrownBy(() -> pace.count(1, 0)).hasMessageContaining("slower than");
    }
}
