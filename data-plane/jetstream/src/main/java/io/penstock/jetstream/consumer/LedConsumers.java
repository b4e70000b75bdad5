package io.penstock.jetstream.consumer;

import io.penstock.broker.internal.Resent;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.PromotionCheck;
import io.penstock.jetstream.consumer.ack.AckInterest;
import io.penstock.jetstream.consumer.ack.AckSubject;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ConsumerGroup;
import io.penstock.jetstream.consumer.context.CopyHolds;
import io.penstock.jetstream.consumer.context.Handovers;
import io.penstock.jetstream.consumer.delivery.Puller;
import io.penstock.jetstream.consumer.delivery.WithdrawnPull;
import io.penstock.jetstream.state.StreamEvents;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.ConsumerTable;
import io.penstock.jetstream.state.index.LayoutBound;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.ConsumerStatus;
import io.penstock.protocol.jetstream.PriorityPolicy;
import io.penstock.protocol.jetstream.ReplayPolicy;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The consumers of one stream on its leader. A consumer has a {@link ConsumerLeader} only while it is active: from a pull
 * request, an acknowledgement or a subscriber until the log's state says all about it again. An idle consumer holds nothing
 * here but the timer of its inactive threshold, if it has one, and a push consumer the watch for a subscriber. Owned by
 * the loop.
 */
public final class LedConsumers implements StreamEvents {
    /** Bounds the work of one eviction. It covers the old consumers that resumed watchers leave above a limit of 1,000. */
    public static final int MOST_EVICTED = 1_024;

    /** So many consumers of a stream may be active though the account is out of memory: it must be able to drain it. */
    private static final int ACTIVE_WITHOUT_MEMORY = 4;

    private static final int VISITED_PER_SLICE = 128;

    private final ConsumerContext context;
    private final StreamMachine machine;
    private final ActiveConsumers active = new ActiveConsumers();
    private final InactivityTimers inactivity;
    private final ReceiverWatches watches;
    private final AckInterest acks;
    private final Standby standby;
    private final ConsumerCounts counts;
    private final UnreadLosses losses;
    private final GivenUpSweep givenUp;
    private final LayoutBound layouts = new LayoutBound();

    private boolean serving;

    /** Counts the passes over all consumers; a pass ends when a later one has begun. */
    private int passes;

    /** @param moving whether the stream is on its way to another group, so that nothing is delivered or acknowledged */
    public LedConsumers(
            ConsumerGroup group,
            AccountContext account,
            StreamMachine machine,
            BooleanSupplier moving,
            PromotionCheck check) {
        this.standby = new Standby(account, machine, check);
        this.context = new ConsumerContext(
                group, account, machine, moving, standby::handingOver, new Handovers(), new CopyHolds());
        this.machine = machine;
        this.inactivity = new InactivityTimers(context, active);
        this.watches = new ReceiverWatches(context, name -> activate(machine.consumer(name)));
        this.counts = new ConsumerCounts(context);
        this.losses = new UnreadLosses(machine, active);
        this.givenUp = new GivenUpSweep(context, active, standby);
        this.acks = new AckInterest(context, check, new Acks());
    }

    // --- life -----------------------------------------------------------------------------------------------------

    public void start() {
        serving = true;
        standby.update();
        releaseStandby();
        counts.restart();
        subscribe();
        active.forEach(leader -> leader.start(this::release));
        adoptAll();
        givenUp.start();
    }

    /**
     * Active consumers keep their state for another {@link #start}.
     *
     * @param reason what waiting pull requests are told
     */
    public void stop(String reason) {
        serving = false;
        passes++;
        subscribe();
        active.forEach(leader -> leader.stop(reason));
        inactivity.clear();
        watches.clear();
        givenUp.stop();
        counts.restart();
        holds().clear();
    }

    public CopyHolds holds() {
        return context.holds();
    }

    /** Sets the timers again: the stream rests no more, or a suspension of the account began or ended. */
    public void resume() {
        if (serving) {
            active.forEach(ConsumerLeader::resume);
            inactivity.clear();
            adoptAll();
            givenUp.start();
        }
    }

    /** Stops or resumes the consumers if a failover has begun, ended or been undone. */
    public void regionsChanged() {
        if (serving && standby.update()) {
            followStandby();
        }
    }

    /** Stops the consumers that a superseded stream has got since it was replaced, and sends their watchers on. */
    public void stopLateConsumers() {
        if (serving) {
            standby.coverPresentConsumers();
            followStandby();
        }
    }

    private void followStandby() {
        releaseStandby();
        subscribe();
        watches.clear();
        resume();
    }

