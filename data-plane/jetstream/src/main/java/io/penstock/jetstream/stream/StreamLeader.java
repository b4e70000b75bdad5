package io.penstock.jetstream.stream;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Interest;
import io.penstock.jetstream.consumer.ConsumerGroup;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.consumer.LedConsumers;
import io.penstock.jetstream.group.DeferredCleanup;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.BatchRecord;
import io.penstock.jetstream.state.FastBatchRecord;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamEvents;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * One stream on the leader: takes messages in, tells publishers, wakes consumers, lets messages expire. Owned by the
 * loop, but for {@link #receive}.
 */
public final class StreamLeader implements StreamEvents {
    private final GroupContext engine;
    private final ConsumerGroup consumerGroup;
    private final WriteAdmission admission;
    private final AccountStreams streams;
    private final AccountContext account;
    private final Runnable reconfigured;
    private final StreamUsage usage;
    private final StreamMachine machine;
    private final LedConsumers consumers;
    private final DeferredCleanup cleanup;
    private final Interest interest;
    private final Ingest ingest;
    private final StreamQuota quota = new StreamQuota(this);
    private final PublishReplies replies;
    private final PublishResult direct = new PublishResult();
    private final FastBatches fastBatches;
    private final OpenBatches batches;
    private final long since;

    private boolean serving;
    private boolean gone;

    /** Whether somebody else leads. */
    private boolean left;

    /** Whether the stream is on its way to another group: nothing is handed out and publishes wait. */
    private boolean held;

    /** Publishes that wait for the stream to arrive, or to stay after all. */
    private final List<Incoming> parked = new ArrayList<>();

    /** Takes publishes to the group that has the stream by now; null while it is this one. */
    private Forwarder handOver;

    /** Whether the other group may have begun to hear publishes. */
    private boolean overlaps;

    /** What the group before may have heard as well; null when there is no such group. */
    private ForwardedPublishes arrival;

    private final ExpiryTimer expiry;
    private long lastDirectTime;

    /** @param reconfigured hears that the configuration changed */
    StreamLeader(
            ConsumerGroup consumerGroup,
            WriteAdmission admission,
            AccountStreams streams,
            StreamMachine machine,
            Runnable reconfigured) {
        this.consumerGroup = consumerGroup;
        this.admission = admission;
        this.streams = streams;
        this.reconfigured = reconfigured;
        this.engine = consumerGroup.context();
        this.account = streams.context();
        this.usage = new StreamUsage(account, machine);
        this.machine = machine;
        this.since = engine.loop().steady();
        this.interest = new Interest(account);
        this.replies = new PublishReplies(account, machine, engine.options().domain());
        this.ingest = new Ingest(
                engine.options().ingestMessages(),
                engine.options().ingestBytes(),
                account.shared().ledger().waiting(machine.config().storage()));
        this.fastBatches = new FastBatches(this, engine.loop());
        this.batches = new OpenBatches(this, engine.loop());
        this.expiry = new ExpiryTimer(engine, machine);
        this.cleanup = new DeferredCleanup(engine, machine);
        this.consumers = new LedConsumers(consumerGroup, account, machine, this::held);
        held = machine.phase() == Phase.FENCED;
        machine.listen(this);
        changed();
    }

    private void changed() {
        engine.streams().storedBytes().changed(machine);
        usage.changed();
    }

    private void writeOff() {
        gone = true;
        streams.letGo(this);
        usage.close();
    }

    /** Runs this when what was published to the stream so far has its outcome. */
    public void afterPending(Runnable action) {
        quota.afterWaiting(() -> engine.afterPending(account.name(), action));
    }

    /** Runs a request once this node holds the lease, or once another node leads. */
    public void whenSure(Runnable request) {
        consumerGroup.dispatcher().whenSure(request);
    }

    /** Tells the account that this node leads a replicated stream and its consumers. */
    void announce() {
        if (engine.replicated() && engine.log() instanceof RaftGroup log) {
            account.advisories().leaderElected(name(), log.replicas());
            consumers.announce(this::announce);
        }
    }

    private void announce(String consumer) {
        if (engine.replicated() && engine.log() instanceof RaftGroup log) {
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
        subscribe();
        consumers.start();
        cleanup.start();
        expiry.start();
    }

    private void subscribe() {
        Map<String, InternalHandler> wanted = publishers(machine.config().subjects());
        if (account.loopContext().clustered()) {
            // On a node alone the account hears these for all its streams.
            String token = Subjects.fromUtf8(name());
            wanted.put("$JS.API.CONSUMER.MSG.NEXT." + token + ".*", streams.requests()::request);
            wanted.put("$JS.FC." + token + ".>", streams.requests()::flowControl);
        }
        interest.only(wanted);
    }

    private Map<String, InternalHandler> publishers(List<String> subjects) {
        Map<String, InternalHandler> wanted = new TreeMap<>();
        subjects.forEach(s -> wanted.put(Subjects.fromUtf8(s), this::receive));
        return wanted;
    }

    /** The account lost its right to JetStream: the stream rests. */
    public void pause() {
        stopServing("Consumer Deleted");
    }

    /** Another node leads now. */
    public void follow() {
        left = true;
        writeOff();
        stopServing("Leadership Change");
        machine.listen(StreamEvents.NONE);
        endArrival();
        parked.forEach(Incoming::drop);
        parked.clear();
    }

    public void resync() {
        consumers.resync();
        cleanup.reschedule();
        expiry.expired();
    }

    public void shutdown() {
        stopServing("Server Shutdown");
    }

    private void stopServing(String reason) {
        serving = false;
        interest.none();
        consumers.stop(reason);
        cleanup.stop();
        batches.clear();
        fastBatches.clear();
        expiry.stop();
    }

    public void deleted() {
        writeOff();
        stopServing(held ? "Leadership Change" : "Consumer Deleted");
        machine.listen(StreamEvents.NONE);
        endArrival();
        parked.forEach(Incoming::missed);
        parked.clear();
        if (handOver != null) {
            handOver.gone();
        }
    }

    // --- moving ---------------------------------------------------------------------------------------------------

    /** Lets the stream rest, so that the other group can take all of it; completes once that is in the log. */
    public void fence(long version, CompletableFuture<byte[]> done) {
        held = true;
        consumers.logProgress();
        engine.propose(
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

    /** A publish came while the stream rests. */
    void park(Incoming command) {
        if (left) {
            command.drop();
        } else if (handOver != null) {
            handOver.take(command);
        } else if (gone) {
            command.missed();
        } else {
            parked.add(command);
        }
    }

    public boolean held() {
        return held;
    }

    /** The other group is about to have all, and may hear publishes from then on. */
    public void overlaps() {
        overlaps = true;
    }

    /**
     * Another group has the stream: only publishes are heard here any more, for it.
     *
     * @param subjects what the stream takes by now
     */
    public void leave(Forwarder to, List<String> subjects) {
        handOver = to;
        serving = false;
        streams.letGo(this);
        usage.close();
        consumers.stop("Leadership Change");
        cleanup.stop();
        batches.clear();
        fastBatches.clear();
        expiry.stop();
        endArrival();
        interest.only(publishers(subjects));
        List<Incoming> waiting = List.copyOf(parked);
        parked.clear();
        waiting.forEach(to::take);
    }

    /** The stream is in this group from now on, and was in another. */
    public void arrived() {
        if (arrival == null) {
            arrival = new ForwardedPublishes(this, this::endArrival);
        }
    }

    private void endArrival() {
        if (arrival != null) {
            arrival.close();
            arrival = null;
        }
    }

    /** The leader of the group before heard publishes. */
    public void passedOn(ByteReader messages) {
        arrived();
        arrival.passedOn(messages);
    }

    void takePassedOn(PublishCommand command) {
        command.met();
        if (!ingest.admit(command.cost())) {
            replies.overloaded(command.reply());
        } else if (Interest.covers(machine.config().subjects(), command.subject())) {
            publish(command);
        } else {
            // The group before had yet to learn that the stream takes other subjects by now.
            command.missed();
        }
    }

    @Override
    public void phaseChanged() {
        boolean before = held;
        held = machine.phase() == Phase.FENCED;
        if (!before || held) {
            return;
        }
        overlaps = false;
        resync();
        consumers.resume();
        List<Incoming> waiting = List.copyOf(parked);
        parked.clear();
        waiting.forEach(Incoming::run);
    }

    // --- publishing -------------------------------------------------------------------------------------------

    /** Takes a message; on the publisher's event loop. */
    private void receive(InboundMessage message) {
        if (message.isHidden()) {
            return;
        }
        PublishCommand command = PublishCommand.of(this, message);
        if (ingest.admit(command.cost())) {
            engine.loop().execute(command);
        } else {
            String reply = message.reply();
            engine.loop().execute(() -> replies.overloaded(reply));
        }
    }

    void publish(PublishCommand command) {
        if (left) {
            // Somebody else leads: the publisher hears from them, or nothing.
            command.drop();
            return;
        }
        if (command.met() && !takes(command)) {
            command.drop();
            return;
        }
        if (!quota.passes(command)) {
            return;
        }
        if (held) {
            park(command);
            return;
        }
        if (command.batch() != null) {
            batches.take(command);
            return;
        }
        if (command.fast() != null) {
            fastBatches.take(command);
            return;
        }
        ApiError refused = PublishLimits.check(this, command, command.cost());
        if (refused != null) {
            command.drop();
            refuse(command.reply(), refused);
            return;
        }
        if (!machine.isVolatile()) {
            admission.propose(command);
            return;
        }
        machine.publish(
                nextDirectTime(),
                command.subject(),
                command.record(),
                command.headersOffset(),
                command.headersLength(),
                command.payloadOffset(),
                command.payloadLength(),
                direct);
        command.applied(direct);
    }

    /** Whether a message is to be taken that was published: it was not passed on by the group before already. */
    private boolean takes(PublishCommand command) {
        if (!overlaps) {
            command.cameEarly();
        }
        return arrival == null || command.batch() != null || arrival.takes(command);
    }

    private long nextDirectTime() {
        lastDirectTime = Math.max(engine.loop().now(), lastDirectTime + 1);
        return lastDirectTime;
    }

    /** Takes a batch that is whole. */
    void commit(BatchCommit batch) {
        if (left) {
            batch.drop();
        } else if (held) {
            park(batch);
        } else if (machine.isVolatile()) {
            byte[] record = batch.record();
            batch.applied(machine.publishBatch(nextDirectTime(), BatchRecord.of(record, record.length)));
        } else {
            admission.propose(batch);
        }
    }

    /** Takes the next messages of a fast batch. */
    void store(FastBatchWrite write) {
        if (left) {
            write.drop();
        } else if (held) {
            park(write);
        } else if (machine.isVolatile()) {
            write.applied(FastBatchRecord.apply(machine, nextDirectTime(), write.record()));
        } else {
            admission.propose(write);
        }
    }

    /** What the publisher would have been told had nobody been there: it may try again at once. */
    void notTaken(String reply) {
        replies.notTaken(reply);
    }

    void refuse(String reply, ApiError error) {
        replies.refuse(reply, error);
    }

    PublishReplies replies() {
        return replies;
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
        expiry.stored();
        cleanup.stored();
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
    }

    @Override
    public void purged() {
        changed();
        consumers.purged();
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
        replies.reconfigured();
        if (!machine.config().allowBatched()) {
            fastBatches.clear();
        }
        if (!machine.config().allowAtomic()) {
            batches.clear();
        }
        streams.publish(this);
        reconfigured.run();
        if (serving) {
            subscribe();
            expiry.stop();
            expiry.start();
            cleanup.reschedule();
        }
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
        return engine;
    }

    /** Messages that wait to be stored. */
    public long waiting() {
        return ingest.messages();
    }

    public StreamQuota quota() {
        return quota;
    }

    Ingest ingest() {
        return ingest;
    }

    public long id() {
        return machine.id();
    }
}
