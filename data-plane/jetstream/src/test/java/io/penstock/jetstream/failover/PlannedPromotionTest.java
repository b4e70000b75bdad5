package io.penstock.jetstream.failover;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingGateways;
import io.penstock.jetstream.TestingRegions.Client;
import io.penstock.jetstream.TestingRegions.Region;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.config.Successor;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A planned promotion is one durable decision of the origin. */
class PlannedPromotionTest extends TestingFailover {
    private static final String PLANNED = "{'planned':true}";
    /** Half of the link's latency, so that a fault falls before, into and after each message. */
    private static final long STEP = TestingGateways.LATENCY / 2;

    enum Fault {
        ORIGIN_CRASHES,
        STANDBY_CRASHES,
        BOTH_CRASH,
        LINK_FAILS
    }

    /** By job, the replies to its publish and to its ack. */
    private final Map<String, List<Message>> publishes = new HashMap<>();

    private final Map<String, List<Message>> acks = new HashMap<>();
    private final ArrayDeque<Message> running = new ArrayDeque<>();

    @ParameterizedTest
    @EnumSource(Fault.class)
    void aFaultAtEachStepLeavesOneWriterWithAllThatWasConfirmed(Fault fault) {
        Set<String> outcomes = new HashSet<>();
        for (int step = 0; !outcomes.contains("answered"); step++) {
            assertThat(step).isLessThan(100);
            outcomes.add(new PlannedPromotionTest().interrupt(fault, step));
        }
        assertThat(outcomes).containsExactlyInAnyOrder("aborted", "completed", "answered");
    }

    private String interrupt(Fault fault, int step) {
        mirrored("S", ",'retention':'workqueue'");
        west.consumer("S", "c", "'ack_wait':" + 60 * SECOND);
        IntStream.range(0, 120).forEach(_ -> publishJob(west));
        running.addAll(pull(west, "S.c", 120));
        settle();

        List<Message> answer = east.send("$JS.API.STREAM.PROMOTE.M", PLANNED);
        load(step, STEP);
        boolean answered = !answer.isEmpty();
        regions.gateways.cut("west");
        List<Region> crashed = switch (fault) {
            case ORIGIN_CRASHES -> List.of(westRegion);
            case STANDBY_CRASHES -> List.of(eastRegion);
            case BOTH_CRASH -> List.of(eastRegion, westRegion);
            case LINK_FAILS -> List.of();
        };
        crashed.forEach(Region::stop);
        load(5, SECOND);
        crashed.forEach(Region::start);
        load(15, SECOND);
        regions.gateways.heal();
        load(20, SECOND / 4);
        regions.run(60 * SECOND);

        String about = fault + " at step " + step;
        Set<String> open = confirmed(publishes);
        open.removeAll(acks.keySet());
        List<String> delivered =
                pull(north, "S.c", 1000).stream().map(Message::payload).toList();
        assertThat(delivered).as(about).containsAll(open).noneMatch(confirmed(acks)::contains);
        boolean promoted = !east.info("M").has("mirror");
        regions.cut(westRegion);
        assertThat(List.of(east, west))
                .as(about)
                .map(client -> client.client.hasInterest("s.a"))
                .containsExactly(promoted, !promoted);
        return !promoted ? "aborted" : answered ? "answered" : "completed";
    }

    /** Publishes in both regions, and finishes a job at the origin. */
    private void load(int times, long nanos) {
        for (int i = 0; i < times; i++) {
            List.of(east, west).forEach(this::publishJob);
            Message job = running.poll();
            if (job != null) {
                acks.put(job.payload(), west.send(job.reply(), "+ACK"));
            }
            regions.run(nanos);
        }
    }

    private void publishJob(Client client) {
        String job = "job" + publishes.size();
        publishes.put(job, client.send("s.a", job));
    }

    private static Set<String> confirmed(Map<String, List<Message>> requests) {
        Set<String> jobs = new HashSet<>(requests.keySet());
        jobs.removeIf(job -> requests.get(job).stream()
                .noneMatch(reply -> reply.status().isEmpty() && !reply.payload().contains("error")));
        return jobs;
    }

    @Test
    void aMirrorThatCannotCatchUpIsPromotedOnlyWithPlannedFalse() {
        mirrored("S", "");
        regions.gateways.deaf.add("S");
        regions.run(60 * SECOND);
        publish(west, 1, 1);
        assertThat(error(east.api("STREAM.PROMOTE.M", PLANNED))).isEqualTo(19030);
        publish(west, 2, 2);
        assertThat(east.ok("STREAM.PROMOTE.M", "{'planned':false}")
                        .at("/config/metadata/penstock.skipped_sequences")
                        .asText())
                .startsWith("1-");
    }