    private void releaseStandby() {
        List<ConsumerLeader> leaders = new ArrayList<>();
        active.forEach(leaders::add);
        for (ConsumerLeader leader : leaders) {
            if (standby.covers(leader.live())) {
                leader.expirePulls();
                OrderedReaders.redirect(context, leader);
                leader.logProgress();
                active.remove(leader.name());
                leader.stop("Leadership Change");
            }
        }
    }

    /** Whether the consumer is a copy on a failover mirror, or belongs to an origin that such a mirror has replaced. */
    public boolean isStandby(String name) {
        ConsumerState consumer = machine.consumer(name);
        return consumer != null && standby.covers(consumer);
    }

    /** Copies the durable consumers whose progress the log does not keep, with deadlines by the log's clock. */
    public List<ConsumerState> untrackedDurables() {
        List<ConsumerState> copies = new ArrayList<>(0);
        active.forEach(leader -> {
            if (!machine.tracks(leader.live()) && ConsumerRules.failsOver(leader.config(), machine.config())) {
                copies.add(leader.live().copy());
                copies.getLast()
                        .pending()
                        .shiftDeadlines(context.loop().now() - context.loop().steady());
            }
        });
        return copies;
    }

    /** Goes back to what the log has: what ran ahead of it did not get there. */
    public void resync() {
        active.forEach(leader -> {
            ConsumerState committed = machine.consumer(leader.name());
            if (machine.tracks(committed)) {
                leader.resync(committed);
            }
        });
    }

    /** Deletes abandoned ordered consumers among these, or among all if null; returns whether any is being deleted. */
    public boolean evict(Set<String> among) {
        return inactivity.evict(among);
    }

    public void evictAbsentCopy() {
        inactivity.evictAbsentCopy();
    }

    /**
     * Forgets the copy in another account or domain that asks for a consumer of this name, if there is one.
     *
     * @param check throws if the caller may not delete a consumer
     */
    public void forgetCopy(String name, Consumer<ConsumerState> check) {
        CopyConsumers.ofExternalCopy(context, name).forEach(check.andThen(one -> inactivity.expire(one.name())));
    }

    /** How many consumers are evicted and not deleted yet. */
    public int evicted() {
        return inactivity.evicted();
    }

    /** How many consumers count under a pooled limit. Evicted ones do not. */
    public int pooled() {
        return machine.consumerTable().pooled() - evicted();
    }

    public LayoutBound layouts() {
        return layouts;
    }

    /** Puts all progress into the log now. */
    public void logProgress() {
        active.forEach(ConsumerLeader::logProgress);
    }

    /** Puts the unlogged progress of the whole group into the log. Unlike {@link #logProgress}, it visits no other consumer. */
    public void logGroupProgress() {
        context.shared().progress().log(context.group().writable());
    }

    /**
     * Lets the log know what was acknowledged before an update makes that decide which messages stay.
     *
     * @param inRegion the account's streams in this region
     */
    public void beforeUpdate(StreamConfig next, Stream<StreamConfig> inRegion) {
        if (next.retention() != machine.config().retention()) {
            active.forEach(ConsumerLeader::trackProgress);
            logProgress();
            if (next.retention() != RetentionPolicy.LIMITS) {
                CopyConsumers.makeDurable(context);
                if (next.retention() == RetentionPolicy.INTEREST) {
                    CopyConsumers.addMissing(context, inRegion);
                }
            }
        }
    }

    /** Removes the waiting pull requests that the next leader can serve. */
    public void withdrawPulls(List<WithdrawnPull> into) {
        active.forEach(leader -> leader.withdrawPulls(into));
    }

    /** Encodes each pinned client for {@link #restorePin} on the next leader. */
    public void encodePins(Consumer<byte[]> entries) {
        active.forEach(leader -> {
            if (leader.pinned()) {
                ByteWriter out = new ByteWriter(96).text(leader.name());
                leader.pin().encode(out);
                entries.accept(out.toBytes());
            }
        });
    }

    public void restorePin(ByteReader entry) {
        ConsumerLeader leader = serving ? get(entry.text()) : null;
        if (leader != null && leader.config().priorityPolicy() == PriorityPolicy.PINNED_CLIENT) {
            if (active.get(leader.name()) == null) {
                activate(leader);
            }
            leader.pin().restore(entry);
        }
    }

    private void subscribe() {
        acks.subscribe(serving && machine.consumerTable().anyAcknowledged());
    }

    /** Looks at every consumer, a slice in each turn. One that is used before its turn becomes active at once. */
    private void adoptAll() {
        int pass = ++passes;
        visitAll(() -> pass == passes, this::adopt);
    }

    /** Tells the name of each consumer, a slice in each turn, for as long as the stream is served here. */
    public void announce(Consumer<String> announcement) {
        visitAll(() -> serving, consumer -> announcement.accept(consumer.name()));
    }

