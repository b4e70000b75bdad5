package io.penstock.admin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.admin.TestingHttpService;
import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.BackupKey;
import io.penstock.admin.backup.archive.Catalog;
import io.penstock.admin.backup.archive.FileSet;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.archive.Manifest.Part;
import io.penstock.admin.backup.store.FolderStore;
import io.penstock.admin.backup.store.Store;
import io.penstock.admin.backup.work.Progress;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Commands;
import io.penstock.admin.support.Settings;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that need no installation, on backups in a folder. */
class BackupCommandTest {
    private static final String KEY = "A".repeat(43) + "=";
    private static final String OTHER_KEY = "B".repeat(42) + "A=";

    /** With the header and the tag, this fills the first encrypted segment exactly. */
    private static final int FIRST_SEGMENT = 65_536;

    @TempDir
    Path folder;

    private Path location;
    private Catalog catalog;
    private String id;

    private record Run(int code, String output) {}

    @BeforeEach
    void takeBackup() throws IOException {
        location = folder.resolve("backups");
        catalog = new Catalog(new FolderStore(location), List.of(new BackupKey("key", KEY)), _ -> {});
        id = backUp("2027-01-01T00:00:00Z", List.of());
    }

    private String backUp(String time, List<String> missing) throws IOException {
        return backUp(time, missing, null);
    }

    private String backUp(String time, List<String> missing, List<String> failedAccounts) throws IOException {
        Backup backup = catalog.begin(Instant.parse(time), "OPERATOR");
        byte[] content = "a tenant's secret ".repeat(8000).getBytes(UTF_8);
        List<Manifest.StreamCopy> streams = new ArrayList<>();
        for (String name : List.of("one", "two")) {
            Part part = backup.write(name, out -> out.write(content));
            streams.add(new Manifest.StreamCopy("acct", "local", "ORDERS", time, 5, false, null, part));
        }
        backup.write(new Manifest(
                "OPERATOR", time, List.of(), null, List.of(), null, List.of(), streams, missing, failedAccounts));
        return backup.id();
    }

    private Run run(String settings, String... arguments) throws IOException {
        Path file = Files.writeString(folder.resolve("settings"), "backup.location=" + location + "\n" + settings);
        StringWriter output = new StringWriter();
        int code = Commands.of(new BackupCommand())
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(Stream.concat(Stream.of(arguments), Stream.of("--config", file.toString()))
                        .toArray(String[]::new));
        return new Run(code, output.toString());
    }

    private void assertRefused(String reason, String... arguments) throws IOException {
        Run run = run("backup.key=" + KEY, arguments);
        assertThat(run.output()).contains(reason);
        assertThat(run.code()).isEqualTo(1);
    }

    private Path file(String name) {
        return location.resolve(id).resolve(name);
    }

    @Test
    void theSampleForSystemdHasNoLocationOnTheNodesOwnMachine() throws IOException {
        Properties sample = new Properties();
        sample.load(new StringReader(Files.readString(Path.of("../systemd/etc/admin.env"))));
        Map<String, String> variables =
                sample.stringPropertyNames().stream().collect(Collectors.toMap(name -> name, sample::getProperty));

        assertThatThrownBy(() -> Store.open(Settings.of(variables, Map.of())))
                .hasMessageContaining("PENSTOCK_ADMIN_BACKUP_LOCATION");
    }

    @Test
    void verifiesABackupThatShowsNeitherDataNorNames() throws IOException {
        Run run = run("backup.key=" + KEY, "verify");

        assertThat(run.output()).contains(id + " is intact", "2 streams with 10 messages");
        assertThat(run.code()).isZero();
        for (String name : List.of("one", "manifest", "backup.json")) {
            assertThat(Files.readString(file(name), StandardCharsets.ISO_8859_1))
                    .doesNotContain("secret", "ORDERS");
        }
    }

