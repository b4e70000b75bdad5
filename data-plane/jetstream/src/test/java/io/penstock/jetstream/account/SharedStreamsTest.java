package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.stream.OptionalStateTest;
import io.penstock.protocol.text.StreamBirth;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Another account reads a stream through a share, and can do nothing else with it. */
class SharedStreamsTest {
    private static final String DELIVER = "'deliver_subject':'$SHARE.sh.DELIVER.x'";

    private static final String EXPORT = "$JS.API.CONSUMER.SHARED.S.sh.>";

    private final TestingSimNode node = new TestingSimNode().start();

    @BeforeEach
    void share() {
        node.create("S", "'subjects':['s.*']");
        List.of("s.a", "s.b", "s.a", "s.a").forEach(subject -> node.publish(subject, subject));
        node.client.exported.put(
                EXPORT,
                StreamBirth.description(Long.toString(node.stream("S").machine().created())));
        node.client.exported.put("$JS.API.CONSUMER.SHARED.S.other.>", "");
    }

    private JsonNode ask(String request, String config) {
        node.client.sender = "B";
        JsonNode answer =
                node.api("CONSUMER.SHARED.S." + request, json("{'stream_name':'S','config':{" + config + "}}"));
        node.client.sender = "A";
        return answer;
    }

    private int consumers() {
        return node.stream("S").machine().consumers().size();
    }

