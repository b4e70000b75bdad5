package io.penstock.jetstream.stream;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.jetstream.account.Interest;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.account.StorageLedger;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.move.PublishForwarder;
import io.penstock.jetstream.state.BatchRecord;
import io.penstock.jetstream.state.ByteReader;
import io.penstock.jetstream.state.ByteWriter;
import io.penstock.jetstream.state.ConsumerState;
import io.penstock.jetstream.state.FastBatchRecord;
import io.penstock.jetstream.state.Headers;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamEvents;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * One stream on the leader: takes messages in, tells publishers, wakes consumers, lets messages expire. Owned by the
 * loop, but for {@link #receive}.
 */
public final class StreamLeader implements StreamEvents {
    private final HostedGroup engine;
    private final HostedAccount account;
    private final StreamMachine machine;
    private final TreeMap<String, ConsumerLeader> consumers = new TreeMap<>();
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
    private PublishForwarder handOver;

    /** Whether the other group may have begun to hear publishes. */
    private boolean overlaps;

    /** What the group before may have heard as well; null when there is no such group. */
    private ForwardedPublishes arrival;

    private final ExpiryTimer expiry;
    private long lastDirectTime;

    /** Bytes the account's ledger knows of. */
    private long settledBytes;

    private int settledReplicas;

    private boolean unsettled;

    public StreamLeader(HostedGroup engine, HostedAccount account, StreamMachine machine) {
        this.engine = engine;
        this.account = account;
        this.machine = machine;
        this.since = engine.loop().steady();
        this.interest = new Interest(account);
        this.replies = new PublishReplies(account, machine, engine.options().domain());
        this.ingest = new Ingest(
                engine.options().ingestMessages(),
                engine.options().ingestBytes(),
                account.ledger().waiting(machine.config().storage()));
        this.fastBatches = new FastBatches(this, engine.loop());
        this.batches = new OpenBatches(this, engine.loop());
        this.expiry = new ExpiryTimer(engine, machine);
        held = machine.phase() == Phase.FENCED;
        machine.listen(this);
        changed();
        machine.consumers().forEach(c -> consumers.put(c.name(), new ConsumerLeader(engine, this, c)));
    }

    // --- bytes in use -----------------------------------------------------------------------------------------

    private void changed() {
        engine.streams().storedBytes().changed(machine);
        if (!unsettled) {
            unsettled = true;
            account.ledger().changed(this);
        }
    }

    /** Settles at once: an account that nobody publishes to would keep this runtime in its ledger for ever. */
    private void writeOff() {
        gone = true;
        changed();
        account.ledger().settle();
    }

    /** Tells what came or went since the last time, in bytes. */
    public void settle(StorageLedger ledger) {
        unsettled = false;
        StreamConfig config = machine.config();
        if (config.numReplicas() != settledReplicas) {
            ledger.add(config.storage(), settledReplicas, -settledBytes);
            settledReplicas = config.numReplicas();
            settledBytes = 0;
        }
        long bytes = gone || handOver != null ? 0 : machine.store().state().bytes();
        ledger.add(config.storage(), settledReplicas, bytes - settledBytes);
        settledBytes = bytes;
    }

    // --- life -------------------------------------------------------------------------------------------------

    /** Subscribes and lets the consumers work. */
    public void serve() {
        if (serving) {
            return;
        }
        serving = true;
        subscribe();
        consumers.values().forEach(ConsumerLeader::start);
        expiry.start();
    }

    private void subscribe() {
        Map<String, InternalHandler> wanted = publishers(machine.config().subjects());
        if (account.host().clustered()) {
            // On a node alone the account hears these for all its streams.
            String token = Subjects.fromUtf8(name());
            wanted.put("$JS.API.CONSUMER.MSG.NEXT." + token + ".*", account::request);
            wanted.put("$JS.FC." + token + ".>", account::flowControl);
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
        for (ConsumerState committed : machine.consumers()) {
            ConsumerLeader consumer = consumers.get(committed.name());
            if (consumer != null && machine.tracks(committed)) {
                consumer.resync(committed);
            }
        }
        expiry.expired();
    }

    public void shutdown() {
        stopServing("Server Shutdown");
    }

    private void stopServing(String reason) {
        serving = false;
        interest.none();
        consumers.values().forEach(c -> c.stop(reason));
        batches.clear();
        fastBatches.clear();
        expiry.stop();
    }

    public void deleted() {
        writeOff();
        stopServing(held ? "Leadership Change" : "Consumer Deleted");
        machine.listen(StreamEvents.NONE);
        consumers.clear();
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
        consumers.values().forEach(ConsumerLeader::logProgress);
        engine.propose(
                RecordType.FENCE,
                machine.id(),
                new ByteWriter(10).varint(version).toBytes(),
                new Waiter() {
                    @Override
                    public void applied(Object result) {
                        done.complete(Headers.NONE);
                        reconsider();
                    }

                    @Override
                    public void unknown(Throwable cause) {
                        done.completeExceptionally(cause);
                    }
                });
    }

    /** The move may have been called off while the fence was on its way into the log. */
    private void reconsider() {
        StreamAssignment now = account.host().assignments().get(account.name(), name());
        if (!gone && now != null && now.generation() == machine.generation()) {
            engine.assigned(now);
        }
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
    public void leave(PublishForwarder to, List<String> subjects) {
        handOver = to;
        serving = false;
        account.letGo(this);
        changed();
        consumers.values().forEach(c -> c.stop("Leadership Change"));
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
        consumers.values().forEach(ConsumerLeader::resume);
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
        ApiError refused = Resources.checkPublish(this, command, command.cost());
        if (refused != null) {
            command.drop();
            refuse(command.reply(), refused);
            return;
        }
        if (!machine.isVolatile()) {
            engine.propose(command);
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
            engine.propose(batch);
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
            engine.propose(write);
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
        for (ConsumerLeader consumer : consumers.values()) {
            if (consumer.wantsSubject(sequence)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void stored(long sequence, String subject) {
        changed();
        for (ConsumerLeader consumer : consumers.values()) {
            consumer.stored(sequence, subject);
        }
        expiry.stored();
    }

    @Override
    public void removed(long sequence, String subject) {
        changed();
        for (ConsumerLeader consumer : consumers.values()) {
            consumer.removed(sequence, subject);
        }
    }

    @Override
    public void purged() {
        changed();
        consumers.values().forEach(ConsumerLeader::purged);
    }

    @Override
    public void consumerAdded(ConsumerState state) {
        ConsumerLeader consumer = new ConsumerLeader(engine, this, state);
        consumers.put(state.name(), consumer);
        if (serving) {
            consumer.start();
            account.host().news().leads(this, state.name());
        }
    }

    @Override
    public void consumerChanged(ConsumerState state, ConsumerConfig before) {
        ConsumerLeader consumer = consumers.get(state.name());
        if (consumer != null) {
            consumer.reconfigured(state.config());
        }
    }

    @Override
    public void consumerReset(ConsumerState state) {
        ConsumerLeader consumer = consumers.get(state.name());
        if (consumer != null) {
            consumer.reset(state);
        }
    }

    @Override
    public void consumerRemoved(ConsumerState state) {
        ConsumerLeader consumer = consumers.remove(state.name());
        if (consumer != null) {
            consumer.stop("Consumer Deleted");
        }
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
        engine.reconfigured(machine);
        if (serving) {
            subscribe();
            expiry.stop();
            expiry.start();
        }
    }

    // --- consumers ------------------------------------------------------------------------------------------------

    /** Puts a consumer's progress where it belongs. */
    public void progress(ConsumerLeader consumer, byte[] ops, Waiter waiter) {
        ByteWriter body = new ByteWriter(ops.length + 15);
        body.varint(consumer.live().id()).varint(consumer.live().epoch()).raw(ops, 0, ops.length);
        if (machine.isVolatile()) {
            machine.consumerOps(new ByteReader(body.toBytes()), engine.loop().now());
            waiter.applied(true);
        } else {
            engine.propose(RecordType.CONSUMER_OPS, machine.id(), body.toBytes(), waiter);
        }
    }

    public ConsumerLeader consumer(String name) {
        return consumers.get(name);
    }

    public Collection<ConsumerLeader> consumers() {
        return new ArrayList<>(consumers.values());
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

    public HostedAccount account() {
        return account;
    }

    public HostedGroup engine() {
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
