package io.penstock.controlplane.people.sso;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.monitoring.webhook.Webhooks;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.egress.WebhookUrl;
import jakarta.inject.Singleton;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks a provider's token endpoint whether it knows a client's secret, without a person's sign-in. A made-up code always
 * fails, and the error tells whether the client was the cause. Some providers look at the code first, so the secret counts
 * as accepted only if the same request with another secret is refused.
 */
@Singleton
class ClientCheck {
    private static final int MAX_ANSWER_BYTES = 64 * 1024;
    private static final int MAX_SHOWN_CHARACTERS = 400;
    private static final String MADE_UP = "penstock-connection-test";

    private final Webhooks endpoints;
    private final ObjectMapper json;

    /** What the test found out about the client's id and secret. */
    public enum Verdict {
        ACCEPTED,
        REFUSED,
        UNKNOWN;

        @JsonValue
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The result of a test. */
    @Schema
    public record SsoTest(
            @Doc("`unknown` if the provider does not answer, or its answer does not depend on the secret.")
            Verdict result,

            @Doc("The token endpoint's status and error, or why it gave none.")
            String answer) {}

    /** {@code status} is 0 without an answer. */
    private record Reply(int status, String error, String text) {
        boolean failed() {
            return status == 0 || status == 429 || status >= 500;
        }

        boolean invalidClient() {
            return "invalid_client".equals(error);
        }

        boolean refusesClient() {
            return invalidClient()
                    || "unauthorized_client".equals(error)
                    || (status == 401 && !"invalid_grant".equals(error));
        }
    }

    ClientCheck(Webhooks endpoints, ObjectMapper json) {
        this.endpoints = endpoints;
        this.json = json;
    }

    SsoTest run(Provider provider, String clientId, String secret, String redirectUri) {
        String byCode = "grant_type=authorization_code&code=%s&code_verifier=%s&redirect_uri=%s"
                .formatted(MADE_UP, MADE_UP.repeat(2), encoded(redirectUri));
        Reply first = ask(provider, clientId, secret, byCode);
        if (first.failed() || first.refusesClient()) {
            return new SsoTest(first.failed() ? Verdict.UNKNOWN : Verdict.REFUSED, first.text());
        }
        if (ask(provider, clientId, MADE_UP, byCode).refusesClient()) {
            return new SsoTest(Verdict.ACCEPTED, first.text());
        }
        // This grant has no code. A client need not be allowed to use it, so only invalid_client counts.
        // Microsoft Entra ID requires a scope of this form.
        String byClient = "grant_type=client_credentials&scope=" + encoded(clientId + "/.default");
        Reply second = ask(provider, clientId, secret, byClient);
        if (second.invalidClient()) {
            return new SsoTest(Verdict.REFUSED, second.text());
        }
        return !second.failed() && ask(provider, clientId, MADE_UP, byClient).invalidClient()
                ? new SsoTest(Verdict.ACCEPTED, second.text())
                : new SsoTest(Verdict.UNKNOWN, first.text());
    }

    private Reply ask(Provider provider, String clientId, String secret, String grant) {
        Map<String, String> headers = Map.of();
        String form = grant;
        if (provider.basicAuth()) {
            byte[] pair = (encoded(clientId) + ":" + encoded(secret)).getBytes(StandardCharsets.UTF_8);
            headers = Map.of("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
        } else {
            form += "&client_id=" + encoded(clientId) + "&client_secret=" + encoded(secret);
        }
        return switch (endpoints.postForm(WebhookUrl.parse(provider.tokenUrl()), headers, form, MAX_ANSWER_BYTES)) {
            case Webhooks.Result.Unanswered(String reason) -> new Reply(0, "", reason);
            case Webhooks.Result.Answered answer -> read(answer.status(), answer.body());
        };
    }

    /** Only the two error fields are shown, because the body may hold a token. */
    private Reply read(int status, String body) {
        try {
            JsonNode fields = json.readTree(body);
            String error = fields.path("error").asText("");
            String text = Stream.of(
                            "HTTP " + status,
                            error,
                            fields.path("error_description").asText(""))
                    .filter(part -> !part.isBlank())
                    .collect(Collectors.joining(": "));
            return new Reply(status, error, text.substring(0, Math.min(text.length(), MAX_SHOWN_CHARACTERS)));
        } catch (JsonProcessingException notJson) {
            return new Reply(status, "", "HTTP " + status + ", not JSON");
        }
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
