package io.penstock.controlplane.streams.stream;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.TestingAnswers;
import io.penstock.controlplane.testing.SampleOf;
import java.time.Clock;
import java.time.ZoneOffset;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stream S has ten messages of 100 bytes on the sequences 3 to 12: seven on `a`, two on `b` and one on `c`. */
class RemovalsTest {
    private static final String STATE = "messages:10,bytes:1000,first_seq:3,last_seq:12,num_subjects:3";
    private final TestingAnswers broker = new TestingAnswers();
    private final Removals removals =
            new Removals(broker.jetStream(), broker.streamSubjects(), Clock.fixed(SampleOf.START, ZoneOffset.UTC));

    @BeforeEach
    void fillTheStream() {
        broker.on(
                "STREAM.SUBJECTS.S",
                "subjects:[{subject:'a',messages:7},{subject:'b',messages:2},{subject:'c',messages:1}]");
        broker.on("STREAM.MSG.GET.S", "message:{seq:7}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            max_msgs:-1            | max_msgs:10                                 | 0  | true
            max_msgs:-1            | max_msgs:9                                  | 1  | true
            max_msgs:-1            | max_msgs:9,discard:'new'                    | 0  | true
            max_bytes:-1           | max_bytes:1000                              | 0  | true
            max_bytes:-1           | max_bytes:999                               | 1  | false
            max_bytes:-1           | max_bytes:750,max_msgs:8                    | 3  | false
            max_bytes:-1           | max_msgs_per_subject:1                      | 7  | true
            max_bytes:-1           | max_msgs_per_subject:2,discard:'new'        | 5  | true
            max_msgs_per_subject:3 | max_msgs_per_subject:2,max_msgs:4           | 6  | true
            max_msgs_per_subject:2 | max_msgs_per_subject:2,max_msgs:99          | 0  | true
            max_age:0              | max_age:5                                   | 4  | true
            max_age:6              | max_age:5,max_msgs:8                        | 4  | true
            max_age:5              | max_age:5,max_msgs:99                       | 0  | true
            max_age:5              | max_age:0                                   | 0  | true
            max_age:0              | max_age:9000000000000000000                 | 0  | true
            max_age:0              | max_age:5,allow_msg_ttl:true                | 4  | false
            max_age:0              | max_age:5,max_msgs_per_subject:2            | 5  | false
            retention:'interest'   | retention:'interest',max_msgs:9             | 1  | true
            """)
    void countsWhatNewLimitsRemove(String before, String after, int removed, boolean exact) {
        assertRemoves(update(before, STATE, after), removed, exact);
    }

    @Test
    void anAgeLimitCountsBackFromNowAndCanRemoveEverything() {
        broker.on("STREAM.MSG.GET.S", error(404, 10037, "no message found"));

        assertRemoves(update("max_age:0", STATE, "max_age:3600000000000"), 10, true);
        assertThat(broker.bodies("STREAM.MSG.GET.S")).containsExactly(json("start_time:'2030-01-09T23:00:00Z'"));
    }

    @Test
    void deletedMessagesAreNotCountedAsTooOld() {
        String gaps = STATE + ",last_seq:15,num_deleted:3,deleted:[4,6,9]";
        broker.on(
                "STREAM.INFO.S",
                request -> request.body().path("deleted_details").asBoolean() ? "state:{" + gaps + "}" : null);

        assertRemoves(update("max_age:0", gaps, "max_age:5"), 2, true);
        assertRemoves(update("max_age:0", gaps + ",num_deleted:100000", "max_age:5"), 2, true);
        assertRemoves(update("max_age:0", gaps + ",num_deleted:100001", "max_age:5"), 1, false);
    }

    @ParameterizedTest
    @CsvSource({"100000, 3, 4, true", "100001, 3, 7, false", "100001, 1, 9, true", "100010, 3, 0, true"})
    void tooManySubjectsGiveTheMostThatCanGo(int subjects, int limit, int removed, boolean exact) {
        String state = "messages:100010,bytes:10001000,num_subjects:" + subjects;
        assertRemoves(update("max_age:0", state, "max_msgs_per_subject:" + limit), removed, exact);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 10, true", "4, 0, 6, true", "4, 3, 6, false", "10, 3, 0, true"})
    void interestRetentionKeepsWhatConsumersStillNeed(int first, int second, int removed, boolean exact) {
        consumers(first, second);
        assertRemoves(update("retention:'limits'", STATE, "retention:'interest'"), removed, exact);
    }

    @ParameterizedTest
    @CsvSource({"5, 0, 0, 10, true", "5, 7, 0, 3, true", "2, 7, 0, 2, true", "5, 7, 1, 3, false", "5, 10, 1, 0, true"})
    void deletingAConsumerRemovesWhatOnlyItNeeds(int own, int first, int second, int removed, boolean exact) {
        broker.on("STREAM.INFO.S", "config:{retention:'interest'},state:{" + STATE + "}");
        consumers(first, second);
        assertRemoves(removals.ofConsumerDeletion("acct", consumer(own, "")), removed, exact);
    }

    @ParameterizedTest
    @CsvSource({"a, 0, 3, true", "b, 0, 8, true", "b, 6, 4, false", "a, 10, 0, true", ">, 0, 0, true"})
    void aNarrowerFilterRemovesWhatItNoLongerMatches(String filter, int other, int removed, boolean exact) {
        broker.on("STREAM.INFO.S", "config:{retention:'interest'},state:{" + STATE + "}");
        consumers(other, 0);
        assertRemoves(removals.ofConsumerUpdate("acct", consumer(10, ""), consumer(10, filter)), removed, exact);
    }

    @Test
    void countsInARestoredStreamAreUpperBounds() {
        broker.on(
                "STREAM.INFO.S",
                "config:{retention:'interest',metadata:{'penstock.restored_from':'x'}},state:{" + STATE + "}");
        consumers(0, 0);

        assertRemoves(removals.ofConsumerDeletion("acct", consumer(10, "")), 10, false);
        assertRemoves(removals.ofConsumerUpdate("acct", consumer(10, ""), consumer(10, "a")), 3, false);
    }

    private static ConsumerInfo consumer(int pending, String filter) {
        return new ConsumerInfo(json(
                "name:'C',stream_name:'S',num_pending:%d,config:{filter_subject:'%s'}".formatted(pending, filter)));
    }

    private void consumers(int first, int second) {
        broker.on(
                "CONSUMER.LIST.S",
                "total:3,consumers:[{name:'C'},{name:'A',num_pending:%d},{name:'B',num_ack_pending:%d}]"
                        .formatted(first, second));
    }

    private JsonNode update(String before, String state, String after) {
        StreamInfo info = new StreamInfo(json("config:{name:'S'," + before + "},state:{" + state + "}"));
        return removals.impact(
                new StreamAccess.Found("acct", info, false), new StreamInfo(json("config:{name:'S'," + after + "}")));
    }

    private static void assertRemoves(JsonNode impact, int messages, boolean exact) {
        assertThat(impact.get("removes"))
                .hasToString(json("messages:'%d',bytes:%d,exact:%b".formatted(messages, 100 * messages, exact))
                        .toString());
    }
}
