package io.penstock.controlplane.delivery;

import static io.penstock.controlplane.testing.RealClient.until;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dead letters, stall reasons and priority groups, with a real account-service and a real node. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealConsumersTest extends ApiTest {
    private Tenant tenant;
    private ApiClient api;
    private String stream;
    private String worker;
    private RealClient client;

    @BeforeEach
    void signUp() throws Exception {
        tenant = Tenant.signedUp(base, "workers");
        api = tenant.api();
        stream = tenant.accountPath() + "/streams/JOBS";
        worker = stream + "/consumers/worker";
        client = RealClient.of(tenant);
        api.post(
                tenant.accountPath() + "/streams",
                Map.of("name", "JOBS", "subjects", List.of("jobs.>"), "max_msgs", 3));
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void aPoisonMessageIsFoundRedrivenAndAcknowledged() throws Exception {
        api.post(stream + "/consumers", Map.of("name", "worker", "key_token", 2));
        assertThat(api.post(worker + "/actions/set-up-dead-letters", Map.of("max_deliver", 2))
                        .text("stream_created"))
                .isEqualTo("true");
        client.ask("jobs.a", "poison");
        pull("{}").nak();
        pull("{}").nak();
        String letters = tenant.accountPath() + "/dead-letters?stream=JOBS&consumer=worker";
        JsonNode letter =
                until(api, letters, "data.0.reason", "max_deliver").body().at("/data/0");
        assertThat(Stream.of("/payload/data", "/deliveries", "/subject", "/stream_seq")
                        .map(field -> letter.at(field).asText()))
                .containsExactly("poison", "2", "jobs.a", "1");
        assertThat(api.get(tenant.accountPath() + "/dead-letter-consumers").text("data.0.messages"))
                .isEqualTo("1");

        assertThat(api.post(worker + "/actions/redrive?dry_run=true", Map.of("all", true))
                        .text("affected.messages"))
                .isEqualTo("1");
        assertThat(api.post(
                                worker + "/actions/redrive",
                                Map.of("sequences", List.of(letter.path("seq").asText()), "rate", 10))
                        .text("total"))
                .isEqualTo("1");
        Message again = pull("{}");
        assertThat(again.getData()).asString().isEqualTo("poison");
        again.ackSync(RealClient.PATIENCE);
        until(api, worker + "/status", "redrive.state", "done");
        String dead = tenant.accountPath() + "/streams/DEAD_LETTERS";
        until(api, dead, "state.messages", "0");
        assertThat(api.post(worker + "/actions/cancel-redrive", Map.of()).text("redrive.state"))
                .isEqualTo("done");

        terminate("jobs.b");
        assertThat(until(api, letters, "data.0.reason", "terminated").text("data.0.detail"))
                .isEqualTo("bad input");
        api.delete(dead, "If-Match", "*");
        terminate("jobs.c");
        assertThat(until(api, worker + "/status", "stall_reason", "dead_letter_refused")
                        .text("dead_letters.waiting"))
                .isEqualTo("1");
        assertThat(api.post(worker + "/actions/set-up-dead-letters", Map.of()).code())
                .isEqualTo("deleted_recoverable");
        api.post(dead + "/actions/restore", Map.of());
        until(api, dead, "state.messages", "2");
        assertThat(api.post(
                                tenant.accountPath() + "/dead-letters/actions/discard",
                                Map.of("dead_letter_stream", "DEAD_LETTERS", "all", true))
                        .text("discarded"))
                .isEqualTo("2");
    }

    @Test
    void aReplacedConsumerGetsOnlyWhatWasNotAcknowledged() throws Exception {
        api.post(stream + "/consumers", Map.of("name", "worker", "ack_policy", "all"));
        client.ask("jobs.a", "done");
        client.ask("jobs.b", "begun");
        pull("{}").ackSync(RealClient.PATIENCE);
        pull("{}");
        JsonNode patch = json("\"max_waiting\": 7, \"ack_policy\": null");
        assertThat(api.patch(worker, patch, "If-Match", "*").code()).isEqualTo("immutable_field");
        assertThat(api.patch(worker + "?replace=true&dry_run=true", patch, "If-Match", "*")
                        .text("consumer.max_waiting"))
                .isEqualTo("7");
        assertThat(api.get(worker).text("max_waiting")).isEqualTo("512");

        Answer replaced = api.patch(worker + "?replace=true", patch, "If-Match", "*");

        assertThat(Stream.of("max_waiting", "ack_policy", "num_pending").map(replaced::text))
                .containsExactly("7", "explicit", "1");
        assertThat(pull("{}").getData()).asString().isEqualTo("begun");
    }

    @Test
    void aStuckConsumerShowsWhyAndWhatItWaitsForAndWhoIsPinned() throws Exception {
        api.post(
                stream + "/consumers",
                Map.of(
                        "name",
                        "worker",
                        "max_ack_pending",
                        2,
                        "priority_groups",
                        List.of("g"),
                        "priority_policy",
                        "pinned_client"));
        for (int i = 0; i < 4; i++) {
            client.ask("jobs." + i, "x");
        }
        assertThat(api.get(stream + "/status").text("discarded")).isEqualTo("1");
        String pin = pull("{\"group\": \"g\"}").getHeaders().getFirst("Nats-Pin-Id");
        pull("{\"group\": \"g\", \"id\": \"" + pin + "\"}");
        Answer listed =
                until(api, stream + "/consumers?include_status=true", "data.0.status.stall_reason", "ack_window_full");
        assertThat(listed.text("data.0.priority_groups_state.0.pinned_client_id"))
                .isEqualTo(pin);
        Answer first = api.get(worker + "/pending?page[size]=1");
        assertThat(first.text("data.0.subject")).isEqualTo("jobs.1");
        assertThat(api.get(worker + "/pending?page[size]=1&page[after]=" + first.text("page.next"))
                        .text("data.0.subject"))
                .isEqualTo("jobs.2");
        assertThat(api.post(worker + "/actions/unpin", Map.of("group", "g"))
                        .body()
                        .at("/priority_groups_state/0/pinned_client_id")
                        .isNull())
                .isTrue();
    }

    @Test
    void settingsSurviveADeclarationUntilTheyAreReleased() {
        declare("create", 10);
        api.post(worker + "/actions/set-up-dead-letters", Map.of());
        patch(worker, "ack_wait:'2m',key_token:2,hold:'15m',nak_delay:['1s','90s']");
        String etag = api.get(worker).text("etag");
        for (String action : List.of("create", "update", "")) {
            declare(action, 10);
            assertThat(api.get(worker).text("etag")).as(action).isEqualTo(etag);
        }
        declare("", 20);
        Answer kept = api.get(worker);
        assertThat(Stream.of("ack_wait", "hold", "nak_delay.1", "max_ack_pending")
                        .map(kept::text))
                .containsExactly("2m", "15m", "1m30s", "20");
        assertThat(kept.body().path("metadata").toString()).doesNotContain("penstock");
        assertThat(kept.body().path("managed_fields"))
                .map(JsonNode::asText)
                .containsExactly("ack_wait", "dead_letter_subject", "hold", "key_token", "max_deliver", "nak_delay");

        assertThat(patch(worker, "hold:null,metadata:null").body().fieldNames())
                .toIterable()
                .contains("nak_delay")
                .doesNotContain("hold");
        patch(worker, "managed_fields:[' Max_Deliver ']");
        declare("", 20);
        assertThat(Stream.of("ack_wait", "max_deliver").map(api.get(worker)::text))
                .containsExactly("30s", "5");

        for (String wrong : List.of("hold:'25h'", "nak_delay:['-1s']", "managed_fields:['ack_policy']")) {
            assertThat(patch(worker, wrong).text("invalid_parameters.0.field"))
                    .isEqualTo(wrong.substring(0, wrong.indexOf(':')));
        }
    }

    @Test
    void aStreamKeepsItsManagedLimitUntilItIsReleased() {
        String declared =
                json("name:'JOBS',subjects:['jobs.>'],max_msg_size:99").toString();
        patch(stream, "max_msgs:7,metadata:null");
        client.ask("$JS.API.STREAM.UPDATE.JOBS", declared);
        assertThat(Stream.of("max_msgs", "max_msg_size").map(api.get(stream)::text))
                .containsExactly("7", "99");
        assertThat(patch(stream + "?dry_run=true", "managed_fields:[]").text("changes.0.field"))
                .isEqualTo("managed_fields");
        patch(stream, "managed_fields:[]");
        client.ask("$JS.API.STREAM.UPDATE.JOBS", declared);
        assertThat(api.get(stream).text("max_msgs")).isEqualTo("-1");
    }

    @Test
    void aBucketKeepsItsManagedSettingsUntilTheyAreReleased() {
        String bucket = stream.replace("streams/JOBS", "kv/b");
        String declared = json("name:'KV_b',subjects:['$KV.b.>'],max_msgs_per_subject:1,discard:'new',deny_delete:true,"
                        + "allow_rollup_hdrs:true,allow_direct:true,duplicate_window:120000000000")
                .toString();
        client.ask("$JS.API.STREAM.CREATE.KV_b", declared);
        assertThat(patch(bucket, "history:10,ttl:'1m',limit_marker_ttl:'1m',max_value_size:99")
                        .body()
                        .path("managed_fields"))
                .extracting(JsonNode::asText)
                .containsExactly("history", "limit_marker_ttl", "max_value_size", "ttl");
        for (String verb : List.of("CREATE", "UPDATE")) {
            assertThat(client.ask("$JS.API.STREAM." + verb + ".KV_b", declared).toString())
                    .contains("\"max_msgs_per_subject\":10");
        }
        patch(bucket, "managed_fields:['limit_marker_ttl','max_value_size']");
        client.ask("$JS.API.STREAM.UPDATE.KV_b", declared);
        assertThat(Stream.of("history", "max_value_size").map(api.get(bucket)::text))
                .containsExactly("1", "99");
    }

    private Answer patch(String path, String fields) {
        return api.patch(path, json(fields), "If-Match", "*");
    }

    private void declare(String action, int maxAckPending) {
        JsonNode request = json(
                "stream_name:'JOBS',action:'%s',config:{durable_name:'worker',ack_policy:'explicit',max_ack_pending:%d}"
                        .formatted(action, maxAckPending));
        JsonNode answer = client.ask("$JS.API.CONSUMER.CREATE.JOBS.worker", request.toString());
        assertThat(answer.has("config")).as("%s", answer).isTrue();
    }

    private void terminate(String subject) throws InterruptedException {
        client.ask(subject, "x");
        client.connection().publish(pull("{}").getReplyTo(), "+TERM bad input".getBytes(StandardCharsets.UTF_8));
    }

    private Message pull(String options) throws InterruptedException {
        Subscription inbox = client.connection().subscribe(client.connection().createInbox());
        client.connection()
                .publish(
                        "$JS.API.CONSUMER.MSG.NEXT.JOBS.worker",
                        inbox.getSubject(),
                        options.getBytes(StandardCharsets.UTF_8));
        return inbox.nextMessage(RealClient.PATIENCE);
    }
}
