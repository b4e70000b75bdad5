package io.penstock.support.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.support.problem.ProblemException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class IdempotencyKeyTest {
    @Test
    void derivesTheFormsThatReleasesStored() {
        IdempotencyKey key = new IdempotencyKey("usr_1", "pay", "k");
        assertThat(key.forwarded()).isEqualTo("ce5b8209a57c2cbb0fe0f96ec513e2cff6fe954bcc50ee536bcc3ffe3fc44489");
        assertThat(HexFormat.of().formatHex(key.digest()))
                .isEqualTo("977f7b47fab94436ebdf5e0033db2a83beb94a1dbe188aa62a031dc1acf3c25f");
        assertThat(key.uuid()).isEqualTo("1cfd39e9-41a7-3fb9-8247-6379e1ec68ab");
    }

    @Test
    void acceptsUpTo255VisibleCharacters() {
        assertThat(IdempotencyKey.checked("~".repeat(255))).hasSize(255);
        for (String header : List.of("", "a b", "é", "~".repeat(256))) {
            assertThatThrownBy(() -> IdempotencyKey.checked(header)).isInstanceOf(ProblemException.class);
        }
    }
}
