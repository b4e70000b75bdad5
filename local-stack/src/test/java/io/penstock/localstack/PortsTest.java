package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class PortsTest {
    @Test
    void defaultPortsAreAllDifferent() {
        assertThat(Ports.defaults(3).byUse().values()).doesNotHaveDuplicates().hasSize(23);
    }

    @Test
    void stateOfAReleaseWithoutBillingGetsAPortForItOnce() throws IOException {
        Ports released = new ObjectMapper().readValue("""
                {"console":20000,"mail":20001,"smtp":20002,"postgres":20003,"keycloak":20004,"keycloakHealth":20005,
                 "accountService":20006,"nodes":[]}
                """, Ports.class);

        Ports completed = released.withBilling();

        assertThat(completed.console()).isEqualTo(20000);
        assertThat(completed.byUse().values()).doesNotHaveDuplicates().doesNotContain(0);
        assertThat(completed.withBilling()).isEqualTo(completed);
    }

    @Test
    void randomPortsAreDifferentAndFree() {
        assertThat(Ports.random(3).byUse().values()).doesNotHaveDuplicates().allMatch(Ports::isFree);
    }

    @Test
    void aPortSomebodyListensOnIsNotFree() throws IOException {
        try (ServerSocket held = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(Ports.isFree(held.getLocalPort())).isFalse();
        }
    }
}
