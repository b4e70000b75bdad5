package io.penstock.jetstream.region;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static io.penstock.jetstream.TestingRegions.texts;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingGateways;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingRegions.Client;
import io.penstock.jetstream.TestingRegions.Region;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A mirror in the east takes over from its origin in the west. */
class RegionPromotionTest {
    private final TestingRegions regions = new TestingRegions("east", "north", "west");
    private final Region eastRegion = regions.get(0);
    private final Region westRegion = regions.get(2);
    private final Client east = eastRegion.a;
    private final Client north = regions.get(1).a;
    private final Client west = westRegion.a;

    @BeforeEach
    void mirror() {
        west.stream("S", "'subjects':['s.>'],'duplicate_window':600000000000,'allow_atomic':true,'allow_direct':true");
        east.stream("M", "'mirror':{'name':'S'}");
        west.json("s.a", "one", "Nats-Msg-Id", "1");
        regions.run(2 * SECOND);
    }

    private static String storedIn(Client client) {
        return client.json("s.a", "x").get("stream").asText();
    }

    @Test
    void aMirrorIsPromotedWhileItsOriginIsAwayAndTheOriginKeepsTheRest() {
        regions.cut(westRegion);
        west.json("s.a", "not mirrored");
        JsonNode promoted = north.ok("STREAM.PROMOTE.M", "").get("config");
        assertThat(texts(promoted.get("subjects"))).containsExactly("s.>");
        assertThat(promoted.get("duplicate_window").asLong()).isEqualTo(600 * SECOND);
        assertThat(promoted.get("allow_atomic").asBoolean()).isTrue();
        assertThat(north.ok("STREAM.PROMOTE.M", "").get("config")).isEqualTo(promoted);
        assertThat(north.json("s.a", "one", "Nats-Msg-Id", "1").toString())
                .isEqualTo("{\"stream\":\"M\",\"seq\":1,\"duplicate\":true}");
        assertThat(east.json("s.a", "two").get("seq").asInt()).isEqualTo(2);

        regions.heal();
        assertThat(List.of(east, north, west))
                .map(RegionPromotionTest::storedIn)
                .containsOnly("M");
        JsonNode origin = east.info("S");
        assertThat(origin.get("superseded_by").toString()).isEqualTo("{\"region\":\"east\",\"stream\":\"M\"}");
        assertThat(origin.has("conflicts") || east.info("M").has("conflicts")).isFalse();
        assertThat(origin.at("/state/messages").asInt()).isEqualTo(2);
        assertThat(east.request("$JS.API.DIRECT.GET.S.s.a", "").payload()).isEqualTo("not mirrored");
        assertThat(texts(west.ok("STREAM.NAMES", "{'subject':'s.a'}").get("streams")))
                .containsExactly("M");

        regions.run(2 * SECOND);
        regions.cut(westRegion);
        westRegion.restart();
        assertThat(west.request("s.a", "refused")).isNull();
    }

    @Test
    void aLivingOriginHandsOverEverythingThatItAcknowledged() {
        List<List<Message>> acks = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            if (i == 50) {
                east.send("$JS.API.STREAM.PROMOTE.M", "");
            }
            acks.add(List.of(west, north, east).get(i % 3).send("s.a", "x"));
            regions.run(SECOND / 300);
        }
        regions.run(SECOND);

