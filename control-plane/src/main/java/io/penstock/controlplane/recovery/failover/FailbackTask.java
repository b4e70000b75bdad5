package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.tenants.operation.OperationState.FAILED;
import static io.penstock.controlplane.tenants.operation.OperationState.RUNNING;
import static io.penstock.controlplane.tenants.operation.OperationState.SUCCEEDED;
import static io.penstock.controlplane.tenants.operation.OperationState.WAITING;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamOpened;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Carries out a {@link FailbackPlan}, one step in each run. Each step first reads the broker, so it can be repeated. */
@ApplicationScoped
public class FailbackTask implements DueHandler {
    /** The kind of the task, whose {@code ref} is the operation's id. */
    public static final String TASK = "failback.run";

    /** The kind of the operation. */
    static final String KIND = "stream.fail_back";

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofSeconds(5);
    /** A run that compares messages gives up its turn after this time. */
    private static final Duration MAX_COMPARING = Duration.ofSeconds(3);

    private static final Duration LONGEST = Duration.ofHours(24);
    /** A mirror with a younger state can catch up within the 2 s of a planned promotion. */
    private static final Duration CAUGHT_UP = Duration.ofMillis(1_500);
    /** The advisor warns of a standby with an older state. */
    private static final Duration CURRENT = Duration.ofMinutes(1);

    /** The operation's request. */
    record Job(FailbackPlan plan, FailbackProgress progress) {}

    private enum Step {
        KEEP_UNCOPIED,
        REPLACE_WITH_MIRROR,
        PROMOTE,
        RESTORE_STANDBY;

