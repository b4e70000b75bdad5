package io.penstock.accountservice.issue;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.issue.ManagementCredentials.Credential;
import io.penstock.accountservice.operator.MeteringAccount;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.store.RestoreState;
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

/** Short-lived users with which billing consumes the usage stream. */
@ApplicationScoped
public class MeteringCredentials {
    private static final long VALID_SECONDS = 3600;

    private final OperatorKeys operatorKeys;
    private final KeyVault vault;
    private final IssueLimits limits;
    private final AuditLog audit;
    private final RestoreState restore;
    private final Clock clock;
    private final SecureRandom random = new SecureRandom();

    MeteringCredentials(
            OperatorKeys operatorKeys,
            KeyVault vault,
            IssueLimits limits,
            AuditLog audit,
            RestoreState restore,
            Clock clock) {
        this.operatorKeys = operatorKeys;
        this.vault = vault;
        this.limits = limits;
        this.audit = audit;
        this.restore = restore;
        this.clock = clock;
    }

    /** Makes one. */
    public Credential issue(Statement statement) {
        restore.refuseWhileInProgress();
        limits.checkOwn(MeteringAccount.OWNER);
        try (NKeyPair pair = NKeyPair.generate(KeyType.USER, random)) {
            long now = clock.instant().getEpochSecond();
            long expiresAt = now + VALID_SECONDS;
            String jwt = Transaction.call(() -> {
                audit.append(
                        statement,
                        "metering_credential.issued",
                        MeteringAccount.OWNER,
                        Map.of("user_public_key", pair.publicKey(), "expires_at", expiresAt));
                return sign(pair.publicKey(), now, expiresAt);
            });
            return new Credential(jwt, new SecretText(pair.seed()), Instant.ofEpochSecond(expiresAt));
        }
    }

    private String sign(String userPublicKey, long issuedAt, long expiresAt) {
        String account = operatorKeys.operator().meteringAccountPublicKey;
        UserClaims claims = UserClaims.of(userPublicKey, "penstock-billing", account, UserLimits.SCOPED, List.of());
        return JwtEncoder.encode(
                claims.withRegistered(claims.registered().expiringAt(expiresAt)),
                vault.signer(MeteringAccount.BILLING_KEY, vault.publicKey(MeteringAccount.BILLING_KEY)),
                issuedAt);
    }
}