    private void visitAll(BooleanSupplier wanted, Consumer<ConsumerState> visitor) {
        String[] after = {""};
        BooleanSupplier step = () -> {
            if (!wanted.getAsBoolean()) {
                return false;
            }
            List<ConsumerState> page = machine.consumerTable().after(after[0], VISITED_PER_SLICE);
            for (ConsumerState consumer : page) {
                after[0] = consumer.name();
                if (!machine.isStarting(consumer.name())) {
                    visitor.accept(consumer);
                }
            }
            return page.size() == VISITED_PER_SLICE;
        };
        if (step.getAsBoolean()) {
            context.account().inSlices(step);
        }
    }

    /** Gives a consumer what its state and configuration call for. */
    private void adopt(ConsumerState consumer) {
        if (standby.covers(consumer)) {
            return;
        }
        inactivity.restart(consumer);
        if (active.get(consumer.name()) != null) {
            return;
        }
        ConsumerConfig config = consumer.config();
        String subject = config.deliverSubject();
        if (!consumer.pending().isEmpty()
                || consumer.hasDeadLetterWork()
                || consumer.earlierJobs() != null
                || context.pauseRemaining(config) > 0
                || config.replayPolicy() == ReplayPolicy.ORIGINAL
                || (!subject.isEmpty() && context.account().hasReceiver(config))) {
            activate(consumer);
        } else {
            watches.add(consumer);
        }
    }

    private ConsumerLeader activate(ConsumerState consumer) {
        return activate(new ConsumerLeader(context, consumer, counts));
    }

    private ConsumerLeader activate(ConsumerLeader leader) {
        watches.remove(leader.name());
        active.add(leader);
        leader.start(this::release);
        return leader;
    }

    private void release(ConsumerLeader leader) {
        inactivity.becomesIdle(leader);
        active.remove(leader.name());
        leader.stop("Leadership Change");
        watches.add(machine.consumer(leader.name()));
    }

    // --- the stream tells -----------------------------------------------------------------------------------------

    @Override
    public boolean wantsSubject(long sequence) {
        return active.wantsSubject(sequence);
    }

    @Override
    public void stored(long sequence, String subject) {
        active.stored(sequence, subject);
    }

    @Override
    public void removed(long sequence, String subject) {
        active.removed(sequence, subject);
        givenUp.removed();
    }

    @Override
    public void unscheduling(long sequence) {
        active.unscheduling(sequence, context.store().subjectOf(sequence));
    }

    @Override
    public void expiring(long sequence, String subject) {
        losses.expiring(sequence, subject);
    }

    @Override
    public void discarding(long sequence) {
        losses.discarding(sequence);
    }

    public UnreadLosses losses() {
        return losses;
    }

    @Override
    public void purged() {
        active.forEach(ConsumerLeader::purged);
        givenUp.removed();
    }

    @Override
    public void reconfigured() {
        regionsChanged();
        if (machine.config().retention() != RetentionPolicy.LIMITS) {
            active.forEach(ConsumerLeader::trackProgress);
        }
    }

    @Override
    public void consumerAdded(ConsumerState state) {
        losses.consumersChanged();
        if (serving) {
            subscribe();
            adopt(state);
        }
    }

    @Override
    public void consumerChanged(ConsumerState state, ConsumerConfig before) {
        losses.consumersChanged();
        ConsumerLeader leader = active.get(state.name());
        if (leader != null) {
            leader.reconfigured(state);
            active.reconfigured(leader);
        }
        if (serving) {
            adopt(state);
        }
    }

    @Override
    public void consumerReset(ConsumerState state) {
        losses.consumersChanged();
        ConsumerLeader leader = active.get(state.name());
        if (leader != null) {
            leader.reset(state);
        }
    }

    @Override
    public void consumerRemoved(ConsumerState state) {
        ConsumerLeader leader = active.remove(state.name());
        if (leader != null) {
            leader.stopRemoved(machine.consumer(state.name()));
        }
        inactivity.remove(state.name());
        counts.remove(state.name());
        watches.remove(state.name());
        subscribe();
    }

    // --- clients ask ----------------------------------------------------------------------------------------------

    /** The log's state of a consumer; null when there is none, or its start is not known yet. */
    private ConsumerState committed(String name) {
        return machine.isStarting(name) ? null : machine.consumer(name);
    }

    /** The consumer of this name to be read within this turn, or null. It does not become active. */
    public ConsumerLeader get(String name) {
        ConsumerLeader leader = active.get(name);
        ConsumerState committed = leader == null ? committed(name) : null;
        return committed == null ? leader : new ConsumerLeader(context, committed, counts);
    }

