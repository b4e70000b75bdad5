package io.penstock.statement;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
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
}
