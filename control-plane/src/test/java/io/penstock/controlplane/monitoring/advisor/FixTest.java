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
}
