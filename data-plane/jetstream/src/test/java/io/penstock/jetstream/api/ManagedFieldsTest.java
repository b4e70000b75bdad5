package io.penstock.jetstream.api;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.PublishRights;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingSimNode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ManagedFieldsTest {
    private static final String MANAGED = "'ack_wait':7,'metadata':{'penstock.managed_fields':' ACK_WAIT, description',"
            + "'penstock.key_token':'2','penstock.dead_letter_subject':'dead'}";
    private static final String CREATE = "CONSUMER.CREATE.S.c";

    private final TestingSimNode node = new TestingSimNode().start();

    @BeforeEach
    void createStreams() {
        node.create("S", "'subjects':['s.*']");
        node.create("DEAD", "'subjects':['dead']");
    }

    private static String request(String action, String more) {
        return Stored.json("{'stream_name':'S','action':'%s','config':{'durable_name':'c','ack_policy':'explicit',%s}}"
                .formatted(action, more));
    }

    private JsonNode put(String more) {
        return config(node.api(CREATE, request("", more)));
    }

    private static JsonNode config(JsonNode answer) {
        assertThat(answer.get("error")).isNull();
        return answer.get("config");
    }

    @Test
    void aConnectorsConsumerCannotBeNamedInTheBodyAlone() {
        String body = Stored.json("{'stream_name':'S','config':{'name':'connector-conn_" + "0".repeat(26) + "'}}");
        assertThat(node.api("CONSUMER.CREATE.S", body).at("/error/description").asText())
                .contains("belongs to a connector");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "create", "update"})
    void aDeclarationKeepsTheManagedSettings(String action) {
        JsonNode managed = put(MANAGED);
        assertThat(config(node.api(CREATE, request(action, "'backoff':[1,2],'description':'mine'"))))
                .isEqualTo(managed);
    }

    @Test
    void anUnmanagedFieldChangesWithoutTheRightToTheKeptDeadLetterSubject() {
        JsonNode managed = put(MANAGED);
        node.client.rights = new PublishRights(false, List.of(), List.of("dead"));
        assertThat(node.api(CREATE, request("create", "'max_deliver':3"))
                        .at("/error/err_code")
                        .asInt())
                .isEqualTo(10148);
        JsonNode changed = put("'max_deliver':3");
        assertThat(changed.get("max_deliver").asInt()).isEqualTo(3);
        assertThat(changed.get("metadata")).isEqualTo(managed.get("metadata"));
        assertThat(node.api(CREATE, request("", "'filter_subject':'s.a'"))
                        .at("/error/code")
                        .asInt())
                .isEqualTo(403);
    }

    @Test
    void aRequestWithTheKeyReleases() {
        put(MANAGED);
        assertThat(put("'metadata':{'penstock.managed_fields':''}").toString()).doesNotContain("key_token");
        assertThat(put("'ack_wait':9").get("ack_wait").asInt()).isEqualTo(9);
    }

    @Test
    void listedMetadataWinsOverADeclarationThatNamesIt() {
        JsonNode managed = put("'metadata':{'penstock.managed_fields':'metadata penstock.hold','team':'a'}");
        assertThat(put("'metadata':{'penstock.hold':'1m','team':'b'}")).isEqualTo(managed);
    }

    @Test
    void omittingAKeyRemovesItWhereNothingWasManaged() {
        put("'metadata':{'penstock.key_token':'2'}");
        assertThat(put("'ack_wait':9").toString()).doesNotContain("penstock.");
        config(node.update("S", "'metadata':{'penstock.suspended':'true'}"));
        assertThat(config(node.update("S", "'max_msgs':9")).toString()).doesNotContain("penstock.");
    }

    @Test
    void aDeclarationDoesNotUndoAChangeThatIsOnItsWay() {
        put("'ack_wait':9");
        TestingSimNode.Inbox answers = node.inbox();
        node.send(
                "$JS.API." + CREATE,
                answers.subject,
                request("", "'ack_wait':7,'metadata':{'penstock.managed_fields':'ack_wait'}"));
        assertThat(put("'ack_wait':9").get("ack_wait").asInt()).isEqualTo(7);
    }

    @Test
    void aStreamKeepsItsManagedSettings() {
        String declared = "'max_age':" + SECOND;
        node.create("T", declared);
        JsonNode managed = config(node.update(
                "T",
                "'max_msgs':5,'duplicate_window':" + SECOND
                        + ",'metadata':{'penstock.managed_fields':'max_age max_msgs','penstock.suspended':'true'}"));
        assertThat(config(node.create("T", declared))).isEqualTo(managed);
        assertThat(config(node.update("T", declared))).isEqualTo(managed);
        assertThat(node.create("T", "'max_bytes':999").at("/error/err_code").asInt())
                .isEqualTo(10058);
        assertThat(config(node.update("T", "'max_bytes':999")).get("max_bytes").asInt())
                .isEqualTo(999);
    }

    @Test
    void refusesAnUnknownFieldByName() {
        String list = "'metadata':{'penstock.managed_fields':'description ackwait'}";
        assertThat(List.of(node.create("T", list), node.api(CREATE, request("", list))))
                .allSatisfy(answer -> assertThat(answer.at("/error/description").asText())
                        .contains("penstock.managed_fields names \"ackwait\""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            max_deliver | 'max_deliver':3 | 'max_deliver':10,'backoff':[1,2,3,4,5] | backoff | [1,2,3]
            backoff | 'max_deliver':4,'backoff':[1,2,3] | 'max_deliver':2 | max_deliver | 4
            priority_policy | 'priority_policy':'overflow','priority_groups':['g'] | 'max_deliver':2 | priority_groups | ["g"]
            """)
    void aConsumersDeclarationIsFittedToAManagedField(
            String managed, String stored, String declared, String field, String value) {
        put(stored + ",'metadata':{'penstock.managed_fields':'" + managed + "'}");
        assertThat(put(declared).get(field)).hasToString(value);
        config(node.api(CREATE, request("create", declared)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            T | max_age | 'max_age':1000000000 | 'duplicate_window':2000000000
            T | duplicate_window | 'duplicate_window':2000000000 | 'max_age':1000000000
            T | discard | 'discard':'old' | 'discard':'new','discard_new_per_subject':true,'max_msgs_per_subject':1
            T | discard | 'discard':'new' | 'allow_msg_schedules':true
            T | deny_purge | 'deny_purge':true | 'allow_rollup_hdrs':true
            KV_b | max_age | 'max_age':0 | 'max_age':1000000000,'duplicate_window':1000000000
            KV_b | subject_delete_marker_ttl | 'allow_msg_ttl':true | 'max_age':0
            """)
    void aStreamsDeclarationIsFittedToAManagedField(String name, String managed, String stored, String declared) {
        JsonNode before =
                config(node.create(name, stored + ",'metadata':{'penstock.managed_fields':'" + managed + "'}"));
        assertThat(config(node.update(name, declared))).isEqualTo(before);
    }
}
