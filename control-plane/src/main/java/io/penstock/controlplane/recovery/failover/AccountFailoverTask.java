package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.tenants.operation.OperationState.FAILED;
import static io.penstock.controlplane.tenants.operation.OperationState.QUEUED;
import static io.penstock.controlplane.tenants.operation.OperationState.RUNNING;
import static io.penstock.controlplane.tenants.operation.OperationState.SUCCEEDED;
import static io.penstock.controlplane.tenants.operation.OperationState.WAITING;

import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.recovery.failover.FailoverResource.PromotionRequest;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamSetup;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.controlplane.tenants.operation.Operations.Step;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Carries out an {@link AccountJob}. The operation has one step for each stream. Each run lists the streams once, and makes
 * the next {@link Move} for every step that is due.
 */
@ApplicationScoped
class AccountFailoverTask implements DueHandler {
    private static final String KIND = "account.failover";
    /** How many steps one run of an unplanned switch starts. */
    private static final int MAX_SWITCHING = 64;
    /** How many streams the other actions work on. Each of them polls the broker. */
    private static final int MAX_COPYING = 16;

    private static final int PROMOTION_ABORTED = 19030;
    /** Each attempt pauses the origin. */
    private static final int MAX_PLANNED_ATTEMPTS = 3;

    private static final int MAX_NAMED_FAILURES = 20;
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration SLOW_POLL = Duration.ofSeconds(10);
    /** A waiting stream fails when no step has changed for this long. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Duration LONGEST = Duration.ofHours(24);

    private final AccountSurveys surveys;
    private final StreamFanOut fanOut;
    private final StreamSetup setup;
    private final Promotions promotions;
    private final Failbacks failbacks;
    private final Republications republications;
    private final Operations operations;
    private final DueTasks due;
    private final Tenancy tenancy;
    private final Audit audit;
    private final Clock clock;

    AccountFailoverTask(
            AccountSurveys surveys,
            StreamFanOut fanOut,
            StreamSetup setup,
            Promotions promotions,
            Failbacks failbacks,
            Republications republications,
            Operations operations,
            DueTasks due,
            Tenancy tenancy,
            Audit audit,
            Clock clock) {
        this.surveys = surveys;
        this.fanOut = fanOut;
        this.setup = setup;
        this.promotions = promotions;
        this.failbacks = failbacks;
        this.republications = republications;
        this.operations = operations;
        this.due = due;
        this.tenancy = tenancy;
        this.audit = audit;
        this.clock = clock;
    }

    /** @param unchanged the time since a step last changed */
    private record Run(String org, AccountJob job, AccountSurveys.Survey survey, Duration unchanged) {}

