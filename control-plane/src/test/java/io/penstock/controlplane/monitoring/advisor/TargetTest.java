package io.penstock.controlplane.monitoring.advisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectorapi.ConnectorNames;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class TargetTest {
    static Stream<Arguments> targets() {
        return Stream.of(
                Arguments.of(Target.account(), "the account", ""),
                Arguments.of(Target.ofConnector("conn_1", "out"), "connector out", "/connectors/conn_1"),
                Arguments.of(Target.ofStream("a#b"), "stream a#b", "/streams/a%23b"),
                Arguments.of(Target.ofStream("KV_b"), "bucket b", "/kv/b"),
                Arguments.of(Target.ofStream("OBJ_b"), "bucket b", "/objects/b"),
                Arguments.of(Target.ofConsumer("S", "C"), "consumer C of S", "/streams/S/consumers/C"),
                Arguments.of(
                        new Target(Target.Type.EDGE_SITE, "Shop", null, "site_1"),
                        "edge site Shop",
                        "/edge-sites/site_1"),
                Arguments.of(
                        new Target(Target.Type.CREDENTIAL, "app", null, "iss_1"), "credential app", "/credentials"));
    }

    @ParameterizedTest
    @MethodSource("targets")
    void aNoticeNamesTheTargetAndLinksToItsPage(Target target, String words, String page) {
        assertThat(target.words()).isEqualTo(words);
        assertThat(target.consolePath()).isEqualTo(page);
    }

    @Test
    void aConnectorOwnsItsConsumer() {
        String consumer = ConnectorNames.consumer("conn_1");
        assertThat(List.of(Target.ofConnector("conn_1", "out"), Target.ofConsumer("S", consumer)))
                .allMatch(one -> one.belongsTo("conn_1"));
        assertThat(List.of(Target.ofConnector("conn_2", "out"), Target.ofConsumer("S", "C"), Target.ofStream(consumer)))
                .noneMatch(one -> one.belongsTo("conn_1"));
    }
}
