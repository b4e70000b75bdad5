package io.penstock.accountservice.issue;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.operator.OwnAccounts;
import io.penstock.accountservice.operator.SystemAccount;
import io.penstock.claims.CredentialsFile;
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
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Short-lived users of the system account, with which an operator inspects and drains nodes. */
@ApplicationScoped
public class SystemCredentials {
    private static final long LONGEST_SECONDS = 43_200;

    private final SecureRandom random = new SecureRandom();
    private final OperatorKeys operatorKeys;
    private final OwnAccounts ownAccounts;
    private final KeyVault vault;
    private final IssueLimits limits;
    private final AuditLog audit;
    private final Clock clock;

    SystemCredentials(
            OperatorKeys operatorKeys,
            OwnAccounts ownAccounts,
            KeyVault vault,
            IssueLimits limits,
            AuditLog audit,
            Clock clock) {
        this.operatorKeys = operatorKeys;
        this.ownAccounts = ownAccounts;
        this.vault = vault;
        this.limits = limits;
        this.audit = audit;
        this.clock = clock;
    }

    /** @param creds the content of a credentials file */
    public record SystemCredential(String userPublicKey, SecretText creds, Instant expiresAt) {}

    /** The first call adds the operator's role to the system account, which the caller must then push to the nodes. */
    public SystemCredential issue(Statement statement, ManagementCredentials.Request request) {
        ManagementCredentials.Request.check(request, LONGEST_SECONDS);
        limits.requireEnabled();
        try (NKeyPair pair = NKeyPair.generate(KeyType.USER, random)) {
            long now = clock.instant().getEpochSecond();
            long expiresAt = now + request.ttlSeconds();
            String jwt = Transaction.call(() -> {
                String account = operatorKeys.lock().systemAccountPublicKey;
                String key = vault.ensure(SystemAccount.OPERATOR_KEY, KeyType.ACCOUNT);
                ownAccounts.refresh(statement);
                audit.append(
                        statement,
                        "system_user.issued",
                        SystemAccount.OWNER,
                        Map.of(
                                "purpose",
                                request.purpose(),
                                "user_public_key",
                                pair.publicKey(),
                                "expires_at",
                                expiresAt));
                UserClaims claims =
                        UserClaims.of(pair.publicKey(), statement.subject(), account, UserLimits.SCOPED, List.of());
                return JwtEncoder.encode(
                        claims.withRegistered(claims.registered().expiringAt(expiresAt)),
                        vault.signer(SystemAccount.OPERATOR_KEY, key),
                        now);
            });
            byte[] seed = pair.seed();
            SecretText creds = new SecretText(CredentialsFile.write(jwt, seed));
            Arrays.fill(seed, (byte) 0);
            return new SystemCredential(pair.publicKey(), creds, Instant.ofEpochSecond(expiresAt));
        }
    }
}
