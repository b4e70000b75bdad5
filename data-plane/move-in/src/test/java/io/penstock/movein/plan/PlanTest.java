package io.penstock.movein.plan;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.movein.TestingJson;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlanTest {
    private static final Plan.Choice ALL = new Plan.Choice(Set.of(), Set.of(), 0, false);

    private static JsonNode stream(String name, String config) {
        return info(
                TestingJson.of("{'name':'%s','subjects':['%1$s.>'],'retention':'limits',%s}".formatted(name, config)));
    }

    private static JsonNode info(JsonNode config) {
        return TestingJson.of("{'created':'2026-01-01T00:00:00Z','state':{'bytes':100},'config':" + config + "}");
    }

    private static Side side(String version, String usage, JsonNode... streams) {
        return new Side(version, "A", true, 1 << 20, TestingJson.of(usage), List.of(streams), Map.of());
    }

    @Test
    void countsEveryReplicaWithoutTiersAndOneWithThem() {
        Side origin = side("2.12.1", "{}", stream("S", "'num_replicas':3"));
        assertThat(Plan.of(origin, side("2.15.0", "{'limits':{'max_storage':300}}"), ALL)
                        .obstacles())
                .isEmpty();
        assertThat(Plan.of(origin, side("2.15.0", "{'limits':{'max_storage':299}}"), ALL)
                        .obstacles())
                .containsExactly(
                        "The account allows 299 B of storage and would need 300 B, counting max_bytes and every replica.");
        assertThat(Plan.of(origin, side("2.15.0", "{'tiers':{'R3':{'limits':{'max_storage':100}}}}"), ALL)
                        .obstacles())
                .isEmpty();
        assertThat(Plan.of(origin, side("2.15.0", "{'tiers':{'R1':{}}}"), ALL).obstacles())
                .containsExactly("S: the account has no tier for 3 replicas. Use --replicas.");
    }

    @Test
    void countsOnlyTheLocalBytesOfStreamsThatArchive() {
        String info = "{'created':'2026-01-01T00:00:00Z','state':{'bytes':9000%s},'config':{'name':'%s',"
                + "'retention':'limits','num_replicas':1,'max_bytes':99000,'metadata':{'penstock.local_bytes':'1KiB'}}}";
        Side origin = side("2.12.1", "{}", TestingJson.of(info.formatted("", "NEW")));
        JsonNode present = TestingJson.of(info.formatted(",'local_bytes':52", "OLD"));
        assertThat(Plan.of(origin, side("2.15.0", "{'limits':{'max_storage':2100}}", present), ALL)
                        .obstacles())
                .isEmpty();
        assertThat(Plan.of(origin, side("2.15.0", "{'limits':{'max_storage':2099}}", present), ALL)
                        .obstacles())
                .hasSize(1);
    }

    @Test
    void warnsOfWhatAMinimumOfReplicasWouldNeed() {
        Plan plan = Plan.of(
                side("2.12.1", "{}", stream("S", "'num_replicas':1")),
                side("2.15.0", "{'limits':{'max_storage':200}}"),
                ALL);
        assertThat(plan.obstacles()).isEmpty();
        assertThat(plan.notes()).singleElement().asString().startsWith("If the account has a minimum of three");
    }

    @Test
    void refusesWhatAnOldOriginCannotDoAndAStreamThatItLacks() {
        JsonNode queue = stream("Q", "'storage':'memory','retention':'interest'");
        Plan.Choice choice = new Plan.Choice(Set.of("Q", "q"), Set.of(), 0, false);
        assertThat(Plan.of(side("2.9.25", "{}", queue), side("2.15.0", "{}"), choice)
                        .obstacles())
                .satisfiesExactly(
                        text -> assertThat(text).contains("Upgrade it to 2.10"),
                        text -> assertThat(text).contains("has no stream q."),
                        text -> assertThat(text).contains("cannot back up a memory stream"));
    }

    @Test
    void seesThatAStreamWhichStaysWouldBeStoredTwiceOverTheLink() {
        Plan.Choice skip = new Plan.Choice(Set.of(), Set.of("S"), 0, false);
        JsonNode stream = stream("S", "'num_replicas':1");
        assertThat(Plan.of(side("2.12.1", "{}", stream), side("2.15.0", "{}", stream), skip)
                        .obstacles())
                .singleElement()
                .asString()
                .contains("Both would store");
    }

    @Test
    void finishesAStoppedStreamFirstAndRefusesOneThatTakesWritesOnBothSides() {
        JsonNode first = stream("A", "'num_replicas':1");
        JsonNode second = stream("B", "'num_replicas':1");
        Side target = side("2.15.0", "{}", info(StreamConfigs.atTarget(second, 1)));
        Plan stopped = Plan.of(
                side("2.12.1", "{}", first, info(StreamConfigs.stopped(second, Instant.EPOCH, 0))), target, ALL);
        assertThat(stopped.obstacles()).isEmpty();
        assertThat(stopped.moves())
                .extracting(StreamMove::stage)
                .containsExactly(StreamMove.Stage.TAKEN_OVER, StreamMove.Stage.NEW);
        assertThat(Plan.of(side("2.12.1", "{}", second), target, ALL).obstacles())
                .singleElement()
                .asString()
                .contains("both sides store messages");
    }

    @Test
    void leavesTheStreamsOfMqttAtTheOrigin() {
        Side origin = side("2.15.3", "{}", stream("$MQTT_msgs", "'num_replicas':1"), stream("S", "'num_replicas':1"));
        Plan plan = Plan.of(origin, side("2.15.0", "{}"), ALL);
        assertThat(plan.moves()).extracting(StreamMove::name).containsExactly("S");
        assertThat(plan.notes()).singleElement().asString().contains("MQTT clients start with new sessions");
        Plan.Choice asked = new Plan.Choice(Set.of("$MQTT_msgs"), Set.of(), 0, false);
        assertThat(Plan.of(origin, side("2.15.0", "{}"), asked).obstacles()).isEqualTo(plan.notes());
    }

    @Test
    void groupsAChainOfRepublishesAndRefusesAFeederThatItCannotStop() {
        JsonNode end = stream("A", "'subjects':['x.1.y']");
        JsonNode middle = stream("B", "'republish':{'dest':'x.{{partition(2,1)}}.$1'}");
        JsonNode head = stream("C", "'republish':{'dest':'B.{{split(1,-)}}'}");
        Side empty = side("2.15.0", "{}");
        Plan chain = Plan.of(side("2.15.3", "{}", end, middle, head, stream("D", "'num_replicas':1")), empty, ALL);
        assertThat(chain.obstacles()).isEmpty();
        assertThat(Republishes.groups(chain.moves()).stream()
                        .map(group -> group.stream().map(StreamMove::name).toList()))
                .containsExactly(List.of("C", "B", "A"), List.of("D"));
        assertThat(Plan.of(side("2.15.3", "{}", end), side("2.15.0", "{}", middle), ALL)
                        .obstacles())
                .singleElement()
                .asString()
                .startsWith("A: it stores what B republishes");
        assertThat(Plan.of(side("2.15.3", "{}", head, stream("B", "'republish':{'dest':'C.>'}")), empty, ALL)
                        .obstacles())
                .singleElement()
                .asString()
                .contains("form a loop");
    }

    @Test
    void namesWhatAMirrorAndTheBackupOfAClusterDoNotKeep() {
        List<JsonNode> streams = List.of(stream("Q", "'retention':'workqueue'"), stream("S", "'num_replicas':3"));
        JsonNode worker = TestingJson.of("{'name':'c','config':{'durable_name':'c'}}");
        Side origin =
                new Side("2.15.3", "A", true, 1 << 20, TestingJson.of("{}"), streams, Map.of("Q", List.of(worker)));
        assertThat(String.join(
                        "\n",
                        NotKept.of(Plan.of(origin, side("2.15.0", "{}"), ALL).moves(), origin)))
                .contains(
                        "Q, S: the ids of messages",
                        "\nQ: delivery counts, nak delays",
                        "\nS: the headers Nats-Expected-*");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            all               | 0  | 0 | 0  | 0 | all               | 0  | 0
            all               | 9  | 9 | 5  | 2 | all               | 0  | 6
            all               | 9  | 3 | 5  | 0 | all               | 0  | 10
            all               | 3  | 3 | 0  | 3 | all               | 0  | 0
            new               | 40 | 0 | 0  | 0 | by_start_sequence | 41 | 0
            new               | 43 | 3 | 0  | 3 | by_start_time     | 0  | 0
            last              | 40 | 0 | 0  | 0 | by_start_sequence | 41 | 0
            last              | 0  | 0 | 0  | 0 | by_start_sequence | 77 | 0
            last              | 77 | 1 | 0  | 1 | by_start_sequence | 77 | 0
            last_per_subject  | 40 | 0 | 0  | 0 | by_start_sequence | 77 | 0
            last_per_subject  | 40 | 7 | 31 | 1 | by_start_sequence | 77 | 0
            """)
    void startsAConsumerBehindItsAckFloor(
            String policy,
            long delivered,
            long deliveries,
            long floor,
            long pending,
            String becomes,
            long start,
            long reset) {
        ConsumerMove move = ConsumerMove.of(
                TestingJson.of("""
                {'created':'2026-01-01T00:00:00Z','config':{'deliver_policy':'%s'},'num_ack_pending':%d,
                 'delivered':{'stream_seq':%d,'consumer_seq':%d},'ack_floor':{'stream_seq':%d,'consumer_seq':%5$d}}
                """.formatted(policy, pending, delivered, deliveries, floor)),
                TestingJson.of("{'state':{'last_ts':'2026-01-02T00:00:00Z'}}"),
                () -> 77);
        assertThat(move.config().path("deliver_policy").asText()).isEqualTo(becomes);
        assertThat(move.config().path("opt_start_seq").asLong()).isEqualTo(start);
        assertThat(move.resetTo()).isEqualTo(reset);
    }

    @Test
    void namesTheStreamsOnBothSidesThatCopyAMovedOne() {
        Side origin = side("2.15.3", "{}", stream("S", "'num_replicas':1"), stream("M", "'mirror':{'name':'S'}"));
        Side target = side("2.15.0", "{}", stream("T", "'sources':[{'name':'S','external':{'api':'$JS.old.API'}}]"));

        assertThat(Plan.of(origin, target, new Plan.Choice(Set.of("S"), Set.of(), 0, false))
                        .notes())
                .satisfiesExactly(
                        note -> assertThat(note).startsWith("S: M copies it from the origin"),
                        note -> assertThat(note).startsWith("S: T copies it from the origin"));
    }
}