        static Step of(Operations.Step stored) {
            return valueOf(stored.name().toUpperCase(Locale.ROOT));
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final JetStream jetStream;
    private final StreamAccess access;
    private final UncopiedSearch search;
    private final SideStreams sides;
    private final Standbys standbys;
    private final StreamDependents dependents;
    private final StreamFanOut fanOut;
    private final Event<StreamOpened> opened;
    private final Operations operations;
    private final DueTasks due;
    private final Tenancy tenancy;
    private final Audit audit;
    private final Clock clock;

    FailbackTask(
            JetStream jetStream,
            StreamAccess access,
            UncopiedSearch search,
            SideStreams sides,
            Standbys standbys,
            StreamDependents dependents,
            StreamFanOut fanOut,
            Event<StreamOpened> opened,
            Operations operations,
            DueTasks due,
            Tenancy tenancy,
            Audit audit,
            Clock clock) {
        this.jetStream = jetStream;
        this.access = access;
        this.search = search;
        this.sides = sides;
        this.standbys = standbys;
        this.dependents = dependents;
        this.fanOut = fanOut;
        this.opened = opened;
        this.operations = operations;
        this.due = due;
        this.tenancy = tenancy;
        this.audit = audit;
        this.clock = clock;
    }

    @Override
    public boolean removesData() {
        return true;
    }

    @Override
    public String kind() {
        return TASK;
    }

    @Override
    public boolean runsInParallel() {
        return true;
    }

    /** In the transaction of the request. */
    Operations.View start(Scope scope, String account, FailbackPlan plan) {
        return start(scope, account, plan, EnumSet.allOf(Step.class));
    }

    /** As {@link #start}, but the superseded stream only becomes the standby, and the live one goes on serving. */
    Operations.View startWithoutPromotion(Scope scope, String account, FailbackPlan plan) {
        return start(scope, account, plan, EnumSet.complementOf(EnumSet.of(Step.PROMOTE)));
    }

    private Operations.View start(Scope scope, String account, FailbackPlan plan, EnumSet<Step> steps) {
        List<String> words = steps.stream().map(Step::word).toList();
        Operations.View operation =
                operations.queue(scope, account, KIND, StreamKind.STREAM.path(account, plan.stream()), words);
        operations.store(scope, operation.id(), StoredRequests.write(new Job(plan, new FailbackProgress())));
        due.add(scope, TASK, operation.id(), account, clock.instant());
        return operation;
    }

    @Override
    public void run(DueTasks.Task task) {
        Operations.View operation = operation(task);
        if (operation.state() != WAITING) {
            return;
        }
        Job job = StoredRequests.read(
                tenancy.runAs(task.orgId(), scope -> operations.request(scope, task.ref())), Job.class);
        FailbackPlan plan = job.plan();
        FailbackProgress progress = job.progress();
        Step step = operation.steps().stream()
                .filter(one -> one.state() != SUCCEEDED)
                .map(Step::of)
                .findFirst()
                .orElseThrow();
        boolean promotes = operation.steps().stream().map(Step::of).anyMatch(Step.PROMOTE::equals);
        FailbackPlan roles = step == Step.RESTORE_STANDBY && !promotes ? plan.reversed() : plan;
        String action = promotes && step != Step.RESTORE_STANDBY ? "stream.promoted" : "stream.standby_restored";
        Operations.Step outcome = clock.instant().isAfter(operation.createdAt().plus(LONGEST))
                ? new Operations.Step(step.word(), FAILED, "It did not finish within 24 hours.")
                : attempt(step, task, roles, progress);
        tenancy.runAs(task.orgId(), scope -> {
            record(scope, action, operation, roles, step, outcome);
            if (operations.report(scope, operation.id(), outcome).state() == WAITING) {
                operations.store(scope, operation.id(), StoredRequests.write(job));
                due.add(
                        scope,
                        TASK,
                        operation.id(),
                        task.accountId(),
                        clock.instant().plus(pause(step, outcome, progress)));
            }
            return null;
        });
    }

    private Operations.View operation(DueTasks.Task task) {
        return tenancy.runAs(task.orgId(), scope -> operations.get(scope, task.ref()));
    }

    private static Duration pause(Step step, Operations.Step outcome, FailbackProgress progress) {
        if (outcome.state() == SUCCEEDED) {
            return Duration.ZERO;
        }
        if (outcome.error() == null) {
            return POLL;
        }
        // Each aborted promotion interrupts the publishers. Other attempts disturb nobody.
        return step == Step.PROMOTE && progress.hasTriedPromotion() ? progress.waitAfterRefusal() : RETRY;
    }

    private void record(
            Scope scope,
            String action,
            Operations.View operation,
            FailbackPlan plan,
            Step step,
            Operations.Step outcome) {
        if (outcome.state() == FAILED) {
            audit.failure(
                    scope, action, operation.target(), Map.of("error", outcome.error(), "operation", operation.id()));
        } else if (outcome.state() == SUCCEEDED && step.compareTo(Step.PROMOTE) >= 0) {
            String role = step == Step.PROMOTE ? "origin" : "standby";
            audit.success(scope, action, operation.target(), Map.of(role, plan.live(), "operation", operation.id()));
        }
    }

    private Operations.Step attempt(Step step, DueTasks.Task task, FailbackPlan plan, FailbackProgress progress) {
        try {
            boolean done = switch (step) {
                case KEEP_UNCOPIED -> plan.side().isEmpty() || keep(task, plan, progress);
                case REPLACE_WITH_MIRROR -> replace(task, plan, progress);
                case PROMOTE -> promote(task, plan, progress);
                case RESTORE_STANDBY -> restoreStandby(task, plan);
            };
            return new Operations.Step(step.word(), done ? SUCCEEDED : RUNNING, null);
        } catch (ProblemException refused) {
            // What the broker refuses may pass. What this class refuses does not.
            boolean lasting = refused.code() == ErrorCode.STATE_CONFLICT
                    && !refused.params().containsKey("err_code");
            return new Operations.Step(step.word(), lasting ? FAILED : WAITING, refused.getMessage());
        }
    }

    /** Waits until the side stream has all messages, ends its copying, and adds the redriven jobs. */
    private boolean keep(DueTasks.Task task, FailbackPlan plan, FailbackProgress progress) {
        StreamInfo side = living(task, plan.side());
        requireUnchanged(living(task, plan.stream()), plan);
        ObjectNode missing = FailbackPlan.next(Math.max(plan.keptFrom(), side.lastSeq() + 1));
        if (jetStream.message(task.accountId(), plan.stream(), missing).isPresent()) {
            requireCopying(side, side.json().at("/mirror/error/description").asText());
            return false;
        }
        sides.endCopying(task.accountId(), side);
        return sides.keepJobs(task, plan, progress, slice());
    }

    private BooleanSupplier slice() {
        Instant end = clock.instant().plus(MAX_COMPARING);
        return () -> clock.instant().isBefore(end);
    }

    private boolean replace(DueTasks.Task task, FailbackPlan plan, FailbackProgress progress) {
        String account = task.accountId();
        StreamInfo live = living(task, plan.live());
        sides.endAllCopying(task, plan.stream());
        if (JetStream.ifThere(() -> jetStream.stream(account, plan.stream())).isPresent()) {
            StreamInfo old = living(task, plan.stream());
            if (mirrors(old, live)) {
                return true;
            }
            requireUnchanged(old, plan);
            requireReplaced(old, live);
            Uncopied uncopied = search.find(account, old, live);
            if (!uncopied.erased().isEmpty()) {
                erase(account, old, live, uncopied.erased());
                return false;
            }
            if (uncopied.inPlace() && standbys.demote(account, old.name())) {
                return true;
            }
            if (plan.side().isEmpty() && !uncopied.isNothing()) {
                throw changed(old);
            }
            if (!plan.side().isEmpty() && !isKept(task, plan, progress)) {
                return false;
            }
            standbys.requireRoom(account, plan.home(), old, live, 0);
            // Comparing takes time, so both streams are read again.
            old = living(task, plan.stream());
            live = living(task, plan.live());
            requireUnchanged(old, plan);
            requireReplaced(old, live);
            jetStream.deleteUnchanged(account, old);
        }
        standbys.create(account, plan.home(), live);
        return true;
    }

    /** The superseded stream has the only record of these erasures, and its new copy would have the messages again. */
    private void erase(String account, StreamInfo old, StreamInfo live, List<Long> sequences) {
        if (live.config().path("deny_delete").asBoolean()
                || live.config().path("sealed").asBoolean()) {
            throw conflict("Message " + sequences.getFirst() + " was erased in " + old.name() + ", but " + live.name()
                    + " still has it and refuses deletions. To keep the erased messages, delete " + old.name()
                    + " and return the account.");
        }
        BooleanSupplier hasTime = slice();
        for (int i = 0; i < sequences.size() && (i == 0 || hasTime.getAsBoolean()); i++) {
            ObjectNode erasure = FailbackPlan.at(sequences.get(i));
            var _ = JetStream.ifThere(() -> jetStream.call(account, "STREAM.MSG.DELETE." + live.name(), erasure));
        }
    }

    private boolean isKept(DueTasks.Task task, FailbackPlan plan, FailbackProgress progress) {
        BooleanSupplier hasTime = slice();
        FailbackPlan.Messages messages = (stream, query) -> jetStream.message(task.accountId(), stream, query);
        return progress.compare(plan, living(task, plan.side()), messages, hasTime)
                && sides.keepJobs(task, plan, progress, hasTime)
                && progress.isAbout(living(task, plan.side()));
    }

    private boolean promote(DueTasks.Task task, FailbackPlan plan, FailbackProgress progress) {
        String account = task.accountId();
        StreamInfo mirror = living(task, plan.stream());
        if (mirror.isMirror()) {
            var _ = living(task, plan.live());
            requireCopying(mirror, mirror.failover().path("error").asText());
            if (!isCaughtUp(mirror)) {
                return false;
            }
            sides.endAllCopying(task, plan.stream());
            ObjectNode planned = JsonNodeFactory.instance.objectNode().put("planned", true);
            var _ = jetStream.check(account, "PROMOTE." + plan.stream(), planned);
            mirror = fanOut.handOver(task.orgId(), () -> {
                // An unplanned switch may have ended the failback while it waited for its turn.
                if (operation(task).state() != WAITING) {
                    throw ProblemException.of(ErrorCode.UNAVAILABLE, "The operation has ended.");
                }
                progress.countPromotion();
                return new StreamInfo(StreamOpened.aroundPromotion(
                        opened,
                        account,
                        plan.stream(),
                        () -> jetStream.call(account, "STREAM.PROMOTE." + plan.stream(), planned)));
            });
        }
        dependents.follow(account, List.of(mirror));
        return true;
    }

    /** Makes the stream that served meanwhile the standby again, and waits until its copy is current. */
    private boolean restoreStandby(DueTasks.Task task, FailbackPlan plan) {
        String account = task.accountId();
        StreamInfo home = living(task, plan.stream());
        if (JetStream.ifThere(() -> jetStream.stream(account, plan.live())).isPresent()) {
            StreamInfo away = access.living(task.orgId(), account, plan.live())
                    .orElseThrow(() -> ProblemException.of(
                            ErrorCode.UNAVAILABLE,
                            "Restore the deleted stream " + plan.live() + ", or delete it permanently."))
                    .info();
            if (mirrors(away, home)) {
                requireCopying(away, away.failoverError().orElse(""));
                return isCurrent(away);
            }
            if (away.json().at("/superseded_by").has("pending")) {
                return false;
            }
            requireReplaced(away, home);
            sides.endAllCopying(task, away.name());
            Uncopied uncopied = search.find(account, away, home);
            if (uncopied.inPlace() && standbys.demote(account, away.name())) {
                return false;
            }
            if (!uncopied.isNothing()) {
                throw conflict(home.name() + " serves again, but has no standby: " + away.name()
                        + " may have messages that it lacks. Save them, delete " + away.name() + ", and mirror "
                        + home.name() + " again.");
            }
            standbys.requireRoom(account, plan.away(), away, home, 0);
            requireReplaced(living(task, plan.live()), living(task, plan.stream()));
            jetStream.deleteUnchanged(account, away);
        }
        standbys.create(account, plan.away(), home);
        return false;
    }

    static boolean mirrors(StreamInfo standby, StreamInfo origin) {
        return standby.isStandby() && standby.mirror().path("name").asText().equals(origin.name());
    }

    /** The lag cannot tell: it is 0 between two cuts, however long each takes. */
    static boolean isCaughtUp(StreamInfo mirror) {
        return isYoungerThan(mirror, CAUGHT_UP);
    }

    static boolean isCurrent(StreamInfo standby) {
        return isYoungerThan(standby, CURRENT);
    }

    private static boolean isYoungerThan(StreamInfo mirror, Duration limit) {
        return mirror.failoverAge().filter(age -> age.compareTo(limit) < 0).isPresent();
    }

    /** 409 unless the live stream has taken over the name, and still serves it. */
    static void requireReplaced(StreamInfo old, StreamInfo live) {
        if (!old.isSuperseded() || live.isSuperseded() || !live.formerNames().contains(old.firstName())) {
            throw conflict(live.name() + " is not a promoted failover mirror of " + old.name() + ".");
        }
        for (StreamInfo stream : List.of(old, live)) {
            if (!stream.namesakes().isEmpty()) {
                throw conflict("Two regions have a stream named " + stream.name() + ". Resolve that conflict first.");
            }
        }
    }

    static void requireUnchanged(StreamInfo old, FailbackPlan plan) {
        if (!old.created().asText().equals(plan.created())
                || old.lastSeq() != plan.lastSeq()
                || (!plan.home().hasProtection() && MetadataFlag.DELETION_PROTECTION.isSet(old.config()))) {
            throw changed(old);
        }
    }

    private static ProblemException changed(StreamInfo old) {
        return conflict(old.name() + " has changed since failing back began. Fail back again.");
    }

    private static void requireCopying(StreamInfo mirror, String error) {
        if (mirror.hasStoppedCopying()) {
            throw conflict(StreamLine.adviceFor(mirror));
        }
        if (!error.isEmpty()) {
            throw ProblemException.of(ErrorCode.UNAVAILABLE, mirror.name() + " is not copying: " + error + ".");
        }
    }

    private StreamInfo living(DueTasks.Task task, String stream) {
        return access.living(task.orgId(), task.accountId(), stream)
                .orElseThrow(() -> conflict(stream + " was deleted."))
                .info();
    }

    private static ProblemException conflict(String detail) {
        return ProblemException.of(ErrorCode.STATE_CONFLICT, detail);
    }
}
