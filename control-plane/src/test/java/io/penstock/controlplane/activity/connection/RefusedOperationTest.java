package io.penstock.controlplane.activity.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RefusedOperationTest {
    @Test
    void readsWhatTheClientTried() {
        assertThat(RefusedOperation.in("Permissions Violation for Publish to \"a.\\\"b\""))
                .isEqualTo(new RefusedOperation("publish", "a.\"b", null, null));
        assertThat(RefusedOperation.in("Permissions Violation for Subscription to \"jobs.*\" using queue \"eu\""))
                .isEqualTo(new RefusedOperation("subscribe", "jobs.*", "eu", null));
        assertThat(RefusedOperation.in("Message Refused for Delivery to \"a\": too large"))
                .isEqualTo(new RefusedOperation("deliver", "a", null, "too large"));
        assertThat(RefusedOperation.in("Permissions Violation for Publish with Reply of \"_R_.x\""))
                .isNull();
        assertThat(RefusedOperation.in("Permissions Violation for Publish to \"cut.o"))
                .isNull();
    }
}
