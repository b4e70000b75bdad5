package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.problem.ProblemException.InvalidParameter;
import jakarta.ws.rs.core.HttpHeaders;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Turns billing's refusals into the problems of the public API. */
final class BillingProblems {
    private static final Logger LOG = Logger.getLogger(BillingProblems.class);
    private static final Map<String, String> PUBLIC_NAMES = Map.of("cursor", "page[after]", "limit", "page[size]");

    private BillingProblems() {}

    static ProblemException of(Billing.Call call, Billing.Answer answer, JsonNode body) {
        Optional<ErrorCode> code = Arrays.stream(ErrorCode.values())
                .filter(one -> one.code().equals(body.path("code").asText()))
                .findFirst();
        // A 401 refuses our statement, not the caller's session. The text of a 500 is not for tenants.
        if (code.isPresent() && answer.status() != 401 && answer.status() != 500) {
            return passedOn(code.get(), call, answer, body);
        }
        LOG.errorf(
                "%s: billing answered %s %s with %d %s%s",
                call.why().requestId(),
                call.method(),
                call.path(),
                answer.status(),
                body.path("code").asText(),
                answer.status() == 401 ? "; check penstock.billing.secret and the clocks of both hosts" : "");
        return answer.status() == 500
                ? ProblemException.of(ErrorCode.INTERNAL, "Billing failed. The request id helps us to find the cause.")
                : Billing.away();
    }

    private static ProblemException passedOn(ErrorCode code, Billing.Call call, Billing.Answer answer, JsonNode body) {
        if (code == ErrorCode.NOT_FOUND) {
            return ProblemException.notFound();
        }
        String source = "GET".equals(call.method()) ? "query" : "body";
        List<InvalidParameter> fields = new ArrayList<>();
        for (JsonNode error : body.path("errors")) {
            String field = error.path("field").asText();
            fields.add(new InvalidParameter(
                    call.query().containsKey(field) ? PUBLIC_NAMES.getOrDefault(field, field) : field,
                    "value",
                    error.path("message").asText(),
                    source));
        }
        ProblemException problem = ProblemException.of(code, body.path("detail").asText(code.title()))
                .withInvalid(fields);
        for (Map.Entry<String, JsonNode> param : body.path("params").properties()) {
            problem = problem.param(param.getKey(), param.getValue());
        }
        String etag = body.at("/params/current_etag").textValue();
        if (etag != null) {
            problem = problem.header(HttpHeaders.ETAG, etag);
        }
        return code.retryable()
                ? problem.header(
                        HttpHeaders.RETRY_AFTER,
                        Objects.requireNonNullElse(answer.header(HttpHeaders.RETRY_AFTER), "5"))
                : problem;
    }
}
