package io.penstock.controlplane.people.sso;

/** Keeps each organisation's provider in Keycloak, under the organisation's id. Calls block and may fail with any runtime exception. */
public interface IdentityBroker {
    /**
     * Creates or changes the provider. Another issuer or a new domain removes the links to people.
     *
     * @param secret null keeps the present one; 422 unless issuer, client, token endpoint and its method stay the same
     * @param domain what the claim {@code hd} must be; null admits every identity of the issuer
     */
    void put(String orgId, Provider provider, String clientId, String secret, String domain);

    /** Fails if Keycloak is unreachable or would refuse this replacement. The present provider is not touched. */
    void requireAccepted(String orgId, Provider provider);

    /** Harmless when repeated. */
    void remove(String orgId);
}
