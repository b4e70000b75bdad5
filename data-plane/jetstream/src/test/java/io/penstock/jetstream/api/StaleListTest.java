package io.penstock.jetstream.api;

import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** STREAM.LIST with {@code Penstock-Consistency: stale}: streams that nobody leads are shown, too. */
class StaleListTest {
    private final TestingMembers cluster = new TestingMembers(4, 5, 5, "");

    @BeforeEach
    void settle() {
        cluster.awaitGroups(5);
        // Past the time in which a new node keeps silent.
        cluster.nodes.run(30 * SECOND);
    }

    @Test
    void aStreamWithoutQuorumIsShownInsteadOfMissing() {
        List<String> followers =
                cluster.create("S", 3, "").at("/cluster/replicas").findValuesAsText("name");
        JsonNode before = cluster.api("STREAM.LIST", "").at("/streams/0");
        followers.forEach(name -> cluster.crash(name, false));
        cluster.nodes.run(30 * SECOND);

        assertThat(cluster.api("STREAM.LIST", "").at("/missing/0").asText()).isEqualTo("S");
        JsonNode shown = stale().at("/streams/0");
        assertThat(shown.path("config")).isEqualTo(before.path("config"));
        assertThat(shown.path("created")).isEqualTo(before.path("created"));
        assertThat(shown.has("state")).isFalse();
        assertThat(offline(shown)).hasSize(2).isEqualTo(followers);
    }

    @Test
    void theLastNodeListsWhatItKnows() {
        String group = cluster.create("S", 3, "").at("/cluster/raft_group").asText();
        String last = cluster.metaLeader().name;
        List<String> others = cluster.members.keySet().stream()
                .filter(name -> !name.equals(last))
                .toList();
        others.forEach(name -> cluster.crash(name, false));
        cluster.nodes.run(30 * SECOND);

        assertThat(cluster.api("STREAM.LIST", "").at("/error/err_code").asInt()).isEqualTo(10008);
        JsonNode shown = stale().at("/streams/0");
        assertThat(shown.at("/cluster/raft_group").asText()).isEqualTo(group);
        assertThat(shown.path("cluster").has("leader")).isFalse();
        assertThat(offline(shown)).hasSizeGreaterThanOrEqualTo(2).isSubsetOf(others);
    }

    private JsonNode stale() {
        return TestingSimNode.json(cluster.request(
                cluster.router, 5 * SECOND, "$JS.API.STREAM.LIST", "", "Penstock-Consistency", "stale"));
    }

    private static List<String> offline(JsonNode info) {
        return info.at("/cluster/replicas")
                .valueStream()
                .filter(replica -> replica.path("offline").asBoolean())
                .map(replica -> replica.path("name").asText())
                .toList();
    }
}
