package io.penstock.admin.realm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class DefinitionTest {
    private static Definition withSecrets(String console, String admin) {
        return new Definition("penstock", "https://console.test", console, admin);
    }

    @Test
    void refusesClientSecretsThatKeycloakWouldDecode() {
        assertThatThrownBy(() -> withSecrets("a+b", "fine")).hasMessageContaining("PENSTOCK_CONSOLE_CLIENT_SECRET");
        assertThatThrownBy(() -> withSecrets("fine", "a%20b"))
                .hasMessageContaining("PENSTOCK_CONTROL_PLANE_CLIENT_SECRET");
    }

    @Test
    void keepsOtherSecretsAsTheyAre() {
        assertThat(withSecrets("a/b=", "$\"x").realm().path("clients").findValuesAsText("secret"))
                .containsExactly("a/b=", "$\"x");
    }
}