    @Test
    void refusesAChangedByteAnywhere() throws IOException {
        for (String name : List.of("two", "manifest")) {
            byte[] whole = Files.readAllBytes(file(name));
            for (int at : List.of(0, 1, 39, 40, whole.length / 2, whole.length - 1)) {
                byte[] changed = whole.clone();
                changed[at] ^= 1;
                Files.write(file(name), changed);
                assertRefused("is damaged", "verify");
            }
            Files.write(file(name), whole);
        }
    }

    @Test
    void refusesAPartThatIsCutOffOrLonger() throws IOException {
        byte[] whole = Files.readAllBytes(file("one"));
        for (int length : List.of(0, 40, FIRST_SEGMENT, FIRST_SEGMENT + 1, whole.length - 1, whole.length + 1)) {
            Files.write(file("one"), Arrays.copyOf(whole, length));
            assertRefused("its part one", "verify");
        }
    }

    @Test
    void refusesAPartThatIsMissingOrBelongsElsewhere() throws IOException {
        String older = backUp("2026-01-01T00:00:00Z", List.of());
        Files.delete(file("one"));
        assertRefused("its part one is missing", "verify");
        for (Path other : List.of(file("two"), location.resolve(older).resolve("one"))) {
            Files.copy(other, file("one"), StandardCopyOption.REPLACE_EXISTING);
            assertRefused("its part one", "verify");
        }
        assertThat(run("backup.key=" + KEY, "verify", "--backup", older).code()).isZero();
    }

    @Test
    void tellsAWrongKeyFromDamageAndReadsWithAPreviousOne() throws IOException {
        assertThat(run("backup.key=" + OTHER_KEY, "restore").output()).contains("was made with another key");
        assertThat(run("backup.key=hunter2", "verify").output())
                .contains("32 bytes in base64")
                .doesNotContain("hunter2");
        assertThat(run("backup.key=" + OTHER_KEY + "\nbackup.previous-keys=" + KEY, "verify")
                        .code())
                .isZero();
    }

    @Test
    void listsEveryStateAndRestoresNeitherAnUnfinishedNorAnIncompleteBackup() throws IOException {
        String incomplete = backUp("2027-01-02T00:00:00Z", List.of("stream LOST"));
        String unfinished =
                catalog.begin(Instant.parse("2027-01-03T00:00:00Z"), "OPERATOR").id();
        String broken = backUp("2026-01-01T00:00:00Z", List.of());
        Files.writeString(location.resolve(broken).resolve("backup.json"), "{");
        Files.createDirectory(location.resolve("lost+found"));

        assertThat(run("backup.key=" + KEY, "list")
                        .output()
                        .lines()
                        .skip(1)
                        .map(line -> line.replaceAll("^(\\S+) +(\\S+).*", "$1 $2")))
                .containsExactly(
                        unfinished + " unfinished",
                        incomplete + " incomplete",
                        id + " complete",
                        broken + " unreadable");
        assertRefused("was never finished", "restore", "--backup", unfinished);
        assertRefused(incomplete + " is incomplete", "restore");
        assertRefused("not in the backup: stream LOST", "verify");
        assertRefused("has no backup ../x", "verify", "--backup", "../x");
    }

    @Test
    void aBackupThatFailedForAnAccountRaisesTheAlertAndDisplacesNoCompleteOne() throws IOException {
        String partial = backUp("2027-01-02T00:00:00Z", List.of(), List.of("account a: a job is lost"));
        Manifest manifest = catalog.open(Optional.empty()).manifest();
        try (TestingHttpService accounts = new TestingHttpService("")) {
            Settings settings =
                    Settings.of(Map.of(), Map.of("account-service.url", accounts.url(), "operator-secret", KEY));
            PrintWriter quiet = new PrintWriter(new StringWriter());
            BackupRun run = new BackupRun(settings, Optional.empty(), new Progress(quiet, quiet));

            assertThatThrownBy(() -> run.conclude(manifest, Duration.ZERO)).hasMessageContaining("account a");

            assertThat(accounts.calls())
                    .extracting(call -> call.body().contains("\"failed\":true"))
                    .containsExactly(true);
        }
        catalog.prune("OPERATOR", 1, _ -> {}, _ -> {});
        assertThat(run("backup.key=" + KEY, "list").output()).contains(partial + "  partial", id + "  complete");
        assertRefused("failed for account a", "verify");
        assertThat(run("backup.key=" + KEY + "\npostgres.bin=" + folder, "restore")
                        .output())
                .contains("pg_restore cannot be run");
    }

