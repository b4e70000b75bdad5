package io.penstock.accountservice.operator;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.custody.KeyRef;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.store.OperatorEntity;
import io.penstock.accountservice.store.StoredTokens;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.KeyType;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.statement.Statement;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** Keeps the tokens of the system account and the metering account current. Call it with the operator locked. */
@ApplicationScoped
public class OwnAccounts {
    private static final Logger LOG = Logger.getLogger(OwnAccounts.class);

    private final KeyVault vault;
    private final OperatorKeys operatorKeys;
    private final AuditLog audit;
    private final Clock clock;

    OwnAccounts(KeyVault vault, OperatorKeys operatorKeys, AuditLog audit, Clock clock) {
        this.vault = vault;
        this.operatorKeys = operatorKeys;
        this.audit = audit;
        this.clock = clock;
    }

    /** Signs each account that is new, has other roles than this version needs, or was signed by another key. */
    public void refresh(Statement statement) {
        OperatorEntity operator = operatorKeys.operator();
        Optional<String> operatorRole = vault.contains(SystemAccount.OPERATOR_KEY)
                ? Optional.of(vault.publicKey(SystemAccount.OPERATOR_KEY))
                : Optional.empty();
        AccountClaims system = SystemAccount.claims(
                operator.systemAccountPublicKey,
                key(SystemAccount.SERVICE_KEY, operator.systemAccountJwt),
                operatorRole);
        operator.systemAccountJwt = current(statement, "system", operator.systemAccountJwt, system);

        AccountClaims metering = MeteringAccount.claims(
                key(MeteringAccount.IDENTITY, operator.meteringAccountJwt),
                key(MeteringAccount.BILLING_KEY, operator.meteringAccountJwt));
        operator.meteringAccountPublicKey = metering.subject();
        operator.meteringAccountJwt = current(statement, "metering", operator.meteringAccountJwt, metering);
    }

    /** A key is made only for an account that has no token yet. */
    private String key(KeyRef ref, String jwt) {
        return hasToken(jwt) ? vault.publicKey(ref) : vault.ensure(ref, KeyType.ACCOUNT);
    }

    private String current(Statement statement, String name, String jwt, AccountClaims wanted) {
        long issuedAt = clock.instant().getEpochSecond();
        if (hasToken(jwt)) {
            AccountClaims stored = StoredTokens.account(jwt, name);
            if (roles(stored).equals(roles(wanted))
                    && stored.tags().equals(wanted.tags())
                    && stored.issuer().equals(operatorKeys.activeKey())) {
                return jwt;
            }
            // A node takes a token only if it is newer than the one it has.
            issuedAt = Math.max(issuedAt, stored.registered().issuedAt() + 1);
        }
        String signed = operatorKeys.signAccount(wanted, issuedAt);
        audit.append(
                statement,
                name + (hasToken(jwt) ? "_account.updated" : "_account.created"),
                SystemAccount.OWNER,
                Map.of("public_key", wanted.subject(), "issued_at", issuedAt));
        LOG.infof("signed the %s account %s", name, wanted.subject());
        return signed;
    }

    private static boolean hasToken(String jwt) {
        return jwt != null && !jwt.isEmpty();
    }

    private static Map<String, Permissions> roles(AccountClaims claims) {
        return claims.signingKeys().stream()
                .collect(Collectors.toMap(
                        SigningKey::key, key -> key.scope().template().permissions()));
    }
}
