package io.penstock.server.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.awsrole.AwsRole;
import io.penstock.server.config.ArchiveSettings;
import io.penstock.testkit.s3.TestingRoles;
import io.penstock.testkit.s3.TestingVersionedS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The archive with a role's short-lived keys, and in a bucket that keeps versions. */
class CloudBucketTest {
    private TestingVersionedS3 s3;
    private TestingRoles roles;

    @TempDir
    private Path folder;

    @BeforeEach
    void start() throws IOException {
        s3 = new TestingVersionedS3();
        roles = new TestingRoles(folder);
    }

    @AfterEach
    void stop() {
        roles.close();
        s3.close();
    }

    /** @param role null for fixed keys */
    private S3Objects objects(AwsRole role) {
        String key = role == null ? "fixed" : "";
        var bucket =
                new ArchiveSettings.Bucket(s3.endpoint(), "b", "p/", "eu-central-1", key, key, "", role, List.of());
        return new S3Objects(bucket, folder, Duration.ofSeconds(30));
    }

    private static void put(S3Objects objects, String... names) throws IOException {
        for (String name : names) {
            objects.put(name, out -> out.write('x'));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"web", "container"})
    void renewsKeysThatExpireWithThePodsNewToken(String source) throws IOException {
        roles.useContainer();
        if (source.equals("web")) {
            roles.useWebIdentity();
        }
        S3Objects objects = objects(AwsRole.ENVIRONMENT);
        assertThat(roles.requests()).isEmpty();
        roles.lifetime(Duration.ofSeconds(90));
        put(objects, "a");
        assertThat(s3.lastSigner()).isEqualTo(source + "-first session");

        Files.writeString(roles.token(), "second");
        roles.lifetime(Duration.ofHours(6));
        put(objects, "b", "c", "d");

        assertThat(s3.lastSigner()).isEqualTo(source + "-second session");
        assertThat(roles.requests()).hasSize(2);
    }

    @Test
    void asksTheInstanceOnlyForThatRole() throws IOException {
        put(objects(null), "a");
        assertThat(s3.lastSigner()).isEqualTo("fixed null");
        assertThatThrownBy(() -> put(objects(AwsRole.ENVIRONMENT), "a"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("the environment names no role");
        assertThat(roles.requests()).isEmpty();

        put(objects(AwsRole.INSTANCE), "a");
        assertThat(s3.lastSigner()).isEqualTo("instance session");
    }

    @Test
    void namesAMissingTokenAndGoesOnOnceItIsThere() throws IOException {
        roles.useWebIdentity();
        S3Objects objects = objects(AwsRole.ENVIRONMENT);
        Files.delete(roles.token());
        assertThatThrownBy(() -> put(objects, "a"))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("the role's keys", roles.token().toString());

        Files.writeString(roles.token(), "late");
        put(objects, "a");
        assertThat(s3.lastSigner()).isEqualTo("web-late session");
    }

    @Test
    void deletesEveryVersionOfTheObjectAndNoOtherObject() throws IOException {
        S3Objects objects = objects(null);
        put(objects, "a/1", "a/1", "a/10", "a/2");

        objects.delete("a/1");
        objects.delete("a/missing");
        // This one has put nothing, so only the delete marker tells it of the versions.
        objects(null).delete("a/2");

        assertThat(s3.stored()).containsExactly("p/a/10");
        assertThat(objects.keptVersions()).isZero();
    }

    @Test
    void anObjectStaysListedWhileItsVersionsCannotBeRead() throws IOException {
        S3Objects objects = objects(null);
        put(objects, "a/1");
        s3.answerVersionListingsWith(503);

        assertThatThrownBy(() -> objects.delete("a/1")).hasMessageContaining("HTTP 503");
        assertThat(objects.list("a/")).containsExactly("a/1");
    }

    @Test
    void hidesAndCountsWhatALockOrAMissingPermissionKeeps() throws IOException {
        S3Objects objects = objects(null);
        put(objects, "a/1", "a/2");
        s3.lock(_ -> true);
        objects.delete("a/1");
        s3.answerVersionListingsWith(403);
        objects.delete("a/2");

        assertThat(objects.list("a/")).isEmpty();
        assertThat(objects.keptVersions()).isEqualTo(2);
    }

    @Test
    void uploadsToABucketWithARetentionPeriod() throws IOException {
        s3.demandChecksums();
        put(objects(null), "a");
        assertThat(s3.stored()).containsExactly("p/a");
    }

    @Test
    void hidesAndCountsWhatAForeignListingStillShows() throws IOException {
        s3.useGenerations();
        S3Objects objects = objects(null);
        put(objects, "a/1");
        objects.delete("a/1");
        objects.delete("a/missing");

        assertThat(objects.list("a/")).isEmpty();
        assertThat(objects.keptVersions()).isOne();
    }
}
