package io.penstock.controlplane.streams.stream;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.Refusals.refusal;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.TestingAnswers;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new stream in the place of a deleted one that holds 100 bytes. */
class StreamChecksTest {
    private final TestingAnswers broker = new TestingAnswers();

    @ParameterizedTest
    @CsvSource({
        "10047, 100, S,",
        "10047, 101, S, BROKER_REJECTED",
        "10028, 100, S,",
        "10002, 100, S,",
        "10027, 101, S,",
        "10065, 1, S,",
        "10065, 1, OTHER, subjects",
        "10052, 1, S, BROKER_REJECTED"
    })
    void aRefusalDoesNotCountIfTheDeletedStreamGivesThatBack(int code, int maxBytes, String holder, String refused) {
        broker.otherwise(error(400, code, "refused"));
        broker.on("STREAM.NAMES", "total:1,streams:['" + holder + "']");
        StreamChecks checks = new StreamChecks(broker.jetStream());
        ObjectNode wanted = json("name:'S',subjects:['s'],max_bytes:" + maxBytes);
        StreamInfo deleted = new StreamInfo(json("config:{name:'S'},state:{bytes:100}"));

        assertThat(refusal(() -> checks.replace("acct", wanted, deleted))).isEqualTo(refused);
    }
}
