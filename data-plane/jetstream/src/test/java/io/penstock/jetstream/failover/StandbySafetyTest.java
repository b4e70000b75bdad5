package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.failover.origin.CutFeeds;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.CutRecord;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamCopy;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.StoredMessage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an exact copy must not copy. */
class StandbySafetyTest extends TestingFailover {
    private static final String QUEUE = ",'retention':'workqueue'";

    private void assertStopped(String why, String... kept) {
        regions.run(10 * SECOND);
        eastRegion.restart();
        settle();
        assertThat(east.info("M").at("/failover/stopped").asBoolean()).isTrue();
        assertThat(east.info("M").at("/failover/error").asText()).contains(why);
        failOver();
        assertThat(payloads(eastRegion, "M")).containsExactly(kept);
    }

    @Test
    void anOriginCreatedAgainByAClockThatIsBehindRemovesNoJob() {
        mirrored("S", QUEUE);
        publish(west, 1, 1);
        settle();
        west.ok("STREAM.DELETE.S", "");
        regions.get(1).loops.skew = -60 * SECOND;
        north.stream("S", "'subjects':['s.>'],'first_seq':10" + QUEUE);
        assertThat(machine(regions.get(1), "S").created())
                .isLessThan(machine(eastRegion, "M").store().timestampOf(1));
        regions.run(10 * SECOND);
        assertThat(payloads(eastRegion, "M")).containsExactly("1");
        assertThat(east.info("M").at("/failover/stopped").asBoolean()).isTrue();
    }

    @Test
    void aPlainMirrorWithMessagesOfAnEarlierOriginKeepsThemAndStopsAsAStandby() {
        west.stream("S", "'subjects':['s.>']");
        east.stream("M", "'mirror':{'name':'S'}");
        publish(west, 1, 2);
        settle();
        west.ok("STREAM.DELETE.S", "");
        west.stream("S", "'subjects':['s.>'],'first_seq':10");
        publish(west, 3, 3);
        regions.run(30 * SECOND);

        makeStandby("M", "S", "");

        assertThat(payloads(eastRegion, "M")).startsWith("1", "2");
        assertThat(east.info("M").at("/failover/stopped").asBoolean()).isTrue();
        assertThat(east.info("M").at("/failover/error").asText())
                .contains("restored or replaced", "create a new failover mirror");
    }

