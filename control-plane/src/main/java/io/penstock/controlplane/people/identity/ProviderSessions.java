package io.penstock.controlplane.people.identity;

import java.time.Instant;

/** What the identity provider says about a session and its user. Calls block and may fail with any runtime exception. */
public interface ProviderSessions {
    /** The provider's answer. */
    sealed interface Standing {}

    /** The user was signed out, disabled or deleted, or has lost the staff role. */
    record Ended() implements Standing {}

    /** The time is by the provider's clock. It is the epoch for a user without a password. */
    record Open(Instant passwordSetAt) implements Standing {}

    /** {@code staff} says whether the session claims the staff role. */
    Standing standing(String sub, String sid, boolean staff);

    /** False for a user who is disabled or deleted. A lockout after wrong passwords does not count. */
    boolean isEnabled(String sub);
}
