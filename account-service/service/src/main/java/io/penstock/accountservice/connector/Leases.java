package io.penstock.accountservice.connector;

import io.penstock.accountservice.account.AccountLocks;
import io.penstock.accountservice.account.ConnectorGroup;
import io.penstock.accountservice.account.GroupService;
import io.penstock.accountservice.account.RevocationService;
import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.issue.IssueLimits;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.RestoreState;
import io.penstock.accountservice.store.SyncState;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.Grant;
import io.penstock.connectorapi.Lease;
import io.penstock.statement.Statement;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Keeps the leases that the control plane registers, and serves their holders. */
@ApplicationScoped
class Leases {
    private static final Duration TEST_LEASE = Duration.ofMinutes(1);

    /** By then every token of an unused lease has expired. */
    private static final Duration KEPT_UNUSED = ConnectorGroup.TOKEN_LIFETIME.multipliedBy(2);

    private static final int MAX_REMOVED_AT_ONCE = 100;

    private final EntityManager database;
    private final Sql sql;
    private final Accounts accounts;
    private final GroupService groups;
    private final RevocationService revocations;
    private final SealedSecrets secrets;
    private final ConnectorUsers users;
    private final IssueLimits limits;
    private final RestoreState restore;
    private final AuditLog audit;
    private final Clock clock;

    Leases(
            EntityManager database,
            Sql sql,
            Accounts accounts,
            GroupService groups,
            RevocationService revocations,
            SealedSecrets secrets,
            ConnectorUsers users,
            IssueLimits limits,
            RestoreState restore,
            AuditLog audit,
            Clock clock) {
        this.database = database;
        this.sql = sql;
        this.accounts = accounts;
        this.groups = groups;
        this.revocations = revocations;
        this.secrets = secrets;
        this.users = users;
        this.limits = limits;
        this.restore = restore;
        this.audit = audit;
        this.clock = clock;
    }

    /** Stores the lease and revokes the previous worker's tokens. Returns whether the account's claims must be pushed. */
    boolean put(Statement statement, String accountId, String connector, Lease lease) {
        if (lease == null || lease.secrets() == null || (lease.worker() != null && lease.definition() == null)) {
            throw ProblemException.invalid("a lease needs secrets, and a definition if it has a worker");
        }
        String id = LeaseEntity.id(connector, lease.test());
        return Transaction.call(() -> {
            AccountEntity account = AccountLocks.alive(accounts, accountId);
            removeUnused();
            LeaseEntity row = Objects.requireNonNullElseGet(database.find(LeaseEntity.class, id), LeaseEntity::new);
            if (row.id != null && !row.accountId.equals(accountId)) {
                throw ProblemException.notFound();
            }
            if (row.id != null && lease.epoch() <= row.epoch) {
                return row.issuedAt == null && account.syncState() != SyncState.SYNCED;
            }
            long revision = account.revision;
            if (row.issuedAt != null && !Objects.equals(row.worker, lease.worker())) {
                revocations.revokeConnectorUser(account, row.userPublicKey, row.issuedAt);
                row.issuedAt = null;
            }
            if (lease.worker() != null && !lease.test()) {
                groups.ensureConnectorGroup(account);
            }
            row.id = id;
            row.accountId = accountId;
            row.worker = lease.worker();
            row.epoch = lease.epoch();
            row.document = ConnectorJson.MAPPER.writeValueAsString(lease);
            row.usedAt = clock.instant();
            database.persist(row);
            audit.append(statement, "connector.lease_changed", accountId, details(row));
            return account.revision != revision;
        });
    }

    Grant grant(Statement statement, String connector, Grant.Request request) {
        if (request == null || request.worker() == null || request.destination() == null) {
            throw ProblemException.invalid("worker and destination must be given");
        }
        String id = LeaseEntity.id(connector, request.test());
        restore.refuseWhileInProgress();
        limits.requireEnabled();
        return Transaction.call(() -> {
            String accountId = sql.first(
                            "select account_id from account_service.connector_lease where id = ?", Sql.TEXT, id)
                    .orElseThrow(Leases::lost);
            AccountEntity account = AccountLocks.active(accounts, accountId);
            LeaseEntity row = database.find(LeaseEntity.class, id);
            if (row == null
                    || row.epoch != request.epoch()
                    || !request.worker().equals(row.worker)
                    || (request.test() && row.usedAt.plus(TEST_LEASE).isBefore(clock.instant()))) {
                throw lost();
            }
            Lease lease = row.lease();
            Grant grant =
                    new Grant(secrets.open(accountId, connector, request.destination(), lease.secrets()), null, null);
            // The audit chain is never pruned, so a worker's renewals get one entry a day.
            if (row.issuedAt == null
                    || TimeUnit.SECONDS.toDays(row.issuedAt) < TimeUnit.MILLISECONDS.toDays(clock.millis())) {
                audit.append(statement, "connector.granted", accountId, details(row));
            }
            if (!request.test()) {
                row.usedAt = clock.instant();
                grant = new Grant(
                        grant.secrets(), users.issue(account, row, lease.definition()), ConnectorUsers.expiry(row));
            }

            return grant;
        });
    }

    private void removeUnused() {
        sql.update("""
                delete from account_service.connector_lease where id in
                  (select id from account_service.connector_lease where used_at < ? limit ? for update skip locked)
                """, clock.instant().minus(KEPT_UNUSED), MAX_REMOVED_AT_ONCE);
    }

    private static Map<String, Object> details(LeaseEntity row) {
        return Map.of("lease", row.id, "worker", Objects.toString(row.worker, ""), "epoch", row.epoch);
    }

    private static ProblemException lost() {
        return ProblemException.of(409, "lease_lost", "the worker does not hold this lease");
    }
}
