package io.penstock.controlplane.people.sso;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.monitoring.webhook.Webhooks;
import io.penstock.egress.WebhookUrl;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;

/** Reads a provider's discovery document. It and the endpoints that it names must pass the webhooks' address check. */
@Singleton
class Discovery {
    private static final String WELL_KNOWN = "/.well-known/openid-configuration";
    private static final int MAX_DOCUMENT_BYTES = 64 * 1024;

    private final Webhooks endpoints;
    private final ObjectMapper json;

    Discovery(Webhooks endpoints, ObjectMapper json) {
        this.endpoints = endpoints;
        this.json = json;
    }

    /** Fails with 422 on {@code issuer}. */
    Provider read(String typed) {
        String issuer = base(typed);
        JsonNode document = fetch(issuer + WELL_KNOWN);
        String named = document.path("issuer").asText();
        if (!base(named).equals(issuer)) {
            throw invalid("the discovery document names another issuer: \""
                    + named.substring(0, Math.min(named.length(), 200)) + "\"");
        }
        JsonNode methods = document.path("token_endpoint_auth_methods_supported");
        return new Provider(
                named,
                endpoint(document, "authorization_endpoint"),
                endpoint(document, "token_endpoint"),
                endpoint(document, "jwks_uri"),
                methods.valueStream().noneMatch(method -> "client_secret_post".equals(method.asText())));
    }

    static String base(String address) {
        return address.replaceFirst("(/\\.well-known/openid-configuration)?/?$", "");
    }

    private JsonNode fetch(String address) {
        try {
            return switch (endpoints.get(WebhookUrl.parse(address), MAX_DOCUMENT_BYTES)) {
                case Webhooks.Result.Unanswered(String reason) -> throw invalid(reason);
                case Webhooks.Result.Answered answer when answer.status() == 200 -> json.readTree(answer.body());
                case Webhooks.Result.Answered answer ->
                    throw invalid(WELL_KNOWN + " answers with status " + answer.status() + " there");
            };
        } catch (IllegalArgumentException malformed) {
            throw invalid(malformed.getMessage());
        } catch (JsonProcessingException notJson) {
            throw invalid(WELL_KNOWN + " is not JSON there");
        }
    }

    private String endpoint(JsonNode document, String field) {
        String address = document.path(field).asText();
        try {
            endpoints.check(WebhookUrl.parse(address));
            return address;
        } catch (IllegalArgumentException refused) {
            throw invalid(field + " of the discovery document: " + refused.getMessage());
        }
    }

    private static ProblemException invalid(String reason) {
        return ProblemException.invalid("issuer", "discovery", reason);
    }
}
