package io.penstock.jetstream.stream;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient.StreamHandler;
import io.penstock.broker.internal.MoveMark;
import io.penstock.broker.routing.RepublishReply;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.Interest;
import io.penstock.jetstream.account.PromotionCheck;
import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.account.Standing;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.consumer.LedConsumers;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.consumer.ProducerSequence;
import io.penstock.jetstream.state.resend.MoveArrival;
import io.penstock.jetstream.stream.PublishCommand.Progress;
import io.penstock.jetstream.stream.PublishCommand.Stage;
import io.penstock.jetstream.stream.resend.NumberedRequests;
import io.penstock.jetstream.stream.schema.SchemaGate;
import io.penstock.jetstream.stream.usage.Ingest;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.NatsHash;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.text.BoundStreams;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Takes what is published to one stream through the ingest bound and each {@link Stage} to the {@link StreamWriter}.
 * Owned by the loop, but for {@link #receive}.
 */
final class PublishPipeline {

    /** How long a group that hands over its leadership waits for one stream's schema checks. */
    private static final long MAX_SETTLE_NANOS = 20_000_000L;

    private final StreamWriter writer;
    private final Ownership ownership;
    private final PromotionCheck check;
    private final Supplier<LedConsumers> consumers;
    private final GroupLoop loop;
    private final StreamQuota quota;
    private final OpenBatches batches;
    private final FastBatches fastBatches;
    private final BatchOrder order = new BatchOrder();
    private final Consumer<PublishCommand> publish = this::publish;

    /** What the group before may have heard as well; null when there is no such group. */
    private ForwardedPublishes arrival;

    /** The subscriptions that make nodes add a {@link MoveMark}; null outside a move. */
    private Interest moveQueue;

    private boolean tookDirectPublish;

    /** Null unless the stream has had schemas. */
    private SchemaGate gate;

    private final String nameHash;

    /** The subjects that a promoted mirror has left to the stream; null while all that arrives may be stored. */
    private List<String> remainingSubjects;

    /** How many publishes wait for the {@link #check}, within the ingest bound. */
    private int awaitingRegion;

    private int purges;
    private boolean closed;

    PublishPipeline(StreamWriter writer, Ownership ownership, PromotionCheck check, Supplier<LedConsumers> consumers) {
        this.check = check;
        this.consumers = consumers;
        this.writer = writer;
        this.ownership = ownership;
        this.loop = writer.group().loop();
        this.quota = new StreamQuota(writer, () -> gate == null ? 0 : gate.waitingBytes());
        this.batches = new OpenBatches(writer, loop);
        this.fastBatches = new FastBatches(writer, loop, order);
        this.nameHash = BoundStreams.hash(writer.machine().config().name());
        if (writer.machine().features().schemas().exists()) {
            schemasChanged();
        }
        // The source of a move may still forward to a leader that did not import the stream.
        MoveArrival logged = writer.machine().arrival();
        if (isRecent(logged) || (logged != null && logged.overtaken())) {
            arrived(false);
        }
    }

    /** Takes a message; on the publisher's event loop. */
    void receive(InboundMessage given) {
        InboundMessage message = given.isHidden()
                ? null
                : RepublishedMessage.unwrap(
                        given, writer.account().name(), writer.machine().config());
        if (message == null
                || (message.admitted() instanceof NumberedRequests.Request request
                        && !request.claim(writer.machine()))) {
            return;
        }
        PublishCommand command = command(message);
        if (writer.ingest().admit(command.cost())) {
            loop.execute(command);
            writer.ingest().slowDown(message);
            return;
        }
        command.traceRefusal(JsError.STREAM_TOO_MANY_REQUESTS.of());
        if (command.isOnlyTraced()) {
            return;
        }
        command.countIfUnheard(JsError.STREAM_TOO_MANY_REQUESTS.of());
        if (command.numbered() != null) {
            // Its sender's window bounds what these tasks hold.
            loop.execute(() -> writer.replies().overloaded(command));
        } else if (message.reply() != null) {
            String reply = message.reply();
            loop.execute(() -> writer.replies().overloaded(reply));
        } else {
            writer.replies().refusedUnheard();
        }
    }

    private PublishCommand command(InboundMessage message) {
        return PublishCommand.of(writer, publish, message, loop.steady());
    }

    /** Runs a command from its stage on. What precedes the loop is checked again after every wait. */
    private void publish(PublishCommand command) {
        command.traceBatchPart();
        command.checkProducer();
        command.checkStream();
        if (ownership.state() == Ownership.State.DEPOSED && !command.isOnlyTraced()) {
            giveUp(command);
            return;
        }
        Progress progress = Progress.PASS;
        while (progress == Progress.PASS) {
            Stage stage = command.stage();
            // Set first, because the quota may run the command again before it answers WAIT.
            command.resumeAt(stage.next());
            progress = switch (stage) {
                case ARRIVAL -> command.isOnlyTraced() ? Progress.PASS : arrive(command);
                case REGION -> check.isPending() ? awaitRegion(command) : Progress.PASS;
                case SCHEMA -> checkSchema(command);
                case PREVIEW -> command.isOnlyTraced() ? preview(command) : Progress.PASS;
                case QUOTA -> isSuperseded(command) ? miss(command) : takeQuota(command);
                case STORE -> isSuperseded(command) ? miss(command) : store(command);
            };
        }
    }

    /** Drops a command of a deposed leader, and tells the publisher if no other leader can have the message. */
    private void giveUp(PublishCommand command) {
        command.drop();
        // Once the next leader listens, it may have received a new message too, unless both share a queue group.
        // The target of a move may also have received one that has waited here.
        boolean waited = command.stage() != Stage.ARRIVAL && (command.early() || !ownership.heardElsewhere());
        boolean onlyHere = waited
                || command.cameOnlyHere()
                || writer.account().loopContext().regional();
        if (onlyHere || !writer.account().hasInterest(command.subject())) {
            writer.replies().notTaken(command);
        }
    }

    private Progress arrive(PublishCommand command) {
        if (!ownership.heardElsewhere()) {
            command.cameEarly();
        }
        if (command.moveMark() != MoveMark.NONE && !usesMoveMarks()) {
            command.dropMoveMark();
        }
        tookDirectPublish = true;
        return arrival == null ? Progress.PASS : arrival.admit(command);
    }

    private Progress checkSchema(PublishCommand command) {
        if (writer.account().isBound(nameHash)
                && !writer.machine().features().schemas().exists()) {
            command.refuse(SchemaGate.AWAITED);
        }
        return gate == null || gate.passes(command) ? Progress.PASS : Progress.WAIT;
    }

    private Progress awaitRegion(PublishCommand command) {
        command.resumeAt(Stage.REGION);
        awaitingRegion++;
        check.await(() -> {
            awaitingRegion--;
            command.run();
        });
        return Progress.WAIT;
    }

    private Progress preview(PublishCommand command) {
        ApiError refused = refusal(command);
        if (refused != null) {
            command.traceRefusal(refused);
        } else {
            command.traceOutcome(writer.machine()
                    .preview(
                            loop.now(),
                            command.subject(),
                            command.record(),
                            command.headersOffset(),
                            command.payloadOffset()));
        }
        command.drop();
        return Progress.DONE;
    }

    /** Whether a promoted mirror has taken the subject. It may have stopped copying while the message waited. */
    private boolean isSuperseded(PublishCommand command) {
        return remainingSubjects != null && !Interest.covers(remainingSubjects, command.subject());
    }

    private static Progress miss(PublishCommand command) {
        command.missed();
        return Progress.DONE;
    }

    private Progress takeQuota(PublishCommand command) {
        if (RepublishReply.matches(command.reply()) && consumers.get().holds().pausesRepublishers()) {
            // A backup's hold has no room for the message. Its sender repeats it.
            command.refuse(JsError.STREAM_TOO_MANY_REQUESTS.of());
        }
        if (command.refusal() != null && !command.inBatch()) {
            // A refused message needs no room. Those of a batch queue for it all the same, to keep their order.
            return Progress.PASS;
        }
        if (writer.machine().config().allowMsgCounter()) {
            command.countLastMessage();
        }
        return quota.passes(command) ? Progress.PASS : Progress.WAIT;
    }

    /** A command that the writer cannot put into the log yet also returns to this stage. */
    private Progress store(PublishCommand command) {
        if (order.holds(command)) {
            return Progress.WAIT;
        }
        if (arrival != null && command.takeWentAhead()) {
            arrival.storing(command);
        }
        if (command.headersLength() > 0 && writer.machine().config().allowMsgSchedules()) {
            ScheduleAdmission.check(command, writer.machine().config(), loop.now());
        }
        if (ownership.moving()) {
            ownership.park(command);
            return Progress.WAIT;
        }
        int mark = command.batchMark;
        command.batchMark = 0;
        command.sender = BatchOrder.NO_SENDER;
        if (command.batch() != null) {
            batches.take(command);
        } else if (command.fast() != null) {
            fastBatches.take(command, mark);
        } else {
            publishAlone(command);
        }
        return Progress.DONE;
    }

    private ApiError refusal(PublishCommand command) {
        return command.refusal() != null ? command.refusal() : PublishLimits.check(writer, command, command.cost());
    }

    void schemasChanged() {
        if (gate == null) {
            gate = new SchemaGate(writer.account(), writer.machine());
        } else {
            gate.reload();
        }
    }

    /** Call once the stream has left this leader. Publishes that wait for a region or a check are forwarded or given up. */
    void close() {
        closed = true;
        check.close();
        if (gate != null) {
            gate.close();
        }
        endArrival();
    }

    SchemaGate gate() {
        return gate;
    }

    /** See {@link StreamLeader#write}. */
    void write(byte[] record, int cost, boolean needsRoom, Waiter waiter) {
        writer.ingest().force(cost);
        new OwnWrite(writer, quota, record, cost, needsRoom, waiter).run();
    }

    /** See {@link StreamLeader#storeOnce}. */
    void storeOnce(ProducerSequence produced, String subject, byte[] headers, byte[] payload, Consumer<ApiError> done) {
        byte[] record = PublishCommand.onceRecord(writer, null, produced, subject, headers, payload, 0);
        write(record, record.length + StreamWriter.STORING_OVERHEAD, true, result -> {
            if (result instanceof PublishResult published) {
                done.accept(published.error);
            } else if (result instanceof ApplyResult.Refused refused && refused != ApplyResult.GONE) {
                done.accept(refused.error());
            }
        });
    }

    long refusedWithoutReply() {
        return writer.replies().refusedWithoutReply();
    }

    private void publishAlone(PublishCommand command) {
        ApiError refused = refusal(command);
        if (refused == null) {
            refused = writer.uploads().admit(command);
        }
        if (refused == null) {
            writer.write(command);
        } else if (command.isRepeat()) {
            // A refusal would tell the producer that a stored message is missing.
            PublishResult repeat = new PublishResult();
            repeat.duplicate = true;
            command.applied(repeat);
        } else {
            command.traceRefusal(refused);
            command.countIfUnheard(refused);
            command.drop();
            writer.replies().refuse(command, refused);
        }
    }

    void fence() {
        writer.fence();
    }

    /** See {@link BatchOrder#resume}. */
    void resume(List<Incoming> parked) {
        order.resume(parked);
    }

    /** See {@link StreamLeader#arrived}. */
    void arrived(boolean imported) {
        if (arrival == null) {
            MoveArrival logged = writer.machine().arrival();
            boolean untracked = tookDirectPublish || !(imported || isRecent(logged));
            arrival = new ForwardedPublishes(
                    loop, writer.account().loopContext().regional(), untracked, this::logArrival, this::endArrival);
            if (logged != null) {
                arrival.resume(logged);
            }
            writer.group().loopContext().defer(this::joinMoveQueue);
        }
        if (imported) {
            arrival.pause();
        }
    }

    private boolean usesMoveMarks() {
        return writer.group().clustered() && !writer.account().loopContext().regional();
    }

    /** Runs after the stream has subscribed, so that every marked publish reaches it. */
    private void joinMoveQueue() {
        if (arrival == null || closed || writer.account().client() == null || !usesMoveMarks()) {
            return;
        }
        if (moveQueue == null) {
            String id = writer.machine().generation() + "_" + loop.now();
            String queue = MoveMark.QUEUE_PREFIX + NatsHash.of(id);
            moveQueue = new Interest(writer.account(), writer.group(), queue);
            arrival.joined(queue);
        }
        moveQueue.only(writer.machine().config().subjects().stream()
                .collect(Collectors.toMap(Subjects::fromUtf8, _ -> (StreamHandler) _ -> {})));
    }

    private void logArrival(byte[] change) {
        if (!closed && writer.group().replicated() && writer.group().writable()) {
            writer.group().propose(RecordType.UNFENCE, writer.machine().id(), change, Waiter.NOBODY);
        }
    }

    /** Leaders track direct publishes only for a while after the import. */
    private boolean isRecent(MoveArrival logged) {
        return logged != null && logged.time() >= loop.now() - ForwardedPublishes.LONGEST;
    }

    boolean awaitsForwarded() {
        return arrival != null && arrival.isPaused();
    }

    private void endArrival() {
        if (arrival != null) {
            if (ownership.state() == Ownership.State.DEPOSED) {
                arrival.dropCopies();
            }
            arrival.close();
            arrival = null;
        }
        if (moveQueue != null) {
            moveQueue.none();
            moveQueue = null;
        }
    }

    /** The leader of the group before heard publishes. */
    void passedOn(ByteReader messages, boolean caughtUp) {
        arrived(false);
        arrival.passedOn(messages, caughtUp, this::command, this::takePassedOn, writer.replies());
    }

    private void takePassedOn(PublishCommand command) {
        command.resumeAt(Stage.REGION);
        if (!writer.ingest().admit(command.cost())) {
            writer.replies().overloaded(command.reply());
        } else if (Interest.covers(writer.machine().config().subjects(), command.subject())) {
            publish(command);
        } else {
            // The group before had yet to learn that the stream takes other subjects by now.
            command.missed();
        }
    }

    void regionsChanged(Standing standing) {
        StreamConfig config = writer.machine().config();
        RemoteStreams remote = writer.account().remote();
        // A promotion may have given up on this stream while publishes waited for a schema check or a region.
        boolean tooLate = gate != null
                || check.isPending()
                || Successor.of(config) != null
                || remote.formerNames().isTaken(config);
        remainingSubjects = tooLate && standing.successor() != null ? standing.subjects() : null;
    }

    void reconfigured() {
        if (arrival != null) {
            writer.group().loopContext().defer(this::joinMoveQueue);
        }
        writer.replies().reconfigured();
        quota.reconfigured();
        if (!writer.machine().config().allowBatched()) {
            fastBatches.clear();
        }
        if (!writer.machine().config().allowAtomic()) {
            batches.clear();
        }
    }

    /** See {@link StreamLeader#countPurge}. */
    void countPurge(int change) {
        purges += change;
    }

    Uploads uploads() {
        return writer.uploads();
    }

    boolean hasUnfinishedWrites() {
        return purges > 0 || fastBatches.anyWriting();
    }

    /** An entry is one message of an atomic batch, or the position of a fast batch. */
    void withdrawBatches(Consumer<byte[]> entries) {
        fastBatches.withdraw(batch -> {
            ByteWriter out = new ByteWriter(128).bool(false);
            batch.encode(out);
            entries.accept(out.toBytes());
        });
        batches.withdraw(message -> entries.accept(new ByteWriter(message.record().length + 16)
                .bool(true)
                .latin(message.subject())
                .block(message.publishedHeaders())
                .varint(message.payloadLength())
                .raw(message.record(), message.payloadOffset(), message.payloadLength())
                .toBytes()));
    }

    void restoreBatch(ByteReader entry) {
        if (!entry.bool()) {
            fastBatches.restore(entry);
            return;
        }
        PublishCommand command = command(
                new ForwardedPublishes.Passed(entry.latin(), null, entry.block(), entry.block(), MoveMark.NONE));
        // The former leader has checked the schema and answered. The message needs its quota again.
        command.resumeAt(Stage.QUOTA);
        writer.ingest().force(command.cost());
        publish(command);
    }

    void abandonBatches() {
        batches.clear();
        fastBatches.clear();
    }

    /** Runs this when what was published to the stream so far has its outcome. */
    void afterPending(Runnable action) {
        if (arrival == null) {
            afterArrived(action);
        } else {
            arrival.afterWaiting(() -> afterArrived(action));
        }
    }

    private void afterArrived(Runnable action) {
        if (awaitingRegion > 0 && check.isPending()) {
            check.await(() -> afterArrived(action));
        } else if (gate == null) {
            afterChecked(action);
        } else {
            gate.afterWaiting(() -> afterChecked(action));
        }
    }

    /** See {@link StreamLeader#settle}. */
    void settle(Runnable action) {
        if (awaitsForwarded()) {
            arrival.afterPause(() -> settle(action));
            return;
        }
        if (gate == null) {
            afterChecked(action);
            return;
        }
        AtomicBoolean done = new AtomicBoolean();
        Runnable once = () -> {
            if (!done.getAndSet(true)) {
                afterChecked(action);
            }
        };
        gate.afterWaiting(once);
        var _ = loop.schedule(MAX_SETTLE_NANOS, once);
    }

    private void afterChecked(Runnable action) {
        Runnable afterLogged =
                () -> writer.group().afterPending(writer.account().name(), action);
        quota.afterWaiting(ownership.moving() ? afterLogged : () -> order.afterHeld(afterLogged));
    }

    /** Messages that wait to be stored. */
    long waiting() {
        return writer.ingest().messages();
    }

    Ingest ingest() {
        return writer.ingest();
    }

    StreamQuota quota() {
        return quota;
    }
}
