package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.localstack.home.Ports;
import io.penstock.localstack.olddata.OldPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class PortsTest {
    @Test
    void defaultPortsAreAllDifferent() {
        assertThat(Ports.defaults(3, 1).byUse().values())
                .doesNotHaveDuplicates()
                .hasSize(30);
        assertThat(Ports.defaults(3, 2).byUse().values())
                .doesNotHaveDuplicates()
                .hasSize(58);
    }

    @Test
    void stateOfAnEarlierReleaseGetsItsMissingPortsOnce() throws IOException {
        Ports released = new ObjectMapper().readValue("""
                {"console":20000,"mail":20001,"smtp":20002,"postgres":20003,"keycloak":20004,"keycloakHealth":20005,
                 "accountService":20006,"nodes":[
                  {"client":20010,"websocket":20011,"monitor":20012,"routes":20013,"peers":20014},
                  {"client":20020,"websocket":20021,"monitor":20022,"routes":20023,"peers":20024}]}
                """, Ports.class);

        assertThat(OldPorts.lackSome(released)).isTrue();
        Ports completed = OldPorts.completed(released);

        assertThat(completed.console()).isEqualTo(20000);
        assertThat(completed.connectors()).hasSize(1);
        assertThat(completed.regions()).isEqualTo(1);
        assertThat(completed.byUse().values()).doesNotHaveDuplicates().doesNotContain(0);
        assertThat(OldPorts.completed(completed)).isEqualTo(completed);
    }

    @Test
    void randomPortsAreDifferentAndFree() {
        assertThat(Ports.random(3, 2).byUse().values()).doesNotHaveDuplicates().allMatch(Ports::isFree);
    }

    @Test
    void aPortSomebodyListensOnIsNotFree() throws IOException {
        try (ServerSocket held = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(Ports.isFree(held.getLocalPort())).isFalse();
        }
    }
}
