package io.penstock.support.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyStoreFilesTest {
    @Test
    void noticesEachFileThatChangesOrGoes(@TempDir Path folder) throws IOException {
        Path certificate = Files.writeString(folder.resolve("tls.crt"), "old");
        Path key = Files.writeString(folder.resolve("tls.key"), "old");
        KeyStoreFiles files = new KeyStoreFiles(new SmallRyeConfigBuilder()
                .withSources(
                        new EnvConfigSource(Map.of("QUARKUS_TLS_KEY_STORE_PEM_0_CERT", certificate.toString()), 300))
                .withDefaultValue("quarkus.tls.key-store.pem.0.key", key.toString())
                .withDefaultValue("quarkus.tls.key-store.credentials-provider.password-key", "password")
                .build());
        assertThat(files.mayHaveChanged()).isTrue();
        for (Path file : List.of(certificate, key)) {
            assertThat(files.mayHaveChanged()).isFalse();
            Files.writeString(file, "new");
            assertThat(files.mayHaveChanged()).isTrue();
        }
        Files.delete(key);
        assertThat(files.mayHaveChanged()).isTrue();
    }
}
