package io.penstock.packager;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.cloud.tools.jib.api.Containerizer;
import com.google.cloud.tools.jib.api.Jib;
import com.google.cloud.tools.jib.api.TarImage;
import com.google.cloud.tools.jib.api.buildplan.ImageFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DockerManifestTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String NAME = "penstock/trial:0.7.0-SNAPSHOT";

    @Test
    void namesTheImageForBothOfDockersStores(@TempDir Path folder) throws Exception {
        Path archive = folder.resolve("trial.tar");
        String digest = Jib.fromScratch()
                .setFormat(ImageFormat.OCI)
                .addLayer(List.of(Files.writeString(folder.resolve("VERSION"), "0.7.0")), "/opt")
                .containerize(Containerizer.to(TarImage.at(archive).named(NAME))
                        .setApplicationLayersCache(folder.resolve("cache"))
                        .setBaseImageLayersCache(folder.resolve("cache")))
                .getDigest()
                .toString();

        DockerManifest.addNames(archive, NAME);

        Map<String, byte[]> files = new HashMap<>();
        try (TarFile tar = new TarFile(archive)) {
            assertThat(tar.getEntries()).extracting(TarArchiveEntry::getName).doesNotHaveDuplicates();
            for (TarArchiveEntry entry : tar.getEntries()) {
                files.put(entry.getName(), tar.getInputStream(entry).readAllBytes());
            }
        }
        JsonNode listed = JSON.readTree(files.get("index.json")).at("/manifests/0");
        assertThat(listed.get("digest").asText()).isEqualTo(digest);
        assertThat(listed.at("/annotations/io.containerd.image.name").asText()).isEqualTo("docker.io/" + NAME);
        assertThat(listed.at("/annotations/org.opencontainers.image.ref.name").asText())
                .isEqualTo(NAME);
        JsonNode classic = JSON.readTree(files.get("manifest.json")).get(0);
        assertThat(classic.at("/RepoTags/0").asText()).isEqualTo(NAME);
        assertThat(files)
                .containsKeys(
                        "oci-layout",
                        classic.get("Config").asText(),
                        classic.at("/Layers/0").asText());
    }
}