    @Test
    void theImporterChoosesOnlyTheStartAndTheFilters() {
        node.createConsumer("S", "own", "");
        Inbox deliveries = node.inbox("$SHARE.sh.DELIVER.x");
        JsonNode made = ask(
                "sh.CREATE.S.own",
                DELIVER + ",'durable_name':'own','ack_policy':'explicit','max_deliver':9,'headers_only':true,"
                        + "'deliver_policy':'by_start_sequence','opt_start_seq':2,'filter_subject':'s.a'");

        assertThat(made.get("name").asText()).startsWith("JS_SHARE_sh_");
        JsonNode config = made.get("config");
        assertThat(config.has("durable_name") || config.has("headers_only")).isFalse();
        assertThat(config.get("ack_policy").asText()).isEqualTo("none");
        assertThat(config.get("max_deliver").asInt()).isOne();
        assertThat(config.path("direct").asBoolean()).isTrue();
        assertThat(config.path("flow_control").asBoolean()).isTrue();
        assertThat(config.get("idle_heartbeat").asLong()).isEqualTo(SECOND);
        assertThat(config.get("inactive_threshold").asLong()).isEqualTo(10 * SECOND);
        assertThat(deliveries.messages).map(Message::payload).containsExactly("s.a", "s.a");

        config = ask(
                        "sh.CREATE.S",
                        DELIVER
                                + ",'deliver_policy':'by_start_time','opt_start_time':'2020-01-01T00:00:00Z','filter_subjects':['s.a','s.b']")
                .get("config");
        assertThat(config.get("opt_start_time").asText()).isEqualTo("2020-01-01T00:00:00Z");
        assertThat(config.get("filter_subjects")).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        sh.CREATE.S     | 'deliver_subject':'s.a'                    | must begin with $SHARE.sh.DELIVER.
        sh.CREATE.S     | 'deliver_subject':'$SHARE.other.DELIVER.x' | must begin with $SHARE.sh.DELIVER.
        sh.CREATE.S     | 'name':'pull'                              | must begin with $SHARE.sh.DELIVER.
        sh.CREATE.S     | 'deliver_subject':'$SHARE.sh.DELIVER.x','deliver_policy':'last_per_subject','filter_subject':'s.a' | last_per_subject
        sh.CREATE.T     | 'deliver_subject':'$SHARE.sh.DELIVER.x'    | stream not found
        sh.CREATE       | 'deliver_subject':'$SHARE.sh.DELIVER.x'    | stream not found
        sh.DELETE.S.own | ``                                         | consumer not found
        sh.RESET.S.own  | ``                                         | only mirrors and sources
        """)
    void refusesEverythingElse(String request, String config, String cause) {
        node.createConsumer("S", "own", "");
        assertThat(ask(request, config).at("/error/description").asText()).contains(cause);
        assertThat(consumers()).isOne();
    }

    @Test
    void refusesTheOwnersOwnClients() {
        JsonNode answer = node.api("CONSUMER.SHARED.S.sh.CREATE.S", json("{'config':{" + DELIVER + "}}"));
        assertThat(answer.at("/error/description").asText()).contains("through its import");
        assertThat(consumers()).isZero();
    }

    @Test
    void needsLimitsRetentionForAsLongAsTheStreamIsShared() {
        String interest = "'subjects':['s.*'],'retention':'interest'";
        assertThat(node.update("S", interest).at("/error/description").asText()).contains("revoke its shares");
        assertThat(error(node.update("S", "'subjects':['s.*'],'max_msgs':9"))).isZero();

        node.client.exported.clear();
        node.client.exported.put(EXPORT, StreamBirth.description("1"));
        node.client.exported.put("$JS.API.CONSUMER.SHARED.T.sh.>", "");
        assertThat(error(node.update("S", interest))).isZero();
        node.client.exported.put(EXPORT, "");
        assertThat(ask("sh.CREATE.S", DELIVER).at("/error/description").asText())
                .contains("needs limits retention");
    }

    @ParameterizedTest
    @ValueSource(strings = {"note", StreamBirth.KEY, StreamBirth.LINE_KEY})
    void aLaterStreamOfTheNameIsNotSharedWhateverItsMetadataSays(String key) {
        String settings = "'subjects':['s.*'],'metadata':{'" + key + "':'"
                + node.stream("S").machine().created() + "'}";
        assertThat(error(node.api("STREAM.DELETE.S", ""))).isZero();
        node.loop.advance(SECOND);
        node.create("S", settings);
        assertThat(error(ask("sh.CREATE.S", DELIVER))).isEqualTo(10059);

        assertThat(error(node.update("S", settings + ",'max_msgs':9"))).isZero();
        assertThat(error(ask("sh.CREATE.S", DELIVER))).isEqualTo(10059);
        assertThat(consumers()).isZero();
    }

    @Test
    void refusesARequestThatArrivesAfterItsShareIsRevoked() {
        node.client.exported.remove(EXPORT);
        assertThat(error(ask("sh.CREATE.S", DELIVER))).isEqualTo(10059);
    }

    @Test
    void hidesASuspendedStream() {
        OptionalStateTest.manage(
                node, "STREAM.UPDATE.S", "{'name':'S','subjects':['s.*'],'metadata':{'penstock.suspended':'true'}}");
        assertThat(error(ask("sh.CREATE.S", DELIVER))).isEqualTo(10059);
    }

    @Test
    void eachShareHasSixteenPlacesThatFreeThemselves() {
        for (int i = 0; i < 16; i++) {
            assertThat(error(ask("sh.CREATE.S", DELIVER))).isZero();
        }
        assertThat(ask("sh.CREATE.S", DELIVER).at("/error/description").asText())
                .contains("at most 16");
        assertThat(error(ask("other.CREATE.S", "'deliver_subject':'$SHARE.other.DELIVER.x'")))
                .isZero();
        node.loop.advance(12 * SECOND);
        assertThat(consumers()).isZero();
    }

    @Test
    void onlyItsOwnShareAnswersAConsumersFlowControl() {
        for (int i = 0; i < 40; i++) {
            node.publish("s.a", "x".repeat(200_000));
        }
        Inbox deliveries = node.inbox("$SHARE.sh.DELIVER.x");
        ask("sh.CREATE.S", DELIVER);
        String prefix = "$JS.SHARE.sh.API.CONSUMER.FC.";
        String asked = deliveries.messages.stream()
                .filter(m -> m.status().contains("FlowControl"))
                .findFirst()
                .orElseThrow()
                .reply();
        assertThat(asked).startsWith(prefix);
        int stalledAt = deliveries.messages.size();

        ask("other.FC." + asked.substring(prefix.length()), "");
        assertThat(deliveries.messages).hasSize(stalledAt);
        ask("sh.FC." + asked.substring(prefix.length()), "");
        assertThat(deliveries.messages).hasSizeGreaterThan(stalledAt);
    }
}
