package io.penstock.controlplane.provisioning.sharing;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.claims.ActivationClaims;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.NKeys;
import io.penstock.claims.ShareKind;
import io.penstock.controlplane.platform.web.Durations;
import java.security.SecureRandom;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ActivationsTest {
    private static final NKeyPair EXPORTER = NKeyPair.generate(KeyType.ACCOUNT, new SecureRandom());
    private static final String IMPORTER = NKeys.encodePublicKey(KeyType.ACCOUNT, new byte[NKeys.RAW_LENGTH]);
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private final ImportEntity row = new ImportEntity();

    ActivationsTest() {
        row.remotePublicKey = EXPORTER.publicKey();
        row.type = "stream";
        row.subject = "a.b.*";
    }

    @Test
    void givesTheEndOfATokenThatCoversTheImport() {
        assertThat(Activations.check(" " + token("a.>", ShareKind.STREAM, 0) + "\n", row, IMPORTER, NOW))
                .isNull();
        assertThat(Activations.check(token("a.b.*", ShareKind.STREAM, NOW.getEpochSecond() + 1), row, IMPORTER, NOW))
                .isEqualTo(NOW.plusSeconds(1));
    }

    @Test
    void saysWhatDoesNotFit() {
        String good = token("a.>", ShareKind.STREAM, 0);
        assertRefused(good, EXPORTER.publicKey(), "for another account");
        assertRefused(token("a.>", ShareKind.SERVICE, 0), IMPORTER, "for a service");
        assertRefused(token("a.b.c", ShareKind.STREAM, 0), IMPORTER, "allows a.b.c only");
        assertRefused(token("a.>", ShareKind.STREAM, NOW.getEpochSecond()), IMPORTER, "expired");
        row.remotePublicKey = IMPORTER;
        assertRefused(good, IMPORTER, "given by another account");
    }

    @Test
    void aShareLastsAtLeastAMinuteInWholeSeconds() {
        Instant created = NOW.plusMillis(700);
        assertThat(Shares.expiry(created, "1m")).isEqualTo(NOW.plusSeconds(60));
        assertThat(Durations.parse(Shares.life(created, NOW.plusSeconds(60)))).hasSeconds(60);
        assertThat(refusal(() -> Shares.expiry(created, "59s"))).isEqualTo("expires_in");
    }

    private void assertRefused(String token, String importer, String why) {
        assertThatThrownBy(() -> Activations.check(token, row, importer, NOW)).hasMessageContaining(why);
    }

    private static String token(String subject, ShareKind kind, long end) {
        ActivationClaims claims = ActivationClaims.of(IMPORTER, "", subject, kind);
        return JwtEncoder.encode(
                claims.withRegistered(claims.registered().expiringAt(end)), EXPORTER, NOW.getEpochSecond() - 60);
    }
}
