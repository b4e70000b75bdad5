package io.penstock.billing.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.support.problem.ProblemException;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProblemMappersTest {
    private final ProblemMappers mappers = new ProblemMappers();

    @Test
    void aWrappedProblemKeepsItsStatusAndOnlyALostDatabaseAsksForAnotherTry() {
        assertThat(Stream.of(
                        ProblemException.conflict("Closed."),
                        new SQLException("secret", "08006"),
                        new SQLException("secret", "23505")))
                .map(cause -> mappers.unexpected(new IllegalStateException("secret", cause)))
                .allSatisfy(answer -> assertThat(answer.getEntity().toString()).doesNotContain("secret"))
                .map(Response::getStatus)
                .containsExactly(409, 503, 500);
    }

    @Test
    void theFrameworksRefusalsAreNotFoundOrInvalid() {
        assertThat(Stream.of(404, 405, 415)
                        .map(status -> mappers.http(new WebApplicationException(status))
                                .getStatus()))
                .containsExactly(404, 400, 400);
    }
}
