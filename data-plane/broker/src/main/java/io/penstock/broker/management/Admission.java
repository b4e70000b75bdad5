package io.penstock.broker.management;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Identity;
import io.penstock.broker.LoginMethod;
import java.util.Objects;

/**
 * How a user logged in, or tried to.
 *
 * @param issuerKey the key that signed the user's JWT; empty when unknown
 */
record Admission(LoginMethod method, String issuerKey) {
    static Admission of(Identity identity) {
        return identity.grant() != null
                ? new Admission(LoginMethod.CALLOUT, identity.grant().user().issuer())
                : new Admission(
                        identity.tenantSigned() ? LoginMethod.TENANT_KEY : LoginMethod.CREDENTIAL,
                        Objects.requireNonNullElse(identity.issuerKey(), ""));
    }

    boolean matches(JsonNode question) {
        return !question.hasNonNull("login") || question.get("login").asText().equalsIgnoreCase(method.name());
    }

    ObjectNode addTo(ObjectNode row) {
        return row.put("login", Texts.lower(method.name())).put("issuer_key", issuerKey);
    }
}
