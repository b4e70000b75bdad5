package io.penstock.support.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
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
    void aStreamWhoseSchedulesFireAtItsRestoreComesAfterTheirReceiver() {
        assertThat(order(
                        "'name': 'TIMERS', 'allow_msg_schedules': true, 'republish': {'dest': 'jobs.>'}",
                        "'name': 'JOBS', 'subjects': ['jobs.*']"))
                .containsExactly("JOBS", "TIMERS");
    }

    @Test
    void theMirrorOfAnotherAccountsStreamComesEarlyWithItsOwnMirror() {
        CopyOrder order = of(
                "'name': 'OWN'",
                "'name': 'SHARED', 'mirror': {'name': 'OWN', 'external': {'api': 'other'}}",
                "'name': 'COPY', 'mirror': {'name': 'SHARED'}");
        assertThat(names(order.externalMirrors())).containsExactly("COPY", "SHARED");
    }

    @Test
    void aCycleOfSourcesLosesNoStream() {
        assertThat(order("'name': 'A', 'sources': [{'name': 'B'}]", "'name': 'B', 'sources': [{'name': 'A'}]"))
                .containsExactlyInAnyOrder("A", "B");
    }
}
