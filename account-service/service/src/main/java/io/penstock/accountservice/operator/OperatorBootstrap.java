package io.penstock.accountservice.operator;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.custody.KeyRef;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.store.OperatorEntity;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.OperatorClaims;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.statement.Statement;
import io.quarkus.narayana.jta.QuarkusTransaction;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jboss.logging.Logger;

/**
 * Makes the operator, the system account and the metering account where they are missing, and writes the nodes' files at every start.
 *
 * <p>Keys come before the database row. A start that finds keys but no row takes the keys over: it was interrupted, or
 * the database was lost, and in both cases new keys would lock out every node.
 */
@ApplicationScoped
public class OperatorBootstrap {
    private static final Logger LOG = Logger.getLogger(OperatorBootstrap.class);
    private static final KeyRef SYSTEM_IDENTITY = new KeyRef(SystemAccount.OWNER, "identity", 1);

    private final KeyVault vault;
    private final OperatorKeys operatorKeys;
    private final EntityManager entities;
    private final AuditLog audit;
    private final ServiceConfig config;
    private final Clock clock;

    OperatorBootstrap(
            KeyVault vault,
            OperatorKeys operatorKeys,
            EntityManager entities,
            AuditLog audit,
            ServiceConfig config,
            Clock clock) {
        this.vault = vault;
        this.operatorKeys = operatorKeys;
        this.entities = entities;
        this.audit = audit;
        this.config = config;
        this.clock = clock;
    }

    /** Runs at start, before anything is served. */
    public void run() {
        OperatorEntity operator = QuarkusTransaction.requiringNew().call(() -> {
            OperatorEntity known =
                    entities.find(OperatorEntity.class, OperatorEntity.ID, LockModeType.PESSIMISTIC_WRITE);
            return withMeteringAccount(known == null ? create() : withCurrentRole(known));
        });
        BootstrapFiles.write(config.bootstrap().dir(), operator);
    }

    /** Signs the system account again when its stored token gives this service other rights than this version needs. */
    private OperatorEntity withCurrentRole(OperatorEntity operator) {
        AccountClaims stored = decode(operator.systemAccountJwt, "system");
        SigningKey role = stored.signingKeys().getFirst();
        AccountClaims wanted = SystemAccount.claims(operator.systemAccountPublicKey, role.key());
        if (!permissions(role).equals(permissions(wanted.signingKeys().getFirst()))) {
            long issuedAt = after(stored);
            operator.systemAccountJwt = operatorKeys.signAccount(wanted, issuedAt);
            audit.append(Statement.SELF, "system_account.updated", SystemAccount.OWNER, Map.of("issued_at", issuedAt));
            LOG.info("signed the system account again, with the rights that this version needs");
        }
        return operator;
    }

    /** Signs the metering account when it is new, or when its stored token gives billing other rights than this version. */
    private OperatorEntity withMeteringAccount(OperatorEntity operator) {
        AccountClaims wanted = MeteringAccount.claims(
                ensure(MeteringAccount.IDENTITY, KeyType.ACCOUNT),
                ensure(MeteringAccount.BILLING_KEY, KeyType.ACCOUNT));
        AccountClaims stored =
                operator.meteringAccountJwt == null ? null : decode(operator.meteringAccountJwt, "metering");
        if (stored == null || !hasSameRole(stored, wanted) || !stored.tags().equals(wanted.tags())) {
            long issuedAt = stored == null ? clock.instant().getEpochSecond() : after(stored);
            operator.meteringAccountPublicKey = wanted.subject();
            operator.meteringAccountJwt = operatorKeys.signAccount(wanted, issuedAt);
            audit.append(
                    Statement.SELF,
                    stored == null ? "metering_account.created" : "metering_account.updated",
                    MeteringAccount.OWNER,
                    Map.of("public_key", wanted.subject(), "issued_at", issuedAt));
            LOG.infof("signed the metering account %s", wanted.subject());
        }
        return operator;
    }

    private static boolean hasSameRole(AccountClaims stored, AccountClaims wanted) {
        SigningKey has = stored.signingKeys().getFirst();
        SigningKey needs = wanted.signingKeys().getFirst();
        return has.key().equals(needs.key()) && permissions(has).equals(permissions(needs));
    }

    /** A node takes a token only if it is newer than the one it has. */
    private long after(AccountClaims stored) {
        return Math.max(clock.instant().getEpochSecond(), stored.registered().issuedAt() + 1);
    }

    private static AccountClaims decode(String jwt, String account) {
        try {
            return JwtDecoder.decodeAccount(jwt);
        } catch (InvalidTokenException e) {
            throw new IllegalStateException("the stored token of the " + account + " account is damaged", e);
        }
    }

    private static Permissions permissions(SigningKey key) {
        return key.scope().template().permissions();
    }

    private OperatorEntity create() {
        long now = clock.instant().getEpochSecond();
        String identity = ensure(OperatorKeys.IDENTITY, KeyType.OPERATOR);
        List<String> signing = new ArrayList<>();
        for (int number = 1; number <= OperatorKeys.SIGNING_KEYS; number++) {
            signing.add(ensure(OperatorKeys.signing(number), KeyType.OPERATOR));
        }
        String system = ensure(SYSTEM_IDENTITY, KeyType.ACCOUNT);
        String service = ensure(SystemAccount.SERVICE_KEY, KeyType.ACCOUNT);

        OperatorEntity operator = new OperatorEntity();
        operator.id = OperatorEntity.ID;
        operator.publicKey = identity;
        operator.systemAccountPublicKey = system;
        operator.activeSigningKey = 1;
        operator.createdAt = clock.instant();
        operator.jwt = JwtEncoder.encode(
                OperatorClaims.of(identity, config.bootstrap().operatorName(), signing, system),
                vault.signer(OperatorKeys.IDENTITY, identity),
                now);
        operator.systemAccountJwt = JwtEncoder.encode(
                SystemAccount.claims(system, service), vault.signer(OperatorKeys.signing(1), signing.getFirst()), now);
        entities.persist(operator);
        audit.append(
                Statement.SELF,
                "operator.created",
                SystemAccount.OWNER,
                Map.of("operator", identity, "signing_keys", signing, "system_account", system));
        LOG.infof("made operator %s with system account %s", identity, system);
        return operator;
    }

    private String ensure(KeyRef ref, KeyType type) {
        return vault.contains(ref) ? vault.publicKey(ref) : vault.generate(ref, type);
    }
}
