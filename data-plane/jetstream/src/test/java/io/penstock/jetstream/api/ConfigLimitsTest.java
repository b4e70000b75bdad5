package io.penstock.jetstream.api;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.TestingSimNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of a configuration at their edges: those of the API, of the server and of the account. */
class ConfigLimitsTest {
    private static final int PEDANTIC = 10157;

    private final TestingSimNode node = new TestingSimNode();

    private JsonNode consumer(String name, String config, boolean pedantic) {
        return node.api(
                "CONSUMER.CREATE.S." + name,
                json("{'stream_name':'S','pedantic':" + pedantic + ",'config':{'ack_policy':'explicit'," + config
                        + "}}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'description':'@'     | 4096   | 10107
        'metadata':{'é':'@'}  | 131070 | 10135
        """)
    void textsAreMeasuredInBytes(String setting, int bytes, int consumerError) {
        String most = setting.replace("@", "é".repeat(bytes / 2));
        String more = setting.replace("@", "é".repeat(bytes / 2) + "x");
        node.start();
        assertThat(error(node.create("S", more))).isEqualTo(10052);
        assertThat(error(node.create("S", most))).isZero();
        assertThat(error(consumer("c", more, false))).isEqualTo(consumerError);
        assertThat(error(consumer("c", most, false))).isZero();
    }

    @Test
    void aNameHasAtMost255Bytes() {
        node.start().create("S", "");
        assertThat(error(node.create("n".repeat(256), ""))).isEqualTo(10052);
        assertThat(error(node.create("n".repeat(255), ""))).isZero();
        assertThat(error(node.createConsumer("S", "n".repeat(256), ""))).isEqualTo(10102);
        assertThat(error(node.createConsumer("S", "n".repeat(255), ""))).isZero();
    }

    @Test
    void theServersDuplicateWindowIsTheDefaultAndTheMost() {
        node.options = node.options.toBuilder().duplicateWindow(10 * SECOND).build();
        node.start();
        assertThat(error(node.create("S", "'duplicate_window':10000000001"))).isEqualTo(10052);
        assertThat(error(node.create("S", "'pedantic':true"))).isEqualTo(PEDANTIC);
        assertThat(node.create("S", "").at("/config/duplicate_window").asLong()).isEqualTo(10 * SECOND);
    }

    @Test
    void theServersLimitsOfConsumersAreTheDefaultAndTheMost() {
        node.options =
                node.options.toBuilder().maxAckPending(20).maxRequestBatch(30).build();
        node.start().create("S", "");
        assertThat(error(consumer("c", "'max_ack_pending':21", false))).isEqualTo(10121);
        assertThat(error(consumer("c", "'max_batch':31", false))).isEqualTo(10125);
        assertThat(error(consumer("c", "'max_ack_pending':20", true))).isEqualTo(PEDANTIC);
        JsonNode config = consumer("c", "'name':'c'", false).get("config");
        assertThat(config.get("max_ack_pending").asInt()).isEqualTo(20);
        assertThat(config.get("max_batch").asInt()).isEqualTo(30);
        assertThat(consumer("push", "'deliver_subject':'d'", false)
                        .get("config")
                        .has("max_batch"))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"file,0,10113", "file,2000,0", "file,2001,10122", "memory,1000,0", "memory,1001,10122"})
    void anAccountMayRequireAndBoundTheSizeOfAStream(String storage, int maxBytes, int code) {
        node.limits = new JetStreamLimits(-1, -1, -1, -1, -1, 1000, 2000, true, Map.of());
        assertThat(error(node.start().create("S", "'storage':'" + storage + "','max_bytes':" + maxBytes)))
                .isEqualTo(code);
    }

    @ParameterizedTest
    @ValueSource(strings = {"$JS.API.x", "$JS.ACK.x", "$JS.FC.x", "$JSC.x", "$NRG.x", "$SYS.x"})
    void noConsumerDeliversToTheServersOwnSubjects(String subject) {
        node.start().create("S", "");
        assertThat(error(consumer("c", "'deliver_subject':'" + subject + "'", false)))
                .isEqualTo(10112);
    }

    @ParameterizedTest
    @CsvSource({"$JS.ACK.x, 10052", "$JS.FC.x, 10052", "$JS.hub.API, 0", "far.API, 0"})
    void anExternalApiIsNoneOfTheServersOtherServices(String api, int code) {
        assertThat(error(node.start().create("M", "'mirror':{'name':'O','external':{'api':'" + api + "'}}")))
                .isEqualTo(code);
    }

    @Test
    void aNodeAloneCountsEverythingInTheTierOfOneReplica() {
        JetStreamLimits tier = new JetStreamLimits(-1, -1, 5, -1, -1, -1, -1, false, Map.of());
        node.limits =
                new JetStreamLimits(0, 0, 0, 0, 0, 0, 0, false, Map.of("R1", tier, "R3", TestingSimNode.UNLIMITED));
        node.start().create("S", "");
        JsonNode info = node.api("INFO", "");
        assertThat(List.of(
                        "/streams",
                        "/limits/max_streams",
                        "/tiers/R1/streams",
                        "/tiers/R1/limits/max_streams",
                        "/tiers/R3/streams"))
                .map(field -> info.at(field).asInt(-9))
                .containsExactly(1, 0, 1, 5, 0);
    }

    @Test
    void aTransformOrRepublishWithoutADestinationIsLeftOut() {
        JsonNode config = node.start()
                .create("S", "'subject_transform':{'src':'a'},'republish':{'src':'a'}")
                .get("config");
        assertThat(config.fieldNames()).toIterable().doesNotContain("subject_transform", "republish");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        STREAM.SCHEDULES.S  | {'limit':100}     | 0
        STREAM.SCHEDULES.S  | {'limit':101}     | 10003
        STREAM.SCHEDULES.S  | {'limit':-1}      | 10003
        STREAM.SCHEDULES.S  | {'after':-1}      | 10003
        STREAM.SCHEDULES.S  | {'filter':'a..b'} | 10003
        CONSUMER.STATUS.S.c | {'after':'x'}     | 10003
        """)
    void aPageIsBounded(String request, String body, int code) {
        node.start().create("S", "'allow_msg_schedules':true");
        node.createConsumer("S", "c", "");
        assertThat(error(node.api(request, json(body)))).isEqualTo(code);
    }
}
