package io.penstock.accountservice.backup;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.issue.ManagementCredentials.Credential;
import io.penstock.accountservice.issue.SecretText;
import io.penstock.accountservice.operator.MeteringAccount;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.statement.Statement;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Users of the metering account that read usage reports for a backup, and store them again in a restore. */
@ApplicationScoped
class UsageCredentials {
    private static final long VALID_SECONDS = 3600;

    private final KeyVault vault;
    private final AuditLog audit;
    private final Clock clock;
    private final SecureRandom random = new SecureRandom();

    UsageCredentials(KeyVault vault, AuditLog audit, Clock clock) {
        this.vault = vault;
        this.audit = audit;
        this.clock = clock;
    }

    Credential issue(Statement statement) {
        try (NKeyPair pair = NKeyPair.generate(KeyType.USER, random)) {
            long now = clock.instant().getEpochSecond();
            long expiresAt = now + VALID_SECONDS;
            UserClaims claims = UserClaims.of(pair.publicKey(), "penstock-admin", "", UserLimits.SCOPED, List.of());
            String jwt = Transaction.call(() -> {
                audit.append(
                        statement,
                        "usage_credential.issued",
                        MeteringAccount.OWNER,
                        Map.of("user_public_key", pair.publicKey(), "expires_at", expiresAt));
                return JwtEncoder.encode(
                        claims.withRegistered(claims.registered().expiringAt(expiresAt)),
                        vault.signer(MeteringAccount.IDENTITY, vault.publicKey(MeteringAccount.IDENTITY)),
                        now);
            });
            return new Credential(jwt, new SecretText(pair.seed()), Instant.ofEpochSecond(expiresAt));
        }
    }
}
