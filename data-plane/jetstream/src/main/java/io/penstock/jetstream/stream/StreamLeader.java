package io.penstock.jetstream.stream;

import io.penstock.broker.internal.InternalClient.StreamHandler;
import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.PromotionCheck;
import io.penstock.jetstream.account.Standing;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.consumer.LedConsumers;
import io.penstock.jetstream.consumer.context.ConsumerGroup;
import io.penstock.jetstream.consumer.context.Dispatcher;
import io.penstock.jetstream.group.DeferredCleanup;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.LeaderTask;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamEvents;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.ProducerSequence;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.jetstream.stream.resend.NumberedRequests;
import io.penstock.jetstream.stream.schema.SchemaGate;
import io.penstock.jetstream.stream.usage.Ingest;
import io.penstock.jetstream.stream.usage.StreamUsage;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.NatsHash;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One stream on its leader. It starts and stops the stream's parts (publish pipeline, consumers, expiry) and hands them
 * the events of the state machine. Owned by the loop.
 */
public final class StreamLeader implements StreamEvents {

    private final GroupContext group;
    private final ConsumerGroup consumerGroup;
    private final AccountContext account;
    private final Listener listener;
    private final StreamMachine machine;
    private final StreamUsage usage;
    private final Ownership ownership;
    private final PromotionCheck check;
    private final PublishPipeline publishes;
    private final StreamSubscriptions subscriptions;
    private final LedConsumers consumers;
    private final DeferredCleanup cleanup;
    private final ExpiryTimer expiry;
    private final List<LeaderTask> tasks = new ArrayList<>(0);
    private final LedFeatures features;
    private final RequestHandler requests;
    private final long since;
    private final long countedSince;
    private long discarded;

    /** Whether the parts run. This follows the account's right to JetStream, whatever the {@link Ownership}. */
    private boolean serving;

    /** Hears what others must know of the stream. */
    interface Listener {
        void reconfigured(StreamLeader stream);

        /** The stream is no longer answered for by this leader. */
        void released(StreamLeader stream);
    }

    StreamLeader(
            ConsumerGroup consumerGroup,
            WriteAdmission admission,
            AccountContext account,
            RequestHandler requests,
            StreamMachine machine,
            List<StreamFeature.Kind> kinds,
            Listener listener) {
        this.consumerGroup = consumerGroup;
        this.listener = listener;
        this.group = consumerGroup.context();
        this.account = account;
        this.machine = machine;
        this.since = group.loop().steady();
        this.countedSince = group.loop().now();
        this.requests = requests;
        this.features = new LedFeatures(kinds, kind -> kind.create().apply(this));
        this.usage = new StreamUsage(account, machine);
        this.ownership = new Ownership(machine.phase());
        this.check = new PromotionCheck(account, machine, this::regionsChanged);
        var writer = new StreamWriter(group, account, machine, admission, ownership);
        this.publishes = new PublishPipeline(writer, ownership, check, this::ledConsumers);
        var numbered = new NumberedRequests(group, account, machine, consumerGroup.progress(), ownership::moving);
        this.subscriptions =
                new StreamSubscriptions(account, group, numbered, requests, (StreamHandler) publishes::receive);
        this.expiry = new ExpiryTimer(group, account, machine, features::precedesExpiry);
        this.cleanup = new DeferredCleanup(group, machine);
        this.consumers = new LedConsumers(
                consumerGroup, account, machine, () -> ownership.state() != Ownership.State.OWNED, check);
        machine.listen(this);
        changed();
    }

    /** The leader of a stream, or null when this node does not lead it. */
    public static StreamLeader of(StreamMachine machine) {
        return machine.listener() instanceof StreamLeader leader ? leader : null;
    }

    private void changed() {
        group.streams().storedBytes().changed(machine);
        usage.changed();
    }

    /** Runs this when what was published to the stream so far has its outcome. */
    public void afterPending(Runnable action) {
        publishes.afterPending(action);
    }

    /** As {@link #afterPending}, but waits only briefly for schema checks, because other accounts wait too. */
    void settle(Runnable action) {
        publishes.settle(action);
    }

    /** Whether a sliced purge or a fast batch has records left to write. */
    public boolean hasUnfinishedWrites() {
        return publishes.hasUnfinishedWrites();
    }

