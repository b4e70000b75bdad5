package io.penstock.broker.permission;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.AliasSubjects;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class AliasSubjectsTest {
    private static final String ALIAS = AliasSubjects.prefix("issuer", "user");
    private static final SubjectPermission ALL_BUT_BANK =
            new SubjectPermission(List.of("_INBOX.>"), List.of("_INBOX.bank.>", "_INBOX.till.> tools"));
    private static final Permissions TOOL =
            new Permissions(new SubjectPermission(List.of("_INBOX.>"), List.of("_INBOX.bank.>")), ALL_BUT_BANK, null);

    @Test
    void aDeniedInboxCannotBePublishedToUnderAnAlias() {
        assertThat(TOOL.canPublish(ALIAS + "bank.1")).isFalse();
        assertThat(TOOL.canPublish(ALIAS + "shop.1")).isTrue();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "tools")
    void aDeniedInboxCannotBeReadUnderAnAlias(String queue) {
        assertThat(TOOL.canSubscribe(ALIAS + "bank.*", queue)).isFalse();
        for (DenyFilter filter :
                List.of(TOOL.denyFilter("_INBOX.>", queue), TOOL.forbiddenSubjects("_INBOX.>", queue))) {
            assertThat(filter.denies(ALIAS + "bank.1")).isTrue();
            assertThat(filter.denies(ALIAS + "shop.1")).isFalse();
        }
    }

    @Test
    void onlyASubjectOfTheWholeFormStandsForAnother() {
        assertThat(AliasSubjects.plain(ALIAS + "shop.1")).isEqualTo("_INBOX.shop.1");
        for (String other : List.of(ALIAS, ALIAS + ".1", "_INBOX._user_7.abcdefghijklmnopqrstuvwxyz.1", "orders")) {
            assertThat(AliasSubjects.plain(other)).isEqualTo(other);
        }
    }
}
