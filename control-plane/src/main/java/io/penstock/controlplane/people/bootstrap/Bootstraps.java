package io.penstock.controlplane.people.bootstrap;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Background;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.tenants.org.OrganizationStarter;
import io.penstock.controlplane.tenants.org.Organizations;
import io.penstock.controlplane.tenants.plan.Owners;
import io.penstock.support.job.Backoff;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.LockModeType;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

/**
 * The saga of the first sign-in: organisation, project, account, signing-key group, broker. Its progress is stored after each step;
 * whoever finds it unfinished and due goes on where it stopped, on any node and after any crash.
 */
@ApplicationScoped
public class Bootstraps implements OrganizationStarter {
    private static final Logger LOG = Logger.getLogger(Bootstraps.class);
    private static final Backoff RETRY = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(64));
    /** A saga whose runner died is taken up after this time. */
    private static final Duration LEASE = Duration.ofSeconds(60);

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final int BATCH = 10;
    /** Hibernate's value for "leave out what others hold". */
    private static final int SKIP_LOCKED = -2;

    private static final TypeReference<List<BootstrapView.Step>> STEPS = new TypeReference<>() {};

    private final Tenancy tenancy;
    private final BootstrapRepository sagas;
    private final BootstrapSteps steps;
    private final Organizations organizations;
    private final OrganizationNames names;
    private final Sql sql;
    private final ObjectMapper json;
    private final Ids ids;
    private final Clock clock;
    private final Background background;
    private final Owners owners;
    private final int maxOrganizations;

    Bootstraps(
            Tenancy tenancy,
            BootstrapRepository sagas,
            BootstrapSteps steps,
            Organizations organizations,
            OrganizationNames names,
            Sql sql,
            ObjectMapper json,
            Ids ids,
            Clock clock,
            Background background,
            Owners owners,
            @ConfigProperty(name = "penstock.organizations-per-person", defaultValue = "5") int maxOrganizations) {
        this.tenancy = tenancy;
        this.sagas = sagas;
        this.steps = steps;
        this.organizations = organizations;
        this.names = names;
        this.sql = sql;
        this.json = json;
        this.ids = ids;
        this.clock = clock;
        this.background = background;
        this.owners = owners;
        this.maxOrganizations = maxOrganizations;
    }

    /** Starts the saga unless the person has one or belongs to an organisation already. */
    public void start(Principal who) {
        if (find(who) != null || !organizations.memberships(who).isEmpty()) {
            return;
        }
        String name = tenancy.anonymous(() -> names.chosenBy(who.sub()).orElse(null));
        BootstrapEntity plan = new BootstrapEntity();
        plan.userId = who.userId();
        prepare(plan, name == null || name.isBlank() ? who.email().replaceAll("@.*", "") : name);
        try {
            boolean admitted = tenancy.asUser(who, () -> {
                if (owners.admit(who, plan.orgId).isPresent()) {
                    return false;
                }
                sagas.persistAndFlush(plan);
                return true;
            });
            if (!admitted) {
                // The person signs in without an organisation; asking for one gives the reason.
                return;
            }
        } catch (ProblemException twice) {
            if (twice.code() == ErrorCode.ALREADY_EXISTS) {
                return;
            }
            throw twice;
        }
        background.run("set-up", () -> advance(plan, who));
    }

    @Override
    public String startAnother(Principal who, String name) {
        BootstrapEntity plan = tenancy.asUser(who, () -> {
            BootstrapEntity row = sagas.findById(who.userId(), LockModeType.PESSIMISTIC_WRITE);
            if (row == null) {
                row = new BootstrapEntity();
                row.userId = who.userId();
            } else {
                requireRoom(row);
            }
            prepare(row, name);
            Optional<ProblemException> refusal = owners.admit(who, row.orgId);
            if (refusal.isPresent()) {
                throw refusal.get();
            }
            sagas.persistAndFlush(row);
            return row;
        });
        try {
            steps.run(BootstrapStep.ORGANIZATION, plan, who);
        } finally {
            background.run("set-up", () -> advance(plan, who));
        }
        return plan.orgId;
    }

    private void requireRoom(BootstrapEntity last) {
        if (!"ready".equals(last.state)) {
            throw ProblemException.of(ErrorCode.OPERATION_IN_PROGRESS, "Your last organisation is still being set up.")
                    .header("Retry-After", "1");
        }
        if (last.organizations >= maxOrganizations) {
            throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "A person starts at most " + maxOrganizations
                                    + " organisations. Use a project in one that you have.")
                    .param("max_organizations", maxOrganizations);
        }
    }

    private void prepare(BootstrapEntity plan, String name) {
        plan.orgId = ids.next("org");
        plan.projectId = ids.next("proj");
        plan.accountId = ids.next("acct");
        plan.groupId = ids.next("skg");
        plan.orgName = name;
        plan.state = "running";
        plan.steps = write(Arrays.stream(BootstrapStep.values())
                .map(step -> new BootstrapView.Step(step.code(), "pending", null))
                .toList());
        plan.dueAt = clock.instant().plus(LEASE);
        plan.attempts = 0;
        plan.organizations++;
    }

    public BootstrapView view(Principal who) {
        start(who);
        BootstrapEntity saga = find(who);
        if (saga == null || hasLeft(who, saga)) {
            return new BootstrapView("ready", List.of(), null, null, null, null);
        }
        List<BootstrapView.Step> list = read(saga.steps);
        return new BootstrapView(
                saga.state,
                list,
                done(list, BootstrapStep.ORGANIZATION) ? saga.orgId : null,
                done(list, BootstrapStep.PROJECT) ? saga.projectId : null,
                done(list, BootstrapStep.ACCOUNT) ? saga.accountId : null,
                done(list, BootstrapStep.SIGNING_KEY_GROUP) ? saga.groupId : null);
    }

    @Scheduled(every = "${penstock.bootstrap.every:1s}", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void resume() {
        for (BootstrapEntity saga : tenancy.worker(this::take)) {
            Principal who = tenancy.asSubject(
                    "",
                    saga.userId,
                    () -> sql.one(
                            "select sub, email, name from app_user where id = ?1",
                            row -> new Principal(saga.userId, row.getString(1), row.getString(2), row.getString(3)),
                            saga.userId));
            advance(saga, who);
        }
    }

    private List<BootstrapEntity> take() {
        Instant now = clock.instant();
        List<BootstrapEntity> due = sagas.find("state <> 'ready' and dueAt <= ?1 order by dueAt", now)
                .withLock(LockModeType.PESSIMISTIC_WRITE)
                .withHint("jakarta.persistence.lock.timeout", SKIP_LOCKED)
                .page(0, BATCH)
                .list();
        due.forEach(saga -> saga.dueAt = now.plus(LEASE));
        return due;
    }

    /** Runs the steps that are left. Only the holder of the lease comes here. */
    private void advance(BootstrapEntity saga, Principal who) {
        List<BootstrapView.Step> list = new ArrayList<>(read(saga.steps));
        for (BootstrapStep step : BootstrapStep.values()) {
            int at = indexOf(list, step);
            if ("succeeded".equals(list.get(at).state())) {
                continue;
            }
            list.set(at, new BootstrapView.Step(step.code(), "running", null));
            keep(saga, list, "running", LEASE, 0);
            try {
                if (!steps.run(step, saga, who)) {
                    keep(saga, list, "running", POLL, 0);
                    return;
                }
            } catch (RuntimeException failed) {
                LOG.errorf(failed, "set-up of %s failed at step %s", saga.orgId, step.code());
                String code = failed instanceof ProblemException problem
                        ? problem.code().code()
                        : "unavailable";
                list.set(at, new BootstrapView.Step(step.code(), "failed", code));
                keep(saga, list, "failed", RETRY.pause(saga.attempts), 1);
                return;
            }
            list.set(at, new BootstrapView.Step(step.code(), "succeeded", null));
        }
        keep(saga, list, "ready", LEASE, 0);
    }

    private void keep(BootstrapEntity saga, List<BootstrapView.Step> list, String state, Duration due, int failures) {
        tenancy.worker(() -> {
            BootstrapEntity row = sagas.findById(saga.userId, LockModeType.PESSIMISTIC_WRITE);
            if (!row.orgId.equals(saga.orgId)) {
                // Another runner finished this set-up, and the person has started the next.
                return null;
            }
            row.steps = write(list);
            row.state = state;
            row.attempts += failures;
            row.dueAt = clock.instant().plus(due);
            return null;
        });
    }

    private boolean hasLeft(Principal who, BootstrapEntity saga) {
        return "ready".equals(saga.state)
                && organizations.memberships(who).stream()
                        .noneMatch(one -> one.id().equals(saga.orgId));
    }

    private BootstrapEntity find(Principal who) {
        return tenancy.asUser(who, () -> sagas.findById(who.userId()));
    }

    private static int indexOf(List<BootstrapView.Step> list, BootstrapStep step) {
        for (int i = 0; i < list.size(); i++) {
            if (list.get(i).name().equals(step.code())) {
                return i;
            }
        }
        throw new IllegalStateException("the stored steps lack " + step.code());
    }

    private static boolean done(List<BootstrapView.Step> list, BootstrapStep step) {
        return "succeeded".equals(list.get(indexOf(list, step)).state());
    }

    private List<BootstrapView.Step> read(String text) {
        try {
            return json.readValue(text, STEPS);
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("stored steps cannot be read", damaged);
        }
    }

    private String write(List<BootstrapView.Step> list) {
        try {
            return json.writeValueAsString(list);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