    @Test
    void aRaisedReservationThatDoesNotFitTwiceDoesNotPreventAFailover() {
        regions.limit(new JetStreamLimits(10_000, 10_000, -1, -1, -1, -1, -1, false, Map.of()));
        west.stream("S", "'subjects':['s.>'],'max_bytes':7000");
        east.stream("M", mirrorOf("S") + ",'max_bytes':2000");
        settle();
        assertThat(error(east.api("STREAM.PROMOTE.M", PLANNED))).isEqualTo(10047);
        failOver();
        assertThat(east.info("M").at("/config/max_bytes").asLong()).isEqualTo(-1);
    }

    @Test
    void theOptionNamesWhyItAborts() {
        mirrored("S", "");
        east.stream("PLAIN", "'mirror':{'name':'S'}");
        assertThat(description(east.api("STREAM.PROMOTE.PLAIN", PLANNED))).contains("needs a failover mirror");
        regions.cut(westRegion);
        assertThat(description(east.api("STREAM.PROMOTE.M", PLANNED))).contains("can not be reached");
    }

    @Test
    void theOriginDoesNotDecideForAPromotionThatWouldBeRefused() {
        mirrored("S", "");
        east.stream("OTHER", "");
        assertThat(error(east.api("STREAM.PROMOTE.M", "{'subjects':['s.>','OTHER']}")))
                .isEqualTo(10065);
        settle();
        publish(west, 1, 1);
        assertThat(east.info("M").has("mirror")).isTrue();
    }

    @Test
    void ifBothSidesArePromotedTheMirrorRemainsAndTheOriginKeepsItsMessages() {
        loseStandbyAfterDecision();
        west.ok("STREAM.PROMOTE.S", "");
        east.ok("STREAM.PROMOTE.M", "");
        publish(west, 1, 1);
        regions.heal();
        publish(west, 2, 2);
        assertThat(payloads(westRegion, "S")).containsExactly("1");
        assertThat(payloads(eastRegion, "M")).containsExactly("2");
    }

    private void loseStandbyAfterDecision() {
        mirrored("S", "");
        List<Message> answer = east.send("$JS.API.STREAM.PROMOTE.M", PLANNED);
        while (answer.isEmpty()
                && Successor.of(westRegion
                                .hosts
                                .accounts()
                                .get("A")
                                .directory()
                                .get("S")
                                .config())
                        == null) {
            regions.run(STEP);
        }
        regions.cut(eastRegion);
        regions.run(600 * SECOND);
        assertThat(answer.getFirst().payload()).contains("19031");
    }

    @Test
    void anOriginWhoseStandbyIsLostAfterTheDecisionWaitsUntilItIsPromotedItself() {
        loseStandbyAfterDecision();
        assertThat(west.client.hasInterest("s.a")).isFalse();
        assertThat(error(west.api("STREAM.PURGE.S", ""))).isEqualTo(10008);

        west.ok("STREAM.PROMOTE.S", "");
        regions.heal();
        settle();
        publish(west, 1, 1);
        assertThat(east.info("M").has("mirror")).isTrue();
    }

    @Test
    void aClientCannotMakeOrWithdrawTheDecision() {
        String forged = ",'metadata':{'penstock.successor':'east/M'}";
        mirrored("S", forged);
        west.ok("STREAM.UPDATE.S", config("S", "'subjects':['s.>']" + forged));
        settle();
        assertThat(east.info("M").has("mirror")).isTrue();

        assertThat(east.ok("STREAM.PROMOTE.M", PLANNED).toString()).doesNotContain(Successor.KEY);
        assertThat(west.api("west", "STREAM.UPDATE.S", config("S", "'subjects':['s.>']"))
                        .toString())
                .contains(Successor.KEY);
    }

    @Test
    void aNewMirrorDoesNotInheritTheDecisionForADeletedOneOfItsName() {
        mirrored("S", "");
        east.ok("STREAM.PROMOTE.M", PLANNED);
        east.ok("STREAM.DELETE.M", "");
        east.stream("M", mirrorOf("S"));
        settle();
        assertThat(east.info("M").has("mirror")).isTrue();
        west.ok("STREAM.PROMOTE.S", "");
        settle();
        assertThat(east.info("M").has("mirror")).isTrue();
        publish(west, 1, 1);
    }

    @Test
    void deadLettersOfEveryMomentOfAPromotionReachThePromotedStream() {
        mirrored("S", "");
        west.stream("JOBS", "");
        west.consumer("JOBS", "c", "'metadata':{'penstock.dead_letter_subject':'s.dead'}");
        IntStream.range(0, 100).forEach(job -> west.send("JOBS", "job" + job));
        settle();
        List<Message> jobs = pull(west, "JOBS.c", 100);

        east.send("$JS.API.STREAM.PROMOTE.M", PLANNED);
        for (Message job : jobs) {
            west.send(job.reply(), "+TERM");
            regions.run(STEP);
        }
        regions.run(60 * SECOND);
        assertThat(east.info("M").has("mirror")).isFalse();
        assertThat(payloads(eastRegion, "M")).hasSize(100).doesNotHaveDuplicates();
    }
}
