package io.penstock.broker.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.broker.testing.TestingOperator;
import io.penstock.claims.ClaimsDigest;
import io.penstock.claims.DeviceRecord;
import io.penstock.claims.KeyType;
import io.penstock.claims.Registered;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeviceDirectoryTest {
    private static final Instant START = Instant.parse("2026-01-01T12:00:00Z");
    private static final String OLD = "penstock-mqtt-pub:Old";
    private static final String NEW = "penstock-mqtt-pub:New";

    private final TestingOperator operator = new TestingOperator();
    private final String account = TestingOperator.pair(KeyType.ACCOUNT).publicKey();
    private final String userKey = TestingOperator.pair(KeyType.USER).publicKey();
    private final String key = DeviceRecord.key(user(account, OLD));
    private final String password = DeviceRecord.newPassword(new SecureRandom());

    private Set<String> trusted = Set.of(operator.signing.publicKey());
    private Instant now = START;

    @TempDir
    Path folder;

    @Test
    void theNewestRecordSurvivesARestartWithoutThePasswordOnDisk() throws Exception {
        DeviceDirectory first = start();
        first.update(key, record(NEW, 2));
        first.update(key, record(OLD, 1));

        DeviceDirectory restarted = start();
        assertThat(restarted.accountOf(password)).isEqualTo(account);
        assertThat(restarted.accountOf(DeviceRecord.newPassword(new SecureRandom())))
                .isNull();
        assertThat(restarted.userOf(password)).isEqualTo(user(account, NEW));
        assertThat(restarted.current(user(account, "team:red", OLD)).tags()).containsExactly("team:red", NEW);
        assertThat(DeviceRecord.readStored(Files.readString(file())).toString()).doesNotContain(password);

        ClaimsDigest indexed = new ClaimsDigest();
        assertThat(restarted.addTo(indexed, key)).isTrue();
        ClaimsDigest read = new ClaimsDigest();
        read.add(key, Files.readString(file()));
        assertThat(indexed.agreesWith(read)).isTrue();
    }

    @Test
    void aRecordDoesNotApplyToTheSameUserKeyInAnotherAccount() throws Exception {
        DeviceDirectory devices = start();
        devices.update(key, record(NEW, 1));
        UserClaims foreign = user(TestingOperator.pair(KeyType.ACCOUNT).publicKey(), OLD);
        assertThat(devices.current(foreign)).isEqualTo(foreign);
    }

    @Test
    void anUntrustedOrDamagedRecordRefusesItsDevice() throws Exception {
        DeviceDirectory devices = start();
        devices.update(key, record(NEW, 1));
        trusted = Set.of();
        assertThatThrownBy(() -> devices.userOf(password)).hasMessageContaining("not signed by a trusted operator");

        Files.writeString(file(), "damaged");
        DeviceDirectory restarted = start();
        assertThatThrownBy(() -> restarted.current(user(account, OLD))).hasMessageContaining("invalid device record");
    }

    @Test
    void aClockThatJumpsAheadGivesNoDeviceItsOldTopicsBack() throws Exception {
        DeviceDirectory devices = start();
        devices.update(key, record(NEW, START.getEpochSecond()));
        now = START.plus(Duration.ofDays(365));
        devices.removeExpired();
        ClaimsDigest digest = new ClaimsDigest();
        assertThat(devices.addTo(digest, key)).isTrue();
        assertThat(digest.agreesWith(new ClaimsDigest())).isTrue();

        now = START;
        assertThat(devices.current(user(account, OLD)).tags()).containsExactly(NEW);
    }

    @Test
    void anExpiredRecordIsDeletedAndNotTakenAgain() throws Exception {
        DeviceDirectory devices = start();
        devices.update(key, record(NEW, 1));
        now = START.plus(Duration.ofDays(1));
        devices.removeExpired();
        assertThat(file()).exists();

        now = START.plus(Duration.ofDays(2));
        UserClaims other = user(TestingOperator.pair(KeyType.ACCOUNT).publicKey());
        devices.update(
                DeviceRecord.key(other), operator.sign(new DeviceRecord(other, "").toClaims(), now.getEpochSecond()));
        devices.removeExpired();
        devices.update(key, record(NEW, 2));
        assertThat(folder).isEmptyDirectory();
        assertThat(devices.accountOf(password)).isNull();
    }

    private DeviceDirectory start() throws IOException {
        DeviceDirectory devices = new DeviceDirectory(
                new FullResolver(new JwtDirectory(folder, 0), false, false),
                () -> new TrustChain(List.of(), trusted, ""),
                () -> now);
        devices.load();
        return devices;
    }

    private Path file() {
        return folder.resolve(key + ".jwt");
    }

    private String record(String tag, long signedAt) {
        return operator.sign(new DeviceRecord(user(account, tag), DeviceRecord.hash(password)).toClaims(), signedAt);
    }

    private UserClaims user(String of, String... tags) {
        long issuedAt = START.getEpochSecond();
        Registered registered = new Registered("", issuedAt + 60, "", issuedAt, of, "press", 0, userKey);
        return new UserClaims(registered, 2, List.of(tags), UserLimits.SCOPED, of, Map.of());
    }
}
