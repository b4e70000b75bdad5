package io.penstock.controlplane.commerce.billingapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.testing.SampleOf;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BillingProblemsTest {
    @ParameterizedTest
    @CsvSource({
        "409, state_conflict, STATE_CONFLICT, true",
        "404, not_found, NOT_FOUND, false",
        "401, unauthenticated, UNAVAILABLE, false",
        "500, internal, INTERNAL, false",
        "502, unheard_of, UNAVAILABLE, false"
    })
    void onlyARefusalThatIsMeantForTheTenantKeepsItsText(int status, String sent, ErrorCode code, boolean kept) {
        ProblemException problem = problem("GET", status, Map.of(), "code:'" + sent + "',detail:'inside'");

        assertThat(problem.code()).isEqualTo(code);
        assertThat(problem.getMessage().contains("inside")).isEqualTo(kept);
    }

    @Test
    void aRetryableRefusalSaysWhen() {
        assertThat(problem("GET", 503, Map.of("retry-after", "30"), "code:'unavailable'")
                        .headers())
                .containsEntry("Retry-After", "30");
        assertThat(problem("GET", 503, Map.of(), "code:'unavailable'").headers())
                .containsEntry("Retry-After", "5");
    }

    @ParameterizedTest
    @CsvSource({"GET, query", "PUT, body"})
    void aWrongFieldIsLocatedByTheMethod(String method, String source) {
        assertThat(problem(method, 422, Map.of(), "code:'validation_failed',errors:[{field:'limit',message:'too big'}]")
                        .invalidParameters())
                .containsExactly(new ProblemException.InvalidParameter("limit", "value", "too big", source));
    }

    private static ProblemException problem(String method, int status, Map<String, String> headers, String body) {
        Billing.Call call = Billing.Call.of(new AccountService.Reason("usrp_1", "test", "req_1"), method, "/plans");
        return BillingProblems.of(call, new Billing.Answer(status, headers, new byte[0]), SampleOf.json(body));
    }
}
