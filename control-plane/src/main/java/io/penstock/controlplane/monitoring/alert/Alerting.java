package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.monitoring.advisor.AdvisorStates;
import io.penstock.controlplane.monitoring.advisor.Reviewed;
import io.penstock.controlplane.monitoring.advisor.StoredJson;
import io.penstock.controlplane.monitoring.advisor.Target;
import io.penstock.controlplane.monitoring.history.FoundDeleted;
import io.penstock.controlplane.monitoring.history.Samples;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountViews;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Clock;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Opens, fires and resolves an account's alerts after each check. It runs in the check's transaction and under its lock, so each
 * change happens once, whichever control plane took the sample.
 */
@ApplicationScoped
class Alerting {
    private final RuleRepository rules;
    private final AlertRepository alerts;
    private final ChannelRepository channels;
    private final AccountViews accounts;
    private final Outbox outbox;
    private final AlertLimits limits;
    private final StoredJson json;
    private final Ids ids;
    private final Clock clock;
    private final Samples samples;
    private final AdvisorStates advisor;

    Alerting(
            RuleRepository rules,
            AlertRepository alerts,
            ChannelRepository channels,
            AccountViews accounts,
            Outbox outbox,
            AlertLimits limits,
            StoredJson json,
            Ids ids,
            Clock clock,
            Samples samples,
            AdvisorStates advisor) {
        this.advisor = advisor;
        this.samples = samples;
        this.rules = rules;
        this.alerts = alerts;
        this.channels = channels;
        this.accounts = accounts;
        this.outbox = outbox;
        this.limits = limits;
        this.json = json;
        this.ids = ids;
        this.clock = clock;
    }

    void reviewed(@Observes Reviewed event) {
        AccountEntity account = event.account();
        List<RuleEntity> enabled = rules.list("accountId = ?1 and enabled order by id", account.id);
        if (enabled.isEmpty()) {
            return;
        }
        // An idle account is sampled rarely, which would make its alerts late.
        samples.wakeInTransaction(account.id);
        Condition.Seen seen = Condition.Seen.of(
                event.sample(), event.entries(), accounts.limits(account).connections());
        Map<String, List<AlertEntity>> open =
                alerts.open(account.id).stream().collect(Collectors.groupingBy(alert -> alert.ruleId));
        enabled.forEach(rule -> evaluate(account, rule, open.getOrDefault(rule.id, List.of()), seen));
    }

    /** A deleted account is no longer checked, so its incidents at PagerDuty would stay open. */
    void accountDeleted(@Observes FoundDeleted event) {
        AccountEntity account = event.account();
        if (rules.count("accountId", account.id) > 0) {
            advisor.lock(event.scope(), account.id);
            alerts.open(account.id).forEach(alert -> end(account, alert, AlertEntity.Resolution.DELETED));
        }
    }

    /** Pending alerts start again under the new condition. With {@code ended}, the firing ones are closed. */
    void ruleChanged(AccountEntity account, RuleEntity rule, boolean ended) {
        alerts.open(account.id).stream()
                .filter(alert -> alert.ruleId.equals(rule.id) && (ended || alert.state == AlertEntity.State.PENDING))
                .forEach(alert -> end(account, alert, AlertEntity.Resolution.RULE_CHANGED));
    }

    private void evaluate(AccountEntity account, RuleEntity rule, List<AlertEntity> open, Condition.Seen seen) {
        Condition condition = json.read(rule.condition, Condition.class);
        Instant now = seen.sample().sample().time();
        Set<String> kept = new HashSet<>();
        for (AlertEntity alert : open) {
            Condition.Subject subject = new Condition.Subject(alert.kind, json.read(alert.target, Target.class));
            Condition.State state = condition.state(subject, seen);
            if (state instanceof Condition.State.Ended(AlertEntity.Resolution resolution)) {
                end(account, alert, resolution);
                continue;
            }
            kept.add(subject.key());
            if (state instanceof Condition.State.Holds holds) {
                fireIfDue(account, rule, alert, holds, now.minus(condition.delay()));
            }
        }
        // Two regions may list a stream of the same name, so a subject can come twice.
        for (java.util.Iterator<Condition.Subject> next =
                        condition.candidates(seen).iterator();
                next.hasNext() && kept.size() < limits.openAlertsPerRule(); ) {
            Condition.Subject subject = next.next();
            if (condition.state(subject, seen) instanceof Condition.State.Holds holds && kept.add(subject.key())) {
                fireIfDue(account, rule, pending(rule, holds, now), holds, now.minus(condition.delay()));
            }
        }
    }

    private AlertEntity pending(RuleEntity rule, Condition.State.Holds holds, Instant now) {
        AlertEntity alert = new AlertEntity();
        alert.id = ids.next("alrt");
        alert.orgId = rule.orgId;
        alert.accountId = rule.accountId;
        alert.ruleId = rule.id;
        alert.kind = holds.subject().kind();
        alert.target = json.write(holds.subject().target());
        alert.state = AlertEntity.State.PENDING;
        alert.since = now;
        alert.notified = List.of();
        describe(alert, rule, holds);
        alerts.persist(alert);
        return alert;
    }

    private void fireIfDue(
            AccountEntity account, RuleEntity rule, AlertEntity alert, Condition.State.Holds holds, Instant dueSince) {
        boolean first = alert.state == AlertEntity.State.PENDING;
        if (first) {
            if (alert.since.isAfter(dueSince)) {
                return;
            }
            describe(alert, rule, holds);
            alert.state = AlertEntity.State.FIRING;
            alert.firedAt = clock.instant();
        }
        List<String> untold = rule.channelIds.stream()
                .filter(id -> !alert.notified.contains(id))
                .toList();
        if (!untold.isEmpty()) {
            channels.lock(account.orgId);
            List<String> told = outbox.firing(account, alert, untold, first);
            alert.notified =
                    Stream.concat(alert.notified.stream(), told.stream()).toList();
        }
    }

    private void end(AccountEntity account, AlertEntity alert, AlertEntity.Resolution resolution) {
        if (alert.state == AlertEntity.State.PENDING) {
            alerts.delete(alert);
            return;
        }
        channels.lock(account.orgId);
        alert.state = AlertEntity.State.RESOLVED;
        alert.resolution = resolution;
        alert.resolvedAt = clock.instant();
        outbox.resolved(account, alert);
        alerts.prune(account.orgId, limits.resolvedAlerts());
    }

    private static void describe(AlertEntity alert, RuleEntity rule, Condition.State.Holds holds) {
        alert.ruleName = rule.name;
        alert.title = holds.title();
        alert.detail = holds.detail().replace('\0', ' ');
    }
}
