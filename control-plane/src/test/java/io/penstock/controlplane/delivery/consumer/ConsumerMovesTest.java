package io.penstock.controlplane.delivery.consumer;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.TestingAnswers;
import io.penstock.controlplane.testing.SampleOf;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stream S has the sequences 3 to 10, of which the last two are on `b`. Consumer C has reached 6. */
class ConsumerMovesTest {
    private final TestingAnswers broker = new TestingAnswers();
    private final ConsumerMoves moves =
            new ConsumerMoves(broker.jetStream(), broker.scans(), broker.statuses(), null, new ObjectMapper());

    @BeforeEach
    void fillTheStream() {
        stream("retention:'limits'");
        broker.stores(
                "S",
                LongStream.rangeClosed(3, 10)
                        .boxed()
                        .collect(Collectors.toMap(seq -> seq, seq -> seq < 9 ? "a" : "b")));
        broker.on("CONSUMER.STATUS.S.C", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            stream_seq:4,subject:'a',deliveries:1                              | 2 | 1
            stream_seq:5,subject:'a',deliveries:1                              | 2 | 0
            stream_seq:5,subject:'a',deliveries:0                              | 1 | 0
            stream_seq:4,deliveries:1                                          | 2 | 0
            stream_seq:7,subject:'a',deliveries:0                              | 2 | 0
            stream_seq:4,subject:'a',deliveries:1,redriven:true                | 2 | 0
            stream_seq:4,subject:'a',deliveries:5,state:'awaiting_dead_letter' | 2 | 0
            """)
    void anUnfinishedMessageOnAnyPageCountsByItsState(String pending, int repeated, int skipped) {
        broker.on(
                "CONSUMER.STATUS.S.C",
                request ->
                        request.body().path("after").asText().equals("x") ? "pending:[{" + pending + "}]" : "next:'x'");

        assertThat(preview("", 4, new MoveTarget.Sequence(5)).get("move"))
                .isEqualTo(json("seq:'5',repeated:'%d',skipped:'%d',exact:true".formatted(repeated, skipped)));
    }

    @ParameterizedTest
    @CsvSource({"7, 3, 0, true", "11, 0, 1, true", "9, 1, 0, false"})
    void whatLastPerSubjectLeftOutIsDeliveredAfterAMove(int seq, int repeated, int skipped, boolean exact) {
        assertThat(preview("deliver_policy:'last_per_subject'", 1, new MoveTarget.Sequence(seq))
                        .get("move"))
                .isEqualTo(
                        json("seq:'%d',repeated:'%d',skipped:'%d',exact:%b".formatted(seq, repeated, skipped, exact)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            delivered:{stream_seq:5}                                                 | 3 | true
            delivered:{stream_seq:5},num_ack_pending:1,ack_floor:{stream_seq:4}      | 3 | false
            delivered:{stream_seq:5},num_pending:1,ack_floor:{stream_seq:5}          | 3 | true
            delivered:{stream_seq:5},config:{max_deliver:1}                          | 3 | false
            config:{direct:true}                                                     | 4 | true
            config:{filter_subject:'b'},num_pending:2                                | 4 | true
            config:{deliver_policy:'last_per_subject'},num_pending:2                 | 4 | false
            """)
    void anInterestStreamKeepsWhatAnotherConsumerNeeds(String other, String removed, boolean exact) {
        stream("retention:'interest'");
        broker.on("CONSUMER.LIST.S", "total:1,consumers:[{name:'D'," + other + "}]");

        assertRemoves(preview("filter_subject:'a'", 2, new MoveTarget.Sequence(7)), removed, exact);
    }

    @ParameterizedTest
    @CsvSource({"penstock.promotion, 6, true", "penstock.restored_from, 6, false", "team, 4, true"})
    void aPromotedOrRestoredStreamAlsoLosesWhatNoConsumerWants(String key, String removed, boolean exact) {
        stream("retention:'interest',metadata:{'" + key + "':'x'}");
        broker.on("CONSUMER.LIST.S", "total:1,consumers:[{name:'C',config:{filter_subject:'a'}}]");

        assertRemoves(preview("filter_subject:'a'", 2, new MoveTarget.Sequence(7)), removed, exact);
    }

    @Test
    void aMoveByTimeWarnsAtBothEndsOfTheStream() {
        MoveTarget time = new MoveTarget.Time(SampleOf.START);
        assertThat(preview("", 4, time).get("warnings").toString()).contains("Earlier ones have left");
        broker.stores("S", Map.of(10L, "b"));
        assertThat(preview("", 4, time).get("warnings")).isEmpty();
        broker.stores("S", Map.of());
        assertThat(preview("", 4, time).get("warnings").toString()).contains("No stored message is that new");
    }

    @Test
    void aWorkQueueWarnsOfWhatCannotBeRepeatedAndOfWhatStays() {
        stream("retention:'workqueue'");
        assertThat(preview("", 4, MoveTarget.Place.START).get("warnings").toString())
                .contains("cannot be repeated")
                .doesNotContain("stay");
        assertThat(preview("", 4, MoveTarget.Place.END).get("warnings").toString())
                .contains("stay")
                .doesNotContain("repeated");
    }

    @Test
    void aTargetHasBounds() {
        assertThat(MoveTarget.of("4611686018427387903", null, null))
                .isEqualTo(new MoveTarget.Sequence(4611686018427387903L));
        assertThat(refusal(() -> MoveTarget.of("4611686018427387904", null, null)))
                .isEqualTo("seq");
        assertThat(MoveTarget.of(null, Instant.MIN, null)).isEqualTo(new MoveTarget.Time(Instant.EPOCH));
    }

    private void stream(String config) {
        broker.on("STREAM.INFO.S", "config:{name:'S'," + config + "},state:{messages:8,first_seq:3,last_seq:10}");
    }

    private JsonNode preview(String config, int pending, MoveTarget target) {
        String info = "name:'C',stream_name:'S',delivered:{stream_seq:6},num_pending:%d,config:{%s}"
                .formatted(pending, config);
        return moves.preview("acct", new ConsumerInfo(json(info)), target);
    }

    private static void assertRemoves(JsonNode preview, String messages, boolean exact) {
        assertThat(preview.at("/impact/removes/messages").asText()).isEqualTo(messages);
        assertThat(preview.at("/impact/removes/exact").asBoolean()).isEqualTo(exact);
    }
}
