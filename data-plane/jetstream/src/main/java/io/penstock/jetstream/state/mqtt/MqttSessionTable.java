package io.penstock.jetstream.state.mqtt;

import io.penstock.jetstream.state.feature.MessageHolder;
import io.penstock.jetstream.state.feature.OptionalState;
import io.penstock.jetstream.state.index.LongTable;
import io.penstock.jetstream.state.index.SortedPages;
import io.penstock.protocol.WildcardLayout;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StreamStore;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The sessions, shared groups and due wills of one queue, with their indexes and running totals. {@link MqttApplier}
 * changes it. Owned by the group's loop.
 */
public final class MqttSessionTable implements OptionalState, MessageHolder {
    /** Sessions and shared groups together. */
    public static final int MAX_SESSIONS = 100_000;

    /** Leaves room for the keys that {@link QueueInterest} derives from ids. */
    private static final long MAX_ID = 1L << 51;

    private static final int DROP_WIDTH = 3;

    /** The part of the queue that a subscription needs. */
    private record Range(String filter, long start, long end) {
        static Range of(MqttSubscription subscription) {
            return new Range(subscription.filter(), subscription.start(), subscription.end());
        }
    }

    private final SortedPages<String, MqttSessionState> sessions = new SortedPages<>(MqttSessionState::name);
    private final SortedPages<String, MqttSessionState> groups = new SortedPages<>(MqttSessionState::name);
    private final SortedPages<Long, MqttDueWill> wills = new SortedPages<>(MqttDueWill::id);

    /** The count and the last time for each reason. */
    private final LongTable drops = LongTable.ofWidth(DROP_WIDTH);

    private final Map<Long, MqttSessionState> byId = new HashMap<>();
    private final Map<String, Set<Long>> byNode = new TreeMap<>();
    private final Map<String, Set<Long>> members = new HashMap<>();
    private final LongTable deadlines = LongTable.ofPairs();
    private final QueueInterest interest = new QueueInterest();
    private final StreamStore store;
    private final QueueSweep sweep;

    /** The last number that was given out as an id or an epoch. */
    private long lastId;

    private int snapshots;
    private long memoryBytes;
    private long encodedBytes;
    private long digest;

    /** @param remover removes a message from the queue, given its subject and sequence */
    public MqttSessionTable(StreamStore store, ObjLongConsumer<String> remover) {
        this.store = store;
        this.sweep = new QueueSweep(store, interest, remover);
    }

    // --- reading --------------------------------------------------------------------------------------------------

    /** The session or group with this id, or null. */
    public MqttSessionState get(long id) {
        return byId.get(id);
    }

    public MqttSessionState session(String clientId) {
        return sessions.get(clientId);
    }

    /** The group of a whole {@code $share/} filter, or null. It exists while it has members. */
    public MqttSessionState group(String filter) {
        return groups.get(filter);
    }

    public int sessionCount() {
        return sessions.size();
    }

    /** The sessions and shared groups that an account with this limit of connections may have. */
    public static int maxSessions(long limit) {
        return limit < 0 || limit > MAX_SESSIONS / 2 ? MAX_SESSIONS : (int) (2 * limit);
    }

    public int groupCount() {
        return groups.size();
    }

    public int connectedCount() {
        return byNode.values().stream().mapToInt(Set::size).sum();
    }

    /** The sessions by client id, from this one on. Valid until the next record. */
    public Iterator<MqttSessionState> sessionsFrom(String clientId) {
        return sessions.from(clientId);
    }

    /** The nodes that own a session. */
    public List<String> nodes() {
        return List.copyOf(byNode.keySet());
    }

    /** The ids of the sessions that a node owns, in rising order. */
    public List<Long> ownedBy(String node) {
        return byNode.containsKey(node) ? List.copyOf(byNode.get(node)) : List.of();
    }

    /** When {@link MqttRecord.Expire} has work, in the log's time; {@link Long#MAX_VALUE} for never. */
    public long nextDeadline() {
        return deadlines.isEmpty() ? Long.MAX_VALUE : deadlines.get(deadlines.first(), 0);
    }

    /** The due wills, oldest first. Valid until the next record. */
    public Collection<MqttDueWill> dueWills() {
        return Collections.unmodifiableCollection(wills);
    }

    /** The oldest due will with a higher id, or null. */
    public MqttDueWill dueWillAfter(long id) {
        Iterator<MqttDueWill> later = wills.from(id + 1);
        return later.hasNext() ? later.next() : null;
    }

    public MqttDueWill dueWill(long id) {
        return wills.get(id);
    }

    public long dropped(MqttDrop reason) {
        return dropColumn(reason, 1);
    }

    /** When a message was last dropped for this reason, in nanoseconds since 1970; 0 for never. */
    public long droppedAt(MqttDrop reason) {
        return dropColumn(reason, 2);
    }

