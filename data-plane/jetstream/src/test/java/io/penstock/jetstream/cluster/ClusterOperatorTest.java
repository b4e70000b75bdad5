package io.penstock.jetstream.cluster;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Answers.replicas;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.TestingMembers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the operator of a cluster sees of it, and how the system account moves a stream. */
class ClusterOperatorTest {
    private final TestingMembers cluster = new TestingMembers(7, 4, 4, "").withSoloStreams();

    @BeforeEach
    void form() {
        cluster.awaitGroups(4);
        cluster.nodes.run(3 * SECOND);
    }

    private JsonNode move(String stream, String body) {
        return cluster.system("ACCOUNT.STREAM.MOVE.A." + stream, json(body));
    }

    private Set<String> settled(String stream) {
        cluster.nodes.run(10 * SECOND);
        JsonNode info = cluster.info(stream);
        assertThat(info.at("/state/messages").asInt()).isOne();
        return replicas(info);
    }

    @Test
    void movesAStreamOffANodeOrToTags() {
        cluster.create("S", 3, "");
        cluster.store("S.a");
        Set<String> before = replicas(cluster.info("S"));
        String spare = cluster.members.keySet().stream()
                .filter(node -> !before.contains(node))
                .findFirst()
                .orElseThrow();
        assertThat(error(move("NONE", "{}"))).isEqualTo(10059);
        assertThat(error(cluster.system("ACCOUNT.STREAM.MOVE.B.S", "{}"))).isEqualTo(10059);
        assertThat(error(move("S", "{"))).isEqualTo(10025);
        assertThat(error(move("S", "{'server':'n9'}"))).isEqualTo(10040);
        assertThat(error(move("S", "{'server':'" + spare + "'}"))).isEqualTo(10040);
        assertThat(error(move("S", "{'cluster':'elsewhere'}"))).isEqualTo(10005);

        String leader = cluster.leader("S");
        assertThat(move("S", "{'server':'" + leader + "'}").path("success").asBoolean())
                .isTrue();
        assertThat(settled("S")).hasSize(3).contains(spare).doesNotContain(leader);

        cluster.create("ONE", 1, json("'placement':{'tags':['node:n1']}"));
        cluster.store("ONE.a");
        move("ONE", "{'tags':['node:n2']}");
        assertThat(settled("ONE")).containsExactly("n2");
    }

    @Test
    void cancelsAMoveThatIsUnderWay() {
        String meta = cluster.metaLeader().name;
        String target = meta.equals("n4") ? "n3" : "n4";
        cluster.create("S", 1, json("'placement':{'tags':['node:" + meta + "']}"));
        cluster.store("S.a");
        assertThat(error(cluster.system("ACCOUNT.STREAM.CANCEL_MOVE.A.S", ""))).isEqualTo(10129);

        assertThat(error(move("S", "{'tags':['node:" + target + "']}"))).isZero();
        cluster.isolate(target);
        assertThat(error(move("S", "{'tags':['node:" + target + "']}"))).isEqualTo(10124);
        JsonNode cancelled = cluster.system("ACCOUNT.STREAM.CANCEL_MOVE.A.S", "");
        assertThat(cancelled.get("type").asText()).endsWith(".stream_cancel_move_response");
        assertThat(cancelled.path("success").asBoolean()).isTrue();
        cluster.heal();
        assertThat(settled("S")).containsExactly(meta);
    }

