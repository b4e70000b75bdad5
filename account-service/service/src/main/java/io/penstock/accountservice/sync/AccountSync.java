package io.penstock.accountservice.sync;

import io.penstock.accountservice.account.ClaimsBuilder;
import io.penstock.accountservice.account.NewerClaims;
import io.penstock.accountservice.account.OpenRegions;
import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.AccountState;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.DatabaseLife;
import io.penstock.accountservice.store.DeviceRecords;
import io.penstock.accountservice.store.Locks;
import io.penstock.accountservice.store.StoredTokens;
import io.penstock.claims.AccountClaims;
import io.penstock.statement.Statement;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.jboss.logging.Logger;

/**
 * Brings one account's claims to the nodes: sign, push, read back, record.
 *
 * <p>A database lock on the account spans all four, so of two workers, in one process or two, the one with the newer
 * claims is also the later one on the nodes.
 */
@ApplicationScoped
public class AccountSync {
    private static final Logger LOG = Logger.getLogger(AccountSync.class);
    /** A token is sent whole in one message; nodes take 1 MiB. */
    private static final int MAX_TOKEN_LENGTH = 800 * 1024;

    private final Accounts accounts;
    private final ClaimsBuilder builder;
    private final OperatorKeys operator;
    private final SystemConnections system;
    private final OpenRegions regions;
    private final KeyVault vault;
    private final AuditLog audit;
    private final NewerClaims newerClaims;
    private final DeviceRecords devices;
    private final Locks locks;
    private final Clock clock;
    private final DatabaseLife database;

    AccountSync(
            Accounts accounts,
            ClaimsBuilder builder,
            OperatorKeys operator,
            SystemConnections system,
            OpenRegions regions,
            KeyVault vault,
            AuditLog audit,
            NewerClaims newerClaims,
            DeviceRecords devices,
            Locks locks,
            DatabaseLife database,
            Clock clock) {
        this.accounts = accounts;
        this.builder = builder;
        this.operator = operator;
        this.system = system;
        this.regions = regions;
        this.vault = vault;
        this.audit = audit;
        this.newerClaims = newerClaims;
        this.devices = devices;
        this.locks = locks;
        this.database = database;
        this.clock = clock;
    }

    /** What is to be pushed. */
    private record Signed(
            String jwt, long revision, long generation, String deletion, String publicKey, List<String> open) {}

    /** Brings the account's latest claims to all nodes. Throws what stands in the way, after recording it. */
    void run(String accountId) {
        Transaction.run(() -> {
            locks.exclusive("sync|" + accountId);
            try {
                adoptNewerClaims(accountId);
                Signed signed = Transaction.call(() -> sign(accountId));
                if (signed != null) {
                    Delivery delivery = deliver(signed);
                    Transaction.run(() -> record(accountId, signed, delivery));
                    delivery.failure().ifPresent(reason -> {
                        throw new IllegalStateException(reason);
                    });
                }
            } catch (RuntimeException e) {
                Transaction.run(() -> recordFailure(accountId, e.getMessage()));
                throw e;
            }
        });
    }

    /** Whether all nodes of a region hold the account's signed claims. True too for an account that has left them. */
    boolean isOnAllNodes(String accountId, NodeClaims nodes) {
        AccountEntity account = Transaction.call(() -> accounts.findById(accountId));
        if (account == null || account.jwt == null || account.state == AccountState.DELETED) {
            return true;
        }
        if (account.syncedRevision != account.revision) {
            // A push is under way, or is tried again.
            return true;
        }
        boolean equal = true;
        List<String> found = nodes.lookup(account.publicKey);
        for (String jwt : found) {
            if (!Tokens.hash(jwt).equals(account.jwtHash)) {
                equal = false;
                LOG.warnf(
                        "account %s: a node holds %s instead of the claims signed last (%s)",
                        accountId, jwt.isEmpty() ? "no claims" : "claims " + Tokens.hash(jwt), account.jwtHash);
                newerClaims.adopt(accountId, jwt);
            }
        }
        return equal && found.size() >= Math.max(1, nodes.nodes());
    }