    @Test
    void aStandbyOfAStandbyIsRefusedByName() {
        mirrored("S", "");
        assertThat(description(north.api("STREAM.CREATE.N", config("N", mirrorOf("M")))))
                .contains("stream M is a failover mirror itself: mirror its origin instead");

        north.stream("N", "'mirror':{'name':'M'}");
        assertThat(description(north.api("STREAM.UPDATE.N", config("N", mirrorOf("M")))))
                .contains("is a failover mirror itself");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aStandbyReportsAtOnceThatItsOriginWasDeletedAndThatItWasCreatedAgain(int messages) {
        mirrored("S", "");
        publish(west, 1, messages);
        settle();
        west.ok("STREAM.DELETE.S", "");
        settle();
        assertThat(east.info("M").at("/failover/error").asText()).isEqualTo("stream not found");
        assertThat(east.info("M").at("/failover/stopped").asBoolean()).isFalse();

        west.stream("S", "'subjects':['s.>']");
        settle();
        assertThat(east.info("M").at("/failover/error").asText()).startsWith("the origin was created again");
        assertThat(east.info("M").at("/failover/stopped").asBoolean()).isTrue();
    }

    @Test
    void anOriginThatLosesAMessageStopsItsStandby() {
        mirrored("S", "");
        publish(west, 1, 2);
        settle();
        StreamLeader origin = StreamLeader.of(machine(westRegion, "S"));
        origin.group()
                .loop()
                .execute(() ->
                        origin.group().propose(RecordType.MESSAGES_LOST, origin.id(), new byte[] {1}, Waiter.NOBODY));
        assertStopped("lost messages to damage", "1", "2");
    }

    @ParameterizedTest
    @CsvSource({"0,false", "2,false", "2,true"})
    void anOriginThatHasGoneBackStopsItsStandby(int publishedSince, boolean removed) {
        mirrored("S", "");
        publish(west, 1, 1);
        settle();
        regions.cut(eastRegion);
        // The standby gets a message that the origin does not remember.
        ByteWriter page = new ByteWriter(64);
        StreamCopy.addMessage(page, new StoredMessage(2, regions.loop.now(), "s.a", new byte[0], new byte[] {'x'}));
        StreamLeader standby = StreamLeader.of(machine(eastRegion, "M"));
        standby.group()
                .loop()
                .execute(() -> standby.write(CutRecord.messages(standby.id(), 1, page.toBytes()), 0, Waiter.NOBODY));
        westRegion.restart();
        regions.run(20 * SECOND);
        publish(west, 2, 1 + publishedSince);
        if (removed) {
            west.ok("STREAM.PURGE.S", "");
        }
        regions.heal();
        assertStopped("lost its latest messages", "1");
    }

    @Test
    void aMemoryOriginThatMovesKeepsItsStandby() {
        TestingSimCluster nodes = new TestingSimCluster(1);
        nodes.create("S", "'subjects':['s.>'],'storage':'memory'".replace('\'', '"'));
        nodes.create("M", mirrorOf("S").replace('\'', '"'));
        // The stream takes its identity from the start of a node that is younger than it.
        nodes.crash("n3", false);
        nodes.restart("n3");
        nodes.cluster.run(10 * SECOND);
        var single =
                nodes.stream("S").machine().config().toBuilder().numReplicas(1).build();
        for (String group : List.of("solo:n1", "solo:n3")) {
            nodes.publish("s.a", "x", group);
            nodes.cluster.run(6 * SECOND);
            nodes.assign("S", single, nodes.group("S"), group);
            nodes.cluster.pollUntil(() -> !nodes.moving("S"), 60 * SECOND);
            nodes.cluster.run(6 * SECOND);
        }
        nodes.publish("s.a", "x", "last");
        nodes.cluster.run(6 * SECOND);
        assertThat(nodes.stream("S").identitySince())
                .isGreaterThan(nodes.stream("S").machine().created());
        assertThat(nodes.stream("M").machine().store().state().messages()).isEqualTo(3);
    }

    @Test
    void aSecondStandbyFollowsThePromotedOne() {
        mirrored("S", QUEUE);
        north.stream("SECOND", mirrorOf("S"));
        west.consumer("S", "c", "");
        publish(west, 1, 2);
        settle();
        failOver();
        publish(east, 3, 3);
        work(east, "S.c", 1);
        regions.run(6 * SECOND);
        assertThat(payloads(regions.get(1), "SECOND")).containsExactly("2", "3");
    }

    @Test
    void aSecondStandbyThatWasAheadKeepsWhatItHas() {
        mirrored("S", QUEUE);
        north.stream("SECOND", mirrorOf("S"));
        regions.cut(eastRegion);
        publish(west, 1, 1);
        regions.run(6 * SECOND);
        east.ok("STREAM.PROMOTE.M", "");
        regions.heal();
        regions.run(6 * SECOND);
        assertThat(north.info("SECOND").at("/failover/error").asText()).contains("never had");
        assertThat(payloads(regions.get(1), "SECOND")).containsExactly("1");
    }

    @Test
    void onlyAnErasureOverwritesTheStandbysBytes() throws IOException {
        mirrored("S", "");
        publish(west, 1, 2);
        settle();
        try (FrozenMessages before = machine(eastRegion, "M").store().freeze()) {
            west.ok("STREAM.MSG.DELETE.S", "{'seq':1}");
            west.ok("STREAM.MSG.DELETE.S", "{'seq':2,'no_erase':true}");
            settle();
            assertThat(east.messages("M")).isZero();
            assertThat(before.next().sequence()).isEqualTo(2);
        }
    }

    private void limit(long bytes, int consumers) {
        regions.limit(new JetStreamLimits(bytes, bytes, -1, consumers, -1, -1, -1, false, Map.of())
                .withPlan(true, Restriction.NONE));
    }

    @Test
    void aFullAccountTakesACutThatFreesItsOwnRoomButNoneThatGrows() {
        mirrored("S", QUEUE);
        west.consumer("S", "c", "");
        publish(west, 1, 2);
        settle();
        deafen("S");
        publish(west, 3, 4);
        limit(1, -1);
        regions.gateways.deaf.clear();
        regions.run(6 * SECOND);
        assertThat(payloads(eastRegion, "M")).containsExactly("1", "2");
        assertThat(east.info("M").at("/failover/error").asText()).contains("resource limits exceeded");
        work(west, "S.c", 2);
        settle();
        assertThat(payloads(eastRegion, "M")).containsExactly("3", "4");
    }

    @Test
    void aConsumerBeyondTheAccountsLimitIsMissedUntilThereIsRoom() {
        limit(-1, 1);
        mirrored("S", "");
        west.consumer("S", "c", "");
        publish(west, 1, 1);
        settle();
        assertThat(east.info("M").at("/failover/failed/0/consumer").asText()).isEqualTo("c");
        assertThat(east.info("M").at("/failover/last_seq").asLong()).isOne();
        limit(-1, 2);
        regions.run(12 * SECOND);
        assertThat(consumers("M")).containsExactly("c");
        assertThat(east.info("M").get("failover").has("failed")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeStateWaitsForMemoryInEitherRegion(boolean atOrigin) {
        west.stream("S", "'subjects':['s.>']");
        for (int i = 0; i < 100; i++) {
            west.json("s.a", "x", "Nats-Msg-Id", "x".repeat(1_000) + i);
        }
        regions.gateways.deaf.add("S");
        east.stream("M", mirrorOf("S"));
        AccountContext account = (atOrigin ? westRegion : eastRegion)
                .hosts
                .all()
                .getFirst()
                .account("A")
                .context();
        var memory = account.shared().memory();
        long taken = 0;
        for (; account.memoryRefusal(50_000) == null; taken += 10_000) {
            memory.charge(10_000);
        }
        regions.gateways.deaf.clear();
        regions.run(6 * SECOND);
        assertThat(payloads(eastRegion, "M")).isEmpty();
        memory.charge(-taken);
        settle();
        assertThat(east.info("M").at("/failover/last_seq").asLong()).isEqualTo(100);
    }

    @Test
    void anOriginFeedsABoundedNumberOfStandbys() {
        west.stream("S", "");
        for (int i = 0; i < CutFeeds.MAX_STANDBYS; i++) {
            east.stream("M" + i, mirrorOf("S"));
        }
        settle();
        east.stream("M", mirrorOf("S"));
        settle();
        assertThat(east.info("M").at("/failover/error").asText()).contains("64 other failover mirrors");
        east.ok("STREAM.DELETE.M0", "");
        regions.run(130 * SECOND);
        assertThat(east.info("M").at("/failover/takes_cuts").asBoolean()).isTrue();
    }

    @Test
    void anotherAccountGetsNoCut() {
        mirrored("S", "");
        publish(west, 1, 1);
        TestingRegions.Client other = eastRegion.connect("B");
        other.stream("M", mirrorOf("S"));
        regions.run(6 * SECOND);
        assertThat(other.messages("M")).isZero();
        assertThat(other.info("M").at("/failover/error").asText()).isEqualTo("stream not found");
    }
}
