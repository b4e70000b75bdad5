package io.penstock.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.awsrole.AwsRole;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveReaderTest {
    private static final String BUCKET = "endpoint: 'http://127.0.0.1:1/', bucket: b, access_key: id, secret_key: hush";

    @TempDir
    private Path directory;

    private ArchiveSettings.Place read(String block) throws Exception {
        return settings(block).place();
    }

    private ArchiveSettings settings(String block) throws Exception {
        Path file = Files.writeString(directory.resolve("test.conf"), "jetstream { archive { " + block + " } }");
        return Configuration.load(Flags.parse(List.of("-c", file.toString())), _ -> null)
                .options()
                .jetStream()
                .archive();
    }

    @Test
    void readsAFolderOrABucket() throws Exception {
        assertThat(read("dir: shared")).isEqualTo(new ArchiveSettings.Folder(Path.of("shared")));
        assertThat(read(BUCKET)).hasToString("http://127.0.0.1:1/b/");
        for (String prefix : List.of("x/eu-1", "/x/eu-1/")) {
            assertThat(read(BUCKET + ", prefix: '" + prefix + "'")).hasToString("http://127.0.0.1:1/b/x/eu-1/");
        }
    }

    @Test
    void usesARoleOnlyIfItIsNamedAndNoKeyIsSet() throws Exception {
        String keyless = "endpoint: 'http://127.0.0.1:1', bucket: b";
        assertThat(((ArchiveSettings.Bucket) read(keyless + ", role: ' Instance'")).role())
                .isEqualTo(AwsRole.INSTANCE);
        assertThat(((ArchiveSettings.Bucket) read(BUCKET + ", role: instance")).role())
                .isNull();
        refuses(keyless, "archive has no access_key");
        refuses(keyless + ", role: instance, secret_key: hush", "archive has no access_key");
        refuses(keyless + ", role: 'arn:aws:iam::1:role/a'", "role must be \"environment\" or \"instance\"");
    }

    @Test
    void readsTheGracePeriodAndTheAdoptedIdsWithOrWithoutAPlace() throws Exception {
        assertThat(settings("dir: d").grace()).hasHours(24);
        assertThat(settings("dir: d, grace: '0s'").grace()).isZero();
        assertThat(settings("grace: ' 1H 30m', adopt: ' 0A1b2c3d, 12345678'"))
                .isEqualTo(new ArchiveSettings(null, Duration.ofMinutes(90), List.of("0a1b2c3d", "12345678")));
        for (String grace : List.of("15m", "'-1s'", "'721h'", "'soon'")) {
            refuses("grace: " + grace, "grace must be a quoted duration");
        }
        refuses("adopt: 12345678", "adopt must be the quoted id");
        refuses("adopt: 'yes'", "adopt must be the quoted id");
    }

    @Test
    void namesWhatIsWrongAndShowsNoSecret() {
        refuses("", "archive has no endpoint");
        refuses("dir: ''", "dir must name a folder");
        refuses(BUCKET + ", dir: d", "dir cannot be combined");
        refuses(BUCKET + ", buckit: b", "unknown field \"buckit\"");
        refuses(BUCKET + ", prefix: 'a/../b'", "prefix must look like");
        refuses(BUCKET + ", ca_file: '" + directory.resolve("none") + "'", "ca_file cannot be used");
        refuses(BUCKET.replace("hush", "''"), "archive has no secret_key");
        refuses(BUCKET.replace("id", "123"), "access_key must be a string");
        refuses(BUCKET.replace(": b", ": 's3://b/c'"), "bucket must be a bucket's name");
        refuses(BUCKET.replace("http://", ""), "endpoint must look like");
        refuses(BUCKET.replace("//", "//id:hush@"), "endpoint must look like");
        refuses(BUCKET.replace(":1/", ":65536"), "endpoint must look like");
    }

    private void refuses(String block, String problem) {
        assertThatThrownBy(() -> read(block)).hasMessageContaining(problem).hasMessageNotContaining("hush");
    }
}
