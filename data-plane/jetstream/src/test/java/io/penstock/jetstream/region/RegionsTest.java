package io.penstock.jetstream.region;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static io.penstock.jetstream.TestingRegions.texts;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.OpenRegions;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingRegions.Client;
import io.penstock.jetstream.TestingRegions.Region;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.account.MemoryLedger;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.host.DroppedPublishes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** One account's JetStream in connected regions, and while one is away. */
class RegionsTest {
    private final TestingRegions regions = new TestingRegions("east", "north", "west");
    private final Region eastRegion = regions.get(0);
    private final Region westRegion = regions.get(2);
    private final Client east = eastRegion.a;
    private final Client north = regions.get(1).a;
    private final Client west = westRegion.a;

    @Test
    void aStreamIsMadeInTheClientsRegionAndUsedFromAny() {
        assertThat(west.stream("S", "'subjects':['s.>'],'allow_direct':true")
                        .at("/cluster/name")
                        .asText())
                .isEqualTo("west");
        assertThat(east.json("s.a", "one").get("seq").asInt()).isEqualTo(1);
        assertThat(east.consumer("S", "c", "").at("/cluster/name").asText()).isEqualTo("west");

        Message pulled = north.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "1");
        assertThat(pulled.payload()).isEqualTo("one");
        assertThat(north.request(pulled.reply(), "+ACK")).isNotNull();
        assertThat(east.ok("CONSUMER.INFO.S.c", "").at("/ack_floor/stream_seq").asInt())
                .isEqualTo(1);
        assertThat(east.request("$JS.API.DIRECT.GET.S.s.a", "").payload()).isEqualTo("one");
        assertThat(east.ok("STREAM.MSG.GET.S", "{'seq':1}")
                        .at("/message/subject")
                        .asText())
                .isEqualTo("s.a");

