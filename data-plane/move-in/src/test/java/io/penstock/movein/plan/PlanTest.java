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

    private static void assertOnly(List<String> lines, String part) {
        assertThat(lines).hasSize(part == null ? 0 : 1).allMatch(line -> line.contains(part));
    }

    private static Side alone(
            String version, long maxPayload, String usage, List<JsonNode> consumers, JsonNode... streams) {
        return new Side(
                version, "A", false, maxPayload, TestingJson.of(usage), List.of(streams), Map.of("S", consumers));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            # settings                                  | the account's limits          | obstacle                 | note
            'mirror':{'name':'O'}                       |                               | it copies other streams  |
            'sources':[{'name':'O'}]                    |                               | it copies other streams  |
            'num_replicas':2                            |                               | Use --replicas 1         |
            'storage':'memory','retention':'interest'   |                               |                          |
            'placement':{'tags':['a']}                  |                               |                          | placement
            'placement':{}                              |                               |                          |
            'no_ack':true                               |                               |                          | no_ack
            'name':'KV_b'                               |                               |                          | read old values
            'name':'OBJ_b'                              |                               |                          | read old values
            'max_bytes':-1                              | 'max_bytes_required':true     | requires max_bytes       |
            'max_bytes':1                               | 'max_bytes_required':true     |                          |
            'max_bytes':9                               | 'storage_max_stream_bytes':9  |                          |
            'max_bytes':9                               | 'storage_max_stream_bytes':8  | allows 8 B for a stream  |
            'max_bytes':9,'storage':'memory'            | 'memory_max_stream_bytes':8   | allows 8 B for a stream  |
            'storage':'memory'                          | 'max_memory':99               | 99 B of memory           |
            'storage':'memory'                          | 'max_storage':0               |                          |
            'max_bytes':200                             | 'max_storage':199             | would need 200 B         |
            """)
    void namesWhatStandsInTheWayOfAStream(String settings, String limits, String obstacle, String note) {
        Side target = alone("2.15.0", 1, "{'limits':{" + (limits == null ? "" : limits) + "}}", List.of());

        Plan plan = Plan.of(alone("2.15.0", 1, "{}", List.of(), stream("S", settings)), target, ALL);

        assertOnly(plan.obstacles(), obstacle);
        assertOnly(plan.notes(), note);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            # origin | retention | consumer                                                | moves | note                | not kept
            2.11.0   | limits    | 'durable_name':'c'                                      | 1     |                     | delivery counts
            2.10.29  | limits    | 'durable_name':'c'                                      | 1     | cannot pause        | delivery counts
            2.11.0   | limits    | 'durable_name':'c','deliver_policy':'last_per_subject'  | 1     | is replaced         | first pass
            2.11.0   | limits    | 'durable_name':'c','opt_start_time':'2026-02-01T00:00:00Z' | 1  | is replaced         | delivery counts
            2.11.0   | limits    | 'ack_policy':'explicit'                                 | 0     |                     | without a durable
            2.11.0   | interest  | 'ack_policy':'explicit'                                 | 1     | has no durable name | the ids of
            2.11.0   | interest  | 'ack_policy':'none'                                     | 0     |                     | without a durable
            2.11.0   | limits    | 'durable_name':'c','sourcing':true                      | 0     | stays at the origin | mirror or source
            2.11.0   | interest  | 'ack_policy':'flow_control'                             | 0     | stays at the origin | mirror or source
            """)
    void saysWhatBecomesOfAConsumer(
            String version, String retention, String settings, int moves, String note, String notKept) {
        JsonNode consumer = TestingJson.of(
                "{'name':'c','created':'2026-01-01T00:00:00Z','config':{'deliver_policy':'all'," + settings + "}}");
        Side origin = alone(version, 1, "{}", List.of(consumer), stream("S", "'retention':'" + retention + "'"));

        Plan plan = Plan.of(origin, alone("2.15.0", 1, "{}", List.of()), ALL);

        assertThat(plan.moves().getFirst().consumers()).hasSize(moves);
        assertOnly(plan.notes(), note);
        assertThat(NotKept.of(plan.moves(), origin)).last().asString().contains(notKept);
    }

    @Test
    void countsWhatTheTargetHasAndLetsTheUserOverruleLimitsAndReplicas() {
        JsonNode worker = TestingJson.of("{'config':{'durable_name':'c','deliver_policy':'all'}}");
        Side origin = alone("2.15.0", 2, "{}", List.of(worker, worker), stream("S", "'num_replicas':3"));
        JsonNode present = stream("T", "'num_replicas':1");
        Side roomy = alone("2.15.0", 1, "{'limits':{'max_streams':2,'max_consumers':2}}", List.of(), present);
        Side tight = alone("2.15.0", 2, "{'limits':{'max_streams':1,'max_consumers':1}}", List.of(), present);
        Plan.Choice single = new Plan.Choice(Set.of(), Set.of(), 1, false);

        assertThat(Plan.of(origin, roomy, single).obstacles()).isEmpty();
        assertOnly(Plan.of(origin, roomy, single).notes(), "takes messages of 2 B, the target of 1 B");
        List<String> shortages = Plan.of(origin, tight, single).obstacles();
        assertThat(shortages)
                .containsExactly(
                        "The account allows 1 stream and would have 2.",
                        "The account allows 1 consumer and would have 2.");
        Plan overruled = Plan.of(origin, tight, new Plan.Choice(Set.of(), Set.of(), 1, true));
        assertThat(overruled.obstacles()).isEmpty();
        assertThat(overruled.notes()).isEqualTo(shortages);
    }

    @Test
    void readsFromTheMarksHowFarAnEarlierRunCame() {
        JsonNode stream = stream("S", "'num_replicas':1");
        JsonNode stopped = info(StreamConfigs.stopped(stream, Instant.EPOCH, 0));
        Side origin = side("2.15.0", "{}", stopped);

        for (JsonNode copy : List.of(StreamConfigs.mirror(stream, 1, "api"), StreamConfigs.restored(stream, 1))) {
            Plan plan = Plan.of(origin, side("2.15.0", "{}", info(copy)), ALL);
            assertThat(plan.moves().getFirst().stage()).isEqualTo(StreamMove.Stage.MIRRORING);
            assertThat(plan.obstacles()).isEmpty();
            assertOnly(plan.notes(), "no writes since 1970");
        }
        Side moved = side("2.15.0", "{}", info(StreamConfigs.moved(stopped, Instant.EPOCH)));
        assertOnly(Plan.of(moved, side("2.15.0", "{}"), ALL).notes(), "this target does not have it");
        assertThat(Plan.of(moved, side("2.15.0", "{}", stream), ALL).obstacles())
                .isEmpty();
        assertOnly(Plan.of(origin, side("2.15.0", "{}", stream), ALL).obstacles(), "another stream of this name");
    }

    @Test
    void aStreamThatCopiesAMovedOneIsAnObstacleUntilItIsSkipped() {
        Side origin = side("2.15.3", "{}", stream("S", "'num_replicas':1"), stream("M", "'mirror':{'name':'S'}"));
        Side target = side("2.15.0", "{}", stream("T", "'sources':[{'name':'S','external':{'api':'$JS.old.API'}}]"));

        assertThat(Plan.of(origin, target, new Plan.Choice(Set.of("S"), Set.of(), 0, false))
                        .obstacles())
                .satisfiesExactly(
                        text -> assertThat(text).contains("S: M copies it from the origin", "--skip M"),
                        text -> assertThat(text).contains("S: T copies it from the origin", "--skip T"));
        Plan skipping = Plan.of(origin, target, new Plan.Choice(Set.of(), Set.of("M", "T"), 0, false));
        assertThat(skipping.obstacles()).isEmpty();
        assertThat(skipping.notes())
                .satisfiesExactly(
                        note -> assertThat(note).startsWith("S: M copies it from the origin"),
                        note -> assertThat(note).startsWith("S: T copies it from the origin"));
    }
}
