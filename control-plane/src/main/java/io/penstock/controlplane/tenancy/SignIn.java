package io.penstock.controlplane.tenancy;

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

    public boolean bySso() {
        return provider != null;
    }
}