    @Test
    void showsTheGroupsOfAnAccountWithTheirRoles() {
        String group = cluster.create("S", 3, "").at("/cluster/raft_group").asText();
        cluster.nodes.run(SECOND);
        JsonNode info = cluster.info("S");
        String leader = info.at("/cluster/leader").asText();
        ClusterReports reports = cluster.members.get(leader).cluster.reports();
        assertThat(reports.raft("SYS", "A", "").fieldNames()).toIterable().containsExactly(group);
        assertThat(reports.raft("SYS", "B", "")).isEmpty();
        assertThat(reports.raft("SYS", "SYS", "").fieldNames()).toIterable().contains("_meta_", group);
        assertThat(reports.raft("SYS", "SYS", "_meta_").fieldNames())
                .toIterable()
                .containsExactly("_meta_");

        JsonNode led = reports.raft("SYS", "A", "").get(group);
        assertThat(led.get("state").asText()).isEqualTo("LEADER");
        assertThat(led.get("size").asInt()).isEqualTo(3);
        assertThat(led.get("quorum_needed").asInt()).isEqualTo(2);
        assertThat(led.get("ever_had_leader").asBoolean()).isTrue();
        assertThat(led.has("observer")).isFalse();
        assertThat(led.get("peers")).hasSize(2);
        for (JsonNode peer : led.get("peers")) {
            assertThat(peer.get("last_replicated_index")).isEqualTo(led.get("pindex"));
            JsonNode follower = cluster.members
                    .get(peer.get("name").asText())
                    .cluster
                    .reports()
                    .raft("SYS", "A", "")
                    .get(group);
            assertThat(follower.get("state").asText()).isEqualTo("FOLLOWER");
            assertThat(follower.get("leader")).isEqualTo(led.get("id"));
        }
    }

    @Test
    void showsWhichNodesAreOffline() {
        String lost = cluster.metaLeader().name.equals("n4") ? "n3" : "n4";
        cluster.crash(lost, false);
        cluster.nodes.run(25 * SECOND);
        ClusterReports reports = cluster.metaLeader().cluster.reports();
        assertThat(reports.members()).isEqualTo(4);
        assertThat(reports.whole()).isFalse();
        assertThat(reports.nodes().get("nodes")).hasSize(4).allSatisfy(node -> {
            String name = node.get("name").asText();
            assertThat(node.get("online").asBoolean()).isEqualTo(!name.equals(lost));
            assertThat(node.get("state").asText()).isEqualTo("member");
            assertThat(node.get("tags"))
                    .map(JsonNode::asText)
                    .containsExactlyInAnyOrderElementsOf(cluster.tags.get(name));
        });
    }

    @Test
    void showsAnAccountsUseByTier() {
        JetStreamLimits one = new JetStreamLimits(10_000, 20_000, 5, -1, -1, -1, -1, false, Map.of());
        JetStreamLimits three = new JetStreamLimits(30_000, 40_000, 7, -1, -1, -1, -1, false, Map.of());
        cluster.limit(new JetStreamLimits(0, 0, 0, 0, 0, 0, 0, false, Map.of("R1", one, "R3", three)));
        cluster.create("M", 1, json("'storage':'memory','max_bytes':1000"));
        cluster.create("S", 3, json("'max_bytes':2000"));
        cluster.createConsumer("S", "c", "");
        cluster.store("M.a");
        cluster.store("S.a");
        cluster.nodes.run(5 * SECOND);
        long memory = cluster.info("M").at("/state/bytes").asLong();
        long storage = cluster.info("S").at("/state/bytes").asLong();

        JsonNode info = cluster.api("INFO", "");
        assertThat(use(info.at("/tiers/R1"))).containsExactly(memory, 0L, 1000L, 0L, 1L, 0L);
        assertThat(use(info.at("/tiers/R3"))).containsExactly(0L, storage, 0L, 2000L, 1L, 1L);
        assertThat(use(info)).containsExactly(memory, storage, 1000L, 2000L, 2L, 1L);
        assertThat(info.at("/tiers/R1/limits/max_streams").asInt()).isEqualTo(5);
        assertThat(info.at("/tiers/R3/limits/max_storage").asInt()).isEqualTo(40_000);
    }

    private static List<Long> use(JsonNode tier) {
        return List.of("memory", "storage", "reserved_memory", "reserved_storage", "streams", "consumers").stream()
                .map(field -> tier.get(field).asLong())
                .toList();
    }
}
