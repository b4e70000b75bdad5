package io.penstock.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Checks GoReleaser's configuration against the rules of the Terraform Registry. */
class ProviderReleaseTest {
    /** GoReleaser lists every artifact unless ids select some, and archives and bills of materials share the default id. */
    @Test
    void theChecksumsListOnlyTheArchivesAndTheManifest() throws IOException {
        assertThat(section("checksum")).contains("ids: [provider]", "_manifest.json");
        assertThat(section("archives")).contains("id: provider\n");
        assertThat(section("sboms")).doesNotContain("id: provider\n");
    }

    private static String section(String key) throws IOException {
        return Arrays.stream(Files.readString(Path.of("../terraform/.goreleaser.yml"))
                        .split("(?m)^(?=\\w)"))
                .filter(text -> text.startsWith(key + ":"))
                .findFirst()
                .orElseThrow();
    }
}
