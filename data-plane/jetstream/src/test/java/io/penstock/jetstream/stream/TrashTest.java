package io.penstock.jetstream.stream;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static io.penstock.jetstream.TestingRegions.texts;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingRegions.Client;
import io.penstock.jetstream.TestingSimNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients get for a stream that the control plane has deleted and keeps for a restore. */
class TrashTest extends TestingFailover {
    private static final String SUBJECTS = "'subjects':['s.>']";
    private static final String PERMANENT = "{'permanent': true}";
    private static final String FLAGGED =
            "'metadata':{'penstock.deleted':'true','penstock.deletion_protection':'true'}";
    private static final String BY_OLDER_RELEASE = "'subjects':['$PENSTOCK.deleted.S'],"
            + "'metadata':{'penstock.suspended':'true','penstock.deletion_protection':'true'}";

    @BeforeEach
    void fillAStream() {
        regions.limit(TestingSimNode.UNLIMITED.withPolicy(1, true));
        west.stream("S", SUBJECTS);
        west.consumer("S", "c", "");
        publish(west, 1, 2);
    }

    private void manage(String stream, String fields) {
        assertThat(error(west.manage("STREAM.UPDATE." + stream, config(stream, fields))))
                .isZero();
    }

    @Test
    void noClientGetsItsMessagesDirectly() {
        manage("S", FLAGGED + ",'allow_direct':true");
        assertThat(west.request("$JS.API.DIRECT.GET.S", "{\"seq\":1}").status()).isEqualTo("503");

        manage("S", SUBJECTS + ",'allow_direct':true");
        assertThat(west.request("$JS.API.DIRECT.GET.S", "{\"seq\":1}").payload())
                .isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {FLAGGED, BY_OLDER_RELEASE})
    void noClientFindsOrChangesItAndEachRefusalNamesTheDeletion(String closed) {
        manage("S", closed);
        settle();
        String consumer = "{'stream_name':'S','config':{'durable_name':'d','ack_policy':'explicit'}}";
        for (Client client : List.of(west, east)) {
            assertRefused(client.create("S", SUBJECTS), 19040);
            assertRefused(client.api("STREAM.RESTORE.S", "{'config':" + config("S", SUBJECTS) + "}"), 19040);
            assertRefused(client.api("STREAM.UPDATE.S", config("S", SUBJECTS + ",'max_msgs':1")), 10059);
            assertRefused(client.api("CONSUMER.CREATE.S.d", consumer), 10059);
            for (String request :
                    List.of("STREAM.INFO.S", "STREAM.PURGE.S", "STREAM.DELETE.S", "CONSUMER.DELETE.S.c")) {
                assertRefused(client.api(request, ""), 10059);
            }
            assertThat(client.ok("STREAM.NAMES", "").get("streams")).isEmpty();
            assertThat(client.ok("STREAM.LIST", "").get("streams")).isEmpty();
        }
        assertThat(east.api("west", "STREAM.LIST", "").get("streams")).isEmpty();
        assertThat(east.manage("STREAM.LIST", "")
                        .at("/streams/0/state/messages")
                        .asInt())
                .isEqualTo(2);

        manage("S", SUBJECTS);
        assertThat(work(east, "S.c", 9)).containsExactly("1", "2");
    }

    private static void assertRefused(JsonNode answer, int code) {
        assertThat(error(answer)).as("%s", answer).isEqualTo(code);
        assertThat(description(answer))
                .contains("S was deleted", "nats request '$JS.API.STREAM.DELETE.S' '{\"permanent\":true}'");
    }

    @Test
    void aPermanentDeleteFreesTheNameAndNeverRemovesALivingStream() {
        assertThat(description(east.api("STREAM.DELETE.S", PERMANENT))).contains("not deleted");
        manage("S", FLAGGED);
        assertThat(error(east.api("STREAM.DELETE.S", "{'permanent':false}"))).isEqualTo(10038);
        east.ok("STREAM.DELETE.S", PERMANENT);
        east.stream("S", SUBJECTS);
        assertThat(east.messages("S")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {FLAGGED, BY_OLDER_RELEASE})
    void aClientCannotMarkAStreamAsDeleted(String closed) {
        assertThat(description(west.api("STREAM.UPDATE.S", config("S", closed))))
                .contains("reserved");
        west.ok("STREAM.DELETE.S", "");
        assertThat(description(west.create("S", closed))).contains("reserved");
    }

    @Test
    void theFlagMeansNothingInAnAccountThatNobodyManages() {
        regions.limit(TestingSimNode.UNLIMITED);
        west.ok("STREAM.UPDATE.S", config("S", FLAGGED));
        assertThat(texts(west.ok("STREAM.NAMES", "").get("streams"))).containsExactly("S");
        assertThat(error(west.api("STREAM.DELETE.S", PERMANENT))).isEqualTo(10038);
    }

    @Test
    void aNewSourceTakesNoJobsFromADeletedQueueUntilItIsRestored() {
        String queue = "'subjects':['q'],'retention':'workqueue'";
        west.stream("Q", queue);
        assertThat(error(west.json("q", "1"))).isZero();
        manage("Q", queue + "," + FLAGGED);
        west.stream("COPY", "'sources':[{'name':'Q'}]");
        settle();
        assertThat(west.messages("COPY")).isZero();
        assertThat(west.manage("STREAM.INFO.Q", "").at("/state/messages").asInt())
                .isOne();

        manage("Q", queue);
        regions.run(30 * SECOND);
        assertThat(west.messages("COPY")).isOne();
    }

    @Test
    void aDeletedOriginDoesNotHideItsSuccessor() {
        east.stream("M", mirrorOf("S"));
        settle();
        east.ok("STREAM.PROMOTE.M", "");
        manage("S", FLAGGED);
        settle();
        west.stream("S", SUBJECTS);
        assertThat(west.messages("S")).isEqualTo(2);
        west.ok("STREAM.DELETE.S", PERMANENT);
        assertThat(east.messages("M")).isEqualTo(2);
    }

    @Test
    void aListOfSeveralPagesHasEachLivingStreamOnce() {
        List<String> living = new ArrayList<>();
        for (int i = 1000; i < 1260; i++) {
            west.stream("A" + i, "");
            living.add("A" + i);
        }
        manage(living.remove(7), FLAGGED);
        manage("S", FLAGGED);
        settle();
        JsonNode first = east.ok("STREAM.LIST", "");
        JsonNode second = east.ok("STREAM.LIST", "{'offset':" + first.get("limit") + "}");
        assertThat(List.of(first, second))
                .flatMap(page -> page.get("streams")
                        .valueStream()
                        .map(info -> info.at("/config/name").asText())
                        .toList())
                .isEqualTo(living);
    }

    @Test
    void aClusterRefusesTheSame() {
        TestingMembers cluster = new TestingMembers(3, 3, 3, "").withSoloStreams();
        cluster.awaitGroups(3);
        cluster.create("S", 3, Stored.json(FLAGGED));
        cluster.limit(TestingSimNode.UNLIMITED.withPolicy(1, true));
        assertRefused(cluster.create("S", 3, ""), 19040);
        assertRefused(cluster.update("S", 3, "S.>", ""), 10059);
        assertRefused(cluster.api("STREAM.INFO.S", ""), 10059);
        assertRefused(cluster.api("STREAM.DELETE.S", ""), 10059);
        assertThat(cluster.api("STREAM.NAMES", "").get("streams")).isEmpty();
        assertThat(error(cluster.api("STREAM.DELETE.S", Stored.json(PERMANENT))))
                .isZero();
        assertThat(error(cluster.create("S", 3, ""))).isZero();
    }
}
