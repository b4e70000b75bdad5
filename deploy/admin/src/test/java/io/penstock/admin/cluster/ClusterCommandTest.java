package io.penstock.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.support.Json;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ClusterCommandTest {
    private static JsonNode cluster(int running) throws IOException {
        return Json.MAPPER.readTree("""
        {"region": "eu", "balancer": {"state": "blocked", "moves_running": %d, "moves_waiting": 0, "moves": [],
          "nodes": [
            {"name": "n1", "zone": "az:a", "state": "lost", "drain": "draining", "replicas": 2},
            {"name": "n2", "zone": "az:b", "state": "online", "drain": "drained", "replicas": 0},
            {"name": "n3", "zone": "", "state": "online", "drain": "none", "replicas": 12}],
          "obstacles": [{"kind": "no_node", "node": "n1", "message": "Add a node in zone az:a."}]}}
        """.formatted(running));
    }

    @Test
    void waitingForADrainEndsWhenItIsDoneBlockedOrCancelled() throws IOException {
        JsonNode plan = cluster(0).path("balancer");
        assertThat(ClusterCommand.isDrained(plan, "n2")).isTrue();
        assertThat(ClusterCommand.isDrained(cluster(1).path("balancer"), "n1")).isFalse();
        assertThat(ClusterCommand.isDrained(Json.MAPPER.missingNode(), "n1")).isFalse();
        assertThatThrownBy(() -> ClusterCommand.isDrained(plan, "n1")).hasMessageEndingWith("Add a node in zone az:a.");
        assertThatThrownBy(() -> ClusterCommand.isDrained(plan, "n3")).hasMessageContaining("cancelled");
    }

    @Test
    void statusAlignsColumnsAndLeavesOutEmptyTables() throws IOException {
        assertThat(PlanText.of(cluster(0)))
                .startsWith("Region eu: blocked")
                .contains("n1    az:a  lost, draining   -", "n3    -     online           -", "no_node   Add a node")
                .doesNotContain("MOVE");
    }
}