        east.ok("STREAM.UPDATE.S", config("S", "'subjects':['s.>','t']"));
        assertThat(north.json("t", "two").get("seq").asInt()).isEqualTo(2);
        east.ok("STREAM.DELETE.S", "");
        assertThat(error(north.api("STREAM.INFO.S", ""))).isEqualTo(10059);
    }

    @Test
    void aForwardedRequestWaitsUntilItsInboxIsKnown() {
        west.stream("S", "");
        east.client.publish("$JS.API.STREAM.INFO.S", "_INBOX.late", new byte[0], new byte[0]);
        regions.run(SECOND);
        List<Message> replies = east.subscribe("_INBOX.late");
        regions.run(SECOND / 10);
        assertThat(replies).hasSize(1);

        east.client.publish("$JS.API.STREAM.DELETE.S", "_INBOX.never", new byte[0], new byte[0]);
        regions.run(3 * SECOND);
        assertThat(error(west.api("STREAM.INFO.S", ""))).isEqualTo(10059);
    }

    @Test
    void aRestrictedPublisherIsAnsweredForAStreamOfAnotherRegion() {
        west.stream("S", "");
        regions.limit(
                TestingSimNode.UNLIMITED.withPlan(false, new Restriction(Restriction.Level.STOP_PUBLISH, "other")));
        List<Message> replies = east.subscribe("_INBOX.dropped");
        new DroppedPublishes(eastRegion.hosts).restricted("A", "S", "_INBOX.dropped");
        regions.run(SECOND);
        assertThat(error(TestingSimNode.json(replies.getFirst()))).isEqualTo(10002);
    }

    @Test
    void aPushConsumerWithFlowControlDeliversToAnotherRegion() {
        west.stream("S", "'subjects':['s']");
        for (int i = 0; i < 40; i++) {
            west.send("s", "x".repeat(100_000));
            regions.run(SECOND / 100);
        }
        List<Message> pushed = east.subscribe("out");
        east.consumer("S", "c", "'deliver_subject':'out','flow_control':true,'idle_heartbeat':60000000000");
        assertThat(pushed).filteredOn(message -> message.status().isEmpty()).hasSizeLessThan(40);
        for (int answered = 0; answered < pushed.size(); answered++) {
            if (pushed.get(answered).status().contains("FlowControl")) {
                east.client.publish(pushed.get(answered).reply(), null, new byte[0], new byte[0]);
                regions.run(SECOND / 10);
            }
        }
        assertThat(pushed).filteredOn(message -> message.status().isEmpty()).hasSize(40);
    }

    @Test
    void mirrorsSourcesAndDeadLettersCrossRegions() {
        west.stream("S", "'subjects':['s']");
        north.stream("DEAD", "'subjects':['dead']");
        east.stream("M", "'mirror':{'name':'S'}");
        east.stream("ALL", "'sources':[{'name':'S'},{'name':'DEAD'}]");
        east.consumer("S", "c", "'metadata':{'penstock.dead_letter_subject':'dead'}");
        east.json("s", "poison");
        east.request(east.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "1").reply(), "+TERM");
        regions.run(3 * SECOND);

        assertThat(List.of(west.messages("M"), west.messages("DEAD"), west.messages("ALL")))
                .containsExactly(1L, 1L, 2L);
        assertThat(description(west.api("STREAM.UPDATE.S", config("S", "'subjects':['s'],'sources':[{'name':'ALL'}]"))))
                .isEqualTo("detected cycle");
    }

    @Test
    void placementChoosesTheRegionAndCannotBeChanged() {
        String inWest = "'placement':{'cluster':'west'}";
        assertThat(east.stream("S", inWest).at("/cluster/name").asText()).isEqualTo("west");
        assertThat(error(north.create("S", inWest))).isZero();

        JsonNode unknown = east.create("T", "'placement':{'cluster':'south'}");
        assertThat(error(unknown)).isEqualTo(10005);
        assertThat(description(unknown)).isEqualTo("no suitable peers for placement");
        JsonNode moved = east.api("STREAM.UPDATE.S", config("S", "'placement':{'cluster':'east'}"));
        assertThat(description(moved))
                .endsWith("from region \"west\" to \"east\": mirror it there and promote the mirror");
    }

    @Test
    void aRegionLoadsTheAccountOfAStreamThatIsPlacedThere() {
        assertThat(eastRegion.connect("B").stream("S", "'placement':{'cluster':'west'}")
                        .at("/cluster/name")
                        .asText())
                .isEqualTo("west");
    }

    @Test
    void aRegionLoadsTheAccountWhenItIsAskedByItsPrefix() {
        assertThat(eastRegion
                        .connect("B")
                        .api("west", "STREAM.CREATE.S", config("S", "'subjects':['s']"))
                        .at("/cluster/name")
                        .asText())
                .isEqualTo("west");
    }

    @Test
    void namesAndSubjectsAreCheckedAgainstOtherRegions() {
        west.stream("S", "'subjects':['s.*']");
        assertThat(east.stream("S", "'subjects':['s.*']").at("/cluster/name").asText())
                .isEqualTo("west");
        assertThat(error(east.create("S", "'subjects':['other']"))).isEqualTo(10058);
        assertThat(error(east.api("east", "STREAM.CREATE.S", config("S", "'subjects':['other']"))))
                .isEqualTo(10058);
        assertThat(error(east.create("T", "'subjects':['s.a']"))).isEqualTo(10065);
        east.stream("T", "'subjects':['t']");
        assertThat(error(east.api("STREAM.UPDATE.T", config("T", "'subjects':['t','s.a']"))))
                .isEqualTo(10065);
    }

    @Test
    void regionsThatCreateAtTheSameMomentMakeOneStream() {
        List<List<Message>> same = new ArrayList<>();
        List<List<Message>> overlapping = new ArrayList<>();
        for (Client client : List.of(west, north, east)) {
            String own = "O" + same.size();
            same.add(client.send("$JS.API.STREAM.CREATE.S", config("S", "")));
            overlapping.add(client.send("$JS.API.STREAM.CREATE." + own, config(own, "'subjects':['o.>']")));
        }
        regions.run(2 * SECOND);

        assertThat(same)
                .extracting(replies -> TestingSimNode.json(replies.getFirst())
                        .at("/cluster/name")
                        .asText())
                .containsOnly("east");
        assertThat(overlapping)
                .extracting(replies -> error(TestingSimNode.json(replies.getFirst())))
                .containsExactly(10065, 10065, 0);
        assertThat(west.ok("STREAM.LIST", "").get("total").asInt()).isEqualTo(2);
    }

    @Test
    void listsAreMergedAndPaged() {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            names.add("S%03d".formatted(i));
            (i % 3 == 0 ? east : west).send("$JS.API.STREAM.CREATE." + names.getLast(), config(names.getLast(), ""));
        }
        regions.run(2 * SECOND);

        assertThat(texts(north.ok("STREAM.NAMES", "").get("streams"))).isEqualTo(names);
        assertThat(texts(east.ok("STREAM.NAMES", "{'subject':'S004'}").get("streams")))
                .containsExactly("S004");
        List<String> listed = new ArrayList<>();
        for (int offset : List.of(0, 256)) {
            JsonNode page = east.ok("STREAM.LIST", "{'offset':" + offset + "}");
            assertThat(page.get("total").asInt()).isEqualTo(300);
            assertThat(page.has("missing") || page.has("missing_regions")).isFalse();
            page.get("streams")
                    .forEach(info -> listed.add(info.at("/config/name").asText()));
        }
        assertThat(listed).isEqualTo(names);
        assertThat(east.api("east", "STREAM.NAMES", "").get("total").asInt()).isEqualTo(100);
    }

    @Test
    void accountInfoSumsTheRegionsThatAnswer() {
        east.stream("E", "'max_bytes':1000");
        west.stream("W", "'max_bytes':2000");
        west.consumer("W", "c", "");
        east.json("W", "one");
        JsonNode all = north.ok("INFO", "");
        assertThat(List.of("streams", "consumers", "reserved_storage"))
                .map(field -> all.get(field).asInt())
                .containsExactly(2, 1, 3000);
        assertThat(all.get("storage").asLong())
                .isEqualTo(west.info("W").at("/state/bytes").asLong());

        regions.cut(westRegion);
        JsonNode part = north.ok("INFO", "");
        assertThat(part.get("streams").asInt()).isEqualTo(1);
        assertThat(texts(part.get("missing_regions"))).containsExactly("west");
    }

    @Test
    void aStreamOfARegionThatIsAwayIsOfflineEvenAfterARestart() {
        west.stream("W", "'subjects':['w']");
        east.stream("E", "");
        regions.run(2 * SECOND);
        regions.cut(westRegion);
        eastRegion.restart();

        for (JsonNode answer : List.of(
                east.api("STREAM.INFO.W", ""),
                east.api("CONSUMER.INFO.W.c", ""),
                east.create("W", "'subjects':['w']"),
                east.api("west", "STREAM.INFO.W", ""))) {
            assertThat(error(answer)).isEqualTo(10194);
            assertThat(description(answer)).isEqualTo("stream is offline: region \"west\" is unreachable");
        }
        assertThat(error(east.create("X", "'subjects':['w']"))).isEqualTo(10065);
        assertThat(error(east.api("CONSUMER.CREATE.W.c", "{}"))).isEqualTo(10023);
        assertThat(description(east.create("X", "'placement':{'cluster':'west'}")))
                .endsWith("region \"west\" is unreachable");
        JsonNode list = east.ok("STREAM.LIST", "");
        assertThat(list.get("streams")).hasSize(1);
        assertThat(texts(list.get("missing"))).containsExactly("W");
        assertThat(texts(list.get("missing_regions"))).containsExactly("west");
        JsonNode names = east.ok("STREAM.NAMES", "");
        assertThat(texts(names.get("streams"))).containsExactly("E", "W");
        assertThat(texts(names.get("missing"))).containsExactly("W");

        west.ok("STREAM.DELETE.W", "");
        westRegion.restart();
        regions.heal();
        assertThat(texts(east.ok("STREAM.NAMES", "").get("streams"))).containsExactly("E");
    }

    @Test
    void aRegionWhoseGatewaysCarryNothingStillCreates() {
        west.stream("W", "");
        regions.gateways.silent.add("east");
        List<Message> created = east.send("$JS.API.STREAM.CREATE.E", config("E", ""));
        regions.run(SECOND + SECOND / 10);
        assertThat(error(TestingSimNode.json(created.getFirst()))).isZero();
        east.consumer("E", "c", "");

        regions.run(3 * SECOND);
        assertThat(error(east.api("STREAM.INFO.W", ""))).isEqualTo(10194);
        List<Message> next = east.send("$JS.API.STREAM.CREATE.F", config("F", ""));
        regions.run(0);
        assertThat(error(TestingSimNode.json(next.getFirst()))).isZero();
    }

    @Test
    void theOperatorCanForgetARegionThatIsAway() {
        west.stream("W", "");
        Client operator = regions.new Client(regions.gateways.client("east", "SYS"));
        List<Message> refused = operator.send("$JS.REGION.FORGET", "{'region':'west'}");
        regions.cut(westRegion);
        assertThat(refused.getFirst().payload()).contains("the region is reachable");
        east.send("$JS.REGION.FORGET", "{'region':'west'}");
        assertThat(error(east.create("W", ""))).isEqualTo(10194);

        operator.send("$JS.REGION.FORGET", "{'region':'west'}");
        assertThat(east.stream("W", "").at("/cluster/name").asText()).isEqualTo("east");
    }

    private static JetStreamLimits limits(long storage, long streams, long consumers) {
        return new JetStreamLimits(-1, storage, streams, consumers, -1, -1, -1, false, Map.of());
    }

    /** Publishes 100 bytes until that is refused. */
    private static int fill(Client client, String subject) {
        int stored = 0;
        while (error(client.json(subject, "x".repeat(100))) == 0) {
            assertThat(++stored).isLessThan(200);
        }
        return stored;
    }

    @Test
    void streamsAndReservationsCountOverAllRegions() {
        regions.limit(limits(10_000, 2, -1));
        west.stream("W", "'max_bytes':6000");
        assertThat(error(east.create("E", "'max_bytes':5000"))).isEqualTo(10047);
        east.stream("E", "'max_bytes':4000");
        regions.cut(westRegion);
        assertThat(error(north.create("N", "'storage':'memory'"))).isEqualTo(10027);
    }

    @Test
    void storedBytesCountOverAllRegions() {
        regions.limit(limits(5_000, -1, -1));
        west.stream("W", "");
        east.stream("E", "");
        assertThat(fill(west, "W")).isGreaterThan(30);
        regions.run(2 * SECOND);
        assertThat(fill(east, "E")).isZero();
    }

    @Test
    void pooledLimitsAreExactWhileConnectedAndKeepTheLastUseInAPartition() {
        regions.limit(limits(5_000, -1, 2).withPlan(true, Restriction.NONE));
        west.stream("W", "");
        east.stream("E", "");
        for (int i = 0; i < 100; i++) {
            east.send("E", "x".repeat(100));
            west.send("W", "x".repeat(100));
        }
        regions.run(20 * SECOND);
        assertThat(north.ok("INFO", "").get("storage").asLong()).isBetween(4_500L, 5_000L);
        fill(east, "E");
        assertThat(north.ok("INFO", "").get("storage").asLong()).isLessThanOrEqualTo(5_000L);

        west.consumer("W", "c", "");
        east.consumer("E", "c", "");
        String third = "{'stream_name':'E','config':{'durable_name':'d'}}";
        assertThat(error(east.api("CONSUMER.CREATE.E.d", third))).isEqualTo(10026);
        regions.run(2 * SECOND);
        regions.cut(westRegion);
        assertThat(fill(east, "E")).isZero();
        assertThat(error(east.api("CONSUMER.CREATE.E.d", third))).isEqualTo(10026);
    }

    @Test
    void anAccountStoresOnlyInItsOpenRegions() {
        regions.limit(TestingSimNode.UNLIMITED.withRegions(OpenRegions.of(List.of("penstock-region:west"))));
        assertThat(east.stream("S", "").at("/cluster/name").asText()).isEqualTo("west");
        String closed = "no suitable peers for placement, the account is not open in region \"east\"";
        assertThat(description(west.create("T", "'placement':{'cluster':'east'}")))
                .isEqualTo(closed);
        assertThat(description(west.api("east", "STREAM.CREATE.T", config("T", ""))))
                .isEqualTo(closed);

        regions.cut(eastRegion);
        assertThat(west.ok("STREAM.LIST", "").has("missing_regions")).isFalse();
    }

    @Test
    void theMeteringAccountHasItsStreamInEachRegion() {
        Client inEast = eastRegion.connect("M");
        Client inWest = westRegion.connect("M");
        inEast.stream("USAGE", "");
        assertThat(inWest.stream("USAGE", "").at("/cluster/name").asText()).isEqualTo("west");
        inWest.json("USAGE", "report");
        assertThat(List.of(inEast.messages("USAGE"), inWest.messages("USAGE"))).containsExactly(0L, 1L);
        assertThat(inEast.info("USAGE").has("conflicts")).isFalse();
    }

    @Test
    void anAccountLearnsNothingOfAnothersStreams() {
        west.stream("S", "'subjects':['s']");
        Client other = eastRegion.connect("B");
        assertThat(other.ok("STREAM.NAMES", "").get("total").asInt()).isZero();
        assertThat(error(other.api("STREAM.INFO.S", ""))).isEqualTo(10059);
        assertThat(other.stream("S", "'subjects':['s']").at("/cluster/name").asText())
                .isEqualTo("east");
        assertThat(west.info("S").has("conflicts")).isFalse();
    }

    @Test
    void aClientCannotReplayARequestBetweenRegions() {
        west.stream("S", "");
        List<byte[]> seen = new ArrayList<>();
        // The broker hides these messages from clients; this router does not.
        east.client.subscribe("$JS.REGION.CALL.west", message -> seen.add(Messages.payload(message)));
        east.ok("STREAM.PURGE.S", "");
        east.json("S", "stays");
        east.client.publish("$JS.REGION.CALL.west", "_INBOX.mine", new byte[0], seen.getFirst());
        regions.run(SECOND);
        assertThat(west.messages("S")).isEqualTo(1);
    }

    @Test
    void whatARegionRemembersIsChargedToItsAccount() {
        MemoryLedger.Share memory = eastRegion.hosts.accounts().get("A").memory();
        long before = memory.bytes();
        west.stream("S", "");
        assertThat(memory.bytes()).isGreaterThan(before);
        west.ok("STREAM.DELETE.S", "");
        assertThat(memory.bytes()).isEqualTo(before);
    }

    @Test
    void aChangeToInterestKeepsWhatAMirrorInAnAbsentRegionLacks() {
        east.stream("S", "'subjects':['s']");
        west.stream("M", "'mirror':{'name':'S'}");
        regions.run(5 * SECOND);
        regions.cut(westRegion);
        regions.run(60 * SECOND);
        eastRegion.restart();
        regions.run(60 * SECOND);
        east.json("s", "missed");
        east.ok("STREAM.UPDATE.S", config("S", "'subjects':['s'],'retention':'interest'"));
        regions.heal();
        regions.run(60 * SECOND);
        assertThat(west.messages("M")).isOne();
        assertThat(east.messages("S")).isZero();
    }
}
