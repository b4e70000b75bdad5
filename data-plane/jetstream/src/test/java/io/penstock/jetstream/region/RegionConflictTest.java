package io.penstock.jetstream.region;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static io.penstock.jetstream.TestingRegions.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingRegions.Client;
import io.penstock.jetstream.TestingRegions.Region;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Streams that were made on both sides of a partition. */
class RegionConflictTest {
    private final TestingRegions regions = new TestingRegions("east", "north", "west");
    private final Region eastRegion = regions.get(0);
    private final Region westRegion = regions.get(2);
    private final Client east = eastRegion.a;
    private final Client north = regions.get(1).a;
    private final Client west = westRegion.a;

    /** Both sides make S with a consumer, and store one message. */
    private void split() {
        regions.cut(westRegion);
        for (Client client : List.of(east, west)) {
            client.stream("S", "'subjects':['s'],'allow_direct':true");
            client.consumer("S", "c", "");
            client.json("s", client.equals(east) ? "east" : "west");
        }
    }

    private long conflicts(Region region) {
        return region.hosts.accounts().get("A").remote().conflicts();
    }

    private static int ackFloor(Client client) {
        return client.ok("CONSUMER.INFO.S.c", "").at("/ack_floor/stream_seq").asInt();
    }

    @Test
    void aPublishIsStoredOnceFromTheMomentThatTheRegionsMeet() {
        split();
        regions.gateways.systemSilent = true;
        regions.heal();
        for (int round = 0; round < 2; round++) {
            List.of(east, north, west)
                    .forEach(client -> assertThat(error(client.json("s", "x"))).isZero());
            regions.gateways.systemSilent = false;
            regions.run(5 * SECOND);
        }
        assertThat(east.messages("S") + west.messages("S")).isEqualTo(8);
        assertThat(west.messages("S")).isGreaterThanOrEqualTo(3);
    }

    @Test
    void anAckReachesOnlyItsOwnStreamEvenBeforeTheConflictIsKnown() {
        split();
        Message ofEast = east.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "1");
        Message ofWest = west.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "1");
        regions.gateways.systemSilent = true;
        regions.heal();
        assertThat(east.request(ofWest.reply(), "+ACK")).isNotNull();
        assertThat(List.of(ackFloor(east), ackFloor(west))).containsExactly(0, 1);

        regions.gateways.systemSilent = false;
        regions.run(5 * SECOND);
        west.ok("STREAM.DELETE.S", "");
        assertThat(east.request(ofWest.reply(), "+ACK")).isNull();
        assertThat(ackFloor(east)).isZero();
        west.request(ofEast.reply(), "+ACK");
        assertThat(ackFloor(east)).isEqualTo(1);
    }

    @Test
    void theConflictIsShownAndEachCopyCanBeReadAndDeleted() {
        split();
        regions.heal();
        assertThat(east.info("S").get("conflicts").toString())
                .isEqualTo("[{\"region\":\"west\",\"stream\":\"S\",\"kind\":\"name\"}]");
        assertThat(List.of(conflicts(eastRegion), conflicts(westRegion))).containsExactly(1L, 1L);
        assertThat(north.ok("STREAM.LIST", "").get("streams"))
                .extracting(info -> info.at("/cluster/name").asText()
                        + info.at("/conflicts/0/region").asText())
                .containsExactly("eastwest", "westeast");
        assertThat(texts(north.ok("STREAM.NAMES", "").get("streams"))).containsExactly("S");

        assertThat(description(north.api("STREAM.DELETE.S", ""))).startsWith("the regions east and west each have");
        assertThat(north.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "1")).isNull();
        assertThat(north.request("$JS.API.DIRECT.GET.S.s", "")).isNull();
        assertThat(east.request("$JS.API.DIRECT.GET.S.s", "").payload()).isEqualTo("east");
        assertThat(east.request("$JS.region-west.API.DIRECT.GET.S.s", "").payload())
                .isEqualTo("west");
        assertThat(east.request("$JS.API.CONSUMER.MSG.NEXT.S.c", "1").payload()).isEqualTo("east");
        Message pulled = east.request("$JS.region-west.API.CONSUMER.MSG.NEXT.S.c", "1");
        assertThat(pulled.payload()).isEqualTo("west");
        east.request(pulled.reply(), "+ACK");
        assertThat(List.of(ackFloor(east), ackFloor(west))).containsExactly(0, 1);

        east.stream("SAVED", "'sources':[{'name':'S','external':{'api':'$JS.region-west.API'}}]");
        regions.run(SECOND);
        assertThat(east.ok("STREAM.MSG.GET.SAVED", "{'seq':1}")
                        .at("/message/data")
                        .asText())
                .isEqualTo("d2VzdA==");
        assertThat(error(north.api("west", "STREAM.DELETE.S", ""))).isZero();
        assertThat(west.info("S").has("conflicts")).isFalse();
        assertThat(List.of(conflicts(eastRegion), conflicts(westRegion))).containsExactly(0L, 0L);
        assertThat(north.request("$JS.API.DIRECT.GET.S.s", "").payload()).isEqualTo("east");
    }

    @Test
    void overlappingSubjectsStayWithThePublishersRegionUntilOneStreamChanges() {
        regions.cut(westRegion);
        east.stream("E", "'subjects':['o.*']");
        west.stream("W", "'subjects':['o.a','w']");
        regions.heal();
        assertThat(west.info("W").at("/conflicts/0").toString())
                .isEqualTo("{\"region\":\"east\",\"stream\":\"E\",\"kind\":\"subjects\"}");
        assertThat(east.json("o.a", "").get("stream").asText()).isEqualTo("E");
        assertThat(west.json("o.a", "").get("stream").asText()).isEqualTo("W");
        assertThat(west.json("o.b", "").get("stream").asText()).isEqualTo("E");

        east.ok("STREAM.UPDATE.W", config("W", "'subjects':['o.a','w'],'max_msgs':10"));
        east.ok("STREAM.UPDATE.W", config("W", "'subjects':['w']"));
        assertThat(west.info("E").has("conflicts")).isFalse();
    }
}
