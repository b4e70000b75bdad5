package io.penstock.controlplane.people.desk;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.mail.Mails;
import io.penstock.controlplane.platform.mail.Recipient;
import io.penstock.controlplane.platform.tenancy.Actors;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.provisioning.accountapi.OrganizationDeletion;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.support.mail.MailAttempts.Outcome;
import io.penstock.support.sql.Sql;
import io.penstock.support.web.ApiJson;
import io.quarkus.runtime.Startup;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

/**
 * Deletes organisations after two warnings: Free ones that nobody uses, and those that never paid for their plan. Each step
 * needs fresh evidence, and a warning counts only when the mail server has accepted it for every owner.
 */
@Startup
@ApplicationScoped
public class IdleExpiry {
    private static final Logger LOG = Logger.getLogger(IdleExpiry.class);

    /** The time from each warning to the deletion. */
    private static final List<Duration> NOTICE = List.of(Duration.ofDays(30), Duration.ofDays(7));

    /** A countdown that stood still for longer starts again, since its warnings named a date that has passed. */
    private static final Duration MAX_DELAY = Duration.ofDays(7);

    private static final Duration CHECK_EVERY = Duration.ofHours(12);
    private static final Duration RECHECK_AFTER = Duration.ofDays(7);
    private static final Duration RETRY_AFTER = Duration.ofHours(1);

    private final Tenancy tenancy;
    private final IdleEvidence evidence;
    private final LiveClients clients;
    private final OrganizationDeletion deletion;
    private final Pool pool;
    private final Mails mails;
    private final Audit audit;
    private final Sql sql;
    private final Clock clock;
    private final ExpiryPolicy configured;

    /** {@code reached} are the owners who have the next warning already. Both times are null before the first one. */
    private record Countdown(int warnings, Instant idleSince, Instant nextStepAt, List<String> reached) {
        static final Countdown NONE = new Countdown(0, null, null, List.of());

        Instant expiresAt() {
            return warnings < NOTICE.size() ? nextStepAt.plus(NOTICE.get(warnings)) : nextStepAt;
        }
    }

    private record Warning(Countdown countdown, Cause cause) {}

    private enum Cause {
        IDLE("unused", "Nobody has used your Free organisation for a long time.", "sign in or connect a client"),
        UNPAID(
                "unpaid",
                "Your organisation has never paid for its plan, and its invoices are long overdue.",
                "pay them");

        final String word;
        final String fact;
        final String remedy;

        Cause(String word, String fact, String remedy) {
            this.word = word;
            this.fact = fact;
            this.remedy = remedy;
        }
    }

    private record Owner(String id, String email) {}

    IdleExpiry(
            Tenancy tenancy,
            IdleEvidence evidence,
            LiveClients clients,
            OrganizationDeletion deletion,
            Pool pool,
            Mails mails,
            Audit audit,
            Sql sql,
            Clock clock,
            @ConfigProperty(name = ExpiryPolicy.SETTING) Optional<String> setting) {
        this.tenancy = tenancy;
        this.evidence = evidence;
        this.clients = clients;
        this.deletion = deletion;
        this.pool = pool;
        this.mails = mails;
        this.audit = audit;
        this.sql = sql;
        this.clock = clock;
        this.configured = ExpiryPolicy.of(setting);
    }

    /** In the organisation's transaction. Empty unless its owners have been warned. */
    Optional<Instant> expiresAt(String org) {
        return Optional.of(countdown(org))
                .filter(running -> running.warnings() > 0)
                .map(Countdown::expiresAt);
    }

