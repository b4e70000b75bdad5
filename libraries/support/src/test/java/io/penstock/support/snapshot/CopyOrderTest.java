package io.penstock.support.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.support.snapshot.CopyOrder.Route;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CopyOrderTest {
    private static JsonNode json(String text) {
        try {
            return new ObjectMapper().readTree(text.replace('\'', '"'));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A stream's consumer sends its dead letters to the subject in the stream's description. */
    private static CopyOrder of(String... configs) {
        List<JsonNode> infos = Stream.of(configs)
                .map(config -> json("{'state': {'consumer_count': 1}, 'config': {" + config + "}}"))
                .toList();
        return new CopyOrder(
                infos,
                info -> List.of(json("{'config': {'metadata': {'penstock.dead_letter_subject': '"
                        + info.at("/config/description").asText() + "'}}}")));
    }

    private static List<String> names(List<JsonNode> infos) {
        return infos.stream().map(info -> info.at("/config/name").asText()).toList();
    }

    private static List<String> order(String... configs) {
        return names(of(configs).all());
    }

    @Test
    void mirrorsComeBeforeTheirOriginsAndSourcesAndDeadLettersAfter() {
        assertThat(order(
                        "'name': 'DEAD', 'subjects': ['dead.>']",
                        "'name': 'ALL', 'sources': [{'name': 'SOME'}], 'description': 'dead.all'",
                        "'name': 'SOME', 'sources': [{'name': 'ORIGIN'}]",
                        "'name': 'ORIGIN'",
                        "'name': 'NEAR', 'mirror': {'name': 'ORIGIN'}",
                        "'name': 'FAR', 'mirror': {'name': 'NEAR'}"))
                .containsExactly("FAR", "NEAR", "ORIGIN", "SOME", "ALL", "DEAD");
    }

    @Test
    void aQueueComesBeforeItsMirrorAndAfterItsStandby() {
        for (String retention : List.of("workqueue", "interest")) {
            assertThat(order(
                            "'name': 'MIRROR', 'mirror': {'name': 'JOBS'}",
                            "'name': 'JOBS', 'retention': '" + retention + "'",
                            "'name': 'STANDBY', 'mirror': {'name': 'JOBS'}, 'metadata': {'penstock.failover': 'true'}"))
                    .containsExactly("STANDBY", "JOBS", "MIRROR");
        }
    }

    @Test
    void followsChainsOfRepublishingAndDeadLetters() {
        assertThat(order(
                        "'name': 'KEPT', 'sources': [{'name': 'DEAD'}]",
                        "'name': 'DEAD', 'subjects': ['dead.*']",
                        "'name': 'JOBS', 'subjects': ['jobs.eu.*'], 'description': 'dead.jobs'",
                        "'name': 'IN', 'subjects': ['in.*.*'], 'republish': {'dest': 'jobs.{{wildcard(1)}}.x'}"))
                .containsExactly("IN", "JOBS", "DEAD", "KEPT");
    }

    @Test
    void aStreamWithSchedulesComesBeforeTheOneThatItRepublishesTo() {
        assertThat(order(
                        "'name': 'JOBS', 'subjects': ['jobs.*']",
                        "'name': 'TIMERS', 'allow_msg_schedules': true, 'republish': {'dest': 'jobs.>'}"))
                .containsExactly("TIMERS", "JOBS");
    }

    @Test
    void aRingIsCutAtItsDeadLettersWhoseSenderIsHeld() {
        CopyOrder order = of(
                "'name': 'RETRY', 'subjects': ['retry'], 'retention': 'workqueue'",
                "'name': 'JOBS', 'sources': [{'name': 'RETRY'}], 'description': 'retry'",
                "'name': 'OTHER'");
        assertThat(names(order.all())).containsExactly("RETRY", "JOBS", "OTHER");
        assertThat(order.held())
                .extracting(
                        held -> held.info().at("/config/name").asText() + " " + held.keeps(CopyOrder.Keep.DEAD_LETTERS))
                .containsExactly("RETRY false", "JOBS true");
    }

    @Test
    void aRingOfAQueueAndRepublishingIsCutAtTheQueueWhichIsHeld() {
        String queue = "'name': 'JOBS', 'subjects': ['jobs'], 'retention': 'interest'";
        String taker = "'name': 'TAKER', 'sources': [{'name': 'JOBS'}], 'republish': {'dest': 'jobs'}";
        for (CopyOrder order : List.of(of(queue, taker), of(taker, queue))) {
            assertThat(names(order.all())).containsExactly("TAKER", "JOBS");
            assertThat(order.held())
                    .extracting(
                            held -> held.info().at("/config/name").asText() + " " + held.keeps(CopyOrder.Keep.SOURCED))
                    .containsExactly("JOBS true");
        }
    }

    @Test
    void whatFeedsARingOfQueuesIsCopiedBeforeItsHold() {
        CopyOrder order = of(
                "'name': 'A', 'subjects': ['a'], 'retention': 'workqueue', 'republish': {'dest': 'b'}",
                "'name': 'B', 'subjects': ['b'], 'retention': 'workqueue', 'republish': {'dest': 'a'}",
                "'name': 'FEED', 'republish': {'dest': 'a'}");

        assertThat(names(order.all())).containsExactly("FEED", "B", "A");
        assertThat(order.all().stream().map(info -> names(order.lastFedBy(info))))
                .containsExactly(List.of(), List.of("A"), List.of());
    }

    @Test
    void aQueueIsHeldBeforeItsReceiverInAnotherAccountIsCopied() {
        CopyOrder order = ofAccounts(
                List.of(
                        new Route("y", "x.API.CONSUMER.>", "x", "$JS.API.CONSUMER.>"),
                        new Route("y", "back", "x", "back")),
                "'name': 'x.JOBS', 'subjects': ['back'], 'retention': 'workqueue'",
                "'name': 'y.TAKER', 'sources': [{'name': 'x.JOBS', 'external': {'api': 'x.API'}}],"
                        + " 'republish': {'dest': 'back'}");

        assertThat(names(order.all())).containsExactly("y.TAKER", "x.JOBS");
        assertThat(order.heldBefore(order.all().getFirst())).containsExactlyInAnyOrder("x", "y");
        assertThat(order.heldBefore(order.all().getLast())).containsExactly("x");
    }

    @Test
    void importsOrderTheStreamsOfSeveralAccounts() {
        List<Route> routes = List.of(
                new Route("y", "x.API.CONSUMER.>", "x", "$JS.API.CONSUMER.>"),
                new Route("y", "out.*", "z", "via.$1"),
                new Route("z", "via.*", "x", "in.*"));
        assertThat(across(
                        routes,
                        "'name': 'x.IN', 'subjects': ['in.*']",
                        "'name': 'x.LOG'",
                        "'name': 'y.TAKER', 'sources': [{'name': 'x.JOBS', 'external': {'api': 'x.API'}}],"
                                + " 'republish': {'dest': 'out.a'}",
                        "'name': 'x.JOBS', 'retention': 'workqueue'",
                        "'name': 'y.MIRROR', 'mirror': {'name': 'x.LOG', 'external': {'api': 'x.API'}}"))
                .containsExactly("x.JOBS", "y.TAKER", "x.IN", "y.MIRROR", "x.LOG");
    }

    @Test
    void anotherAccountCannotUpsetTheOrderWithinOne() {
        assertThat(across(
                        List.of(new Route("x", "out", "y", "out"), new Route("y", "back", "x", "back")),
                        "'name': 'x.FIRST', 'subjects': ['back']",
                        "'name': 'x.SECOND', 'sources': [{'name': 'x.FIRST'}], 'republish': {'dest': 'out'}",
                        "'name': 'y.RING', 'subjects': ['out'], 'republish': {'dest': 'back'}"))
                .containsSubsequence("x.FIRST", "x.SECOND");
    }

    private static List<String> across(List<Route> routes, String... configs) {
        return names(ofAccounts(routes, configs).all());
    }

    /** A stream's name begins with its account. */
    private static CopyOrder ofAccounts(List<Route> routes, String... configs) {
        List<JsonNode> infos = Stream.of(configs)
                .map(config -> json("{'config': {" + config + "}}"))
                .toList();
        return new CopyOrder(
                infos, _ -> List.of(), info -> info.at("/config/name").asText().substring(0, 1), routes);
    }

    @Test
    void aRingIsCutWhereTheOriginKeepsItsMessages() {
        assertThat(order(
                        "'name': 'JOBS', 'retention': 'workqueue', 'sources': [{'name': 'LOG'}]",
                        "'name': 'LOG', 'sources': [{'name': 'JOBS'}]"))
                .containsExactly("JOBS", "LOG");
    }

    @Test
    void aCycleOfSourcesLosesNoStream() {
        assertThat(order("'name': 'A', 'sources': [{'name': 'B'}]", "'name': 'B', 'sources': [{'name': 'A'}]"))
                .containsExactlyInAnyOrder("A", "B");
    }
}