    /** Counts a purge that begins (1) or ends (-1). */
    public void countPurge(int change) {
        publishes.countPurge(change);
    }

    public Uploads uploads() {
        return publishes.uploads();
    }

    /** Removes the open batches, and encodes them for {@link #restoreBatch} on the next leader. */
    public void withdrawBatches(Consumer<byte[]> entries) {
        publishes.withdrawBatches(entries);
    }

    public void restoreBatch(ByteReader entry) {
        if (serving) {
            publishes.restoreBatch(entry);
        }
    }

    /** Null unless the stream has had schemas. */
    public SchemaGate schemaGate() {
        return publishes.gate();
    }

    /**
     * Puts a whole record with messages that the leader made into the stream, under the limits of a publish. The waiter may
     * be called before this returns.
     *
     * @param cost the most that the messages count for once stored; 0 when the record stores none
     */
    public void write(byte[] record, int cost, Waiter waiter) {
        publishes.write(record, cost, true, waiter);
    }

    /** As {@link #write}, for a caller that keeps the stream within the account's storage itself. */
    public void writeBeyondStorageLimit(byte[] record, int cost, Waiter waiter) {
        publishes.write(record, cost, false, waiter);
    }

    /**
     * Stores a message unless its producer sequence was stored before. Calls keep their order.
     *
     * @param done gets null once the message is stored and synced, or why it was refused. It is not called when the outcome
     *     is unknown or the stream has moved, and may be called before this returns
     */
    public void storeOnce(
            ProducerSequence produced, String subject, byte[] headers, byte[] payload, Consumer<ApiError> done) {
        publishes.storeOnce(produced, subject, headers, payload, done);
    }

    /** Runs a request once this node holds the lease, or once another node leads. */
    public void whenSure(Runnable request) {
        consumerGroup.dispatcher().whenSure(request);
    }

    /** Shares the loop's time for deliveries among the group's accounts. */
    public Dispatcher dispatcher() {
        return consumerGroup.dispatcher();
    }

    /** Tells the account that this node leads a replicated stream and its consumers. */
    void announce() {
        if (group.replicated() && group.log() instanceof RaftGroup log) {
            account.advisories().leaderElected(name(), log.replicas());
            consumers.announce(this::announce);
        }
    }

    private void announce(String consumer) {
        if (!machine.consumer(consumer).config().direct()
                && group.replicated()
                && group.log() instanceof RaftGroup log) {
            account.advisories().leaderElected(name(), consumer, log.replicas());
        }
    }

    // --- life -------------------------------------------------------------------------------------------------

    /** Subscribes and lets the consumers work. */
    public void serve() {
        if (serving) {
            return;
        }
        serving = true;
        Standing standing = account.remote().standing(machine.config());
        publishes.regionsChanged(standing);
        check.update(standing);
        subscriptions.all(machine.config());
        consumers.start();
        cleanup.start();
        expiry.start();
        startFeatures();
    }

    boolean hasWrongSubscriptions() {
        return serving && !subscriptions.hasAll(machine.config());
    }

    private void startFeatures() {
        if (serving && ownership.state() == Ownership.State.OWNED) {
            features.start(machine.config());
        }
    }

    /** Whether records may remove things by their time. */
    public boolean mayExpire() {
        return group.mayExpire() && !account.keepsData();
    }

    /** The stream's feature of this type, or null. */
    public <T extends StreamFeature> T feature(Class<T> type) {
        return features.get(type);
    }

    /** Starts a task. It is paused when the stream leaves this leader, and stopped when JetStream ends for the account. */
    public void attach(LeaderTask task) {
        tasks.add(task);
        task.start();
    }

    /** The task has ended. */
    public void detach(LeaderTask task) {
        tasks.remove(task);
    }

    /** The account lost its right to JetStream: the stream rests. */
    public void pause() {
        stopServing("Consumer Deleted");
    }

    void stopListening() {
        subscriptions.none();
    }

    /** Another node leads now. */
    public void follow() {
        release("Leadership Change");
        subscriptions.none();
        machine.listen(StreamEvents.NONE);
        ownership.deposed();
        publishes.close();
    }

    public void resync() {
        consumers.resync();
        features.stop();
        startFeatures();
        cleanup.reschedule();
        expiry.expired();
    }

