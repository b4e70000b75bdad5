package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.tenants.operation.OperationState.FAILED;
import static io.penstock.controlplane.tenants.operation.OperationState.RUNNING;
import static io.penstock.controlplane.tenants.operation.OperationState.SUCCEEDED;
import static io.penstock.controlplane.tenants.operation.OperationState.WAITING;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamSetup;
import io.penstock.controlplane.tenants.account.SubjectMapping;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Publishes the messages of a stream's side streams to it, and removes each once it is acknowledged. It deletes a side stream
 * that is empty. A refused message stays, and the operation fails when all others are done.
 */
@ApplicationScoped
public class RepublishTask implements DueHandler {
    /** The kind of the task, whose {@code ref} is the operation's id. */
    public static final String TASK = "republish.run";

    /** The kind of the task for a stream that keeps last values. */
    static final String VALUES_TASK = "republish.values";

    /** The kind of the operation. */
    static final String KIND = "stream.republish_uncopied";

    private static final String STEP = "republish";
    /** A run gives up its turn after this time. */
    private static final Duration SLICE = Duration.ofSeconds(1);

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);
    private static final Duration LONGEST = Duration.ofHours(24);
    /** A source that was created again has later messages under the same sequences. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(1);

    private static final int MAX_REASON_CHARS = 300;
    /** A client has written the subject since it was read, so the message is compared again. */
    private static final Set<Integer> SUBJECT_CHANGED = Set.of(10071, 10164);

    private final JetStream jetStream;
    private final StreamAccess access;
    private final StreamSetup setup;
    private final SideStreams sides;
    private final Operations operations;
    private final DueTasks due;
    private final Tenancy tenancy;
    private final Clock clock;

    RepublishTask(
            JetStream jetStream,
            StreamAccess access,
            StreamSetup setup,
            SideStreams sides,
            Operations operations,
            DueTasks due,
            Tenancy tenancy,
            Clock clock) {
        this.jetStream = jetStream;
        this.access = access;
        this.setup = setup;
        this.sides = sides;
        this.operations = operations;
        this.due = due;
        this.tenancy = tenancy;
        this.clock = clock;
    }

    /** The operation's request: what one run passes to the next. Side streams with names before {@code side} are done. */
    @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
    private static final class Progress {
        private String stream;
        private String side = "";
        private long nextSeq;
        private long refused;
        private String reason = "";
        private SideJobs jobs = new SideJobs();
        private SideObjects.Versions versions = new SideObjects.Versions();

        void begin(String nextSide) {
            side = nextSide;
            nextSeq = 1;
            jobs = new SideJobs();
            versions = new SideObjects.Versions();
        }

        void refuse(long sequence, String why) {
            if (refused++ == 0) {
                reason = "The first is " + sequence + " in " + side + ": "
                        + why.substring(0, Math.min(why.length(), MAX_REASON_CHARS));
            }
        }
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
    Operations.View start(Scope scope, Found live) {
        String account = live.account();
        String stream = live.name();
        Operations.View operation =
                operations.queue(scope, account, KIND, StreamKind.STREAM.path(account, stream), List.of(STEP));
        Progress progress = new Progress();
        progress.stream = stream;
        operations.store(scope, operation.id(), StoredRequests.write(progress));
        due.add(
                scope,
                SideValues.keepsLastValues(live.info()) ? VALUES_TASK : TASK,
                operation.id(),
                account,
                clock.instant());
        return operation;
    }

    @Override
    public void run(DueTasks.Task task) {
        Operations.View operation = tenancy.runAs(task.orgId(), scope -> operations.get(scope, task.ref()));
        if (operation.state() != WAITING) {
            return;
        }
        Progress progress = StoredRequests.read(
                tenancy.runAs(task.orgId(), scope -> operations.request(scope, task.ref())), Progress.class);
        Operations.Step outcome = clock.instant().isAfter(operation.createdAt().plus(LONGEST))
                ? failed("It did not finish within 24 hours.")
                : attempt(task, progress);
        tenancy.runAs(task.orgId(), scope -> {
            if (operations.report(scope, operation.id(), outcome).state() == WAITING) {
                operations.store(scope, operation.id(), StoredRequests.write(progress));
                Duration pause = progress.jobs.isWaiting() ? POLL : Duration.ZERO;
                Instant next = clock.instant().plus(outcome.error() == null ? pause : AFTER_FAILURE);
                due.add(scope, task.kind(), operation.id(), task.accountId(), next);
            }
            return null;
        });
    }

    private Operations.Step attempt(DueTasks.Task task, Progress progress) {
        try {
            Optional<Found> live = access.living(task.orgId(), task.accountId(), progress.stream);
            if (live.isEmpty()) {
                return failed(progress.stream + " was deleted.");
            }
            Instant end = clock.instant().plus(SLICE);
            for (StreamInfo side :
                    sides.of(task.orgId(), task.accountId(), live.get().info())) {
                if (side.name().compareTo(progress.side) >= 0 && !drain(task, side, live.get(), progress, end)) {
                    return new Operations.Step(STEP, RUNNING, null);
                }
            }
            return progress.refused == 0
                    ? new Operations.Step(STEP, SUCCEEDED, null)
                    : failed("Messages that were refused and stay in their side stream: " + progress.refused + ". "
                            + progress.reason);
        } catch (ProblemException unanswered) {
            return new Operations.Step(STEP, WAITING, unanswered.getMessage());
        }
    }

    /** False if the time ran out first, or a redrive must end first. */
    private boolean drain(DueTasks.Task task, StreamInfo side, Found live, Progress progress, Instant end) {
        String account = task.accountId();
        if (!side.name().equals(progress.side)) {
            progress.begin(side.name());
        }
        sides.endCopying(account, side);
        List<SubjectMapping> mappings = sides.mappings(task);
        Consumer<Messaging.Outgoing> store = message -> sides.store(account, message, mappings);
        SideValues values = new SideValues(jetStream, live, side, clock.instant(), store);
        SideObjects objects = new SideObjects(jetStream, live, side.name(), values, progress.versions);
        Consumer<RawMessage> publisher = message -> {
            if (SideForm.isRepeatedFiring(message, side, live.info())) {
                return;
            }
            if (StreamKind.of(live.name()) == StreamKind.OBJECT_BUCKET) {
                objects.publish(message);
            } else if (SideValues.keepsLastValues(live.info()) && !SideForm.isJob(message)) {
                values.publish(message);
            } else if (!SideForm.isMarker(message)) {
                store.accept(SideForm.republished(message, live, SideForm.identityOfOrigin(side)));
            }
        };
        if (progress.jobs.stillWaits(jetStream, live)) {
            return false;
        }
        do {
            Optional<RawMessage> next = jetStream
                    .message(account, side.name(), FailbackPlan.next(progress.nextSeq))
                    .map(RawMessage::of);
            if (next.isPresent()) {
                move(task.orgId(), next.get(), live, publisher, progress);
            } else if (!objects.purgeReplaced()) {
                if (jetStream.stream(account, side.name()).messages() == 0) {
                    setup.remove(task.orgId(), account, side.name());
                }
                return true;
            }
        } while (!progress.jobs.isWaiting() && clock.instant().isBefore(end));
        return false;
    }

    /** Goes on behind the message, unless it waits for a redrive. */
    private void move(String org, RawMessage message, Found live, Consumer<RawMessage> publisher, Progress progress) {
        try {
            Optional<String> consumer = SideForm.consumerOf(message);
            if (consumer.isPresent() && progress.jobs.redrive(jetStream, live, progress.side, consumer.get())) {
                return;
            }
            if (!isInSource(org, message, live)) {
                publisher.accept(message);
            }
            ObjectNode removal = FailbackPlan.at(message.seq()).put("no_erase", true);
            var _ = JetStream.ifThere(
                    () -> jetStream.call(live.account(), "STREAM.MSG.DELETE." + progress.side, removal));
        } catch (ProblemException refused) {
            if (refused.code() == ErrorCode.UNAVAILABLE || refused.code() == ErrorCode.BROKER_TIMEOUT) {
                throw refused;
            }
            if (refused.params().get("err_code") instanceof Integer code && SUBJECT_CHANGED.contains(code)) {
                return;
            }
            progress.refuse(message.seq(), refused.getMessage());
        }
        progress.nextSeq = message.seq() + 1;
    }

    /** The live stream reads such a message by itself, at the latest when the source's own side stream is published. */
    private boolean isInSource(String org, RawMessage message, Found live) {
        Optional<SideForm.Position> position = SideForm.positionInSource(message, live.info());
        Optional<StreamInfo> source =
                position.flatMap(at -> JetStream.ifThere(() -> jetStream.stream(live.account(), at.stream())));
        if (source.isEmpty()) {
            return false;
        }
        ObjectNode query = FailbackPlan.at(position.get().sequence());
        Predicate<StreamInfo> hasIt = stream -> jetStream
                .message(live.account(), stream.name(), query)
                .map(RawMessage::of)
                .filter(original -> Arrays.equals(original.payload(), message.payload())
                        && original.time().isBefore(message.time().plus(MAX_CLOCK_SKEW)))
                .isPresent();
        // A superseded source counts, because failing back keeps what only it has. A side stream keeps the sequences.
        if (!hasIt.test(source.get())) {
            return sides.of(org, live.account(), source.get()).stream().anyMatch(hasIt);
        }
        if (!source.get().isSuperseded()) {
            requireRead(live.info(), position.get());
        }
        return true;
    }

    /** A serving source can remove the message at any time. Throws 503 while the stream catches up, and 422 if it cannot. */
    private static void requireRead(StreamInfo live, SideForm.Position position) {
        for (JsonNode link : live.json().path("sources")) {
            boolean current = !link.has("error")
                    && link.path("active").asLong() >= 0
                    && link.path("lag").asLong() == 0;
            if (link.path("name").asText().equals(position.stream())
                    && link.path("seq").asLong() < position.sequence()
                    && !current) {
                String unread = live.name() + " has not read it from " + position.stream() + " yet";
                throw link.has("error")
                        ? SideForm.refused(
                                unread + ": " + link.at("/error/description").asText() + ".")
                        : ProblemException.of(ErrorCode.UNAVAILABLE, "A message came from a source. " + unread + ".");
            }
        }
    }

    private static Operations.Step failed(String error) {
        return new Operations.Step(STEP, FAILED, error);
    }
}