    /** The database may have gone back in time since it stored an earlier token, so the nodes are asked first. */
    private void adoptNewerClaims(String accountId) {
        long unbrokenSince = Transaction.call(database::unbrokenSince);
        AccountEntity account = Transaction.call(() -> accounts.findById(accountId));
        if (account == null
                || account.jwt == null
                || account.jwtIat >= unbrokenSince
                || account.state == AccountState.DELETED) {
            return;
        }
        List<SystemConnection> connected = system.connected();
        if (connected.isEmpty()) {
            throw new NoConnectionException();
        }
        connected.stream()
                .flatMap(region -> region.lookup(account.publicKey).stream())
                .distinct()
                .filter(jwt -> !jwt.equals(account.jwt))
                .forEach(jwt -> newerClaims.adopt(accountId, jwt));
    }

    private Signed sign(String accountId) {
        AccountEntity account = accounts.lock(accountId).orElse(null);
        if (account == null || account.state == AccountState.DELETED) {
            return null;
        }
        if (account.jwt == null || account.signedRevision != account.revision) {
            sign(account, builder.build(account));
            account.signedGeneration = account.generation;
            if (account.identitiesRevision != null) {
                account.identitiesRevision = account.signedRevision;
            }
        } else if (!operator.activeKey().equals(account.signedBy)) {
            // The stored claims are signed as they are, since building them again can fail.
            account.revision++;
            sign(account, StoredTokens.account(account.jwt, accountId));
        }
        String deletion = account.state == AccountState.DELETING ? operator.signDeletion(account.publicKey) : null;
        return new Signed(
                account.jwt,
                account.signedRevision,
                account.signedGeneration,
                deletion,
                account.publicKey,
                regions.of(account));
    }

    private void sign(AccountEntity account, AccountClaims claims) {
        long issuedAt = Math.max(clock.instant().getEpochSecond(), account.jwtIat + 1);
        String jwt = operator.signAccount(claims, issuedAt);
        if (jwt.length() > MAX_TOKEN_LENGTH) {
            throw ProblemException.invalid(
                    "the claims of account " + account.accountId + " are too large: " + jwt.length() + " characters of "
                            + MAX_TOKEN_LENGTH + "; revoke all users at once instead of one by one");
        }
        account.jwt = jwt;
        account.jwtHash = Tokens.hash(jwt);
        account.jwtIat = issuedAt;
        account.signedBy = operator.activeKey();
        account.signedRevision = account.revision;
    }

    private Delivery deliver(Signed signed) {
        return signed.deletion() == null
                ? Delivery.update(system.all(), signed.open(), signed.publicKey(), signed.jwt())
                : Delivery.remove(system.all(), signed.jwt(), signed.deletion());
    }

    private void record(String accountId, Signed signed, Delivery delivery) {
        AccountEntity account = accounts.lock(accountId).orElseThrow();
        account.regionsBehind = String.join(",", delivery.behind());
        if (delivery.failure().isPresent()) {
            return;
        }
        account.syncedRevision = Math.max(account.syncedRevision, signed.revision());
        account.observedGeneration = Math.max(account.observedGeneration, signed.generation());
        account.syncedAt = clock.instant();
        account.lastError = null;
        if (signed.deletion() != null && account.state == AccountState.DELETING) {
            vault.destroyOwner(accountId);
            devices.expireAll(accountId, clock.instant().getEpochSecond());
            account.state = AccountState.DELETED;
            account.deletedAt = clock.instant();
            audit.append(Statement.SELF, "account.deleted", accountId, Map.of("public_key", account.publicKey));
        }
    }

    private void recordFailure(String accountId, String message) {
        accounts.lock(accountId).ifPresent(account -> account.lastError = message);
    }
}
