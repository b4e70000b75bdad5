package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.tenants.operation.OperationState.QUEUED;
import static io.penstock.controlplane.tenants.operation.OperationState.SUCCEEDED;
import static io.penstock.controlplane.tenants.operation.OperationState.WAITING;

import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.MqttStorage;
import io.penstock.controlplane.clients.broker.Parallel;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.command.Change;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.task.ParallelTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.account.AccountRegions;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.controlplane.tenants.operation.Operations.Step;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Shows an account's failover, and starts or continues its operation. {@link AccountFailoverTask} does the rest. */
@ApplicationScoped
class AccountFailovers {
    private static final Duration MAX_MQTT_WAIT = Duration.ofSeconds(1);

    private final AccountAccess access;
    private final AccountRegions regions;
    private final StreamAccess streams;
    private final AccountPlanner planner;
    private final AccountFailoverTask task;
    private final ParallelTasks tasks;
    private final Operations operations;
    private final Commands commands;
    private final JetStream jetStream;
    private final Sql sql;

    AccountFailovers(
            AccountAccess access,
            AccountRegions regions,
            StreamAccess streams,
            AccountPlanner planner,
            AccountFailoverTask task,
            ParallelTasks tasks,
            Operations operations,
            Commands commands,
            JetStream jetStream,
            Sql sql) {
        this.access = access;
        this.regions = regions;
        this.streams = streams;
        this.planner = planner;
        this.task = task;
        this.tasks = tasks;
        this.operations = operations;
        this.commands = commands;
        this.jetStream = jetStream;
        this.sql = sql;
    }

    private record Latest(Operations.View operation, AccountJob job) {}

    AccountFailover status(String account) {
        record Stored(String org, List<String> open, Optional<String> standbyRegion, Optional<Latest> latest) {}
        Stored stored = access.require(
                account,
                (scope, row) -> new Stored(
                        scope.orgId(), Regions.names(regions.open(row)), regions.standby(row), latest(scope, account)));
        AccountStreams now = new AccountStreams(stored.open(), streams.inventory(stored.org(), account));
        return new AccountFailover(
                now.homeRegion(),
                stored.standbyRegion().orElse(null),
                now.missingRegions(),
                now.lines().stream()
                        .map(line -> AccountFailover.FailoverStream.of(now, line))
                        .toList(),
                AccountFailover.FailoverSideStream.allOf(now),
                Long.toString(now.sideStreams().stream()
                        .mapToLong(StreamInfo::messages)
                        .sum()),
                mqtt(account, now),
                stored.latest().map(Latest::operation).orElse(null),
                stored.latest()
                        .map(Latest::job)
                        .map(job ->
                                new AccountFailover.FailoverRequest(job.region(), job.mustPlan(), job.republishesAll()))
                        .orElse(null));
    }

    private Optional<Latest> latest(Scope scope, String account) {
        return operations
                .latest(scope, account, AccountJob.target(account))
                .map(operation -> new Latest(operation, AccountJob.decode(operations.request(scope, operation.id()))));
    }

    /** Lists leave the MQTT streams out, and asking for one in a lost region would only wait. */
    private AccountFailover.Mqtt mqtt(String account, AccountStreams now) {
        if (!now.missingRegions().isEmpty()) {
            return AccountFailover.Mqtt.UNKNOWN;
        }
        List<Optional<Boolean>> exist = Parallel.asFarAsPossible(
                List.of(MqttStreams.QUEUE, MqttStreams.RETAINED),
                name -> new MqttStorage(jetStream, account).info(name).isPresent(),
                MAX_MQTT_WAIT);
        if (exist.contains(Optional.of(true))) {
            return AccountFailover.Mqtt.STAYS_BEHIND;
        }
        return exist.contains(Optional.<Boolean>empty()) ? AccountFailover.Mqtt.UNKNOWN : AccountFailover.Mqtt.NONE;
    }

    /** Throws the refusal that {@link #begin} would get, and changes nothing. */
    FailoverPlan check(String account, AccountJob asked) {
        access.require(account, (scope, _) -> running(scope, account, asked));
        AccountPlanner.Planned plan = planner.plan(account, asked, true);
        boolean switches = asked.action() == AccountJob.Action.SWITCH;
        return FailoverPlan.of(
                plan.job().region(), plan.parts(), switches ? mqtt(account, plan.streams()) : null, null);
    }

