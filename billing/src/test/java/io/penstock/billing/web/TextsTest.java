package io.penstock.billing.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TextsTest {
    @Test
    void theLengthCountsAfterCleaning() {
        assertThat(Texts.line("city", " e\u0301 \u200B b ", 3)).isEqualTo("é b");
        assertThat(Texts.line("city", " \t", 3)).isNull();
        assertThatThrownBy(() -> Texts.line("city", "abcd", 3)).hasMessage("city: at most 3 characters");
        assertThatThrownBy(() -> Texts.line("city", "a" + Character.toString(0x202E), 3))
                .hasMessageContaining("control characters");
    }
}
