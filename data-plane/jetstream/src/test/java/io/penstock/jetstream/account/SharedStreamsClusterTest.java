package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Answers.replicas;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.PublishRights;
import io.penstock.broker.internal.ReadPause;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.text.StreamBirth;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A share stays with its stream wherever the cluster puts it. */
class SharedStreamsClusterTest {
    private final TestingMembers cluster = new TestingMembers(7, 4, 4, "").withSoloStreams();

    @Test
    void aShareOutlastsMovesAndLeadersButNotItsStream() {
        cluster.awaitGroups(4);
        String created = cluster.create("S", 1, "").get("created").asText();
        cluster.router.export = StreamBirth.description(Long.toString(GoTime.nanos(Instant.parse(created))));
        cluster.store("S.a");
        assertThat(error(askAsImporter())).isZero();

        cluster.update("S", 3, "S.>", "");
        cluster.nodes.run(10 * SECOND);
        assertThat(replicas(cluster.info("S"))).hasSize(3);
        assertThat(error(askAsImporter())).isZero();

        String leader = cluster.leader("S");
        cluster.system("ACCOUNT.STREAM.MOVE.A.S", json("{'server':'" + leader + "'}"));
        cluster.nodes.run(10 * SECOND);
        assertThat(replicas(cluster.info("S"))).doesNotContain(leader);
        assertThat(error(askAsImporter())).isZero();

        cluster.crash(cluster.leader("S"), false);
        cluster.nodes.run(10 * SECOND);
        assertThat(error(askAsImporter())).isZero();

        assertThat(error(cluster.api("STREAM.DELETE.S", ""))).isZero();
        assertThat(error(cluster.create("S", 3, ""))).isZero();
        assertThat(error(askAsImporter())).isEqualTo(10059);
    }

    @Test
    void aStreamThatIsOlderThanItsAssignmentKeepsItsShareInAMove() {
        cluster.awaitGroups(4);
        cluster.create("S", 1, "");
        long created = restoreAsBefore06();
        cluster.router.export = StreamBirth.description(Long.toString(created));
        cluster.store("S.a");
        assertThat(error(askAsImporter())).isZero();

        cluster.update("S", 3, "S.>", "");
        cluster.nodes.run(10 * SECOND);

        JsonNode info = cluster.info("S");
        assertThat(replicas(info)).hasSize(3);
        assertThat(info.at("/state/messages").asInt()).isEqualTo(1);
        assertThat(error(askAsImporter())).isZero();
    }

    /** Replaces S in its group with a stream that is a second older than its assignment, and returns its creation time. */
    private long restoreAsBefore06() {
        StreamLeader leader = cluster.members.get(cluster.leader("S")).host.stream("S");
        StreamMachine stream = leader.machine();
        long created = stream.created() - SECOND;
        byte[] creation = new ByteWriter(512)
                .text(stream.account())
                .block(JetStreamJson.write(stream.config()))
                .varint(stream.generation())
                .varint(stream.version())
                .varint(created)
                .toBytes();
        leader.group().loop().execute(() -> {
            leader.group().propose(RecordType.STREAM_DELETE, stream.id(), StreamSet.deletionOf(stream), Waiter.NOBODY);
            leader.group().propose(RecordType.STREAM_CREATE, 0, creation, Waiter.NOBODY);
        });
        cluster.nodes.run(2 * SECOND);
        return created;
    }

    private JsonNode askAsImporter() {
        List<Message> answers = new ArrayList<>();
        var inbox = cluster.client.subscribe("_INBOX.importer", answer -> answers.add(Message.of(answer)));
        TestingMessage request = new TestingMessage(
                "$JS.API.CONSUMER.SHARED.S.sh.CREATE.S",
                "_INBOX.importer",
                new byte[0],
                json("{'stream_name':'S','config':{'deliver_subject':'$SHARE.sh.DELIVER.x'}}")
                        .getBytes(UTF_8),
                () -> ReadPause.NONE,
                "B",
                PublishRights.ALL);
        cluster.router.deliverAt(cluster.leader("S"), request);
        cluster.nodes.run(SECOND);
        inbox.close();
        return TestingSimNode.json(answers.getFirst());
    }
}
