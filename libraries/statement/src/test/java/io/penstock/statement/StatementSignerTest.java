package io.penstock.statement;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatementSignerTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_796_000_000L);
    private static final StatementSecret SECRET =
            StatementSecret.parse("key", Base64.getEncoder().encodeToString(new byte[32]) + "\n");
    private static final Statement WHO = new Statement("usr_1", "budget.create", "req_1");
    private static final byte[] BODY = "{}".getBytes(UTF_8);
    private static final StatementVerifier.Request REQUEST = new StatementVerifier.Request("POST", "/a", null, BODY);

    private final StatementVerifier verifier =
            new StatementVerifier("billing", SECRET, Duration.ofSeconds(60), Duration.ofSeconds(5));

    @Test
    void equalCallsAreEachAcceptedOnce() throws Exception {
        StatementSigner signer = new StatementSigner("billing", SECRET);
        String first = signer.sign(WHO, "POST", "/a", BODY, NOW);

        assertThat(verifier.verify(first, REQUEST, NOW)).isEqualTo(WHO);
        assertThat(verifier.verify(signer.sign(WHO, "POST", "/a", BODY, NOW), REQUEST, NOW))
                .isEqualTo(WHO);
        assertThatThrownBy(() -> verifier.verify(first, REQUEST, NOW)).hasMessageContaining("used before");
    }

    @Test
    void anotherIssuerIsRefused() {
        String token = new StatementSigner("control-plane", SECRET).sign(WHO, "POST", "/a", BODY, NOW);

        assertThatThrownBy(() -> verifier.verify(token, REQUEST, NOW)).hasMessageContaining("another issuer");
    }

    @Test
    void badSecretNamesItsKey() {
        assertThatThrownBy(() -> StatementSecret.parse("some.key", "AAAA"))
                .hasMessage("some.key must be 32 bytes in base64, it is 3");
        assertThatThrownBy(() -> StatementSecret.parse("some.key", "?")).hasMessageContaining("is not base64");
    }

    @Test
    void anotherSpellingOfTheSignatureIsTheSameStatement() throws StatementRejectedException {
        String token = new StatementSigner("billing", SECRET).sign(WHO, "POST", "/a", BODY, NOW);
        verifier.verify(token, REQUEST, NOW);

        assertThatThrownBy(() -> verifier.verify(token + "=", REQUEST, NOW)).hasMessageContaining("used before");
    }

    @Test
    void acceptsTheAlternateSecretAndNoThird() throws StatementRejectedException {
        List<StatementSecret> accepted = StatementSecret.accepted("key", secret('a'), Optional.of(secret('b')));
        StatementVerifier both = new StatementVerifier(
                "billing", accepted, Duration.ofSeconds(60), Duration.ZERO, new ReplayGuard(Duration.ofMinutes(1)));

        assertThat(both.verify(signedWith('a'), REQUEST, NOW)).isEqualTo(WHO);
        assertThat(both.verify(signedWith('b'), REQUEST, NOW)).isEqualTo(WHO);
        assertThatThrownBy(() -> both.verify(signedWith('c'), REQUEST, NOW)).hasMessageContaining("signature");
        assertThatThrownBy(() -> StatementSecret.accepted("key", secret('a'), Optional.of("c2hvcnQ=")))
                .hasMessageContaining("key-alternate must be 32 bytes");
    }

    private static String signedWith(char letter) {
        return new StatementSigner("billing", StatementSecret.parse("key", secret(letter)))
                .sign(WHO, "POST", "/a", BODY, NOW);
    }

    private static String secret(char letter) {
        return Base64.getEncoder()
                .encodeToString(String.valueOf(letter).repeat(32).getBytes(UTF_8));
    }
}
