package io.penstock.controlplane.clients.broker;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerErrorsTest {
    @Test
    void passesOnTheBrokersFiguresAndNamesTheLimit() {
        ProblemException problem =
                refusal(10047, "insufficient storage resources available: 3 replicas need 15 GiB; lower max_bytes");
        assertThat(problem)
                .hasMessage(
                        "The account's limits leave no room for this: 3 replicas need 15 GiB; lower the maximum size.");
        assertThat(problem.params()).containsEntry("limit", "storage_bytes").containsEntry("err_code", 10047);
    }

    @Test
    void advisesFieldsInsteadOfMetadataAndKeepsTheBrokersWords() {
        String said = "at least 3 replicas unless their metadata has penstock.single_replica=true";
        assertThat(refusal(10005, said)).hasMessageEndingWith("unless they ask for exactly 1.");
        assertThat(refusal(10005, said).params()).containsEntry("description", said);
    }

    @Test
    void addsARemedyWhereTheBrokerGivesNone() {
        for (int code : List.of(10002, 10023, 10026, 10027, 10028, 10047, 10113, 10120, 10121, 10122)) {
            assertThat(refusal(code, "refused").getMessage())
                    .as("%d", code)
                    .containsPattern("refused[.] .*(Lower|Delete|Set|Choose) ");
        }
    }

    @Test
    void doesNotBlameTheAccountForFullNodes() {
        assertThat(refusal(10047, "insufficient storage resources available"))
                .hasMessageContaining("the nodes lack the space")
                .hasMessageNotContaining("raise");
    }

    @Test
    void anArchiveOutageIsRetryableAndAFullArchiveNamesItsLimit() {
        assertThat(refusal(10051, "message cannot be read from storage: the archive is unavailable")
                        .code())
                .isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(refusal(10047, "no storage: uploads to the archive have stalled; try again later")
                        .code())
                .isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(refusal(10047, "no storage: the account's archive_bytes limit is reached; delete messages")
                        .params())
                .containsEntry("limit", "archive_bytes");
    }

    @ParameterizedTest
    @CsvSource({
        "400, 10002, a restriction is in force: payment_overdue, PAYMENT_REQUIRED",
        "400, 10002, a restriction is in force: budget, BROKER_REJECTED",
        "409, 10003, the mirror is behind, STATE_CONFLICT",
        "400, 10003, bad request, BROKER_REJECTED",
        "500, 10194, its region is away, UNAVAILABLE",
        "400, 10058, stream name already in use, ALREADY_EXISTS",
        "400, 10105, consumer already exists and is still active, ALREADY_EXISTS",
        "400, 10148, consumer already exists, ALREADY_EXISTS",
        "400, 10071, wrong last sequence: 3, VERSION_MISMATCH",
        "400, 10164, wrong last sequence, VERSION_MISMATCH",
        "400, 10055, stream mirror configuration can not be updated, IMMUTABLE_FIELD",
        "500, 10057, no message found, NOT_FOUND",
        "500, 10057, stream store EOF, NOT_FOUND",
        "500, 10057, message delete not permitted, BROKER_REJECTED",
        "409, 19030, refused, STATE_CONFLICT",
        "503, 19004, refused, UNAVAILABLE",
        "503, 19008, refused, UNAVAILABLE",
        "503, 19031, refused, UNAVAILABLE",
        "503, 10039, JetStream not enabled for account, UNAVAILABLE",
        "503, 10076, JetStream not enabled, UNAVAILABLE",
        "500, 10118, stream is offline, UNAVAILABLE",
        "500, 10052, invalid configuration, BROKER_REJECTED",
        "500, 0, failed, BROKER_ERROR",
        "400, 0, refused, BROKER_REJECTED"
    })
    void givesEachRefusalItsCode(int status, int code, String description, ErrorCode expected) {
        assertThat(BrokerErrors.problem(json(error(status, code, description)).get("error"))
                        .code())
                .isEqualTo(expected);
    }

    private static ProblemException refusal(int code, String description) {
        return BrokerErrors.problem(
                JsonNodeFactory.instance.objectNode().put("err_code", code).put("description", description));
    }
}
