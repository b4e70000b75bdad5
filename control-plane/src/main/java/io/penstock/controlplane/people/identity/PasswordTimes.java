package io.penstock.controlplane.people.identity;

import java.time.Instant;
import java.util.Optional;

/** When the identity provider's users got their passwords. Calls block and may fail with any runtime exception. */
public interface PasswordTimes {
    /** By the provider's clock. Empty for a user without a password. */
    Optional<Instant> passwordSetAt(String id);
}
