package io.penstock.controlplane.recovery.snapshot;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.clients.broker.StreamInfo;
import org.junit.jupiter.api.Test;

class SnapshotRoomTest {
    private static void require(String account) {
        SnapshotRoom.require(
                SnapshotEntity.parse(account.replace('\'', '"')),
                new StreamInfo(
                        SnapshotEntity.parse("{\"config\": {\"num_replicas\": 3}, \"state\": {\"bytes\": 80}}")));
    }

    @Test
    void aFlatLimitNeedsRoomForEveryReplicaAndATierForOne() {
        require("{'storage': 240, 'limits': {'max_storage': -1}}");
        require("{'storage': 240, 'limits': {'max_storage': 510}}");
        require("{'limits': {'max_storage': 0}, 'tiers': {'R3': {'storage': 80, 'limits': {'max_storage': 170}}}}");

        assertThatThrownBy(() -> require("{'storage': 240, 'limits': {'max_storage': 509}}"))
                .hasMessageContainingAll("270", "269");
        assertThatThrownBy(() -> require("{'storage': 240, 'reserved_storage': 300, 'limits': {'max_storage': 510}}"))
                .hasMessageContainingAll("270", "210");
    }
}
