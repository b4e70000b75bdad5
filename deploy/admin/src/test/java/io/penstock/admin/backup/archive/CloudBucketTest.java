package io.penstock.admin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.admin.backup.store.Store;
import io.penstock.admin.support.Settings;
import io.penstock.testkit.s3.TestingRoles;
import io.penstock.testkit.s3.TestingVersionedS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backups with a role's short-lived keys, and in a bucket that keeps versions. */
class CloudBucketTest {
    private final List<String> said = new ArrayList<>();
    private final List<String> warned = new ArrayList<>();
    private TestingVersionedS3 s3;
    private TestingRoles roles;
    private Settings settings;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        s3 = new TestingVersionedS3();
        roles = new TestingRoles(folder);
        settings = Settings.of(Map.of(), Map.of("backup.location", "s3://b/p", "s3.region", "eu-central-1"))
                .with("s3.endpoint", s3.endpoint())
                .with("backup.key", Base64.getEncoder().encodeToString(new byte[32]));
    }

    @AfterEach
    void stop() {
        roles.close();
        s3.close();
    }

    private Store withKeys() {
        return Store.open(settings.with("s3.access-key", "fixed").with("s3.secret-key", "hush"));
    }

    private Catalog catalog(Store store) {
        return new Catalog(store, BackupKey.all(settings), _ -> {});
    }

    /** Writes an unfinished backup, which no retention keeps. One part is written twice, as after a lost answer. */
    private String begin(Store store, int second) throws IOException {
        String id =
                catalog(store).begin(Instant.ofEpochSecond(second), "operator").id();
        for (String part : List.of("one", "one", "two")) {
            store.write(id, part, out -> out.write('x'));
        }
        return id;
    }

    private void prune(Store store) throws IOException {
        catalog(store).prune("operator", 1, said::add, warned::add);
    }

    @Test
    void aRolesKeysAreRenewedDuringARun() throws IOException {
        roles.useWebIdentity();
        roles.lifetime(Duration.ofSeconds(90));
        try (Store store = Store.open(settings.with("s3.role", " Environment"))) {
            store.groups();
            assertThat(s3.lastSigner()).isEqualTo("web-first session");
            Files.writeString(roles.token(), "second");
            store.groups();
            assertThat(s3.lastSigner()).isEqualTo("web-second session");
        }
    }

    @Test
    void noRoleIsAskedUnlessItIsNamedAndNoKeyIsSet() throws IOException {
        assertThatThrownBy(() -> Store.open(settings)).hasMessageContainingAll("s3.access-key is not set", "s3.role");
        assertThatThrownBy(() -> Store.open(settings.with("s3.role", "arn"))).hasMessageContaining("s3.role must be");
        try (Store store = Store.open(settings.with("s3.role", "environment"))) {
            assertThatThrownBy(store::groups)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("the environment names no role");
        }
        settings = settings.with("s3.role", "instance");
        assertThatThrownBy(() -> Store.open(settings.with("s3.access-key", "half")))
                .hasMessageContaining("s3.secret-key is not set");
        try (Store store = withKeys()) {
            store.groups();
        }
        assertThat(s3.lastSigner()).isEqualTo("fixed null");
        assertThat(roles.requests()).isEmpty();
    }

    @Test
    void aLockedBackupStaysListedAndOlderOnesLoseEveryVersion() throws IOException {
        try (Store store = withKeys()) {
            String older = begin(store, 1);
            String locked = begin(store, 2);
            s3.lock(key -> key.contains(locked) && !key.endsWith(Backup.MANIFEST));

            prune(store);
            assertThat(said).containsExactly("Deleted backup " + older);
            assertThat(warned).singleElement().asString().contains(locked + " cannot be deleted");
            assertThat(catalog(store).list()).extracting(Catalog.Entry::id).containsExactly(locked);
            assertThat(s3.stored()).hasSize(4).allMatch(key -> key.contains(locked));

            s3.lock(_ -> false);
            prune(store);
            assertThat(s3.stored()).isEmpty();
        }
    }

    @Test
    void aDeletedBackupLosesItsOpenUploads() throws IOException {
        try (Store store = withKeys()) {
            s3.openUpload("p/" + begin(store, 1) + "/large");

            prune(store);
            assertThat(s3.openUploads()).isEmpty();
            assertThat(warned).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"403, 204", "501, 204", "200, 403"})
    void aBackupIsDeletedWithAWarningIfItsUploadsMayNotBeListedOrAborted(int listing, int abort) throws IOException {
        s3.answerUploadRequestsWith(listing, abort);
        try (Store store = withKeys()) {
            s3.openUpload("p/" + begin(store, 1) + "/large");

            prune(store);
            assertThat(s3.stored()).isEmpty();
            assertThat(warned)
                    .singleElement()
                    .asString()
                    .contains("s3:ListBucketMultipartUploads", "s3:AbortMultipartUpload");
        }
    }

    @Test
    void anUploadThatHasEndedMeanwhileIsNoRefusal() throws IOException {
        s3.answerUploadRequestsWith(200, 404);
        try (Store store = withKeys()) {
            s3.openUpload("p/" + begin(store, 1) + "/large");

            prune(store);
            assertThat(s3.stored()).isEmpty();
            assertThat(warned).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"200, 500", "200, 408", "429, 204"})
    void aBackupStaysForTheNextRunWhileRequestsForItsUploadsFail(int listing, int abort) throws IOException {
        s3.answerUploadRequestsWith(listing, abort);
        try (Store store = withKeys()) {
            String id = begin(store, 1);
            s3.openUpload("p/" + id + "/large");

            prune(store);
            assertThat(catalog(store).list()).extracting(Catalog.Entry::id).containsExactly(id);
        }
    }

    @Test
    void aBackupStaysForTheNextRunWhileTheListingOfItsVersionsIsThrottled() throws IOException {
        s3.answerVersionListingsWith(429);
        try (Store store = withKeys()) {
            String id = begin(store, 1);

            prune(store);
            assertThat(catalog(store).list()).extracting(Catalog.Entry::id).containsExactly(id);
        }
    }

    @Test
    void warnsIfDeletedBackupsStayAsVersionsThatItMayNotList() throws IOException {
        s3.answerVersionListingsWith(403);
        try (Store store = withKeys()) {
            begin(store, 1);

            prune(store);
            assertThat(catalog(store).list()).isEmpty();
            assertThat(warned).singleElement().asString().contains("old versions", "s3:ListBucketVersions");
        }
    }

    @Test
    void warnsIfAForeignListingStillShowsDeletedBackups() throws IOException {
        s3.useGenerations();
        try (Store store = withKeys()) {
            begin(store, 1);

            prune(store);
            assertThat(catalog(store).list()).isEmpty();
            assertThat(warned).singleElement().asString().contains("old versions", "lifecycle rule");
        }
    }
}