    private long dropColumn(MqttDrop reason, int column) {
        int at = drops.find(reason.code);
        return at == LongTable.NONE ? 0 : drops.get(at, column);
    }

    /** Asserts that the indexes and totals agree between two records, and returns true. */
    @Override
    public boolean checkInvariants() {
        assert byId.size() == sessions.size() + groups.size() : "session ids or names are not unique";
        assert groups.size() == members.size() : groups.size() + " shared groups, but members of " + members.size();
        assert connectedCount() + deadlines.size() <= sessions.size() : "a former owner or deadline is still listed";
        assert !byId.isEmpty() || !wills.isEmpty() || (memoryBytes == 0 && encodedBytes == 0 && digest == 0)
                : "a removed session or will is still counted";
        return true;
    }

    // --- retention ------------------------------------------------------------------------------------------------

    @Override
    public boolean needs(long sequence, String subject) {
        return interest.needs(sequence, subject);
    }

    /** The layouts of the filters that messages are queued for. */
    public Set<WildcardLayout> layouts() {
        return interest.layouts();
    }

    /** Begins to look for the messages that a full queue gives up first. */
    public EvictionOrder evictionOrder(long bytes) {
        return new EvictionOrder(this, interest, store, bytes);
    }

    /** Counts a message that a limit is about to remove, if it is still needed. */
    @Override
    public void discarding(long sequence) {
        if (needs(sequence, store.subjectOf(sequence))) {
            countDropped(MqttDrop.QUEUE_FULL, 1, store.state().lastTimestampNanos());
        }
    }

    @Override
    public boolean sweepUnfinished() {
        return sweep.unfinished();
    }

    @Override
    public void sweep(int messages) {
        sweep.slice(messages);
    }

    // --- changing -------------------------------------------------------------------------------------------------

    long nextId() {
        return ++lastId;
    }

    long lastSequence() {
        return store.state().lastSequence();
    }

    MqttSessionState firstDue() {
        return get(deadlines.get(deadlines.first(), 1));
    }

    boolean hasMembers(String group) {
        return members.containsKey(group);
    }

    void countDropped(MqttDrop reason, long count, long now) {
        long total = dropped(reason) + count;
        int at = drops.add(reason.code);
        drops.set(at, 1, total);
        drops.set(at, 2, now);
    }

    void discard(long lastSequence, long now) {
        long needed = sweep.removeUpTo(lastSequence);
        if (needed > 0) {
            countDropped(MqttDrop.QUEUE_FULL, needed, now);
        }
    }

    void evict(List<Long> sequences, long now) {
        long needed = 0;
        for (long sequence : sequences) {
            needed += sweep.remove(sequence) ? 1 : 0;
        }
        if (needed > 0) {
            countDropped(MqttDrop.QUEUE_FULL, needed, now);
        }
    }

    void putWill(MqttDueWill will) {
        removeWill(will.id());
        wills.put(will);
        total(will, 1);
    }

    boolean removeWill(long id) {
        MqttDueWill will = wills.removeKey(id);
        if (will != null) {
            total(will, -1);
        }
        return will != null;
    }

    void add(MqttSessionState session) {
        put(session);
        total(session, 1);
        indexAttachment(session, true);
        indexSubscriptions(session, true);
        countInFlight(session, 1);
    }

    void remove(MqttSessionState session) {
        (session.isGroup() ? groups : sessions).removeKey(session.name());
        byId.remove(session.id());
        total(session, -1);
        indexAttachment(session, false);
        indexSubscriptions(session, false);
        sweep.request(Math.min(countInFlight(session, -1), session.nextSequence()));
    }

    /** Returns the first sequence that it counted. */
    private long countInFlight(MqttSessionState session, int change) {
        long first = Long.MAX_VALUE;
        for (MqttStep step : session.inFlight()) {
            if (step.kind() != MqttStep.Kind.RECEIVED) {
                interest.countInFlight(step.sequence(), change);
                first = Math.min(first, step.sequence());
            }
        }
        return first;
    }

    MqttSessionState attach(MqttSessionState before, MqttAttachment next) {
        return edit(before, session -> {
            indexAttachment(session, false);
            if (next.epoch() != session.epoch()) {
                session.inbound.restartNumbers();
            }
            session.attachment = next;
            indexAttachment(session, true);
            assert session.checkInvariants();
        });
    }

    void subscribe(MqttSessionState before, List<MqttSubscription> open, List<MqttSubscription> ended) {
        edit(before, session -> {
            List<MqttSubscription> served = session.queued();
            indexSubscriptions(session, false);
            session.subscribe(Stream.concat(open.stream(), ended.stream()).toList());
            indexSubscriptions(session, true);
            Set<Range> kept = session.queued().stream().map(Range::of).collect(Collectors.toSet());
            for (MqttSubscription each : served) {
                if (!kept.contains(Range.of(each))) {
                    sweep.request(Math.min(session.nextSequence(each) - 1, each.end()) + 1);
                }
            }
        });
    }

