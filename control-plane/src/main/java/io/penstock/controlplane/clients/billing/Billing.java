package io.penstock.controlplane.clients.billing;

import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.ws.rs.core.HttpHeaders;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** The billing service's internal API. Calls block, so they are never made inside a transaction. */
public interface Billing {
    /** False in an installation without billing, where every call fails with 503. */
    boolean configured();

    /**
     * Returns billing's answer, whatever its status.
     *
     * @throws ProblemException 503 when billing does not answer, 429 when the organisation has too many calls under way
     */
    Answer call(Call call);

    /** {@code path} lies below {@code /internal/v1}; {@code query} is not yet encoded; {@code body} is JSON or null. */
    @SuppressWarnings("ArrayRecordComponent")
    record Call(
            Reason why,
            String method,
            String path,
            Map<String, String> query,
            Map<String, String> headers,
            byte[] body,
            Duration timeout) {
        private static final Pattern PATH = Pattern.compile("(?:/[A-Za-z0-9_-]+)+");
        private static final Duration TIMEOUT = Duration.ofSeconds(8);

        public Call {
            if (!PATH.matcher(path).matches()) {
                throw new IllegalArgumentException("not a plain path: " + path);
            }
        }

        public static Call of(Reason why, String method, String path) {
            return new Call(why, method, path, Map.of(), Map.of(), null, TIMEOUT);
        }

        public Call withQuery(Map<String, String> value) {
            return new Call(why, method, path, value, headers, body, timeout);
        }

        public Call withHeaders(Map<String, String> value) {
            return new Call(why, method, path, query, value, body, timeout);
        }

        public Call withBody(byte[] value) {
            return new Call(why, method, path, query, headers, value, timeout);
        }

        public Call withTimeout(Duration value) {
            return new Call(why, method, path, query, headers, body, value);
        }
    }

    /** The names in {@code headers} are in lower case. */
    @SuppressWarnings("ArrayRecordComponent")
    record Answer(int status, Map<String, String> headers, byte[] body) {
        public boolean ok() {
            return status >= 200 && status < 300;
        }

        /** The header's value, or null. */
        public String header(String name) {
            return headers.get(name.toLowerCase(Locale.ROOT));
        }
    }

    static ProblemException away() {
        return ProblemException.of(
                        ErrorCode.UNAVAILABLE,
                        "Billing does not answer now. Messaging and stream management are not affected. Try again in a moment.")
                .header(HttpHeaders.RETRY_AFTER, "5");
    }

    static ProblemException notConfigured() {
        return ProblemException.of(ErrorCode.UNAVAILABLE, "Billing is not configured in this installation.")
                .param("billing_configured", false);
    }
}
