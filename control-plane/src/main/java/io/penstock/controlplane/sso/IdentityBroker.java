package io.penstock.controlplane.sso;

/** Keeps each organisation's provider in Keycloak, under the organisation's id. Calls block and may fail with any runtime exception. */
public interface IdentityBroker {
    /**
     * Creates or changes the provider. Another issuer removes the links to people.
     *
     * @param secret null keeps the present one; 422 unless issuer and client stay the same
     */
    void put(String orgId, Provider provider, String clientId, String secret);

    /** Harmless when repeated. */
    void remove(String orgId);
}
