package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Change;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.recovery.failover.FailoverResource.Failback;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamSetup;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Checks a request to fail back and creates its side stream. {@link FailbackTask} does the rest. */
@ApplicationScoped
class Failbacks {
    private final StreamAccess access;
    private final StreamSetup setup;
    private final UncopiedSearch search;
    private final Standbys standbys;
    private final Operations operations;
    private final FailbackTask task;
    private final Commands commands;
    private final Caller caller;
    private final Tenancy tenancy;
    private final Audit audit;
    private final Clock clock;

    Failbacks(
            StreamAccess access,
            StreamSetup setup,
            UncopiedSearch search,
            Standbys standbys,
            Operations operations,
            FailbackTask task,
            Commands commands,
            Caller caller,
            Tenancy tenancy,
            Audit audit,
            Clock clock) {
        this.tenancy = tenancy;
        this.audit = audit;
        this.access = access;
        this.setup = setup;
        this.search = search;
        this.standbys = standbys;
        this.operations = operations;
        this.task = task;
        this.commands = commands;
        this.caller = caller;
        this.clock = clock;
    }

    private record Prepared(FailbackPlan plan, Uncopied uncopied, boolean inPlace) {
        Failback view(Operations.View operation) {
            return new Failback(
                    plan.live(),
                    plan.side().isEmpty() ? null : plan.side(),
                    uncopied.messages() == 0 ? null : Long.toString(plan.keptFrom()),
                    Long.toString(uncopied.messages()),
                    uncopied.jobs(),
                    inPlace,
                    operation);
        }
    }

    /** Throws the refusal that {@link #begin} would get, and changes nothing. */
    Failback check(Found old) {
        return prepare(old, true).view(null);
    }

    Change<Failback> begin(Found old) {
        Prepared prepared = prepare(old, false);
        FailbackPlan plan = prepared.plan();
        return commands.inTransaction(old.account(), scope -> {
            requireIdle(scope, old.account(), plan.live());
            return Outcome.of(prepared.view(task.start(scope, old.account(), plan)))
                    .audited(
                            "stream.failback_started",
                            StreamKind.STREAM.path(old.account(), old.name()),
                            details(plan));
        });
    }

    private static Map<String, String> details(FailbackPlan plan) {
        return Map.of("live_stream", plan.live(), "side_stream", plan.side());
    }

    /** What a move keeps aside, and the room for its copies. */
    record Estimate(long messages, long jobs, List<CopyRoom.Need> needs, ConsumerDifference consumers) {
        static Estimate of(List<CopyRoom.Need> needs) {
            return new Estimate(0, 0, needs, new ConsumerDifference(0, List.of(), List.of()));
        }
    }

    Estimate estimate(Move.FailBack move) {
        String account = move.live().account();
        StreamInfo live = move.live().info();
        if (move.old().isEmpty()) {
            ObjectNode mirror = move.home().mirrorOf(live);
            return Estimate.of(CopyRoom.toMirror(live, mirror, standbys.consumers(account, live)));
        }
        StreamInfo old = move.old().get().info();
        if (old.isStandby()) {
            return Estimate.of(List.of());
        }
        requireSuccessor(old, live);
        Uncopied uncopied = search.find(account, old, live);
        ConsumerDifference consumers = standbys.consumers(account, old, live);
        List<CopyRoom.Need> needs = new ArrayList<>();
        if (!uncopied.inPlace() || !standbys.canDemote(account, old.name())) {
            needs.addAll(CopyRoom.toFailBack(
                    old, live, move.home().mirrorOf(live), consumers.toCreate(), uncopied.messages()));
        }
        if (!uncopied.isNothing()) {
            needs.add(new CopyRoom.Need(CopyRoom.Limit.STREAMS, old.replicas(), 1));
        }
        return new Estimate(uncopied.messages(), uncopied.jobs(), needs, consumers);
    }

    /** For an account's return. A home that is a standby already, or is gone, has nothing to keep aside. Checks no rights. */
    void begin(String org, Move.FailBack move) {
        Found live = fromLeader(org, move.live());
        Optional<Found> superseded = move.old()
                .map(old -> fromLeader(org, old))
                .filter(old -> !old.info().isStandby());
        superseded.ifPresent(old -> requireSuccessor(old.info(), live.info()));
        FailbackPlan plan = superseded
                .map(old -> prepare(org, old, live, false).plan())
                .orElseGet(() -> planWithoutDeletion(move.home(), live));
        start(org, live.account(), plan, scope -> task.start(scope, live.account(), plan));
    }

