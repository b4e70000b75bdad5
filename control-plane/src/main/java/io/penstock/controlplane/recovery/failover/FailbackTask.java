package io.penstock.controlplane.recovery.failover;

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
import io.penstock.controlplane.platform.web.SubjectPatterns;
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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Carries out a {@link FailbackPlan}, one step in each run. Each step first reads the broker, so it can be repeated. */
@ApplicationScoped
class FailbackTask implements DueHandler {
    private static final String KIND = "stream.fail_back";
    private static final Duration POLL = Duration.ofSeconds(1);
    /** Other due tasks wait while one run compares messages. */
    private static final Duration MAX_COMPARING = Duration.ofSeconds(3);

    private static final Duration LONGEST = Duration.ofHours(24);
    /** A mirror with a younger state can catch up within the 2 s of a planned promotion. */
    private static final Duration CAUGHT_UP = Duration.ofMillis(1_500);

    private enum Step {
        KEEP_UNCOPIED,
        REPLACE_WITH_MIRROR,
        PROMOTE;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final JetStream jetStream;
    private final StreamAccess access;
    private final StreamDependents dependents;
    private final Event<StreamOpened> opened;
    private final Operations operations;
    private final DueTasks due;
    private final Tenancy tenancy;
    private final Audit audit;
    private final Clock clock;

    FailbackTask(
            JetStream jetStream,
            StreamAccess access,
            StreamDependents dependents,
            Event<StreamOpened> opened,
            Operations operations,
            DueTasks due,
            Tenancy tenancy,
            Audit audit,
            Clock clock) {
        this.jetStream = jetStream;
        this.access = access;
        this.dependents = dependents;
        this.opened = opened;
        this.operations = operations;
        this.due = due;
        this.tenancy = tenancy;
        this.audit = audit;
        this.clock = clock;
    }

    @Override
    public String kind() {
        return KIND;
    }

    /** In the transaction of the request. */
    Operations.View start(Scope scope, String account, FailbackPlan plan) {
        List<String> steps = Stream.of(Step.values()).map(Step::word).toList();
        Operations.View operation =
                operations.queue(scope, account, KIND, StreamKind.STREAM.path(account, plan.stream()), steps);
        due.add(scope, KIND, operation.id() + " " + plan.encode(), account, clock.instant());
        return operation;
    }

    @Override
    public void run(DueTasks.Task task) {
        String[] ref = task.ref().split(" ", 2);
        FailbackPlan plan = FailbackPlan.decode(ref[1]);
        FailbackProgress progress = FailbackProgress.decode(ref[1]);
        Operations.View operation = tenancy.runAs(task.orgId(), scope -> operations.get(scope, ref[0]));
        if (!operation.state().equals("waiting")) {
            return;
        }
        Step step = Step.values()[
                (int) operation.steps().stream()
                        .filter(one -> one.state().equals("succeeded"))
                        .count()];
        Operations.Step outcome = clock.instant().isAfter(operation.createdAt().plus(LONGEST))
                ? new Operations.Step(step.word(), "failed", "It did not finish within 24 hours.")
                : attempt(step, task, plan, progress);
        tenancy.runAs(task.orgId(), scope -> {
            switch (operations.report(scope, operation.id(), outcome).state()) {
                case "succeeded" ->
                    audit.success(
                            scope,
                            "stream.promoted",
                            operation.target(),
                            Map.of("origin", plan.live(), "operation", operation.id()));
                case "failed" ->
                    audit.failure(
                            scope,
                            "stream.promoted",
                            operation.target(),
                            Map.of("error", outcome.error(), "operation", operation.id()));
                default -> {
                    due.remove(KIND, task.ref());
                    due.add(
                            scope,
                            KIND,
                            String.join(" ", operation.id(), plan.encode(), progress.encode()),
                            task.accountId(),
                            clock.instant().plus(outcome.error() == null ? POLL : progress.waitAfterRefusal()));
                }
            }
            return null;
        });
    }

    private Operations.Step attempt(Step step, DueTasks.Task task, FailbackPlan plan, FailbackProgress progress) {
        try {
            boolean done = switch (step) {
                case KEEP_UNCOPIED -> plan.side().isEmpty() || keep(task, plan);
                case REPLACE_WITH_MIRROR -> replace(task, plan, progress);
                case PROMOTE -> promote(task, plan, progress);
            };
            return new Operations.Step(step.word(), done ? "succeeded" : "running", null);
        } catch (ProblemException refused) {
            // What the broker refuses may pass. What this class refuses does not.
            boolean lasting = refused.code() == ErrorCode.STATE_CONFLICT
                    && !refused.params().containsKey("err_code");
            return new Operations.Step(step.word(), lasting ? "failed" : "waiting", refused.getMessage());
        }
    }