        List<JsonNode> stored =
                acks.stream().flatMap(List::stream).map(TestingSimNode::json).toList();
        assertThat(stored).extracting(ack -> ack.get("stream").asText()).contains("S", "M");
        assertThat(stored).extracting(ack -> ack.get("seq").asLong()).doesNotHaveDuplicates();
        assertThat(east.messages("M")).isEqualTo(1 + stored.size());
    }

    @Test
    void anUpdatePromotesTooAndOnlyTheServerSetsThePromotion() {
        String forged = "'subjects':['s.>'],'metadata':{'penstock.promotion':'S/9'}";
        assertThat(error(north.create("X", forged))).isEqualTo(10065);
        north.stream("X", "");
        assertThat(error(north.api("STREAM.UPDATE.X", config("X", forged)))).isEqualTo(10065);
        assertThat(storedIn(west)).isEqualTo("S");

        east.ok("STREAM.UPDATE.M", config("M", "'subjects':['s.>']"));
        JsonNode updated = east.ok("STREAM.UPDATE.M", config("M", "'subjects':['s.>'],'max_msgs':10"));
        assertThat(updated.at("/config/metadata/penstock.promotion").asText()).isEqualTo("S/1");
        assertThat(storedIn(west)).isEqualTo("M");

        east.ok("STREAM.DELETE.M", "");
        assertThat(storedIn(east)).isEqualTo("S");
    }

    @Test
    void theSubjectsCanBePromotedBackUnderTheFirstName() {
        east.ok("STREAM.PROMOTE.M", "");
        west.ok("STREAM.DELETE.S", "");
        west.stream("S", "'mirror':{'name':'M'}");
        storedIn(east);
        regions.run(SECOND);
        west.ok("STREAM.PROMOTE.S", "");
        assertThat(east.json("s.a", "three").toString()).isEqualTo("{\"stream\":\"S\",\"seq\":3}");
        assertThat(west.info("M").at("/superseded_by/stream").asText()).isEqualTo("S");
    }

    @Test
    void aPromotionThatIsRefusedOrCutShortLeavesTheOriginItsSubjects() {
        east.stream("T", "'subjects':['t']");
        assertThat(error(east.api("STREAM.PROMOTE.M", "{'subjects':['s.>','t']}")))
                .isEqualTo(10065);
        assertThat(storedIn(east)).isEqualTo("S");
        assertThat(description(east.api("STREAM.PROMOTE.T", ""))).isEqualTo("only a mirror can be promoted");
        assertThat(error(east.api("STREAM.PROMOTE.M", "{'subject':'s'}"))).isEqualTo(10025);
        assertThat(error(east.api("STREAM.PROMOTE.NONE", ""))).isEqualTo(10059);

        east.send("$JS.API.STREAM.PROMOTE.M", "");
        regions.run(4 * TestingGateways.LATENCY);
        assertThat(west.client.hasInterest("s.a")).isFalse();
        regions.cut(westRegion);
        assertThat(storedIn(west)).isEqualTo("S");
    }

    @Test
    void aDryRunGetsThePromotionsRefusalsAndChangesNothing() {
        west.stream("C", "'subjects':['c'],'allow_msg_counter':true");
        east.stream("CM", "'mirror':{'name':'C'}");

        assertThat(description(dryRun("CM", ""))).contains("counter stream");
        assertThat(error(dryRun("M", "{\"subjects\":[\"c\"]}"))).isEqualTo(10065);
        assertThat(dryRun("M", "").at("/config/subjects/0").asText()).isEqualTo("s.>");

        assertThat(east.ok("STREAM.INFO.M", "").get("config").has("mirror")).isTrue();
        assertThat(storedIn(east)).isEqualTo("S");
    }

    private JsonNode dryRun(String mirror, String body) {
        var replies = north.subscribe(TestingMessage.MANAGEMENT_INBOX);
        regions.run(SECOND);
        north.client.publish(
                "$JS.API.STREAM.CHECK_PROMOTE." + mirror,
                TestingMessage.MANAGEMENT_INBOX,
                TestingSimNode.headers(),
                body.getBytes(StandardCharsets.UTF_8));
        regions.run(2 * SECOND);
        assertThat(replies).hasSize(1);
        return TestingSimNode.json(replies.getFirst());
    }

    @Test
    void aMirrorAnswersDirectGetsWhileItsOriginIsAway() {
        assertThat(east.request("$JS.API.DIRECT.GET.S.s.a", "").header("Nats-Stream"))
                .isEqualTo("S");
        regions.cut(westRegion);
        regions.run(5 * SECOND);
        assertThat(east.request("$JS.API.DIRECT.GET.S.s.a", "").header("Nats-Stream"))
                .isEqualTo("M");
    }

    @Test
    void withoutGatewaysThePromotionIsRefusedByName() {
        assertThat(description(new TestingSimNode().start().api("STREAM.PROMOTE.M", "")))
                .endsWith("update the stream without its mirror");
    }
}