    public void shutdown() {
        stopServing("Server Shutdown");
    }

    private void stopServing(String reason) {
        List.copyOf(tasks).forEach(LeaderTask::stop);
        subscriptions.none();
        stopParts(reason);
    }

    /** @param reason the status that waiting pulls get */
    private void stopParts(String reason) {
        serving = false;
        features.stop();
        consumers.stop(reason);
        cleanup.stop();
        publishes.abandonBatches();
        expiry.stop();
    }

    private void release(String reason) {
        List.copyOf(tasks).forEach(LeaderTask::pause);
        listener.released(this);
        usage.close();
        stopParts(reason);
    }

    public void deleted() {
        release(ownership.moving() ? "Leadership Change" : "Consumer Deleted");
        subscriptions.none();
        machine.listen(StreamEvents.NONE);
        if (isGoneForGood()) {
            features.deleted();
        }
        ownership.deleted();
        publishes.close();
    }

    /** A stream also leaves its group when it moves, and while a copy replaces it. */
    private boolean isGoneForGood() {
        StreamAssignment assigned = group.clustered() ? group.assignments().get(account.name(), name()) : null;
        return !ownership.moving()
                && !group.streams().repairing(id())
                && (assigned == null || assigned.generation() != machine.generation());
    }

    /** The account's streams in other regions have changed. */
    void regionsChanged() {
        Standing standing = account.remote().standing(machine.config());
        publishes.regionsChanged(standing);
        if (serving) {
            consumers.regionsChanged();
            features.regionsChanged();
            subscriptions.all(machine.config());
        }
        updateCheck(standing);
    }

    private void updateCheck(Standing standing) {
        if (check.update(standing)) {
            consumers.resume();
        }
    }

    public PromotionCheck promotionCheck() {
        return check;
    }

    // --- moving ---------------------------------------------------------------------------------------------------

    /** Lets the stream rest, so that the other group can take all of it; completes once that is in the log. */
    public void fence(long version, CompletableFuture<byte[]> done) {
        publishes.fence();
        features.stop();
        consumers.logProgress();
        group.propose(
                RecordType.FENCE,
                machine.id(),
                new ByteWriter(10).varint(version).toBytes(),
                new Waiter() {
                    @Override
                    public void applied(ApplyResult result) {
                        done.complete(Headers.NONE);
                    }

                    @Override
                    public void unknown(Throwable cause) {
                        done.completeExceptionally(cause);
                    }
                });
    }

    public boolean moving() {
        return ownership.moving();
    }

    /** Whether the target of a move may already have acknowledged writes that this copy lacks. */
    public boolean mayBeStale() {
        return ownership.heardElsewhere();
    }

    /** The other group is about to have all, and may hear publishes from then on. */
    public void overlaps() {
        ownership.overlap();
    }

    /** Another group has the stream, which by now takes {@code subjects}. Only publishes are still heard here, for it. */
    public void leave(Forwarder to, List<String> subjects) {
        release("Leadership Change");
        subscriptions.onlyPublishes(account.remote()
                .standing(machine.config().toBuilder().subjects(subjects).build())
                .subjects());
        ownership.forward(to);
        publishes.close();
    }

    /**
     * The stream is in this group from now on, and was in another.
     *
     * @param imported whether this leader has just finished the move, so that the source has yet to forward its publishes
     */
    public void arrived(boolean imported) {
        publishes.arrived(imported);
    }

    /** Whether direct publishes still wait for those that the source of a move forwards. */
    public boolean awaitsForwarded() {
        return publishes.awaitsForwarded();
    }

    /** The leader of the group before heard publishes. */
    public void passedOn(ByteReader messages, boolean caughtUp) {
        publishes.passedOn(messages, caughtUp);
    }

    @Override
    public void phaseChanged() {
        if (machine.phase() == Phase.FENCED) {
            publishes.fence();
            features.stop();
        } else if (ownership.moving() && ownership.state() != Ownership.State.FORWARDING) {
            List<Incoming> waiting = ownership.unfence();
            resync();
            consumers.resume();
            publishes.resume(waiting);
        }
    }

    // --- events of the machine ------------------------------------------------------------------------------------

    @Override
    public boolean wantsSubject(long sequence) {
        return consumers.wantsSubject(sequence);
    }

