package io.penstock.controlplane.platform.tenancy;

import java.time.Instant;

/**
 * How a session was opened.
 *
 * @param provider the organisation whose identity provider signed the person in; null for the password
 * @param at when the person was authenticated
 */
public record SignIn(String provider, Instant at, SecondFactor secondFactor) {
    /** Where a session stands with the person's authenticator app. */
    public enum SecondFactor {
        /** The person has no app. */
        OFF,
        /** The session has yet to give a code. */
        PENDING,
        VERIFIED
    }

    /** In Keycloak, the alias of a tenant's identity provider is the id of its organisation. */
    public static boolean isTenantProvider(String alias) {
        return alias.startsWith("org_");
    }

    public boolean bySso() {
        return provider != null;
    }
}
