package io.penstock.jetstream.failover;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.text.FirstStored;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failover without options loses and repeats nothing that it could keep or tell apart. */
class FailoverDefaultsTest extends TestingFailover {
    private static final String SUBJECTS = "'subjects':['s.>'],'allow_direct':true";
    private static final String PROTECTED = ",'metadata':{'penstock.deletion_protection':'true'}";

    @Test
    void aStandbyThatIsBehindAnAnsweringOriginIsPromotedOnlyWithPlannedFalse() {
        queueWithOneJob();
        deafen("S");
        publish(west, 2, 2);

        JsonNode refused = east.api("STREAM.PROMOTE.M", "{}");
        assertThat(error(refused)).isEqualTo(19030);
        assertThat(description(refused)).contains("planned set to false");
        settle();
        publish(west, 3, 3);
        assertThat(payloads(westRegion, "S")).containsExactly("1", "2", "3");

        east.ok("STREAM.PROMOTE.M", "{'planned':false}");
        assertThat(payloads(eastRegion, "M")).containsExactly("1");
    }

    @Test
    void anOrdinaryMirrorThatIsBehindAnAnsweringOriginIsNotPromoted() {
        west.stream("S", SUBJECTS);
        east.stream("M", "'mirror':{'name':'S'},'max_msgs':1,'discard':'new'");
        publish(west, 1, 2);
        settle();

        assertThat(error(east.api("STREAM.PROMOTE.M", ""))).isEqualTo(19030);
        east.ok("STREAM.PROMOTE.M", "{'planned':false}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"purged", "startsLater", "filtered"})
    void anOrdinaryMirrorThatHasAllThatItWantsIsPromoted(String kind) {
        west.stream("S", SUBJECTS);
        publish(west, 1, 3);
        if (kind.equals("purged")) {
            west.ok("STREAM.PURGE.S", "");
        }
        String more = switch (kind) {
            case "startsLater" -> ",'opt_start_time':'2100-01-01T00:00:00Z'";
            case "filtered" -> ",'filter_subject':'s.b'";
            default -> "";
        };
        east.stream("M", "'mirror':{'name':'S'" + more + "}");
        settle();

        east.ok("STREAM.PROMOTE.M", "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'mirror':{'name':'S'}", "'mirror':{'name':'S'}," + FAILOVER})
    void theMirrorOfAnOriginInTheTrashIsPromoted(String mirror) {
        regions.limit(TestingSimNode.UNLIMITED.withPolicy(1, true));
        west.stream("S", SUBJECTS);
        east.stream("M", mirror);
        publish(west, 1, 1);
        settle();
        String trash = "'metadata':{'penstock.deleted':'true','penstock.deletion_protection':'true'}";
        assertThat(error(west.manage("STREAM.UPDATE.S", config("S", trash)))).isZero();
        settle();

        east.ok("STREAM.PROMOTE.M", "{'subjects':['s.>']}");
        publish(east, 2, 2);
        assertThat(payloads(eastRegion, "M")).containsExactly("1", "2");
    }

    @Test
    void anOrdinaryMirrorOfARecreatedOriginIsPromotedToOtherSubjects() {
        west.stream("S", SUBJECTS);
        east.stream("M", "'mirror':{'name':'S'}");
        publish(west, 1, 1);
        settle();
        west.ok("STREAM.DELETE.S", "");
        west.stream("S", SUBJECTS);
        publish(west, 2, 4);
        settle();

        east.ok("STREAM.UPDATE.M", config("M", "'subjects':['copied.>']"));
        assertThat(payloads(eastRegion, "M")).containsExactly("1");
    }

    @Test
    void aDryRunRefusesAStoppedStandbyWhileItsOriginAnswers() {
        mirrored("S", "");
        publish(west, 1, 1);
        settle();
        west.ok("STREAM.DELETE.S", "");
        west.stream("S", SUBJECTS);
        regions.run(40 * SECOND);

        assertThat(error(east.manage("STREAM.CHECK_PROMOTE.M", ""))).isEqualTo(19030);
        assertThat(error(east.api("STREAM.PROMOTE.M", ""))).isEqualTo(19030);
        assertThat(error(east.manage("STREAM.CHECK_PROMOTE.M", "{'planned':false}")))
                .isZero();
        regions.cut(westRegion);
        assertThat(error(east.manage("STREAM.CHECK_PROMOTE.M", ""))).isZero();
    }

    @Test
    void aPromotedStreamKnowsWhichSubjectsItHasLostEveryTraceOf() {
        mirrored("S", ",'max_msgs_per_subject':1,'allow_msg_ttl':true");
        publish(west, 1, 1);
        settle();
        failOver();
        publish(east, 2, 3);
        east.send("s.expired", "", "Nats-TTL", "1");
        east.send("s.purged", "");
        east.ok("STREAM.PURGE.M", "{'filter':'s.purged'}");
        settle();

        long last = east.info("M").at("/state/last_seq").asLong();
        assertThat(List.of("s.expired", "s.purged")).map(this::forgotten).containsOnly(last);
        assertThat(List.of("s.a", "s.new")).map(this::forgotten).containsOnly(0L);

        east.ok("STREAM.PURGE.M", "");
        assertThat(forgotten("s.new")).isEqualTo(last);
        eastRegion.restart();
        settle();
        assertThat(forgotten("s.new")).isEqualTo(last);
    }

    private long forgotten(String subject) {
        return east.manage("STREAM.STATUS.M", "{'subject':'" + subject + "'}")
                .get("forgotten_seq")
                .asLong();
    }

    @Test
    void protectionThatWasTurnedOnDuringTheOutageComesHome() {
        mirrored("S", "");
        east.ok("STREAM.PROMOTE.M", "");
        east.ok("STREAM.UPDATE.M", config("M", SUBJECTS + PROTECTED));
        settle();
        assertThat(error(west.manage("STREAM.DEMOTE.S", ""))).isZero();
        settle();
        west.ok("STREAM.PROMOTE.S", "");

        assertThat(description(west.api("STREAM.DELETE.S", ""))).contains("deletion protection");
    }

    @Test
    void protectionThatWasTurnedOnAfterMirroringGoesAlong() {
        mirrored("S", "");
        west.ok("STREAM.UPDATE.S", config("S", SUBJECTS + PROTECTED));
        settle();
        failOver();

        assertThat(note("M", "deletion_protection")).isEqualTo("true");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"'mirror':{'name':'S'}", "'mirror':{'name':'S'},'mirror_direct':true", "'sources':[{'name':'S'}]"
            })
    void aCopySkipsOnlyTheRepublishedMessagesThatItHadBeforeTheOutage(String origin) {
        mirrored("S", "");
        north.stream("COPY", origin);
        publish(west, 1, 1);
        settle();
        deafen("S");
        publish(west, 2, 2);
        settle();
        regions.cut(westRegion);
        publish(west, 3, 3);
        east.ok("STREAM.PROMOTE.M", "");
        regions.gateways.deaf.clear();
        publish(east, 4, 4);
        regions.run(20 * SECOND);
        regions.heal();
        north.ok("STREAM.UPDATE.COPY", config("COPY", origin + ",'description':'changed'"));
        regions.get(1).restart();
        settle();

        String identity = north.manage("STREAM.UNCOPIED.S", "").get("identity").asText();
        republish("2", identity, 2);
        republish("3", identity, 3);
        republish("of another stream", "other", 2);
        regions.run(10 * SECOND);

        assertThat(payloads(eastRegion, "M")).containsExactly("1", "4", "2", "3", "of another stream");
        assertThat(payloads(regions.get(1), "COPY")).containsExactly("1", "2", "4", "3", "of another stream");
        if (origin.contains("mirror")) {
            east.ok("STREAM.MSG.DELETE.M", "{'seq':1}");
            regions.run(5 * SECOND);
            assertThat(payloads(regions.get(1), "COPY")).containsExactly("2", "4", "3", "of another stream");
        }
    }

    private void republish(String payload, String identity, long sequence) {
        JsonNode stored = west.api("west", "STREAM.MSG.GET.S", "{'seq':" + sequence + "}");
        long time = GoTime.nanos(GoTime.parse(stored.at("/message/time").asText()));
        east.send("s.a", payload, FirstStored.HEADER, new FirstStored(identity, sequence, time).value());
    }

    @Test
    void theControlPlaneGivesAJobOfASideStreamToItsConsumerAlone() {
        mirrored("S", "");
        west.consumer("S", "c", "");
        west.consumer("S", "other", "");
        west.stream("SIDE", "'subjects':['side']");
        west.send(
                "side",
                "job",
                "Penstock-Dead-Stream",
                "S",
                "Penstock-Dead-Consumer",
                "c",
                "Penstock-Dead-Subject",
                "s.a",
                "Penstock-Dead-Sequence",
                "7");
        settle();
        east.ok("STREAM.PROMOTE.M", "");

        String request = "{'all':true,'stream':'SIDE'}";
        assertThat(description(east.api("CONSUMER.REDRIVE.M.c", request))).contains("only the control plane");
        assertThat(description(east.manage("CONSUMER.REDRIVE.M.c", request))).isEmpty();
        settle();

        assertThat(east.ok("CONSUMER.STATUS.M.c", "").at("/redrive/state").asText())
                .isEqualTo("done");
        assertThat(work(east, "S.c", 9)).containsExactly("job");
        assertThat(work(east, "S.other", 9)).isEmpty();
        assertThat(west.messages("SIDE")).isZero();
    }
}
