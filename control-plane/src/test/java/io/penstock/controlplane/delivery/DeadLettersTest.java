package io.penstock.controlplane.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Setting up, finding and discarding dead letters. {@link RealConsumersTest} has their way through the broker. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class DeadLettersTest extends ApiTest {
    private final TestingBroker broker = bean(TestingBroker.class);
    private Tenant tenant;
    private ApiClient api;
    private String consumers;

    @BeforeEach
    void prepare() {
        tenant = Tenant.signedUp(base, "dead");
        api = tenant.api();
        consumers = tenant.accountPath() + "/streams/S/consumers";
        api.post(tenant.accountPath() + "/streams", Map.of("name", "S", "subjects", List.of("s.>")));
        api.post(consumers, Map.of("name", "a"));
        api.post(consumers, Map.of("name", "b", "max_deliver", 2, "key_token", 2, "metadata", Map.of("team", "red")));
    }

    @Test
    void typedFieldsAreMetadataInTheBrokerAndSurviveAPatchOfTheMetadata() throws IOException {
        patch(Map.of("dead_letter_subject", "dead.b"));
        String managed = "penstock.dead_letter_subject penstock.key_token max_deliver metadata";
        Answer cleared = patch(Collections.singletonMap("metadata", null));
        assertThat(cleared.text("key_token")).isEqualTo("2");
        assertThat(cleared.body().has("metadata")).isFalse();
        assertThat(storedMetadata())
                .isEqualTo(Map.of(
                        "penstock.key_token",
                        "2",
                        "penstock.dead_letter_subject",
                        "dead.b",
                        "penstock.managed_fields",
                        managed));
        patch(Collections.singletonMap("dead_letter_subject", null));
        assertThat(storedMetadata()).isEqualTo(Map.of("penstock.key_token", "2", "penstock.managed_fields", managed));
        assertThat(patch(Map.of("metadata", Map.of("penstock.key_token", "1"))).text("detail"))
                .contains("set key_token instead");
    }

    @Test
    void settingUpMakesOneStreamAndCanBeRepeatedAfterAFailure() {
        assertThat(api.post(consumers + "/a/actions/set-up-dead-letters?dry_run=true", Map.of())
                        .text("consumer.max_deliver"))
                .isEqualTo("5");
        assertThat(api.get(tenant.accountPath() + "/streams/DEAD_LETTERS").status())
                .isEqualTo(404);
        ApiClient limited = ApiClient.withToken(base, tenant.token("developer", "consumers:write"));
        assertThat(limited.post(consumers + "/a/actions/set-up-dead-letters", Map.of())
                        .text("params.permission"))
                .isEqualTo("streams:write");

        broker.answerLate(4);
        assertThat(setUp("a", Map.of()).code()).isEqualTo("broker_timeout");
        assertThat(setUp("a", Map.of()).text("consumer.dead_letter_subject")).isEqualTo("dead.S.a");
        assertThat(broker.config(tenant.account(), "DEAD_LETTERS")
                        .path("discard")
                        .asText())
                .isEqualTo("new");

        Answer second = setUp("b", Map.of("subject", "failed.b"));
        assertThat(second.text("stream_created")).isEqualTo("false");
        assertThat(second.text("consumer.max_deliver")).isEqualTo("2");
        assertThat(second.text("consumer.metadata.team")).isEqualTo("red");
        assertThat(broker.config(tenant.account(), "DEAD_LETTERS").path("subjects"))
                .hasToString("[\"dead.>\",\"failed.b\"]");
        assertThat(setUp("b", Map.of("subject", "s.dead")).text("detail")).contains("its own stream");
        assertThat(walk("/dead-letter-consumers?page[size]=1", "subject")).containsExactly("dead.S.a", "failed.b");
    }

    @Test
    void listsAndDiscardsOnlyTheDeadLettersAskedForAlsoOfADeletedConsumer() {
        api.post(tenant.accountPath() + "/streams", Map.of("name", "OWN", "subjects", List.of("own.>")));
        setUp("a", Map.of());
        setUp("b", Map.of("subject", "own.dead"));
        die("dead.S.a", "a", "max_deliver", "1");
        die("dead.S.a", "other", "max_deliver", "2");
        broker.publish(tenant.account(), "dead.S.a", "no dead letter");
        die("dead.S.a", "a", "terminated", "3");
        die("own.dead", "b", "terminated", "4");

        assertThat(walk("/dead-letters?page[size]=1", "stream_seq")).containsExactly("3", "2", "1", "4");
        assertThat(walk("/dead-letters?reason=terminated", "stream_seq")).containsExactly("3", "4");
        api.delete(consumers + "/a", "If-Match", "*");
        assertThat(walk("/dead-letters?stream=S&consumer=a", "stream_seq")).containsExactly("3", "1");

        String discard = tenant.accountPath() + "/dead-letters/actions/discard";
        Map<String, Object> ofA = Map.of("dead_letter_stream", "DEAD_LETTERS", "consumer", "a", "all", true);
        assertThat(api.post(discard + "?dry_run=true", ofA).text("discarded")).isEqualTo("2");
        assertThat(api.post(discard, ofA).text("discarded")).isEqualTo("2");
        assertThat(api.post(discard, Map.of("dead_letter_stream", "DEAD_LETTERS"))
                        .code())
                .isEqualTo("validation_failed");
        assertThat(api.post(discard, Map.of("dead_letter_stream", "DEAD_LETTERS", "sequences", List.of("1", "2", "3")))
                        .text("discarded"))
                .isEqualTo("1");
        assertThat(api.get(tenant.accountPath() + "/streams/DEAD_LETTERS").text("state.messages"))
                .isEqualTo("1");
    }

    @Test
    void listsAndDiscardsAConsumersDeadLettersUnderAnEarlierSubject() {
        setUp("b", Map.of());
        die("dead.S.b", "b", "terminated", "1");
        die("dead.S.a", "a", "terminated", "2");
        patch(Map.of("dead_letter_subject", "dead.later"));
        die("dead.later", "b", "terminated", "3");

        String ofB = "/dead-letters?stream=S&consumer=b&page[size]=1";
        assertThat(walk(ofB, "stream_seq")).containsExactly("3", "1");
        assertThat(walk(ofB + "&dead_letter_stream=DEAD_LETTERS", "stream_seq")).containsExactly("3", "1");
        Map<String, Object> all =
                Map.of("dead_letter_stream", "DEAD_LETTERS", "stream", "S", "consumer", "b", "all", true);
        assertThat(api.post(tenant.accountPath() + "/dead-letters/actions/discard", all)
                        .text("discarded"))
                .isEqualTo("2");
        assertThat(walk("/dead-letters?page[size]=9", "stream_seq")).containsExactly("2");
    }

    @Test
    void oneCallLooksAtAThousandMessagesAndTheNextGoesOn() {
        setUp("a", Map.of());
        die("dead.S.a", "a", "terminated", "1");
        for (int i = 0; i < 1_000; i++) {
            broker.publish(tenant.account(), "dead.S.a", "no dead letter");
        }
        die("dead.S.a", "a", "terminated", "2");
        assertThat(api.get(tenant.accountPath() + "/dead-letters?page[size]=2")
                        .body()
                        .path("data"))
                .hasSize(1);
        assertThat(walk("/dead-letters?page[size]=100", "stream_seq")).containsExactly("2", "1");

        String discard = tenant.accountPath() + "/dead-letters/actions/discard";
        assertThat(api.post(discard, Map.of("dead_letter_stream", "DEAD_LETTERS", "all", true))
                        .body())
                .hasToString("{\"discarded\":\"1\",\"next_seq\":\"1001\"}");
        assertThat(api.post(discard, Map.of("dead_letter_stream", "DEAD_LETTERS", "all", true, "start_seq", "1001"))
                        .body())
                .hasToString("{\"discarded\":\"1\",\"next_seq\":null}");
    }

    @Test
    void aRedriveToASubjectNeedsTheRightToWriteMessages() {
        ApiClient limited = ApiClient.withToken(base, tenant.token("developer", "consumers:write"));
        assertThat(limited.post(consumers + "/a/actions/redrive", Map.of("all", true))
                        .status())
                .isEqualTo(200);
        assertThat(limited.post(consumers + "/a/actions/redrive", Map.of("all", true, "subject", "s.again"))
                        .text("params.permission"))
                .isEqualTo("messages:write");
        assertThat(api.post(consumers + "/a/actions/redrive", Map.of("all", true, "subject", "$JS.API.STREAM.DELETE.S"))
                        .code())
                .isEqualTo("validation_failed");
    }

    @Test
    void aListHasANullStatusWhereTheBrokerGivesNone() {
        broker.status(tenant.account(), "S.a", "{\"stall_reason\": \"paused\"}");
        broker.status(tenant.account(), "S.b", "{\"error\": {\"code\": 503, \"err_code\": 10008}}");
        JsonNode rows = api.get(consumers + "?include_status=true").body().path("data");
        assertThat(rows.at("/0/status/stall_reason").asText()).isEqualTo("paused");
        assertThat(rows.at("/1/status").isNull()).isTrue();
    }

    private Answer setUp(String consumer, Map<String, Object> body) {
        return api.post(consumers + "/" + consumer + "/actions/set-up-dead-letters", body);
    }

    private Answer patch(Object body) {
        return api.patch(consumers + "/b", body, "If-Match", "*");
    }

    private Object storedMetadata() throws IOException {
        ObjectMapper json = new ObjectMapper();
        JsonNode info = json.readTree(broker.request(tenant.account(), "$JS.API.CONSUMER.INFO.S.b", new byte[0])
                .data());
        return json.treeToValue(info.at("/config/metadata"), Object.class);
    }

    private void die(String subject, String consumer, String reason, String seq) {
        Map<String, String> headers = Map.of(
                "Penstock-Dead-Reason",
                reason,
                "Penstock-Dead-Stream",
                "S",
                "Penstock-Dead-Consumer",
                consumer,
                "Penstock-Dead-Sequence",
                seq);
        broker.request(tenant.account(), subject, headers, new byte[0]);
    }

    private List<String> walk(String list, String field) {
        List<String> values = new ArrayList<>();
        String after = "";
        while (after != null) {
            JsonNode page = api.get(tenant.accountPath() + list + after).body();
            page.path("data").forEach(row -> values.add(row.path(field).asText()));
            after = page.at("/page/next").isTextual()
                    ? "&page[after]=" + page.at("/page/next").asText()
                    : null;
        }
        return values;
    }
}