    @Test
    void refusesARestoreWithAnotherWrappingKeyBeforeItLooksAtTheTarget() throws IOException {
        Path wrapping = Files.writeString(folder.resolve("kek"), "# both\n" + OTHER_KEY + "\n\n " + KEY + " \n");
        List<String> fingerprints = WrappingKeys.fingerprints(Optional.of(wrapping));
        assertThat(fingerprints).hasSize(2).doesNotContain(KEY);
        catalog.begin(Instant.parse("2027-01-02T00:00:00Z"), "OPERATOR")
                .write(new Manifest(
                        "OPERATOR",
                        "",
                        List.of(),
                        null,
                        fingerprints,
                        null,
                        List.of(),
                        List.of(),
                        List.of("a stream"),
                        List.of()));
        String settings = "backup.key=%s\nkeystore.kek-file=%s\npostgres.bin=%s".formatted(KEY, wrapping, folder);

        Files.writeString(wrapping, "# both\nanother");
        assertThat(run(settings, "restore", "--allow-missing").output()).contains("is not the wrapping key");
        Files.writeString(wrapping, "another\n" + KEY);
        assertThat(run(settings, "restore", "--allow-missing").output()).contains("pg_restore cannot be run");
        assertRefused("either --keep-mqtt or --replace-mqtt", "restore", "--keep-mqtt", "--replace-mqtt");
        assertRefused("either --take-over or --trial", "restore", "--take-over", "--trial");
    }

    @Test
    void extractsFilesOnlyWhereNothingElseLies() throws IOException {
        Backup backup = catalog.begin(Instant.EPOCH, "OPERATOR");
        FileSet files = new FileSet(backup, backup.write("keys", out -> FileSet.add(out, "acct/dek", new byte[] {1})));
        Path keys = folder.resolve("keys");

        files.extract(keys);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(keys.resolve("acct/dek"))))
                .isEqualTo("rw-------");
        assertThat(files.foreignFileIn(keys)).isEmpty();
        Files.write(keys.resolve("acct/dek"), new byte[] {2});
        assertThat(files.foreignFileIn(keys)).contains(keys.resolve("acct/dek"));
        assertThatThrownBy(() -> FileSet.add(OutputStream.nullOutputStream(), "../up", new byte[0]))
                .isInstanceOf(IOException.class);
    }

    @Test
    void aScheduleIsInUtcAndRefusesWhatNeverRuns() {
        Instant now = Instant.parse("2027-03-27T02:30:00.5Z");

        assertThat(new Schedule("30  2 * * *").after(now)).isEqualTo("2027-03-28T02:30:00Z");
        assertThat(new Schedule("@Hourly").after(now)).isEqualTo("2027-03-27T03:00:00Z");
        assertThatThrownBy(() -> new Schedule("0 30 2 * * *")).hasMessageContaining("five cron fields");
        assertThatThrownBy(() -> new Schedule("0 0 30 2 *").after(now)).isInstanceOf(AdminException.class);
    }

    @Test
    void aLocalStacksBackupHoldsItsToken() throws IOException {
        for (String name : List.of("state.json", "secrets.json", "plans.yaml", "token.json")) {
            Files.writeString(folder.resolve(name), "{}");
        }
        Backup backup = catalog.begin(Instant.EPOCH, "OPERATOR");
        new FileSet(backup, new LocalHome(folder).save(backup)).extract(folder.resolve("restored"));

        assertThat(folder.resolve("restored/token.json")).hasContent("{}");
    }
}
