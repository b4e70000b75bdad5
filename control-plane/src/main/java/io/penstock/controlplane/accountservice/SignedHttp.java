package io.penstock.controlplane.accountservice;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.problem.ErrorCode;
import io.penstock.controlplane.problem.ProblemException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.jboss.logging.Logger;

/** One signed JSON call. Refusals become problems of our own; what may pass by itself becomes an I/O failure. */
final class SignedHttp {
    private static final Logger LOG = Logger.getLogger(SignedHttp.class);
    private static final Duration ANSWER = Duration.ofSeconds(8);

    private final SignedRequests requests;
    private final ObjectMapper json;

    SignedHttp(SignedRequests requests, ObjectMapper json) {
        this.requests = requests;
        this.json = json;
    }

    JsonNode call(AccountService.Reason why, String method, String path, JsonNode body) {
        byte[] bytes = body == null ? null : body.toString().getBytes(StandardCharsets.UTF_8);
        try {
            HttpResponse<byte[]> answer =
                    requests.send(why, method, path, Map.of("Accept", "application/json"), bytes, ANSWER);
            JsonNode content = answer.body().length == 0 ? json.createObjectNode() : json.readTree(answer.body());
            if (answer.statusCode() < 300) {
                return content;
            }
            throw refused(why, answer.statusCode(), content);
        } catch (IOException unreachable) {
            throw new UncheckedIOException("account-service does not answer", unreachable);
        }
    }

    private static RuntimeException refused(AccountService.Reason why, int status, JsonNode content)
            throws IOException {
        String code = content.path("code").asText("");
        LOG.warnf("account-service refused %s (%s): %d %s", why.action(), why.requestId(), status, code);
        if (status >= 500) {
            throw new IOException("account-service answered " + status);
        }
        ErrorCode ours = switch (code) {
            case "secret_already_delivered" -> ErrorCode.SECRET_ALREADY_DELIVERED;
            case "account_suspended" -> ErrorCode.ACCOUNT_SUSPENDED;
            case "validation_failed" -> ErrorCode.VALIDATION_FAILED;
            case "version_mismatch" -> ErrorCode.OPERATION_IN_PROGRESS;
            case "rate_limited" -> ErrorCode.RATE_LIMITED;
            default -> ErrorCode.DEPENDENCY_FAILED;
        };
        String detail = ours == ErrorCode.VALIDATION_FAILED
                ? content.path("detail").asText(ours.title())
                : ours.title() + " (account-service: " + (code.isEmpty() ? status : code) + ").";
        return ProblemException.of(ours, detail);
    }
}
