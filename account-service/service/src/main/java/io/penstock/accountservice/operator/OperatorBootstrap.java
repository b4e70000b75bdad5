package io.penstock.accountservice.operator;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.custody.Custody;
import io.penstock.accountservice.custody.KeyRef;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.custody.VaultException;
import io.penstock.accountservice.store.OperatorEntity;
import io.penstock.claims.KeyType;
import io.penstock.statement.Statement;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Makes the operator, the system account and the metering account where they are missing, and writes the nodes' files.
 *
 * <p>Keys come before the database row. A start that finds keys but no row takes the keys over: it was interrupted, or
 * the database was lost, and in both cases new keys would lock out every node. A start that finds the row without its
 * keys makes none.
 */
@ApplicationScoped
public class OperatorBootstrap {
    private static final Logger LOG = Logger.getLogger(OperatorBootstrap.class);
    private static final KeyRef SYSTEM_IDENTITY = new KeyRef(SystemAccount.OWNER, "identity", 1);

    private final Custody custody;
    private final KeyVault vault;
    private final OperatorKeys operatorKeys;
    private final OwnAccounts ownAccounts;
    private final EntityManager entities;
    private final AuditLog audit;
    private final ServiceConfig config;
    private final Clock clock;

    OperatorBootstrap(
            Custody custody,
            KeyVault vault,
            OperatorKeys operatorKeys,
            OwnAccounts ownAccounts,
            EntityManager entities,
            AuditLog audit,
            ServiceConfig config,
            Clock clock) {
        this.custody = custody;
        this.vault = vault;
        this.operatorKeys = operatorKeys;
        this.ownAccounts = ownAccounts;
        this.entities = entities;
        this.audit = audit;
        this.config = config;
        this.clock = clock;
    }

    /** Both steps, for a process that is alone. */
    public void run() {
        Transaction.run(this::ensure);
        writeFiles();
    }

    /** Call it in a transaction, in one replica at a time. Throws {@link VaultException} if the keys are not at hand. */
    public void ensure() {
        Optional<OperatorEntity> known = operatorKeys.find(LockModeType.PESSIMISTIC_WRITE);
        custody.open(known.isPresent());
        known.ifPresentOrElse(this::check, this::create);
        ownAccounts.refresh(Statement.SELF);
        operatorKeys.destroyReplaced();
    }

    /** Brings the nodes' files up to date, if a folder is configured for them. */
    public void writeFiles() {
        config.bootstrap().dir().ifPresent(dir -> BootstrapFiles.write(dir, Transaction.call(operatorKeys::operator)));
    }

    private void check(OperatorEntity operator) {
        if (!vault.contains(OperatorKeys.IDENTITY)) {
            throw new VaultException("the database has the operator " + operator.publicKey
                    + ", but the key store lacks its keys: check penstock.keystore.store and penstock.keystore.dir");
        }
        String held = vault.publicKey(OperatorKeys.IDENTITY);
        if (!held.equals(operator.publicKey)) {
            throw new VaultException(
                    "the key store is that of the operator " + held + ", but the database has " + operator.publicKey);
        }
        if (operatorKeys.adoptNewerKeys()) {
            LOG.warn("the key store has newer signing keys of the operator than the database; they are in use now");
            audit.append(
                    Statement.SELF,
                    "operator.keys_adopted",
                    SystemAccount.OWNER,
                    Map.of("signing_keys", operatorKeys.signingKeys()));
        }
        operatorKeys.checkActiveKey();
    }

    private void create() {
        OperatorEntity operator = new OperatorEntity();
        operator.id = OperatorEntity.ID;
        operator.publicKey = vault.ensure(OperatorKeys.IDENTITY, KeyType.OPERATOR);
        operator.systemAccountPublicKey = vault.ensure(SYSTEM_IDENTITY, KeyType.ACCOUNT);
        operator.createdAt = clock.instant();
        // The columns take no null. They get their values later in this transaction.
        operator.jwt = "";
        operator.systemAccountJwt = "";
        operator.signingKeyVersions = "";
        operator.activeSigningKey = 1;
        entities.persist(operator);
        operatorKeys.initialise(config.bootstrap().operatorName());
        audit.append(
                Statement.SELF,
                "operator.created",
                SystemAccount.OWNER,
                Map.of(
                        "operator", operator.publicKey,
                        "signing_keys", operatorKeys.signingKeys(),
                        "system_account", operator.systemAccountPublicKey));
        LOG.infof("made operator %s with system account %s", operator.publicKey, operator.systemAccountPublicKey);
    }
}