    @Scheduled(every = "1h", delayed = "15m", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void round() {
        round(configured, clock);
    }

    /** Checks the organisations that are due, for at most ten minutes. */
    public void round(ExpiryPolicy policy, Clock time) {
        Instant end = time.instant().plus(Duration.ofMinutes(10));
        String watched = policy instanceof ExpiryPolicy.UnpaidAndIdle
                ? "directory_task"
                : "entitlement where document::jsonb #>> '{standing,state}' = 'pending_deletion'";
        tenancy.worker(() -> sql.update(
                "insert into idle_watch (org_id) select org_id from " + watched + " on conflict do nothing"));
        while (time.instant().isBefore(end)) {
            Instant now = time.instant();
            Optional<String> due = tenancy.worker(() -> sql.first(
                    "update idle_watch set check_at = ?2 where org_id = (select org_id from idle_watch where check_at <= ?1"
                            + " order by check_at limit 1 for update skip locked) returning org_id",
                    Sql.TEXT,
                    now,
                    now.plus(RETRY_AFTER)));
            if (due.isEmpty()) {
                return;
            }
            try {
                check(due.get(), policy, now);
            } catch (RuntimeException failed) {
                LOG.warnf("the idleness of %s is checked again later: %s", due.get(), failed.toString());
            }
        }
    }

    /** Takes the organisation's next step, if one is due. */
    public void check(String org, ExpiryPolicy policy, Instant now) {
        IdleEvidence.Finding metered = switch (policy) {
            case ExpiryPolicy.Never _ -> new IdleEvidence.Exempt();
            case ExpiryPolicy.Unpaid _ -> evidence.fromBilling(org);
            case ExpiryPolicy.UnpaidAndIdle(Duration idleFor) ->
                switch (evidence.fromBilling(org)) {
                    case IdleEvidence.IdleSince idle
                    when !idle.time().plus(idleFor).isAfter(now) -> clients.confirm(org, idle, now);
                    case IdleEvidence.Finding other -> other;
                };
        };
        tenancy.runAs(org, Actors.SYSTEM, scope -> advance(scope, metered, policy, now))
                .ifPresent(warning -> warn(org, warning, now));
    }

    /** Returns the warning that is due. */
    private Optional<Warning> advance(Scope scope, IdleEvidence.Finding metered, ExpiryPolicy policy, Instant now) {
        pool.lock(scope.orgId());
        return switch (evidence.withOwnRecords(scope.orgId(), metered)) {
            case IdleEvidence.IdleSince(Instant since)
            when policy instanceof ExpiryPolicy.UnpaidAndIdle(Duration idleFor) ->
                step(scope, Cause.IDLE, since, idleFor, now);
            case IdleEvidence.UnpaidSince(Instant since) -> step(scope, Cause.UNPAID, since, Duration.ZERO, now);
            case IdleEvidence.Unknown _ -> Optional.empty();
            case IdleEvidence.Exempt _, IdleEvidence.IdleSince _ -> {
                cancel(scope, countdown(scope.orgId()), now.plus(RECHECK_AFTER));
                yield Optional.empty();
            }
        };
    }

    private Optional<Warning> step(Scope scope, Cause cause, Instant since, Duration grace, Instant now) {
        String org = scope.orgId();
        Countdown countdown = countdown(org);
        boolean outdated = countdown.idleSince() != null
                && (since.isAfter(countdown.idleSince())
                        || (countdown.warnings() > 0
                                && now.isAfter(countdown.nextStepAt().plus(MAX_DELAY))));
        if (outdated || since.plus(grace).isAfter(now)) {
            cancel(scope, countdown, outdated ? now.plus(CHECK_EVERY) : now.plus(RECHECK_AFTER));
        } else if (countdown.warnings() > 0 && now.isBefore(countdown.nextStepAt())) {
            store(org, countdown, now.plus(CHECK_EVERY));
        } else if (countdown.warnings() < NOTICE.size()) {
            return Optional.of(new Warning(
                    new Countdown(countdown.warnings(), since, countdown.nextStepAt(), countdown.reached()), cause));
        } else {
            String detail = cause == Cause.IDLE ? "idle_since" : "unpaid_since";
            audit.success(scope, "organization.expired", "/v1/orgs/" + org, Map.of(detail, ApiJson.format(since)));
            deletion.delete(scope);
            store(org, Countdown.NONE, now.plus(RECHECK_AFTER));
        }
        return Optional.empty();
    }

    private void cancel(Scope scope, Countdown countdown, Instant checkAt) {
        if (countdown.warnings() > 0) {
            audit.success(scope, "organization.expiry_cancelled", "/v1/orgs/" + scope.orgId(), Map.of());
        }
        store(scope.orgId(), Countdown.NONE, checkAt);
    }

    private void warn(String org, Warning warning, Instant now) {
        Countdown countdown = warning.countdown();
        int number = countdown.warnings();
        Instant expiresAt = now.plus(NOTICE.get(number));
        List<Owner> owners = tenancy.runAs(
                org,
                _ -> sql.list(
                        "select u.id, u.email from role_assignment r join app_user u on u.id = r.principal_id"
                                + " where r.org_id = ?1 and r.role = 'owner' and r.project_id is null",
                        row -> new Owner(row.getString(1), row.getString(2)),
                        org));
        List<String> reached = owners.stream()
                .filter(owner ->
                        countdown.reached().contains(owner.id()) || mailed(org, owner, warning.cause(), expiresAt))
                .map(Owner::id)
                .toList();
        tenancy.runAs(org, Actors.SYSTEM, scope -> {
            Countdown next = new Countdown(number, countdown.idleSince(), countdown.nextStepAt(), reached);
            if (!owners.isEmpty() && reached.size() == owners.size()) {
                Instant nextStepAt = number + 1 < NOTICE.size() ? expiresAt.minus(NOTICE.get(number + 1)) : expiresAt;
                next = new Countdown(number + 1, countdown.idleSince(), nextStepAt, List.of());
                audit.success(
                        scope,
                        "organization.expiry_announced",
                        "/v1/orgs/" + org,
                        Map.of("expires_at", ApiJson.format(expiresAt)));
            }
            store(org, next, now.plus(next.warnings() > number ? CHECK_EVERY : Duration.ofDays(2)));
            return null;
        });
    }

    /** The queue of mails does not tell whether one was accepted, so this one is sent directly. */
    private boolean mailed(String org, Owner owner, Cause cause, Instant expiresAt) {
        String subject = "Your " + cause.word + " Penstock organisation will be deleted";
        String text = cause.fact + " It will be deleted with all its streams, buckets"
                + " and snapshots on or after " + LocalDate.ofInstant(expiresAt, ZoneOffset.UTC)
                + " (UTC), and this cannot be undone."
                + " To keep it, " + cause.remedy + " before then.";
        String name = tenancy.runAs(org, _ -> sql.one("select name from organization where id = ?1", Sql.TEXT, org));
        String head = "Organisation: " + name.replaceAll("\\R", " ");
        String link = mails.link("/orgs/" + org);
        return mails.attempt(
                        UUID.randomUUID().toString(),
                        Recipient.confirmed(owner.email()),
                        subject,
                        head + "\n\n" + text + "\n\n" + link,
                        subject,
                        "<p>" + Mails.escaped(head) + "</p><p>" + text + "</p>"
                                + Mails.button(link, "Open the organisation"))
                == Outcome.SENT;
    }

    private Countdown countdown(String org) {
        return sql.first(
                        "select warnings, idle_since, next_step_at, reached from idle_watch where org_id = ?1",
                        row -> new Countdown(row.getInt(1), Sql.instant(row, 2), Sql.instant(row, 3), List.of((String[])
                                row.getArray(4).getArray())),
                        org)
                .orElse(Countdown.NONE);
    }

    private void store(String org, Countdown countdown, Instant checkAt) {
        sql.update(
                "insert into idle_watch (org_id, check_at, warnings, idle_since, next_step_at, reached) values (?1, ?2, ?3, ?4, ?5, ?6)"
                        + " on conflict (org_id) do update set check_at = ?2, warnings = ?3, idle_since = ?4, next_step_at = ?5, reached = ?6",
                org,
                checkAt,
                countdown.warnings(),
                countdown.idleSince(),
                countdown.nextStepAt(),
                countdown.reached());
    }
}