    @Override
    public boolean removesData() {
        return true;
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public boolean runsInParallel() {
        return true;
    }

    /** In the transaction of the request. */
    void start(Scope scope, String account, String operation) {
        due.add(scope, KIND, operation, account, clock.instant());
    }

    @Override
    public void run(DueTasks.Task task) {
        record Stored(Operations.View operation, String request) {}
        Stored stored = tenancy.runAs(
                task.orgId(),
                scope -> new Stored(operations.get(scope, task.ref()), operations.request(scope, task.ref())));
        if (stored.operation().state() != WAITING) {
            return;
        }
        AccountJob job = AccountJob.decode(stored.request());
        Duration age = Duration.between(job.calledAt(), clock.instant());
        Duration unchanged = Duration.between(stored.operation().updatedAt(), clock.instant());
        List<Step> before = stored.operation().steps();
        List<Step> after = advance(task, job, age, unchanged, before);
        tenancy.runAs(task.orgId(), scope -> {
            operations.lock(scope, task.accountId());
            if (operations.get(scope, task.ref()).state() != WAITING) {
                return null;
            }
            // After another call this run's results may be outdated. The next run sees what it has done.
            boolean current = stored.request().equals(operations.request(scope, task.ref()));
            if (current && !after.equals(before)) {
                operations.replace(scope, task.ref(), stored.request(), after);
            }
            if (current && after.stream().allMatch(AccountFailoverTask::hasEnded)) {
                end(scope, operations.get(scope, task.ref()));
            } else {
                boolean goesOn = !current
                        || (!after.equals(before) && !startable(job, after).isEmpty());
                Duration poll = !after.equals(before) || unchanged.compareTo(PATIENCE) < 0 ? POLL : SLOW_POLL;
                due.add(
                        scope,
                        KIND,
                        task.ref(),
                        task.accountId(),
                        clock.instant().plus(goesOn ? Duration.ZERO : poll));
            }
            return null;
        });
    }

    /** Ends an operation whose steps have all ended. In a transaction. */
    Operations.View end(Scope scope, Operations.View operation) {
        List<String> failed = operation.steps().stream()
                .filter(step -> step.state() == FAILED)
                .map(Step::name)
                .toList();
        String action = operation.kind() + "_ended";
        if (failed.isEmpty()) {
            audit.success(scope, action, operation.target(), Map.of("operation", operation.id()));
            return operations.end(scope, operation.id(), null);
        }
        String error = "It failed for " + failed.size() + " of "
                + operation.steps().size() + " streams: "
                + String.join(", ", failed.subList(0, Math.min(failed.size(), MAX_NAMED_FAILURES)))
                + (failed.size() > MAX_NAMED_FAILURES ? " and more" : "")
                + ". Their steps say why. Call the action again to retry them.";
        audit.failure(scope, action, operation.target(), Map.of("operation", operation.id(), "error", error));
        return operations.end(scope, operation.id(), error);
    }

    /** The steps after this run. That of a stream which was deleted meanwhile is dropped. */
    private List<Step> advance(DueTasks.Task task, AccountJob job, Duration age, Duration unchanged, List<Step> steps) {
        if (age.compareTo(LONGEST) > 0) {
            return failed(steps, "It did not finish within 24 hours.");
        }
        Run run;
        try {
            run = new Run(task.orgId(), job, surveys.of(task.orgId(), task.accountId(), job.calledAt()), unchanged);
        } catch (ProblemException unanswered) {
            // A switch must not surprise anybody hours after it was asked for.
            boolean givesUp = job.action() == AccountJob.Action.SWITCH && unchanged.compareTo(PATIENCE) > 0;
            return givesUp ? failed(steps, unanswered.getMessage()) : held(steps, unanswered.getMessage());
        }
        List<Step> left = steps.stream()
                .filter(step -> hasEnded(step)
                        || run.survey().streams().line(step.name()).isPresent())
                .toList();
        List<Step> begun =
                left.stream().filter(step -> !hasEnded(step) && !isQueued(step)).toList();
        // Steps that began without a region would all wait for it, and then go on at once.
        boolean holdsBack = job.action() != AccountJob.Action.SWITCH
                && !begun.isEmpty()
                && !run.survey().streams().missingRegions().isEmpty();
        List<Step> dueNow = holdsBack
                ? begun
                : Stream.concat(begun.stream(), startable(job, left).stream()).toList();
        Map<String, Step> results = fanOut
                .each(run.org(), dueNow, step -> advance(run, step), (step, refused) -> refused(run, step, refused))
                .stream()
                .collect(Collectors.toMap(Step::name, step -> step));
        return left.stream()
                .map(step -> results.getOrDefault(step.name(), step))
                .toList();
    }

    private static List<Step> failed(List<Step> steps, String error) {
        return steps.stream()
                .map(step -> hasEnded(step) ? step : new Step(step.name(), FAILED, error))
                .toList();
    }

    /** Queued steps stay queued, so that they keep their order. A step keeps its reason, because a new one is no progress. */
    private static List<Step> held(List<Step> steps, String error) {
        return steps.stream()
                .map(step -> hasEnded(step) || step.error() != null
                        ? step
                        : new Step(step.name(), isQueued(step) ? QUEUED : WAITING, error))
                .toList();
    }

    /** The queued steps whose turn has come. A receiver that waits for something holds up no sender. */
    private static List<Step> startable(AccountJob job, List<Step> steps) {
        List<Step> queued = steps.stream().filter(AccountFailoverTask::isQueued).toList();
        Set<String> moving = steps.stream()
                .filter(step -> isQueued(step) || step.state() == RUNNING)
                .map(Step::name)
                .collect(Collectors.toSet());
        int running = moving.size() - queued.size();
        List<Step> free = queued.stream()
                .filter(step -> !job.waitsFor(step.name(), moving))
                .toList();
        boolean cycle = free.isEmpty() && running == 0;
        int most = job.action() == AccountJob.Action.SWITCH && !job.mustPlan() ? MAX_SWITCHING : MAX_COPYING;
        return (cycle ? queued : free)
                .stream().limit(Math.max(0, most - running)).toList();
    }

    private Step advance(Run run, Step step) {
        StreamLine line = run.survey().streams().line(step.name()).orElseThrow();
        if (run.job().action() != AccountJob.Action.SWITCH) {
            Optional<Operations.View> own =
                    run.survey().latestOperation(line).filter(operation -> operation.state() != SUCCEEDED);
            if (own.isPresent()) {
                return keepsAside(run.job(), own.get())
                        ? new Step(step.name(), SUCCEEDED, null)
                        : following(step, own.get());
            }
        }
        return switch (Moves.next(run.job(), run.survey().streams(), line)) {
            case Move.None none ->
                // A return succeeds once the stream is live at home, even if its side stream cannot be republished.
                none.reason() == null || (line.live().isPresent() && run.job().action() == AccountJob.Action.RETURN)
                        ? new Step(step.name(), SUCCEEDED, null)
                        : new Step(step.name(), FAILED, none.reason());
            case Move.Wait wait -> waiting(run, step, wait.reason());
            case Move.Mirror mirror -> {
                var _ = setup.createUnchecked(run.org(), mirror.live().account(), mirror.config(), false);
                yield running(step);
            }
            case Move.AwaitCopy(Found standby) ->
                standby.info()
                        .failoverError()
                        .map(error -> waiting(run, step, standby.name() + " is not copying: " + error + "."))
                        .orElse(running(step));
            case Move.Promote promote -> {
                promote(run.org(), promote, run.job().planned());
                yield new Step(step.name(), SUCCEEDED, null);
            }
            case Move.TakeBack(Found live) -> {
                var _ = promotions.promote(live, new PromotionRequest(null, false));
                yield new Step(step.name(), SUCCEEDED, null);
            }
            case Move.FailBack failBack -> {
                failbacks.begin(run.org(), failBack);
                yield running(step);
            }
            case Move.RestoreStandby restore -> {
                failbacks.begin(run.org(), restore);
                yield running(step);
            }
            case Move.Republish(Found live) -> {
                tenancy.runAs(
                        run.org(),
                        scope -> republications.start(scope, live, Republications.planFor(line.sideStreams())));
                yield running(step);
            }
        };
    }

    private void promote(String org, Move.Promote move, Boolean asked) {
        boolean planned = asked == null ? move.origin().state() == Origin.State.REACHABLE : asked;
        Supplier<StreamInfo> promotion =
                () -> promotions.promote(move.standby(), new PromotionRequest(null, asked), move.origin());
        // A standby that reports an error will not catch up in a second attempt.
        int attempts = planned && move.standby().info().failoverError().isEmpty() ? MAX_PLANNED_ATTEMPTS : 1;
        for (int attempt = 1; ; attempt++) {
            try {
                var _ = planned ? fanOut.handOver(org, promotion) : promotion.get();
                return;
            } catch (ProblemException refused) {
                if (attempt == attempts
                        || !Integer.valueOf(PROMOTION_ABORTED)
                                .equals(refused.params().get("err_code"))) {
                    throw refused;
                }
            }
        }
    }

    /** A return that was not asked to publish succeeds although a bucket's side stream stays. The status lists that. */
    private static boolean keepsAside(AccountJob job, Operations.View operation) {
        return !job.republishesAll() && operation.kind().equals(RepublishTask.KIND) && operation.state() == FAILED;
    }

    /** The step of a stream that an operation of its own works on, or has failed for. */
    private static Step following(Step step, Operations.View operation) {
        if (operation.state() == FAILED) {
            return new Step(step.name(), FAILED, operation.error());
        }
        return operation.steps().stream()
                .filter(one -> one.state() == WAITING)
                .findFirst()
                .map(one -> new Step(step.name(), WAITING, one.error()))
                .orElse(running(step));
    }

    private static Step refused(Run run, Step step, ProblemException refused) {
        return switch (refused.code()) {
            // The next run sees a stream that was deleted, or a name that was taken, since the list.
            case ErrorCode.UNAVAILABLE, ErrorCode.BROKER_TIMEOUT, ErrorCode.NOT_FOUND, ErrorCode.ALREADY_EXISTS ->
                waiting(run, step, refused.getMessage());
            // The broker may still be completing the promotion that a failback starts from.
            case ErrorCode.STATE_CONFLICT ->
                run.job().action() != AccountJob.Action.SWITCH
                                && refused.params().containsKey("err_code")
                        ? waiting(run, step, refused.getMessage())
                        : new Step(step.name(), FAILED, refused.getMessage());
            default -> new Step(step.name(), FAILED, refused.getMessage());
        };
    }

    private static Step waiting(Run run, Step step, String reason) {
        boolean givesUp = step.state() == WAITING && run.unchanged().compareTo(PATIENCE) > 0;
        return new Step(step.name(), givesUp ? FAILED : WAITING, reason);
    }

    private static Step running(Step step) {
        return new Step(step.name(), RUNNING, null);
    }

    private static boolean isQueued(Step step) {
        return step.state() == QUEUED;
    }

    private static boolean hasEnded(Step step) {
        return step.state().hasEnded();
    }
}
