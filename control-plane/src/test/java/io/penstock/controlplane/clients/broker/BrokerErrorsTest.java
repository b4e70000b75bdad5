package io.penstock.controlplane.clients.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import org.junit.jupiter.api.Test;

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

    private static ProblemException refusal(int code, String description) {
        return BrokerErrors.problem(
                JsonNodeFactory.instance.objectNode().put("err_code", code).put("description", description));
    }
}