    @Override
    public void stored(long sequence, String subject) {
        changed();
        consumers.stored(sequence, subject);
        features.stored(sequence, subject);
        expiry.stored();
        cleanup.stored();
    }

    @Override
    public void toRepublish(Outbox.Entry entry, boolean inOutbox) {
        Republisher republisher = feature(Republisher.class);
        if (republisher != null) {
            consumers.holds().republished(entry);
            republisher.toRepublish(entry, inOutbox);
        }
    }

    @Override
    public void erased(long sequence) {
        consumers.holds().erased(sequence);
    }

    @Override
    public void skipped(long sequence) {
        changed();
        cleanup.stored();
    }

    @Override
    public void removed(long sequence, String subject) {
        changed();
        consumers.removed(sequence, subject);
        features.removed(sequence, subject);
    }

    @Override
    public void unscheduling(long sequence) {
        consumers.unscheduling(sequence);
    }

    @Override
    public void discarded() {
        discarded++;
    }

    @Override
    public void discarding(long sequence) {
        consumers.discarding(sequence);
    }

    @Override
    public void expiring(long sequence, String subject) {
        consumers.expiring(sequence, subject);
    }

    @Override
    public void archiveChanged() {
        changed();
    }

    @Override
    public void expiryChanged() {
        changed();
        expiry.stored();
    }

    @Override
    public void schemasChanged() {
        publishes.schemasChanged();
    }

    @Override
    public void purged() {
        changed();
        consumers.purged();
        features.purged();
    }

    @Override
    public void cleanupDeferred() {
        cleanup.reschedule();
    }

    @Override
    public void consumerAdded(ConsumerState state) {
        changed();
        consumers.consumerAdded(state);
        if (serving) {
            announce(state.name());
        }
    }

    @Override
    public void consumerChanged(ConsumerState state, ConsumerConfig before) {
        consumers.consumerChanged(state, before);
    }

    @Override
    public void consumerReset(ConsumerState state) {
        consumers.consumerReset(state);
    }

    @Override
    public void consumerRemoved(ConsumerState state) {
        changed();
        consumers.consumerRemoved(state);
    }

    @Override
    public void reconfigured() {
        changed();
        Standing standing = account.remote().standing(machine.config());
        publishes.regionsChanged(standing);
        publishes.reconfigured();
        consumers.reconfigured();
        listener.reconfigured(this);
        if (serving) {
            subscriptions.all(machine.config());
            expiry.stop();
            expiry.start();
            cleanup.reschedule();
            features.reconfigured(machine.config());
        }
        updateCheck(standing);
    }

    // --- consumers ------------------------------------------------------------------------------------------------

    /** See {@link LedConsumers#get}. */
    public ConsumerLeader consumer(String name) {
        return consumers.get(name);
    }

    public LedConsumers ledConsumers() {
        return consumers;
    }

    public String name() {
        return machine.config().name();
    }

    /** When this node began to lead it, by its steady clock. */
    public long since() {
        return since;
    }

    public StreamMachine machine() {
        return machine;
    }

    public AccountContext account() {
        return account;
    }

    public GroupContext group() {
        return group;
    }

    /** Messages that wait to be stored. */
    public long waiting() {
        return publishes.waiting();
    }

    /** Messages that limits removed under {@code discard: old}, since {@link #countedSince}. */
    public long discardedMessages() {
        return discarded;
    }

    /** Refused publishes whose publisher was not told, since {@link #countedSince}. */
    public long refusedWithoutReply() {
        return publishes.refusedWithoutReply();
    }

    /** When this node began to lead the stream, nanoseconds since the epoch. */
    public long countedSince() {
        return countedSince;
    }

    /** Takes API requests of the account. */
    public RequestHandler requests() {
        return requests;
    }

    /**
     * The value of {@code Nats-Stream-Identity}, which tells this stream from an earlier one of its name. A stream in memory
     * begins anew with the process, and so gets another.
     */
    public String identity() {
        return NatsHash.identity(identitySince());
    }

    public long identitySince() {
        return machine.isVolatile() ? Math.max(group.leaderSince(), machine.created()) : machine.created();
    }

    public Ingest ingest() {
        return publishes.ingest();
    }

    public StreamQuota quota() {
        return publishes.quota();
    }

    public long id() {
        return machine.id();
    }
}
