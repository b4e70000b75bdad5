package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.tenants.operation.OperationState.WAITING;

import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.region.RegionHealth;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamSetup;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRegions;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Checks a request to mirror, switch or return an account, and works out each stream's part. Changes nothing. */
@ApplicationScoped
class AccountPlanner {
    private static final Failbacks.Estimate NO_COPY = Failbacks.Estimate.of(List.of());

    private final AccountAccess access;
    private final AccountRegions regions;
    private final AccountSurveys surveys;
    private final StreamFanOut fanOut;
    private final StreamSetup setup;
    private final Standbys standbys;
    private final Failbacks failbacks;
    private final JetStream jetStream;
    private final Clock clock;

    AccountPlanner(
            AccountAccess access,
            AccountRegions regions,
            AccountSurveys surveys,
            StreamFanOut fanOut,
            StreamSetup setup,
            Standbys standbys,
            Failbacks failbacks,
            JetStream jetStream,
            Clock clock) {
        this.access = access;
        this.regions = regions;
        this.surveys = surveys;
        this.fanOut = fanOut;
        this.setup = setup;
        this.standbys = standbys;
        this.failbacks = failbacks;
        this.jetStream = jetStream;
        this.clock = clock;
    }

    record Planned(AccountJob job, AccountStreams streams, List<FailoverPlan.Part> parts) {}

    /** Throws the refusal of the whole request. That of a single stream is in its part. */
    Planned plan(String account, AccountJob asked, boolean dryRun) {
        record Known(String org, String region) {}
        Known known = access.require(account, (scope, row) -> {
            if (asked.republishesAll()) {
                scope.require(Permission.MESSAGES_READ).require(Permission.MESSAGES_WRITE);
            }
            return new Known(scope.orgId(), region(asked, row));
        });
        AccountJob job = asked.with(known.region(), clock.instant(), Map.of());
        AccountSurveys.Survey survey = surveys.of(known.org(), account, job.calledAt());
        AccountStreams streams = survey.streams();
        requireRegions(job, streams);
        List<FailoverPlan.Part> moves = streams.lines().stream()
                .map(line -> new FailoverPlan.Part(line, next(job, survey, line), NO_COPY, null))
                .toList();
        requireFit(account, job, moves);
        requireSomeStandby(job, moves);

        List<FailoverPlan.Part> parts = fanOut.each(
                known.org(),
                moves,
                part -> new FailoverPlan.Part(
                        part.line(), part.move(), estimate(known.org(), part.move(), dryRun), null),
                AccountPlanner::refused);
        List<CopyRoom.Need> needs = FailoverPlan.needs(parts);
        if (!needs.isEmpty()) {
            standbys.requireRoom(account, needs);
        }
        Map<String, List<String>> order =
                dryRun || job.action() == AccountJob.Action.MIRROR ? Map.of() : order(known.org(), streams, parts);
        return new Planned(job.with(job.region(), job.calledAt(), order), streams, parts);
    }

    private String region(AccountJob asked, AccountEntity row) {
        List<String> open = Regions.names(regions.open(row));
        if (asked.action() == AccountJob.Action.RETURN) {
            return null;
        }
        String region = Optional.ofNullable(asked.region())
                .map(name -> name.strip().toLowerCase(Locale.ROOT))
                .or(() -> regions.standby(row))
                .orElseThrow(
                        () -> invalidRegion("a region is needed, because mirroring is turned off for the account"));
        if (!open.contains(region)) {
            throw invalidRegion(
                    "the account is open in " + String.join(", ", open) + " only; add a region to its regions first");
        }
        if (asked.action() == AccountJob.Action.MIRROR && region.equals(open.getFirst())) {
            throw invalidRegion(region + " is the account's home; choose another region");
        }
        return region;
    }

    private static ProblemException invalidRegion(String reason) {
        return ProblemException.invalid("region", "region", reason);
    }

    private static void requireRegions(AccountJob job, AccountStreams streams) {
        List<String> needed = streams.missingRegions().stream()
                .filter(region -> job.action() != AccountJob.Action.SWITCH || region.equals(job.region()))
                .toList();
        if (needed.isEmpty()) {
            return;
        }
        Optional<String> refuge = streams.lines().stream()
                .filter(line ->
                        job.action() == AccountJob.Action.SWITCH && line.live().isEmpty())
                .flatMap(line -> line.standbyIn(region -> !needed.contains(region)).stream())
                .map(StreamLine::regionOf)
                .findFirst();
        throw RegionHealth.away(
                needed,
                refuge.map(region -> "To go on in " + region + ", switch with " + region + " as the region.")
                        .orElse("Try again when it is back."));
    }