    Change<FailoverPlan> begin(String account, AccountJob asked) {
        access.require(account, (scope, _) -> running(scope, account, asked));
        AccountPlanner.Planned plan = planner.plan(account, asked, false);
        AccountJob job = plan.job();
        return commands.inTransaction(account, scope -> {
                    operations.lock(scope, account);
                    if (job.action() == AccountJob.Action.MIRROR) {
                        setStandbyRegion(account, job.region());
                    }
                    Operations.View operation = start(scope, account, plan);
                    Map<String, Object> details = new HashMap<>(Map.of(
                            "operation", operation.id(), "planned", job.mustPlan(), "republish", job.republishesAll()));
                    Optional.ofNullable(job.region()).ifPresent(region -> details.put("region", region));
                    return Outcome.of(FailoverPlan.of(job.region(), plan.parts(), null, operation))
                            .audited(job.action().kind() + "_started", operation.target(), details);
                })
                .afterCommit(_ -> tasks.wake());
    }

    /** The operation that this call continues or replaces. 409 if it can do neither. */
    private Optional<Latest> running(Scope scope, String account, AccountJob job) {
        Optional<Latest> running =
                latest(scope, account).filter(one -> one.operation().state() == WAITING);
        running.filter(one -> one.job().action() != job.action()
                        && !job.replaces(one.job().action()))
                .ifPresent(one -> {
                    throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "Operation " + one.operation().id() + " ("
                                    + one.operation().kind() + ") is still working on the account.");
                });
        return running;
    }

    private Operations.View start(Scope scope, String account, AccountPlanner.Planned plan) {
        AccountJob job = plan.job();
        Optional<Latest> running = running(scope, account, job);
        Optional<Latest> continued = running.filter(one -> one.job().action() == job.action());
        String replaced = "It was replaced by a " + job.action().name().toLowerCase(Locale.ROOT) + " of the account.";
        if (running.isPresent() && continued.isEmpty()) {
            operations.end(scope, running.get().operation().id(), replaced);
        }
        if (job.action() == AccountJob.Action.SWITCH && !job.mustPlan()) {
            // They would take their streams back as soon as the lost region answers again.
            operations.since(scope, account, job.calledAt()).stream()
                    .filter(one -> one.kind().equals(FailbackTask.KIND) && one.state() == WAITING)
                    .forEach(one -> operations.end(scope, one.id(), replaced));
        }

        Map<String, Step> steps = new TreeMap<>();
        continued.stream()
                .flatMap(one -> one.operation().steps().stream())
                .filter(step -> step.state() == SUCCEEDED)
                .forEach(step -> steps.put(step.name(), step));
        plan.parts().stream()
                .filter(FailoverPlan.Part::moves)
                .map(part -> part.line().name())
                .forEach(name -> steps.put(name, new Step(name, QUEUED, null)));
        String id = continued
                .map(Latest::operation)
                .orElseGet(() ->
                        operations.queue(scope, account, job.action().kind(), AccountJob.target(account), List.of()))
                .id();
        Operations.View operation = operations.replace(scope, id, job.encode(), List.copyOf(steps.values()));
        if (plan.parts().stream().noneMatch(FailoverPlan.Part::moves)) {
            return task.end(scope, operation);
        }
        if (continued.isEmpty()) {
            task.start(scope, account, id);
        }
        return operation;
    }

    /** Ends a running mirror too. The standbys stay. */
    Change<Void> stopMirroring(String account) {
        return commands.inTransaction(account, scope -> {
            access.check(scope, account);
            operations.lock(scope, account);
            setStandbyRegion(account, "");
            latest(scope, account)
                    .filter(one -> one.job().action() == AccountJob.Action.MIRROR
                            && one.operation().state() == WAITING)
                    .ifPresent(one -> operations.end(scope, one.operation().id(), "Mirroring was turned off."));
            return Outcome.<Void>of(null).audited("account.mirroring_stopped", AccountJob.target(account), Map.of());
        });
    }

    private void setStandbyRegion(String account, String region) {
        sql.update("update account set standby_region = nullif(?2, '') where id = ?1", account, region);
    }
}
