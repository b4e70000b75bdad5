package io.penstock.movein.plan;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.movein.TestingJson;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamConfigsTest {
    private static JsonNode stream(String settings) {
        return info(TestingJson.of("{'name':'S','subjects':['a','b.>'],'retention':'limits'," + settings + "}"));
    }

    private static JsonNode info(JsonNode config) {
        return TestingJson.of(
                "{'created':'2026-01-01T00:00:00Z','state':{'messages':5,'bytes':100},'config':" + config + "}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'allow_msg_schedules':true      | $MOVED.S.out.>
            'subject_delete_marker_ttl':1   | $MOVED.S.out.>
            'allow_msg_schedules':false     | out.>
            """)
    void stoppingParksTheSubjectsAndResumingGivesEverythingBack(String settings, String destination) {
        JsonNode origin = stream("'metadata':{'k':'v'},'republish':{'dest':'out.>'}," + settings);

        JsonNode stopped = info(StreamConfigs.stopped(origin, Instant.EPOCH, 7));

        assertThat(StreamConfigs.listenedTo(stopped)).containsExactly("$MOVED.S");
        assertThat(stopped.at("/config/republish/dest").asText()).isEqualTo(destination);
        assertThat(List.of(Marks.compared(origin), Marks.compared(stopped))).containsExactly(0L, 7L);
        assertThat(StreamConfigs.stopped(stopped, Instant.EPOCH, 7)).isEqualTo(stopped.get("config"));
        assertThat(StreamConfigs.resumed(stopped)).isEqualTo(origin.get("config"));
    }

    @Test
    void theFinishedStreamHasNoTraceOfTheOriginOrTheMove() {
        JsonNode origin = stream("'num_replicas':1,'placement':{'cluster':'c'},'metadata':{'k':'v','_nats.ver':'2'}");
        JsonNode stopped = info(StreamConfigs.stopped(origin, Instant.EPOCH, 7));

        assertThat(StreamConfigs.finished(info(StreamConfigs.takingOver(stopped, 3))))
                .isEqualTo(stream("'num_replicas':3,'metadata':{'k':'v'}").get("config"));
    }

    @ParameterizedTest
    @CsvSource({"new, 5, 90, 6, 101", "new, 6, 101, 6, 101", "new, -1, -1, -1, -1", "old, 5, 90, 5, 90"})
    void aMirrorThatDiscardsNewMessagesHasRoomForAllThatTheOriginHolds(
            String discard, long messages, long bytes, long mirrorMessages, long mirrorBytes) {
        ObjectNode mirror = StreamConfigs.mirror(
                stream("'discard':'%s','max_msgs':%d,'max_bytes':%d".formatted(discard, messages, bytes)), 1, "api");

        assertThat(mirror.get("max_msgs").asLong()).isEqualTo(mirrorMessages);
        assertThat(mirror.get("max_bytes").asLong()).isEqualTo(mirrorBytes);
        assertThat(mirror.get("mirror")).isEqualTo(TestingJson.of("{'name':'S','external':{'api':'api'}}"));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0, false, 10000000000",
        "1, 0, true, 10000000000",
        "0, 9999999999, true, 9999999999",
        "0, 10000000001, false, 10000000000"
    })
    void fitsAReaderToTheStreamsConsumerLimits(long pending, long inactive, boolean refuses, long asked) {
        JsonNode stream =
                stream("'consumer_limits':{'max_ack_pending':%d,'inactive_threshold':%d}".formatted(pending, inactive));
        ObjectNode reader = (ObjectNode) TestingJson.of("{}");

        StreamConfigs.fitReader(reader, stream);

        assertThat(StreamConfigs.refusesMirrors(stream)).isEqualTo(refuses);
        assertThat(reader).hasToString("{\"max_ack_pending\":-1,\"inactive_threshold\":" + asked + "}");
    }

    @Test
    void aCounterStreamMovesByBackup() {
        assertThat(List.of(stream("'allow_msg_counter':true"), stream("'allow_msg_counter':false")))
                .map(origin -> new StreamMove(origin, origin, List.of(), 1).method())
                .containsExactly(StreamMove.Method.BACKUP, StreamMove.Method.MIRROR);
    }

    @Test
    void countsTheReplicasThatAnAccountsMinimumAdded() throws Exception {
        String info = """
                {"config":{"num_replicas":1},"cluster":{"leader":"%s","replicas":[{},{}]}}""";
        assertThat(StreamConfigs.replicas(new ObjectMapper().readTree(info.formatted("a"))))
                .isEqualTo(3);
        assertThat(StreamConfigs.replicas(new ObjectMapper().readTree(info.formatted(""))))
                .isEqualTo(1);
    }
}
