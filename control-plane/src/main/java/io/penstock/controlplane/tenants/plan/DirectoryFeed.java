package io.penstock.controlplane.tenants.plan;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.support.job.Backoff;
import io.penstock.support.job.JobTable;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jboss.logging.Logger;

/**
 * Tells billing each organisation's name, owners, projects, accounts and use. Database triggers queue an organisation in the
 * transaction of every change of these facts.
 */
@ApplicationScoped
public class DirectoryFeed {
    private static final Logger LOG = Logger.getLogger(DirectoryFeed.class);
    private static final int BATCH = 200;
    private static final Backoff RETRY = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(30));
    private static final JobTable JOBS = new JobTable("directory_task", "org_id", "due_at", "attempts", RETRY);

    private final Billing billing;
    private final Tenancy tenancy;
    private final Pool pool;
    private final Entitlements entitlements;
    private final Owners owners;
    private final Sql sql;
    private final Ids ids;
    private final Clock clock;

    private record Organization(String name, Instant createdAt, String state) {}

    DirectoryFeed(
            Billing billing,
            Tenancy tenancy,
            Pool pool,
            Entitlements entitlements,
            Owners owners,
            Sql sql,
            Ids ids,
            Clock clock) {
        this.billing = billing;
        this.tenancy = tenancy;
        this.pool = pool;
        this.entitlements = entitlements;
        this.owners = owners;
        this.sql = sql;
        this.ids = ids;
        this.clock = clock;
    }

    record Facts(
            long generation,
            String name,
            Instant createdAt,
            boolean closed,
            String initialPlan,
            List<String> ownerEmails,
            Map<String, Long> used,
            List<Project> projects,
            List<Account> accounts) {}

    record Project(String id, String name) {}

    record Account(String id, String name, String projectId, String publicKey, boolean deleted) {}

    /**
     * Sends the organisation now if a change of it is queued. Call it outside any transaction.
     *
     * @throws ProblemException 503 when billing does not answer
     */
    public void flush(String orgId) {
        if (!billing.configured()) {
            return;
        }
        boolean changed =
                tenancy.worker(() -> sql.exists("select 1 from directory_task where org_id = ?1 and changed", orgId));
        if (changed) {
            send(orgId);
        }
    }

    /** Sends what is due, changes before repeats, and stops when billing does not answer. */
    @Scheduled(every = "${penstock.billing.feed-every:1s}", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    public void round() {
        // An organisation that keeps changing is sent once a round.
        List<String> sent = new ArrayList<>();
        while (sent.size() < BATCH && billing.configured()) {
            Optional<String> due = tenancy.worker(() -> take(sent));
            if (due.isEmpty()) {
                return;
            }
            try {
                sent.add(due.get());
                send(sent.getLast());
            } catch (ProblemException away) {
                LOG.debugf("%s stays queued for billing: %s", due.get(), away.getMessage());
                return;
            }
        }
    }

    /** Takes one task and sets the time of its next attempt, which holds unless the attempt succeeds. */
    private Optional<String> take(List<String> except) {
        return sql.first(
                JOBS.take("now()", "org_id <> all (?)", "changed desc, due_at"),
                row -> row.getString("org_id"),
                except);
    }

    private void send(String orgId) {
        long generation = tenancy.runAs(orgId, this::nextGeneration);
        Facts facts = tenancy.runAs(orgId, scope -> facts(scope, generation));
        Billing.Answer answer = billing.call(Billing.Call.of(
                        new AccountService.Reason("system:directory", "directory.put", ids.next("req")),
                        "PUT",
                        "/orgs/" + orgId)
                .withBody(entitlements.write(facts).getBytes(StandardCharsets.UTF_8)));
        if (!answer.ok()) {
            LOG.warnf("billing answered %d to the directory entry of %s", answer.status(), orgId);
            return;
        }
        tenancy.worker(() -> sql.update(
                "update directory_task set changed = false, attempts = 0, due_at = null"
                        + " where org_id = ?1 and generation = ?2",
                orgId,
                facts.generation()));
    }

    /**
     * Commits before the facts are read, so that changes do not wait for the reading. One that the facts miss raises the generation
     * again and stays queued. The generation follows the clock, so that it still rises after this database was restored from a backup.
     */
    private long nextGeneration(Scope scope) {
        return sql.one(
                "update directory_task set generation = greatest(generation + 1, ?2) where org_id = ?1 returning generation",
                Sql.LONG,
                scope.orgId(),
                clock.millis());
    }

    private Facts facts(Scope scope, long generation) {
        // Accounts are read before projects, so that each account's project is listed.
        PoolUse use = pool.use(scope);
        Organization organization = sql.one(
                "select name, created_at, state from organization where id = ?1",
                row -> new Organization(row.getString(1), Sql.instant(row, 2), row.getString(3)),
                scope.orgId());
        List<Project> projects = sql.list(
                "select id, name from project where org_id = ?1 order by id",
                row -> new Project(row.getString(1), row.getString(2)),
                scope.orgId());

        String plan = entitlements.of(scope.orgId()).plan().key();
        return new Facts(
                generation,
                organization.name(),
                organization.createdAt(),
                "closed".equals(organization.state()),
                plan.equals(Entitlement.InitialPlan.UNLIMITED.plan().key()) ? plan : null,
                owners.emails(scope),
                use.total().toWire(),
                projects,
                use.accounts().stream()
                        .map(one -> new Account(one.id(), one.name(), one.projectId(), one.publicKey(), one.deleted()))
                        .toList());
    }

    /** Queues every organisation again. Those that billing did not name go first. */
    void repeatAll(Set<String> known) {
        List<String> all = tenancy.worker(() -> sql.list(
                "update directory_task set due_at = now() where org_id in"
                        + " (select org_id from directory_task where not changed for update skip locked) returning org_id",
                Sql.TEXT));
        all.stream().filter(id -> !known.contains(id)).forEach(this::queue);
    }

    void queue(String orgId) {
        tenancy.worker(
                () -> sql.update("update directory_task set changed = true, due_at = now() where org_id = ?1", orgId));
    }
}
