package io.penstock.controlplane.delivery;

import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each move is previewed, then made on a real node, and the counts are compared with what the node then holds. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealConsumerMovesTest extends ApiTest {
    private ApiClient api;
    private String account;
    private String streams;
    private RealClient client;

    @BeforeEach
    void signUp() throws Exception {
        Tenant tenant = Tenant.signedUp(base, "moves");
        api = tenant.api();
        account = tenant.accountPath();
        streams = account + "/streams";
        client = RealClient.of(tenant);
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void countsOverlappingFiltersGapsAndPendingAcks() throws Exception {
        stream("retention:'limits'");
        consumer("c", "filter_subjects:['s.a.>','s.*.x']");
        publish("a.x", "b.y", "a.y", "b.x", "a.x", "a.x", "b.y", "a.x");
        api.delete(streams + "/S/messages/5");
        pull("c");
        ack("c", 2);
        pull("c");

        move("c", "time:'" + timeOf(3) + "'", "at 3: 3 repeated, 1 skipped, 0 removed", 4);
        assertThat(pull("c").metaData().streamSequence()).isEqualTo(3);
        ack("c", 1);
        move("c", "", "at 3: 2 repeated, 0 skipped, 0 removed", 4);
        pull("c");
        ack("c", 1);
        move("c", "to:'end'", "at 9: 0 repeated, 3 skipped, 0 removed", 0);
        move("c", "time:'0001-01-01T00:00:00Z'", "at 1: 5 repeated, 0 skipped, 0 removed", 5);
        move("c", "seq:'5'", "at 5: 0 repeated, 3 skipped, 0 removed", 2);
        assertThat(move("c", "time:'9999-01-01T00:00:00Z'", "at 9: 0 repeated, 2 skipped, 0 removed", 0))
                .contains("No stored message is that new");
    }

    @Test
    void movesConsumersOfEveryDeliverPolicy() {
        stream("retention:'limits'");
        publish("a", "b", "b", "b", "c");
        Map.of(
                        "'all'",
                        5,
                        "'new'",
                        0,
                        "'last'",
                        1,
                        "'last_per_subject',filter_subject:'s.*'",
                        3,
                        "'by_start_sequence',opt_start_seq:'4'",
                        2,
                        "'by_start_time',opt_start_time:'" + timeOf(2) + "'",
                        4)
                .forEach((policy, due) -> {
                    consumer("back", "deliver_policy:" + policy);
                    move("back", "to:'start'", "at 1: " + (5 - due) + " repeated, 0 skipped, 0 removed", 5);
                    consumer("on", "deliver_policy:" + policy);
                    move("on", "to:'end'", "at 6: 0 repeated, " + due + " skipped, 0 removed", 0);
                    api.delete(streams + "/S/consumers/back", "If-Match", "*");
                    api.delete(streams + "/S/consumers/on", "If-Match", "*");
                });
        consumer("new", "deliver_policy:'new'");
        assertThat(client.ask("$JS.API.CONSUMER.RESET.S.new", "{\"seq\":1}").toString())
                .contains("not allowed");
    }

    @Test
    void aMessageThatWaitsForItsKeyIsNoRepeat() throws Exception {
        stream("retention:'limits'");
        consumer("c", "key_token:2");
        publish("a", "a", "a", "b", "b");
        pull("c");
        pull("c");
        move("c", "seq:'3'", "at 3: 1 repeated, 2 skipped, 0 removed", 3);
    }

    @Test
    void anInterestStreamLosesWhatNoOtherConsumerNeeds() throws Exception {
        stream("retention:'interest'");
        consumer("c", "filter_subject:'s.a'");
        consumer("other", "deliver_policy:'all'");
        publish("a", "b", "a", "a", "b");
        ack("other", 3);
        move("c", "to:'end'", "at 6: 0 repeated, 3 skipped, 2 removed", 0);
        move("other", "to:'end'", "at 6: 0 repeated, 2 skipped, 2 removed", 0);
        move("c", "to:'start'", "at 6: 0 repeated, 0 skipped, 0 removed", 0);
    }

    @Test
    void aWorkQueueKeepsWhatIsSkipped() throws Exception {
        stream("retention:'workqueue'");
        consumer("c", "deliver_policy:'all'");
        publish("a", "a", "a");
        ack("c", 1);
        assertThat(move("c", "to:'end'", "at 4: 0 repeated, 2 skipped, 0 removed", 0))
                .contains("stay in this work queue");
        move("c", "to:'start'", "at 2: 2 repeated, 0 skipped, 0 removed", 2);
    }

    @Test
    void countsArchivedMessages() throws Exception {
        stream("archive_after:'1s'");
        publish("a", "b", "a", "a");
        consumer("c", "filter_subject:'s.a',deliver_policy:'new'");
        Await.until(RealClient.PATIENCE, () -> state().path("archived_bytes").asLong() > 0 ? this : null);
        move("c", "time:'" + timeOf(2) + "'", "at 2: 2 repeated, 0 skipped, 0 removed", 2);
        assertThat(pull("c").metaData().streamSequence()).isEqualTo(3);
    }

    @Test
    void anEmptyStreamTakesEveryValidTarget() {
        stream("retention:'limits'");
        consumer("c", "deliver_policy:'all'");
        for (String target : List.of("", "to:'start'", "to:'end'", "time:'2020-01-01T02:00:00+02:00'")) {
            move("c", target, "at 1: 0 repeated, 0 skipped, 0 removed", 0);
        }
        assertThat(move("c", "seq:'7'", "at 7: 0 repeated, 0 skipped, 0 removed", 0))
                .contains("New messages before 7");
        Map.of(
                        "to:'middle'",
                        "to",
                        "to:'end',seq:'1'",
                        "to",
                        "time:'1h'",
                        "time",
                        "seq:'" + "9".repeat(20) + "'",
                        "seq")
                .forEach((target, field) -> assertThat(api.post(streams + "/S/consumers/c/actions/reset", json(target))
                                .text("invalid_parameters.0.field"))
                        .isEqualTo(field));
    }

    @Test
    void findingsKeepTheirPagesOverACheckAndEndAfterAMove() throws Exception {
        stream("retention:'limits'");
        publish("a", "a", "a", "b", "b");
        for (String name : List.of("a", "b")) {
            consumer(name, "max_ack_pending:1,filter_subjects:['s." + name + "']");
            pull(name);
        }
        String findings = account + "/findings?filter[type]=consumer&page[size]=1";
        api.post(account + "/advisor/actions/check", null);
        Answer first = api.get(findings);
        assertThat(worst(first)).isEqualTo("consumer_behind a");

        publish("b", "b", "b");
        api.post(account + "/advisor/actions/check", null);
        assertThat(worst(api.get(findings))).isEqualTo("consumer_behind b");
        assertThat(worst(api.get(findings + "&page[after]=" + first.text("page.next"))))
                .isEqualTo("consumer_behind b");

        post(streams + "/S/consumers/b/actions/reset", "to:'end'");
        Await.until(RealClient.PATIENCE, () -> worst(api.get(findings)).equals("consumer_behind a") ? first : null);
    }

    private static String worst(Answer findings) {
        return findings.text("data.0.kind") + " " + findings.text("data.0.target.name");
    }

    /** Returns the preview's warnings. */
    private String move(String consumer, String target, String expected, int backlog) {
        String path = streams + "/S/consumers/" + consumer + "/actions/reset";
        long stored = state().path("messages").asLong();
        Answer plan = post(path + "?dry_run=true", target);
        long removed = Long.parseLong(plan.text("impact.removes.messages"));
        assertThat("at %s: %s repeated, %s skipped, %d removed"
                        .formatted(
                                plan.text("move.seq"), plan.text("move.repeated"), plan.text("move.skipped"), removed))
                .isEqualTo(expected);
        assertThat(List.of(plan.text("move.exact"), plan.text("impact.removes.exact")))
                .containsOnly("true");
        assertThat(post(path, target).text("num_pending")).isEqualTo(Integer.toString(backlog));
        assertThat(state().path("messages").asLong()).isEqualTo(stored - removed);
        return plan.body().path("warnings").toString();
    }

    private Answer post(String path, String fields) {
        Answer answer = api.post(path, json(fields));
        assertThat(answer.status()).as("%s", answer.body()).isBetween(200, 201);
        return answer;
    }

    private void stream(String fields) {
        post(streams, "name:'S',subjects:['s.>']," + fields);
    }

    private void consumer(String name, String fields) {
        post(streams + "/S/consumers", "name:'" + name + "',ack_wait:'1h'," + fields);
    }

    private void publish(String... subjects) {
        Stream.of(subjects).forEach(subject -> client.ask("s." + subject, "x"));
    }

    private JsonNode state() {
        return client.ask("$JS.API.STREAM.INFO.S", "").path("state");
    }

    private String timeOf(int seq) {
        return client.ask("$JS.API.STREAM.MSG.GET.S", "{\"seq\":" + seq + "}")
                .at("/message/time")
                .asText();
    }

    private void ack(String consumer, int messages) throws Exception {
        for (int i = 0; i < messages; i++) {
            pull(consumer).ackSync(RealClient.PATIENCE);
        }
    }

    private Message pull(String consumer) throws InterruptedException {
        Subscription inbox = client.connection().subscribe(client.connection().createInbox());
        client.connection().publish("$JS.API.CONSUMER.MSG.NEXT.S." + consumer, inbox.getSubject(), new byte[0]);
        return inbox.nextMessage(RealClient.PATIENCE);
    }
}