    /** For an action on an account. Checks no rights. */
    void begin(String org, Move.RestoreStandby move) {
        Found live = fromLeader(org, move.live());
        Found old = fromLeader(org, move.superseded());
        requireSuccessor(old.info(), live.info());
        FailbackPlan plan = prepare(org, old, live, false).plan();
        start(org, live.account(), plan, scope -> task.startWithoutPromotion(scope, live.account(), plan));
    }

    /** A list may show what a replica without a quorum remembers. */
    private Found fromLeader(String org, Found listed) {
        return access.living(org, listed.account(), listed.name()).orElseThrow(ProblemException::notFound);
    }

    /** No stream has this plan's time of creation, so the task never deletes the home. */
    private static FailbackPlan planWithoutDeletion(StandbyForm home, Found away) {
        return new FailbackPlan(home, "", 0, StandbyForm.of(away), "", 0);
    }

    private void start(String org, String account, FailbackPlan plan, Function<Scope, Operations.View> start) {
        tenancy.runAs(org, scope -> {
            requireIdle(scope, account, plan.live());
            audit.success(scope, "stream.failback_started", start.apply(scope).target(), details(plan));
            return null;
        });
    }

    private static void requireSuccessor(StreamInfo old, StreamInfo live) {
        FailbackTask.requireReplaced(old, live);
        if (!old.successor().equals(live.name())) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    old.name() + " was superseded by " + old.successor() + ". Fail back to that stream first.");
        }
    }

    /** The standby that failing back has left, if {@code mirror} asks for that one. */
    Optional<Found> restoredStandby(Found origin, JsonNode mirror) {
        String name = mirror.path("name").asText();
        if (!origin.info().formerNames().contains(name)) {
            return Optional.empty();
        }
        Optional<String> region = Optional.of(mirror.at("/placement/cluster").asText());
        return access.living(caller.onResource(origin.account(), Scope::orgId), origin.account(), name)
                .filter(found -> FailbackTask.mirrors(found.info(), origin.info())
                        && found.info().region().equals(region));
    }

    private void requireIdle(Scope scope, String account, String stream) {
        operations.requireNone(scope, account, StreamKind.STREAM.path(account, stream));
    }

    private Prepared prepare(Found found, boolean dryRun) {
        String account = found.account();
        StreamInfo old = found.info();
        String org = caller.onResource(account, scope -> {
            requireIdle(scope, account, old.name());
            if (old.isSuperseded()) {
                requireIdle(scope, account, old.successor());
            }
            return scope.orgId();
        });
        if (!old.isSuperseded()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "The stream is not superseded. Name the stream that a failover has replaced.");
        }
        if (old.lacksSuccessor()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    old.successor() + " no longer exists. Promote " + old.name() + " to go on from what it has.");
        }
        Found serving = access.find(account, old.successor());
        FailbackTask.requireReplaced(old, serving.info());
        access.requireOpen(account, old.region().orElseThrow());
        return prepare(org, found, serving, dryRun);
    }

    private Prepared prepare(String org, Found found, Found serving, boolean dryRun) {
        String account = found.account();
        StreamInfo old = found.info();
        StreamInfo live = serving.info();
        StandbyForm home = StandbyForm.of(found);
        Uncopied uncopied = search.find(account, old, live);
        boolean inPlace = uncopied.inPlace() && standbys.canDemote(account, old.name());
        if (!inPlace) {
            standbys.requireRoom(account, home, old, live, uncopied.messages());
        }
        String side = uncopied.isNothing() ? "" : SideForm.name(old.name(), clock.instant());
        if (!inPlace && !dryRun) {
            if (!side.isEmpty()) {
                // A side stream that does not fit refuses the failback before the first change.
                setup.createUnchecked(org, account, SideForm.config(side, old, live, uncopied), true);
            }
            standbys.createUncopiedConsumers(account, old, live);
        }
        if (!side.isEmpty()) {
            setup.createUnchecked(org, account, SideForm.config(side, old, live, uncopied), dryRun);
        }
        FailbackPlan plan = new FailbackPlan(
                home, old.created().asText(), old.lastSeq(), StandbyForm.of(serving), side, uncopied.firstSeq());
        return new Prepared(plan, uncopied, inPlace);
    }
}
