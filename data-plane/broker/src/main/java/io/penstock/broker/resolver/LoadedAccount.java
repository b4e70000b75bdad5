package io.penstock.broker.resolver;

import io.penstock.broker.Account;
import io.penstock.claims.AccountClaims;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An account this server works with, and the claims in force. An update makes a new one.
 *
 * @param jwt empty when {@link #isProvisional provisional}
 * @param applied when these claims came into force here
 * @param latestTenantIat the latest {@code iat} of the tenant-signed users seen here, or 0; it outlasts updates
 */
public record LoadedAccount(
        Account account, AccountClaims claims, String jwt, Instant applied, AtomicLong latestTenantIat) {
    public String key() {
        return claims.subject();
    }

    /** Whether it stands in for a system account whose JWT nobody has pushed yet. */
    public boolean isProvisional() {
        return jwt.isEmpty();
    }

    /** Unix seconds at which the account ends, 0 for never. */
    public long expires() {
        return claims.registered().expiresAt();
    }

    public boolean isExpired(Instant now) {
        return claims.isExpired(now);
    }
}