    /** Waits until the side stream has everything, and then ends its copying. */
    private boolean keep(DueTasks.Task task, FailbackPlan plan) {
        StreamInfo side = living(task, plan.side());
        requireUnchanged(living(task, plan.stream()), plan);
        ObjectNode missing = FailbackPlan.next(Math.max(plan.keptFrom(), side.lastSeq() + 1));
        if (jetStream.message(task.accountId(), plan.stream(), missing).isPresent()) {
            requireCopying(side, side.json().at("/mirror/error/description").asText());
            return false;
        }
        endCopying(task, side);
        return true;
    }

    private void endCopying(DueTasks.Task task, StreamInfo side) {
        ObjectNode config = side.config().deepCopy();
        config.remove(List.of("mirror", "mirror_direct"));
        config.putArray("subjects").add("$PENSTOCK.uncopied." + side.name());
        jetStream.call(task.accountId(), "STREAM.UPDATE." + side.name(), config);
    }

    /** The side stream of a failed or concurrent attempt would copy the new stream, and take a work queue's jobs. */
    private void endOtherAttempts(DueTasks.Task task, FailbackPlan plan) {
        for (String name : jetStream.streamNames(task.accountId(), null)) {
            if (plan.isSideName(name)
                    && jetStream.stream(task.accountId(), name).isMirror()) {
                StreamInfo side = access.living(task.orgId(), task.accountId(), name)
                        .orElseThrow(() -> ProblemException.of(
                                ErrorCode.UNAVAILABLE,
                                "Restore the deleted side stream " + name + ", or delete it permanently."))
                        .info();
                endCopying(task, side);
            }
        }
    }

    private boolean replace(DueTasks.Task task, FailbackPlan plan, FailbackProgress progress) {
        String account = task.accountId();
        StreamInfo live = living(task, plan.live());
        ObjectNode mirror = plan.mirrorOf(live);
        endOtherAttempts(task, plan);
        if (JetStream.ifThere(() -> jetStream.stream(account, plan.stream())).isPresent()) {
            StreamInfo old = living(task, plan.stream());
            if (old.mirror().path("name").asText().equals(plan.live())) {
                return true;
            }
            requireUnchanged(old, plan);
            if (!plan.side().isEmpty() && !isKept(task, plan, progress)) {
                return false;
            }
            // Comparing takes time, so both streams are read again.
            old = living(task, plan.stream());
            requireUnchanged(old, plan);
            requireReplaced(old, living(task, plan.live()));
            jetStream.delete(account, "STREAM.DELETE." + plan.stream());
        }
        jetStream.in(plan.region()).call(account, "STREAM.CREATE." + plan.stream(), mirror);
        opened.fire(new StreamOpened(account, plan.stream(), false));
        return true;
    }

    private boolean isKept(DueTasks.Task task, FailbackPlan plan, FailbackProgress progress) {
        Instant end = clock.instant().plus(MAX_COMPARING);
        FailbackPlan.Messages messages = (stream, query) -> jetStream.message(task.accountId(), stream, query);
        return progress.compare(
                        plan,
                        living(task, plan.side()),
                        messages,
                        () -> clock.instant().isBefore(end))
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
            endOtherAttempts(task, plan);
            ObjectNode planned = JsonNodeFactory.instance.objectNode().put("planned", true);
            var _ = jetStream.check(account, "PROMOTE." + plan.stream(), planned);
            progress.countPromotion();
            mirror = new StreamInfo(StreamOpened.aroundPromotion(
                    opened,
                    account,
                    plan.stream(),
                    () -> jetStream.call(account, "STREAM.PROMOTE." + plan.stream(), planned)));
        }
        dependents.follow(account, List.of(mirror));
        return true;
    }

    /** The lag cannot tell: it is 0 between two cuts, however long each takes. */
    static boolean isCaughtUp(StreamInfo mirror) {
        return mirror.failoverAge().filter(age -> age.compareTo(CAUGHT_UP) < 0).isPresent();
    }

    /** 409 unless the live stream has taken over the name and all subjects. */
    static void requireReplaced(StreamInfo old, StreamInfo live) {
        if (!old.isSuperseded() || !live.formerNames().contains(old.firstName())) {
            throw conflict(live.name() + " is not a promoted failover mirror of " + old.name() + ".");
        }
        for (StreamInfo stream : List.of(old, live)) {
            if (!stream.namesakes().isEmpty()) {
                throw conflict("Two regions have a stream named " + stream.name() + ". Resolve that conflict first.");
            }
        }
        for (String subject : old.subjects()) {
            if (live.subjects().stream().noneMatch(taken -> SubjectPatterns.isWithin(subject, taken))) {
                throw conflict(old.name() + " has the subject " + subject + ", which " + live.name()
                        + " lacks. Remove it from " + old.name() + " first.");
            }
        }
    }

    static void requireUnchanged(StreamInfo old, FailbackPlan plan) {
        if (!old.created().asText().equals(plan.created())
                || old.lastSeq() != plan.lastSeq()
                || (!plan.protection() && MetadataFlag.DELETION_PROTECTION.isSet(old.config()))) {
            throw conflict(old.name() + " has changed since failing back began. Fail back again.");
        }
    }

    private static void requireCopying(StreamInfo mirror, String error) {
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
