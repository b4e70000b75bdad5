package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TenantCheckTest {
    @Test
    void findsAForeignValueAnywhereInWhatWasSeen() {
        Violations violations = new Violations();
        String own = TenantCheck.canary("OTHER", "1");
        TenantCheck.check("OTHER", "_INBOX.1", own, violations);
        assertThat(violations.list()).isEmpty();

        TenantCheck.check("OTHER", "_INBOX.1", own + " " + TenantCheck.canary("APP", "2"), violations);
        assertThat(violations.list()).singleElement().asString().startsWith("I12: _INBOX.1: OTHER saw a value of APP");
    }
}