    /** What {@link #get} answers for each name in order, looked up one by one, so that it may be read over several turns. */
    public Stream<ConsumerLeader> all() {
        ConsumerTable table = machine.consumerTable();
        return Stream.iterate(
                        table.after("", 1),
                        next -> !next.isEmpty(),
                        last -> table.after(last.getFirst().name(), 1))
                .map(next -> get(next.getFirst().name()))
                .filter(Objects::nonNull);
    }

    /** What {@link #get} answers, if its undelivered messages can be counted within the allowance; else null. */
    public ConsumerLeader countedAtOnce(String name, Allowance allowance) {
        ConsumerLeader leader = get(name);
        return leader != null && leader.count(allowance) ? leader : null;
    }

    /**
     * Works towards what {@link #get} answers with its undelivered messages counted. A count that takes several turns makes
     * the consumer active.
     *
     * @param name of a consumer that exists
     * @return null when the allowance did not suffice
     */
    public ConsumerLeader counted(String name, Allowance allowance) {
        if (machine.isStarting(name)) {
            if (!machine.work()) {
                machine.finishWork();
            }
            allowance.spend(Allowance.TURN);
            return null;
        }
        boolean wholeTurn = allowance.left() >= Allowance.TURN;
        ConsumerLeader leader = get(name);
        if (leader.count(allowance)) {
            return leader;
        }
        if (active.get(name) == null && wholeTurn) {
            if (!serving || isStandby(name)) {
                return leader;
            }
            activate(leader);
        }
        return null;
    }

    /** Whether the consumer is active, and has more stored messages to deliver than this pull request can take. */
    public boolean hasBacklogBeyond(String name, byte[] pull) {
        ConsumerLeader leader = active.get(name);
        return leader != null && leader.hasBacklogBeyond(pull);
    }

    /** Takes a pull request for a consumer that {@link #get} finds. */
    public void pull(String stream, String name, String reply, Puller puller, Resent resent, byte[] body) {
        if (!serving) {
            return;
        }
        ConsumerLeader leader = active.get(name);
        if (leader == null) {
            boolean few = active.size() < ACTIVE_WITHOUT_MEMORY;
            ApiError refusal = few ? null : context.account().memoryRefusal(ConsumerLeader.FIXED_BYTES);
            if (refusal != null) {
                context.refusePull(reply, refusal);
                return;
            }
            leader = activate(machine.consumer(name));
        }
        leader.pull(Subjects.fromUtf8(stream), reply, puller, resent, body);
        inactivity.used(leader);
    }

    /** The consumer of this name, made active; null when there is none, or nothing can be changed here now. */
    public ConsumerLeader activated(String name) {
        if (!serving || context.moving().getAsBoolean() || committed(name) == null || isStandby(name)) {
            return null;
        }
        ConsumerLeader leader = active.get(name);
        return leader == null ? activate(machine.consumer(name)) : leader;
    }

    /**
     * The status of a consumer that {@link #get} answered.
     *
     * @param undelivered its {@link ConsumerLeader#numPending}; -1 when that is not known
     * @param after the key of the pending set behind which the list of pending messages begins
     */
    public ConsumerStatus status(ConsumerLeader consumer, long undelivered, long after, int limit) {
        return consumer.diagnosis(undelivered).status(consumer, counts, after, limit);
    }

    /** Runs a read on the pool, in turn with those of the account's consumers, and then {@code done} on the loop. */
    public void readCold(Runnable read, Runnable done) {
        context.shared().coldReads().read(context.account().name(), read, done);
    }

    /** The configuration of a consumer that {@link #get} finds, or null. */
    public ConsumerConfig config(String name) {
        ConsumerLeader leader = active.get(name);
        ConsumerState state = leader == null ? committed(name) : leader.live();
        return state == null ? null : state.config();
    }

    /** How many consumers have a leader now. */
    public int active() {
        return active.size();
    }

    private final class Acks implements AckInterest.Receiver {
        @Override
        public boolean takes(String consumer) {
            if (!serving) {
                // It was on its way when the stream stopped here. The next leader may well have the consumer.
                return true;
            }
            ConsumerConfig config = config(consumer);
            return config != null && ConsumerRules.takesAcks(config);
        }

        @Override
        public void acknowledge(
                String consumer, AckSubject ack, String reply, long recipient, byte[] body, boolean leafLinked) {
            if (serving && !context.moving().getAsBoolean() && !isStandby(consumer)) {
                ConsumerLeader leader = active.get(consumer);
                leader = leader == null ? activate(machine.consumer(consumer)) : leader;
                leader.acknowledge(ack, reply, recipient, body, leafLinked);
                inactivity.used(leader);
            }
        }
    }
}
