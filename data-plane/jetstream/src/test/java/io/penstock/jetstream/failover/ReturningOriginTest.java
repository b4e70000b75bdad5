package io.penstock.jetstream.failover;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An origin that starts or wakes serves and confirms nothing until it has heard whether its standby was promoted. */
class ReturningOriginTest extends TestingFailover {
    @BeforeEach
    void origin() {
        queueWithOneJob();
    }

    private void finishTheJobInTheEast() {
        failOver();
        assertThat(work(east, "S.c", 9)).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStartingOriginWaitsForAGatewayThatIsSlowToSetUp(boolean connected) {
        westRegion.kill();
        finishTheJobInTheEast();
        regions.gateways.connecting = true;
        if (connected) {
            regions.gateways.heal();
            regions.gateways.silent.add("west");
        }
        westRegion.start();
        assertOriginDoesNotServeFor(8_000);
        regions.gateways.heal();
        assertOriginDoesNotServeFor(3_000);
    }

    @Test
    void aGatewayThatIsNeverSetUpStopsTheOriginForFifteenSeconds() {
        regions.cut(westRegion);
        regions.gateways.connecting = true;
        westRegion.restart();
        regions.run(16 * SECOND);
        assertThat(work(west, "S.c", 9)).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWakingOriginDeliversNoJobThatItsSuccessorHasFinished(boolean seesClosedGatewayFirst) {
        long wakes = regions.loop.now() + 10 * SECOND;
        freezeWest(10 * SECOND);
        if (seesClosedGatewayFirst) {
            regions.gateways.listeners.forEach(Runnable::run);
        }
        finishTheJobInTheEast();
        List<Message> jobs = west.send("$JS.API.CONSUMER.MSG.NEXT.S.c", "1");
        regions.run(wakes - regions.loop.now());
        assertOriginDoesNotServeFor(2_000);
        regions.gateways.heal();
        assertOriginDoesNotServeFor(3_000);
        assertThat(jobs).map(Message::payload).doesNotContain("1");
    }

    @Test
    void aWakingOriginServesAWaitingPullIfItsStandbyIsStillOne() {
        freezeWest(10 * SECOND);
        List<Message> jobs = west.send("$JS.API.CONSUMER.MSG.NEXT.S.c", "1");
        regions.run(10 * SECOND);
        regions.heal();
        assertThat(jobs).map(Message::payload).containsExactly("1");
    }

    /** The west starts or wakes with its gateways down, and the request is the first thing that it sees. */
    private List<Message> returnWith(boolean frozen, boolean promoted, String subject, String body) {
        long wakes = regions.loop.now() + 10 * SECOND;
        if (frozen) {
            freezeWest(10 * SECOND);
        } else {
            westRegion.kill();
            regions.cut(westRegion);
        }
        if (promoted) {
            failOver();
        }
        if (!frozen) {
            westRegion.start();
        }
        List<Message> replies = west.send(subject, body);
        regions.run((frozen ? wakes - regions.loop.now() : 0) + SECOND);
        assertThat(replies).as("answers during the check").isEmpty();
        regions.heal();
        return replies;
    }

    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void anAckIsConfirmedOnlyIfTheOriginGoesOn(boolean frozen, boolean promoted) {
        String ack = pull(west, "S.c", 1).getFirst().reply();
        settle();
        List<Message> replies = returnWith(frozen, promoted, ack, "+ACK");
        assertThat(replies).hasSize(promoted ? 0 : 1);
        assertThat(west.messages("S")).isEqualTo(promoted ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "STREAM.PURGE.S|{}",
                "STREAM.MSG.DELETE.S|{'seq':1}",
                "STREAM.UPDATE.S|{'name':'S','subjects':['s.>'],'retention':'workqueue','max_msgs':9}",
                "CONSUMER.DELETE.S.c|{}",
                "CONSUMER.PAUSE.S.c|{}",
                "CONSUMER.RESET.S.c|{}",
                "CONSUMER.CREATE.S.c|{'stream_name':'S','config':{'durable_name':'c','ack_policy':'explicit','max_deliver':9}}"
            })
    void aChangeWaitsForTheCheckAndFailsIfTheOriginWasReplaced(String request, String body) {
        for (boolean frozen : List.of(false, true)) {
            for (boolean promoted : List.of(false, true)) {
                ReturningOriginTest test = new ReturningOriginTest();
                test.origin();
                assertThat(test.returnWith(frozen, promoted, "$JS.API." + request, body))
                        .as("frozen %s, promoted %s", frozen, promoted)
                        .map(reply -> Answers.error(TestingSimNode.json(reply)))
                        .containsExactly(promoted ? 10008 : 0);
            }
        }
    }

    @Test
    void aWakingOriginFiresNoScheduleThatItsSuccessorHasFired() {
        west.stream("T", "'subjects':['t.>'],'allow_msg_schedules':true");
        east.stream("N", mirrorOf("T"));
        west.json("t.schedule", "1", "Nats-Schedule", "@every 8s", "Nats-Schedule-Target", "t.job");
        settle();
        freezeWest(10 * SECOND);
        east.ok("STREAM.PROMOTE.N", "");
        regions.run(11 * SECOND);
        regions.heal();
        assertThat(machine(westRegion, "T").store().state().lastSequence()).isOne();
    }
}
