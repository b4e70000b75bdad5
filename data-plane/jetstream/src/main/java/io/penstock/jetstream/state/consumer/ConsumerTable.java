package io.penstock.jetstream.state.consumer;

import io.penstock.jetstream.state.index.FilterIndex;
import io.penstock.jetstream.state.index.SortedPages;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * The consumers of one stream by name, id and filter, with running totals, so that nothing has to visit them all. A
 * consumer changes only within {@link #edit}, which may replace its object: keep names, not objects, across turns.
 */
public final class ConsumerTable {
    /** Changed consumers whose part of the digest may wait to be computed. */
    private static final int MOST_STALE = 256;

    /** What consumers are counted by. */
    private record Kind(
            boolean counts,
            boolean pooled,
            boolean listed,
            int replicas,
            boolean durable,
            boolean acks,
            boolean filtered) {
        static Kind of(ConsumerState consumer) {
            ConsumerConfig config = consumer.config();
            return new Kind(
                    ConsumerRules.counts(config),
                    ConsumerRules.isPooled(config),
                    !config.direct(),
                    config.numReplicas(),
                    !config.durableName().isEmpty(),
                    ConsumerRules.takesAcks(config),
                    !consumer.filter().isAll());
        }

        int replicasIn(StreamConfig stream) {
            return ConsumerRules.replicas(replicas, durable, stream);
        }
    }

    private final SortedPages<String, ConsumerState> byName = new SortedPages<>(ConsumerState::name);
    private final SortedPages<Integer, ConsumerState> byId = new SortedPages<>(ConsumerState::id);
    private final FilterIndex<ConsumerState> byFilter = new FilterIndex<>();
    private final Map<Kind, Integer> kinds = new HashMap<>(2);

    /** Names by {@link ConsumerRules#USER_KEY}. */
    private final Map<String, Set<String>> byUser = new HashMap<>(0);

    /** Whether each consumer's part of the digest is kept as its tag in {@link #byName}. */
    private final boolean keepsDigest;

    private final LinkedHashSet<String> stale = new LinkedHashSet<>(2);
    private int nextId = 1;
    private int snapshots;
    private long revision;
    private int flowControlled;
    private long givenUp;
    private long memoryBytes;

    /** @param keepsDigest whether {@link #digest} will be asked for again and again */
    public ConsumerTable(boolean keepsDigest) {
        this.keepsDigest = keepsDigest;
    }

    // --- reading --------------------------------------------------------------------------------------------------

    public ConsumerState get(String name) {
        return byName.get(name);
    }

    public ConsumerState get(int id) {
        return byId.get(id);
    }

    public int size() {
        return byName.size();
    }

    /** All of them by name. */
    public Collection<ConsumerState> all() {
        return Collections.unmodifiableCollection(byName);
    }

    /** At most {@code limit} of the {@link #listed} consumers by name, leaving out the first {@code offset}. */
    public List<ConsumerState> page(int offset, int limit) {
        if (listed() == size()) {
            return byName.slice(offset, limit);
        }
        return byName.stream()
                .filter(consumer -> !consumer.config().direct())
                .skip(offset)
                .limit(limit)
                .toList();
    }

    /** How many the API lists: all but the direct ones. */
    public int listed() {
        return count(Kind::listed);
    }

    /** How many count towards limits: all but the direct and sourcing ones. */
    public int limited() {
        return count(Kind::counts);
    }

    /** How many count towards a pooled limit; see {@link ConsumerRules#isPooled}. */
    public int pooled() {
        return count(Kind::pooled);
    }

    /** At most {@code limit} consumers whose names come after {@code name}; the empty name is before all. */
    public List<ConsumerState> after(String name, int limit) {
        List<ConsumerState> page = new ArrayList<>();
        for (Iterator<ConsumerState> it = byName.from(name + '\0'); it.hasNext() && page.size() < limit; ) {
            page.add(it.next());
        }
        return page;
    }

    /** The names of a bounded user's consumers; valid until the table changes. */
    public Set<String> ofUser(String user) {
        return Collections.unmodifiableSet(byUser.getOrDefault(user, Set.of()));
    }

    /** For searching only. */
    public FilterIndex<ConsumerState> byFilter() {
        return byFilter;
    }

    /** How many count towards limits and have a number of {@link ConsumerRules#replicas} that passes the test. */
    public int counted(StreamConfig stream, IntPredicate replicas) {
        return count(kind -> kind.counts && replicas.test(kind.replicasIn(stream)));
    }

    /** How many have more than one replica, whether they count towards limits or not: they cost a node the same. */
    public int replicated(StreamConfig stream) {
        return count(kind -> kind.replicasIn(stream) > 1);
    }

    /** Whether any takes acknowledgements. */
    public boolean anyAcknowledged() {
        return count(Kind::acks) > 0;
    }

    /** Whether any has ack policy flow_control, as those of mirrors and sources have. */
    public boolean anyFlowControlled() {
        return flowControlled > 0;
    }

    /** Whether any remembers a message that it has given up. */
    public boolean anyGivenUp() {
        return givenUp > 0;
    }

    /** Rises with every change of a consumer. It is not replicated. */
    public long revision() {
        return revision;
    }

    /** All present consumers have a lower id. */
    public int nextId() {
        return nextId;
    }

    public boolean allUnfiltered() {
        return count(Kind::filtered) == 0;
    }

    private int count(Predicate<Kind> test) {
        int sum = 0;
        for (Map.Entry<Kind, Integer> entry : kinds.entrySet()) {
            sum += test.test(entry.getKey()) ? entry.getValue() : 0;
        }
        return sum;
    }

    public long memoryBytes() {
        return memoryBytes;
    }

    // --- changing -------------------------------------------------------------------------------------------------

    /** Adds a consumer that has no start yet. */
    public ConsumerState create(String name, long now, ConsumerConfig config) {
        ConsumerState consumer = new ConsumerState(nextId++, name, now, config);
        add(consumer);
        return consumer;
    }

    /** Adds a consumer with the {@link #nextId}, or replaces the one of its name and id. */
    public void put(ConsumerState consumer) {
        assert checkProgress(consumer);
        remove(consumer.name());
        nextId = Math.max(nextId, consumer.id() + 1);
        add(consumer);
    }

    private void add(ConsumerState consumer) {
        index(consumer);
        byFilter.put(consumer.filter(), consumer.id(), consumer);
        kinds.merge(Kind.of(consumer), 1, Integer::sum);
        String user = consumer.config().metadata().get(ConsumerRules.USER_KEY);
        if (user != null) {
            byUser.computeIfAbsent(user, _ -> new LinkedHashSet<>(2)).add(consumer.name());
        }
        flowControlled += isFlowControlled(consumer) ? 1 : 0;
        memoryBytes += consumer.memoryBytes();
        givenUp += consumer.givenUpCount();
        changed(consumer);
    }

    private static boolean isFlowControlled(ConsumerState consumer) {
        return consumer.config().ackPolicy() == AckPolicy.FLOW_CONTROL;
    }

    private void index(ConsumerState consumer) {
        consumer.snapshot = snapshots;
        byName.put(consumer);
        byId.put(consumer);
    }

    /** Removes a consumer and answers it, or null. */
    public ConsumerState remove(String name) {
        ConsumerState consumer = byName.removeKey(name);
        if (consumer != null) {
            byId.removeKey(consumer.id());
            byFilter.remove(consumer.filter(), consumer.id());
            kinds.computeIfPresent(Kind.of(consumer), (_, count) -> count == 1 ? null : count - 1);
            byUser.computeIfPresent(
                    consumer.config().metadata().get(ConsumerRules.USER_KEY),
                    (_, names) -> names.remove(name) && names.isEmpty() ? null : names);
            memoryBytes -= consumer.memoryBytes();
            givenUp -= consumer.givenUpCount();
            stale.remove(name);
            revision++;
            flowControlled -= isFlowControlled(consumer) ? 1 : 0;
        }
        return consumer;
    }

    /** Gives a consumer another configuration; answers the object that stands for it from now on. */
    public ConsumerState configure(ConsumerState consumer, ConsumerConfig next) {
        ConsumerState changed = remove(consumer.name()).copy();
        changed.configure(next);
        add(changed);
        return changed;
    }

    /**
     * Changes a consumer's progress. An object that a snapshot holds is left as it is and replaced by a copy.
     *
     * @return the object that stands for the consumer from now on
     */
    public ConsumerState edit(ConsumerState consumer, Consumer<ConsumerState> change) {
        assert consumer == get(consumer.name()) : "consumer was replaced";
        ConsumerState writable = consumer;
        if (consumer.snapshot != snapshots) {
            writable = consumer.copy();
            index(writable);
            byFilter.replace(writable.filter(), writable.id(), writable);
        }
        long before = writable.memoryBytes();
        givenUp -= writable.givenUpCount();
        try {
            change.accept(writable);
        } finally {
            memoryBytes += writable.memoryBytes() - before;
            givenUp += writable.givenUpCount();
            changed(writable);
        }
        assert checkProgress(writable);
        return writable;
    }

    // --- invariants -----------------------------------------------------------------------------------------------

    /** Asserts that the indexes and totals agree, and returns true. */
    public boolean checkInvariants() {
        assert byId.size() == size() && size() < nextId : "consumer ids are not unique";
        assert count(_ -> true) == size() : "consumers are miscounted by kind";
        assert flowControlled >= 0 && flowControlled <= size() : "consumers with flow control are miscounted";
        assert size() == 0 ? memoryBytes == 0 : memoryBytes > 0 : size() + " consumers take " + memoryBytes + " bytes";
        return true;
    }

    private static boolean checkProgress(ConsumerState consumer) {
        String name = consumer.name();
        PendingSet pending = consumer.pending();
        PendingSet.Entry ahead = pending.from(consumer.deliveredStream() + 1);
        assert ahead == null || consumer.redriven(ahead.streamSequence()) != null
                : name + " has a pending message beyond its position";
        assert consumer.ackFloorStream() <= consumer.deliveredStream() : name + " has an ack floor beyond its position";
        assert consumer.ackFloorConsumer() <= consumer.deliveredConsumer() : name + " has more acks than deliveries";
        assert pending.waiting() >= 0 && pending.waiting() <= pending.size() : name + " miscounts waiting messages";
        assert consumer.redelivered() >= 0 && consumer.redelivered() <= consumer.ackPending()
                : name + " miscounts redeliveries";
        assert consumer.deadLetters() == null
                        || consumer.deadLetters().redriven().size() <= pending.size()
                : name + " has a redriven message that is not pending";
        return true;
    }

    // --- digest and checkpoints -----------------------------------------------------------------------------------

    private void changed(ConsumerState consumer) {
        revision++;
        if (keepsDigest && stale.add(consumer.name()) && stale.size() > MOST_STALE) {
            refresh(stale.removeFirst());
        }
    }

    private void refresh(String name) {
        byName.tag(name, digestOf(get(name)));
    }

    /** Continues a stream's digest with the names and the progress of its consumers. Releases agree on the result. */
    public long digest(long start) {
        if (!keepsDigest) {
            byName.copy().forEach(consumer -> refresh(consumer.name()));
        }
        stale.forEach(this::refresh);
        stale.clear();
        return byName.foldTags(start, (sum, tag) -> sum * 31 * 31 + tag);
    }

    private static long digestOf(ConsumerState consumer) {
        ByteWriter progress = new ByteWriter(64);
        consumer.encodeProgress(progress, consumer.pending());
        CRC32C crc = new CRC32C();
        crc.update(progress.array(), 0, progress.length());
        return consumer.name().hashCode() * 31L + crc.getValue();
    }

    /** The consumers by name as they are now. Any thread may read them, but not copy them, while the table goes on. */
    public Collection<ConsumerState> snapshot() {
        snapshots++;
        return byName.copy();
    }

    /**
     * The present consumers, to be encoded later by any thread.
     *
     * @param withProgress false when the messages are not kept: without them a consumer has nothing to go on from
     */
    public Consumer<ByteWriter> freeze(boolean withProgress) {
        Collection<ConsumerState> frozen = snapshot();
        int frozenNextId = nextId;
        return out -> {
            out.varint(frozenNextId).varint(frozen.size());
            for (ConsumerState consumer : frozen) {
                ConsumerState written = withProgress ? consumer : fresh(consumer);
                written.encode(out, written.pending());
            }
        };
    }

    private static ConsumerState fresh(ConsumerState consumer) {
        ConsumerState state = new ConsumerState(consumer.id(), consumer.name(), consumer.created(), consumer.config());
        state.startAt(1);
        state.origin(consumer.origin());
        state.mirrorReader(consumer.isMirrorReader());
        return state;
    }

    /** Replaces all consumers. */
    public void decode(ByteReader in) {
        snapshot().forEach(consumer -> remove(consumer.name()));
        nextId = (int) in.varint();
        for (long left = in.varint(); left > 0; left--) {
            add(ConsumerState.decode(in));
        }
    }
}
