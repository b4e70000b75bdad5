package io.penstock.broker.internal;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * The publisher of a message, for audit, advisories and latency records.
 *
 * @param kind Client, System, JetStream, Account, Leafnode, Router or {@link #MANAGEMENT}
 * @param connectionId the cid, 0 for internal publishers
 * @param account name (public key in operator mode) of the account it is bound to
 * @param serviceAccount when the message came through a service import: the exporting account, else empty
 * @param rights where it may publish in its own account; nowhere when that is not known
 * @param subscribeRights where it may subscribe; everywhere when that is not known
 * @param tenantSigned whether a tenant's key or callout chose the user's name
 */
public record MessageOrigin(
        String kind,
        long connectionId,
        String account,
        String serviceAccount,
        String user,
        String name,
        String language,
        String version,
        String host,
        String jwt,
        String issuerKey,
        String nameTag,
        long startNanos,
        long roundTripNanos,
        PublishRights rights,
        PublishRights subscribeRights,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean tenantSigned) {
    public MessageOrigin {
        // Requests that earlier releases stored in the metadata's log lack it.
        subscribeRights = subscribeRights == null ? PublishRights.ALL : subscribeRights;
    }

    /** A publisher whose rights are not known. */
    public MessageOrigin(
            String kind,
            long connectionId,
            String account,
            String serviceAccount,
            String user,
            String name,
            String language,
            String version,
            String host,
            String jwt,
            String issuerKey,
            String nameTag,
            long startNanos,
            long roundTripNanos) {
        this(
                kind,
                connectionId,
                account,
                serviceAccount,
                user,
                name,
                language,
                version,
                host,
                jwt,
                issuerKey,
                nameTag,
                startNanos,
                roundTripNanos,
                PublishRights.NONE,
                PublishRights.ALL,
                false);
    }

    /** The kind of the control plane's connections. As a kind, the mark crosses routes and logs in their present form. */
    public static final String MANAGEMENT = "Management";

    /** Whether the control plane sent it, and not a client of the tenant. */
    public boolean management() {
        return MANAGEMENT.equals(kind);
    }
}
