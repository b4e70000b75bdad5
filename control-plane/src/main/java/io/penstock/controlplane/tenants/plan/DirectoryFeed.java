package io.penstock.controlplane.tenants.plan;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    private final Billing billing;
    private final Tenancy tenancy;
    private final Pool pool;
    private final Entitlements entitlements;
    private final Owners owners;
    private final EntityManager database;
    private final Ids ids;
    private final Clock clock;

    DirectoryFeed(
            Billing billing,
            Tenancy tenancy,
            Pool pool,
            Entitlements entitlements,
            Owners owners,
            EntityManager database,
            Ids ids,
            Clock clock) {
        this.billing = billing;
        this.tenancy = tenancy;
        this.pool = pool;
        this.entitlements = entitlements;
        this.owners = owners;
        this.database = database;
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
        boolean changed = tenancy.worker(
                () -> !database.createNativeQuery("select 1 from directory_task where org_id = ?1 and changed")
                        .setParameter(1, orgId)
                        .getResultList()
                        .isEmpty());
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
            List<?> due = tenancy.worker(() -> take(sent));
            if (due.isEmpty()) {
                return;
            }
            try {
                sent.add((String) due.getFirst());
                send(sent.getLast());
            } catch (ProblemException away) {
                LOG.debugf("%s stays queued for billing: %s", due.getFirst(), away.getMessage());
                return;
            }
        }
    }

    /** Takes one task and sets the time of its next attempt, which holds unless the attempt succeeds. */
    private List<?> take(List<String> except) {
        return database.createNativeQuery("update directory_task set attempts = attempts + 1,"
                        + " due_at = now() + interval '1 second' * least(30, power(2, least(attempts + 1, 5)))"
                        + " where org_id = (select org_id from directory_task where due_at <= now() and org_id <> all (?1)"
                        + " order by changed desc, due_at limit 1 for update skip locked) returning org_id")
                .setParameter(1, except.toArray(String[]::new))
                .getResultList();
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
        tenancy.worker(() -> database.createNativeQuery(
                        "update directory_task set changed = false, attempts = 0, due_at = null"
                                + " where org_id = ?1 and generation = ?2")
                .setParameter(1, orgId)
                .setParameter(2, facts.generation())
                .executeUpdate());
    }

    /**
     * Commits before the facts are read, so that changes do not wait for the reading. One that the facts miss raises the generation
     * again and stays queued. The generation follows the clock, so that it still rises after this database was restored from a backup.
     */
    private long nextGeneration(Scope scope) {
        Number generation = (Number) database.createNativeQuery(
                        "update directory_task set generation = greatest(generation + 1, ?2) where org_id = ?1 returning generation")
                .setParameter(1, scope.orgId())
                .setParameter(2, clock.millis())
                .getSingleResult();
        return generation.longValue();
    }

    private Facts facts(Scope scope, long generation) {
        // Accounts are read before projects, so that each account's project is listed.
        PoolUse use = pool.use(scope);
        Object[] organization =
                (Object[]) database.createNativeQuery("select name, created_at, state from organization where id = ?1")
                        .setParameter(1, scope.orgId())
                        .getSingleResult();
        List<?> projects = database.createNativeQuery("select id, name from project where org_id = ?1 order by id")
                .setParameter(1, scope.orgId())
                .getResultList();

        String plan = entitlements.of(scope.orgId()).plan().key();
        return new Facts(
                generation,
                (String) organization[0],
                (Instant) organization[1],
                "closed".equals(organization[2]),
                plan.equals(Entitlement.InitialPlan.UNLIMITED.plan().key()) ? plan : null,
                owners.emails(scope),
                use.total().toWire(),
                projects.stream()
                        .map(row -> (Object[]) row)
                        .map(row -> new Project((String) row[0], (String) row[1]))
                        .toList(),
                use.accounts().stream()
                        .map(one -> new Account(one.id(), one.name(), one.projectId(), one.publicKey(), one.deleted()))
                        .toList());
    }

    /** Queues every organisation again. Those that billing did not name go first. */
    void repeatAll(Set<String> known) {
        List<?> all = tenancy.worker(() -> database.createNativeQuery(
                        "update directory_task set due_at = now() where org_id in"
                                + " (select org_id from directory_task where not changed for update skip locked) returning org_id")
                .getResultList());
        all.stream().map(String.class::cast).filter(id -> !known.contains(id)).forEach(this::queue);
    }

    void queue(String orgId) {
        tenancy.worker(() -> database.createNativeQuery(
                        "update directory_task set changed = true, due_at = now() where org_id = ?1")
                .setParameter(1, orgId)
                .executeUpdate());
    }
}
