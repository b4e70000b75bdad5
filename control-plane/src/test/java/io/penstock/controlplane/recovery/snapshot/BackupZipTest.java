package io.penstock.controlplane.recovery.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

class BackupZipTest {
    private static final int CHUNK_BYTES = 512 << 10;

    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();

    private void write(SnapshotStorage.Archive archive) {
        SnapshotEntity snapshot = new SnapshotEntity();
        snapshot.config = "{\"name\": \"S\", \"storage\": \"memory\", \"max_bytes\": 50}";
        snapshot.createdAt = Instant.EPOCH;
        BackupZip.write(snapshot, archive, sent::writeBytes);
    }

    @Test
    void sendsTheFilesOfTheCliWithoutHoldingChunksBack() throws IOException {
        write(chunks -> {
            for (int earlier = 0; earlier < 8; earlier++) {
                chunks.accept(new byte[CHUNK_BYTES]);
                assertThat(sent.size()).isGreaterThan(earlier * CHUNK_BYTES);
            }
        });

        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(sent.toByteArray()))) {
            assertThat(zip.getNextEntry().getName()).isEqualTo("backup.json");
            String description = new String(zip.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(SnapshotEntity.parse(description).at("/config/storage").asText())
                    .isEqualTo("file");
            assertThat(SnapshotEntity.parse(description).at("/config/max_bytes").asInt())
                    .isEqualTo(100);
            assertThat(zip.getNextEntry().getName()).isEqualTo("stream.arc.s2");
            assertThat(zip.readAllBytes()).hasSize(8 * CHUNK_BYTES);
        }
    }

    @Test
    void aDamagedArchiveGetsNoZipDirectory() {
        assertThatThrownBy(() -> write(chunks -> {
                    chunks.accept(new byte[10]);
                    throw new IllegalStateException("damaged");
                }))
                .hasMessage("damaged");

        assertThat(sent.toString(StandardCharsets.ISO_8859_1)).startsWith("PK").doesNotContain("PK\5\6");
    }
}