    private static Move next(AccountJob job, AccountSurveys.Survey survey, StreamLine line) {
        return survey.latestOperation(line)
                .filter(operation -> job.action() != AccountJob.Action.SWITCH && operation.state() == WAITING)
                .<Move>map(operation -> new Move.Wait("Operation " + operation.id() + " is working on it."))
                .orElseGet(() -> Moves.next(job, survey.streams(), line));
    }

    private void requireFit(String account, AccountJob job, List<FailoverPlan.Part> parts) {
        for (FailoverPlan.Part part : parts) {
            if (job.mustPlan()
                    && part.move() instanceof Move.Promote promote
                    && promote.origin().state() == Origin.State.UNREACHABLE) {
                throw ProblemException.of(
                        ErrorCode.STATE_CONFLICT,
                        promote.origin().name() + " cannot be reached, so the switch cannot be planned."
                                + " Without planned, the standbys go on from their last copies.");
            }
        }
        if (parts.stream()
                .anyMatch(part -> job.action() == AccountJob.Action.MIRROR
                        && (part.move() instanceof Move.Mirror || part.move() instanceof Move.RestoreStandby)
                        && StreamKind.of(part.line().name()) == StreamKind.KV_BUCKET)) {
            access.require(account, Permission.KV_WRITE);
        }
    }

    /** Without this check, a switch that leaves every stream behind would report success. */
    private static void requireSomeStandby(AccountJob job, List<FailoverPlan.Part> parts) {
        if (job.action() == AccountJob.Action.SWITCH
                && !parts.isEmpty()
                && parts.stream().allMatch(part -> part.move() instanceof Move.None none && none.reason() != null)) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "No stream has a standby in " + job.region() + ", so nothing can switch there.");
        }
    }

    private Failbacks.Estimate estimate(String org, Move move, boolean dryRun) {
        if (move instanceof Move.Mirror mirror) {
            Found live = mirror.live();
            if (dryRun) {
                var _ = setup.createUnchecked(org, live.account(), mirror.config(), true);
            }
            long consumers = standbys.consumers(live.account(), live.info());
            return Failbacks.Estimate.of(CopyRoom.toMirror(live.info(), mirror.config(), consumers));
        }
        if (move instanceof Move.RestoreStandby(Found live, Found old)) {
            return failbacks.estimate(new Move.FailBack(StandbyForm.of(old), Optional.of(old), live));
        }
        return move instanceof Move.FailBack failBack ? failbacks.estimate(failBack) : NO_COPY;
    }

    /** A mirror that the broker refuses for lack of room still counts, so that a dry run is refused as the real call is. */
    private static FailoverPlan.Part refused(FailoverPlan.Part part, ProblemException refusal) {
        Failbacks.Estimate estimate =
                part.move() instanceof Move.Mirror mirror && refusal.params().containsKey("limit")
                        ? Failbacks.Estimate.of(CopyRoom.toMirror(mirror.live().info(), mirror.config(), 0))
                        : NO_COPY;
        return new FailoverPlan.Part(part.line(), part.move(), estimate, refusal.getMessage());
    }

    /** A stream that does not answer passes nothing on, so a lost region is asked nothing. */
    private Map<String, List<String>> order(String org, AccountStreams streams, List<FailoverPlan.Part> parts) {
        List<StreamLine> moving = parts.stream()
                .filter(part -> part.moves() && part.line().live().isPresent())
                .map(FailoverPlan.Part::line)
                .toList();
        // Once one request gets no answer, the region may just have failed, and the others would only wait too.
        AtomicBoolean answers = new AtomicBoolean(true);
        List<Map.Entry<String, List<String>>> subjects = fanOut.each(
                org,
                moving,
                line -> Map.entry(line.name(), answers.get() ? deadLetterSubjects(line) : List.<String>of()),
                (line, refused) -> {
                    answers.compareAndSet(true, refused.code() != ErrorCode.BROKER_TIMEOUT);
                    return Map.entry(line.name(), List.<String>of());
                });
        return HandOverOrder.receivers(
                streams, subjects.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    private List<String> deadLetterSubjects(StreamLine line) {
        Found live = line.live().orElseThrow();
        return live.info().consumerCount() == 0
                ? List.of()
                : jetStream.consumers(live.account(), live.name()).stream()
                        .flatMap(consumer -> consumer.deadLetterSubject().stream())
                        .distinct()
                        .toList();
    }
}
