package io.penstock.connectors.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectorapi.ConnectorSecrets;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RedactorTest {
    private final Redactor redactor = new Redactor(new ConnectorSecrets(
            "p\"ä ss",
            "-----BEGIN\r\nMIIEvQIBADAN\r\n",
            "Bearer abcdefgh12",
            "https://hooks.test/v1/T0KEN-T0KEN?key=0123456789",
            "whsec_c2lnbmluZw==",
            null));

    @Test
    void hidesSecretsAndTheirPartsButNotTheHost() {
        assertThat(redactor.reason(
                        "hooks.test v1:\r\np\"ä ss MIIEvQIBADAN abcdefgh12 T0KEN-T0KEN 0123456789 c2lnbmluZw== SU"
                                + "A".repeat(56)))
                .isEqualTo("hooks.test v1:" + " [secret]".repeat(7));
    }

    @Test
    void hidesAShortSecretOnlyAsAWholeWord() {
        assertThat(new Redactor(new ConnectorSecrets("top", null, null, null, null, null)).reason("no topic for 'top'"))
                .isEqualTo("no topic for '[secret]'");
    }

    @Test
    void leavesNoPartOfASecretAtTheCut() {
        assertThat(redactor.reason("x".repeat(Redactor.MAX_REASON_CHARACTERS - 5) + "abcdefgh12"))
                .hasSize(Redactor.MAX_REASON_CHARACTERS)
                .endsWith("[sec…");
    }

    @Test
    void leavesMessagesOutOfStackTraces() {
        assertThat(Redactor.stackTrace(new IllegalStateException(new IOException("hunter2"))))
                .contains("IOException", "RedactorTest")
                .doesNotContain("hunter2");
    }
}
