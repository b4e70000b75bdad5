package io.penstock.jetstream.stream.schema;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSchemas.integers;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Schema enforcement across nodes, groups and regions, in virtual time. */
class SchemaClusterTest {
    private static final String SET = "STREAM.SCHEMAS.SET.S";

    @Test
    void outlivesTheLeader() {
        TestingMembers cluster = new TestingMembers(1, 3, 3, "");
        cluster.awaitGroups(3);
        cluster.create("s", 3, "");
        assertThat(error(cluster.api("STREAM.SCHEMAS.SET.s", integers(1)))).isZero();
        assertThat(error(cluster.api("STREAM.SCHEMAS.GET.none", ""))).isEqualTo(10059);

        cluster.crash(cluster.info("s").at("/cluster/leader").asText(), true);
        cluster.nodes.run(20 * SECOND);
        assertThat(error(cluster.publish("s.a", "x", "1"))).isEqualTo(19001);
    }

    @Test
    void publishesThatWaitForACheckFollowAMoveInOrder() {
        TestingSimCluster nodes = new TestingSimCluster(11);
        nodes.moveLeader("n1");
        nodes.moveOther("n2");
        nodes.create("S", json("'subjects':['s.>']"));
        nodes.api(SET, integers(1));
        nodes.nodes.get("n1").loops.schemaDelayNanos = 9 * SECOND;
        TestingSimCluster.Inbox acks = nodes.inbox();
        List.of("1", "x", "2", "3").forEach(value -> nodes.send("s.a", acks.subject, value));
        nodes.move("S", TestingSimCluster.OTHER);
        nodes.cluster.run(20 * SECOND);

        assertThat(nodes.group("S")).isEqualTo(TestingSimCluster.OTHER);
        assertThat(Stored.payloads(nodes.stream("S"))).containsExactly("1", "2", "3");
        assertThat(acks.messages).map(ack -> error(TestingSimNode.json(ack))).containsExactlyInAnyOrder(0, 0, 0, 19001);
    }

    @Test
    void slowChecksDoNotHoldUpAGroupsHandOver() {
        TestingSimCluster nodes = new TestingSimCluster(11);
        nodes.create("S", json("'subjects':['s.>']"));
        nodes.api(SET, integers(1));
        nodes.leader().loops.schemaDelayNanos = 9 * SECOND;
        TestingSimCluster.Inbox acks = nodes.inbox();
        nodes.send("s.a", acks.subject, "x");
        nodes.cluster.run(SECOND / 10);
        boolean[] settled = {false};
        nodes.leader().groups.getFirst().engine.leaders().settle(() -> settled[0] = true);
        nodes.cluster.run(SECOND / 10);
        assertThat(settled[0]).isTrue();

        nodes.moveLeader(nodes.follower());
        nodes.cluster.run(20 * SECOND);
        assertThat(acks.messages).extracting(TestingSimNode.Message::isNotTaken).containsExactly(true);
        assertThat(Stored.payloads(nodes.stream("S"))).isEmpty();
    }

    @Test
    void anOriginDoesNotStoreWhatWasStillUncheckedAtItsMirrorsPromotion() {
        TestingRegions regions = new TestingRegions("east", "west");
        TestingRegions.Client east = regions.get(0).a;
        TestingRegions.Client west = regions.get(1).a;
        west.stream("S", "'subjects':['s.>']");
        east.stream("M", "'mirror':{'name':'S'}");
        west.ok(SET, integers(1));
        regions.run(2 * SECOND);
        regions.get(1).loops.schemaDelayNanos = 8 * SECOND;
        List<TestingSimNode.Message> answers = west.send("s.a", "1");
        east.send("$JS.API.STREAM.PROMOTE.M", "");
        regions.run(10 * SECOND);
        assertThat(answers).extracting(TestingSimNode.Message::isNotTaken).containsExactly(true);

        regions.get(1).loops.schemaDelayNanos = 0;
        east.ok("STREAM.DELETE.M", "");
        regions.run(2 * SECOND);
        assertThat(west.json("s.a", "1").get("seq").asInt()).isOne();
    }

    @Test
    void aMirrorCopiesUncheckedAndEnforcesOnceItIsPromoted() {
        TestingRegions regions = new TestingRegions("east", "west");
        TestingRegions.Client east = regions.get(0).a;
        TestingRegions.Client west = regions.get(1).a;
        west.stream("S", "'subjects':['s.>']");
        east.stream("M", "'mirror':{'name':'S'}");
        west.ok("STREAM.SCHEMAS.SET.M", integers(1));
        west.json("s.a", "copied");
        regions.run(2 * SECOND);
        regions.cut(regions.get(1));
        east.ok("STREAM.PROMOTE.M", "");

        assertThat(error(east.json("s.a", "x"))).isEqualTo(19001);
        assertThat(east.json("s.a", "1").get("seq").asInt()).isEqualTo(2);
    }
}