    void progress(MqttSessionState before, List<MqttStep> steps) {
        long last = lastSequence();
        edit(before, session -> {
            long cursor = session.cursor();
            for (MqttStep step : steps) {
                if (step.sequence() <= last) {
                    interest.countInFlight(step.sequence(), session.take(step));
                }
            }
            interest.cursorMoved(session, cursor);
            assert session.checkInvariants();
        });
        steps.forEach(step -> sweep.removeUnlessNeeded(step.sequence()));
    }

    /** Changes a session and returns its object, which is a copy if a snapshot holds the old one. */
    MqttSessionState edit(MqttSessionState before, Consumer<MqttSessionState> change) {
        assert before == get(before.id()) : "session was replaced";
        MqttSessionState session = before;
        if (before.snapshot != snapshots) {
            session = new MqttSessionState(before);
            put(session);
        }
        total(session, -1);
        change.accept(session);
        total(session, 1);
        return session;
    }

    private void put(MqttSessionState session) {
        session.snapshot = snapshots;
        (session.isGroup() ? groups : sessions).put(session);
        byId.put(session.id(), session);
    }

    private void indexAttachment(MqttSessionState session, boolean add) {
        if (session.owner() != null) {
            index(byNode, session.owner().node(), session.id(), add);
        } else if (session.attachment.deadline() != Long.MAX_VALUE) {
            int at = deadlines.add(session.attachment.deadline(), session.id());
            if (!add) {
                deadlines.remove(at);
            }
        }
    }

    private void indexSubscriptions(MqttSessionState session, boolean add) {
        if (add) {
            interest.add(session);
        } else {
            interest.remove(session);
        }
        for (MqttSubscription subscription : session.subscriptions()) {
            if (subscription.shared() && !session.isGroup()) {
                index(members, subscription.filter(), session.id(), add);
            }
        }
    }

    private static void index(Map<String, Set<Long>> index, String key, long id, boolean add) {
        Set<Long> ids = index.computeIfAbsent(key, _ -> new TreeSet<>());
        if (add) {
            ids.add(id);
        } else if (ids.remove(id) && ids.isEmpty()) {
            index.remove(key);
        }
    }

    private void total(MqttSessionState session, int sign) {
        memoryBytes += sign * session.memoryBytes();
        encodedBytes += sign * session.encodedBytes();
        digest += sign * session.digest();
    }

    private void total(MqttDueWill will, int sign) {
        memoryBytes += sign * will.bytes() * 2;
        encodedBytes += sign * will.bytes();
        digest += sign * (will.id() * 31 + will.sequence());
    }

    // --- checkpoints ----------------------------------------------------------------------------------------------

    /** Whether a record has ever changed the table. Until then, checkpoints and digests leave it out. */
    public boolean exists() {
        return lastId > 0 || !drops.isEmpty();
    }

    @Override
    public long memoryBytes() {
        return memoryBytes;
    }

    @Override
    public long encodedBytes() {
        return encodedBytes;
    }

    @Override
    public long digest(long sum) {
        return sum + (digest * 31 + lastId) * 31 + dropped(MqttDrop.QUEUE_FULL);
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        snapshots++;
        ByteWriter head = new ByteWriter(64).varint(lastId);
        sweep.encode(head);
        Lists.encodeRows(head, drops, DROP_WIDTH);
        Collection<MqttSessionState> frozenSessions = sessions.copy();
        Collection<MqttSessionState> frozenGroups = groups.copy();
        Collection<MqttDueWill> frozenWills = wills.copy();
        return out -> {
            Lists.encode(out.raw(head), frozenSessions, session -> session.encode(out));
            Lists.encode(out, frozenGroups, group -> group.encode(out));
            Lists.encode(out, frozenWills, will -> will.encode(out));
        };
    }

    @Override
    public void decode(ByteReader in) {
        lastId = in.varint();
        if (lastId < 0 || lastId > MAX_ID) {
            throw new IllegalArgumentException("the last session id is " + lastId);
        }
        sweep.decode(in);
        Lists.decodeRows(in, drops, DROP_WIDTH);
        Lists.decode(in, MqttSessionState::decode).forEach(this::addDecoded);
        Lists.decode(in, MqttSessionState::decode).forEach(this::addDecoded);
        Lists.decode(in, MqttDueWill::decode).forEach(this::putWill);
    }

    /** A backup comes from outside, and the indexes rely on unique ids and names. */
    private void addDecoded(MqttSessionState session) {
        if (session.id() <= 0
                || session.id() > lastId
                || byId.containsKey(session.id())
                || byId.size() >= MAX_SESSIONS
                || (session.isGroup() ? groups : sessions).get(session.name()) != null) {
            throw new IllegalArgumentException("session " + session.id() + " is a duplicate or out of range");
        }
        add(session);
    }
}
