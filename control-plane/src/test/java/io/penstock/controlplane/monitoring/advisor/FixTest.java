package io.penstock.controlplane.monitoring.advisor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FixTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            UPDATE_STREAM | S | streams:write
            UPDATE_STREAM | KV_B | kv:write
            UPDATE_STREAM | OBJ_B | objects:write
            CREATE_STREAM | S | streams:write
            """)
    void needsThePermissionOfTheChangeByHand(Fix.Action action, String stream, String permission) {
        assertThat(action.permission(Target.ofStream(stream)).code()).isEqualTo(permission);
    }

    @ParameterizedTest
    @CsvSource({
        "UPDATE_CONSUMER, consumers:write, false",
        "SET_UP_DEAD_LETTERS, consumers:write, false",
        "PAUSE_CONSUMER, consumers:write, false",
        "DELETE_CONSUMER, consumers:write, true",
        "REVOKE_CREDENTIAL, credentials:write, true",
        "ISSUE_CREDENTIAL, credentials:write, false",
        "RESTART_COUNT, credentials:write, false"
    })
    void onlyWhatCannotBeUndoneNeedsConfirmation(Fix.Action action, String permission, boolean confirmed) {
        assertThat(action.permission(Target.account()).code()).isEqualTo(permission);
        assertThat(action.needsConfirmation()).isEqualTo(confirmed);
    }
}
