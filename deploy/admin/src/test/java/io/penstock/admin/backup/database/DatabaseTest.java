package io.penstock.admin.backup.database;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.admin.support.Settings;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseTest {
    private static List<Database> databases(Map<String, String> given) {
        Map<String, String> all = new HashMap<>(Map.of("database.user", "backup", "database.password", "s3cret"));
        all.putAll(given);
        return Database.all(Settings.of(Map.of(), all));
    }

    @Test
    void oneServerNamesAllDatabasesAndEachCanBeElsewhereOrAbsent(@TempDir Path folder) throws IOException {
        Path ca = Files.createFile(folder.resolve("ca.pem"));
        String query = "?sslmode=verify-full&sslrootcert=" + URLEncoder.encode(ca.toString(), UTF_8);

        List<Database> all = databases(Map.of(
                "ca-file", ca.toString(),
                "database.url", "jdbc:postgresql://db:5432/?sslmode=verify-full",
                "database.billing.url", "None",
                "database.keycloak.url", "postgres://login/kc"));

        assertThat(all)
                .extracting(Database::url)
                .containsExactly(
                        "postgresql://db:5432/account_service" + query,
                        "postgresql://db:5432/control_plane" + query,
                        "postgresql://login/kc");
        assertThat(all.toString()).doesNotContain("s3cret");
    }

    @Test
    void refusesALoginInTheUrlWithoutShowingIt() {
        for (String url : List.of("postgresql://u:s3cret@db", "postgresql://db?password=s3cret", "db:5432")) {
            assertThatThrownBy(() -> databases(Map.of("database.url", url)))
                    .hasMessageContaining("must look like")
                    .hasMessageNotContaining("s3cret");
        }
        assertThatThrownBy(() -> databases(Map.of("database.url", "postgresql://db/one")))
                .hasMessageContaining("must name none");
    }
}
