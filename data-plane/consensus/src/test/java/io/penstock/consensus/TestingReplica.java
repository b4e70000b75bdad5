package io.penstock.consensus;

import io.penstock.consensus.TestingStoredLog.Entry;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/** A replica of a group in a {@link TestingCluster}: Raft but for the elections, which the cluster decides. */
final class TestingReplica implements RaftGroup {
    private static final long HEARTBEAT = 50_000_000L;

    private static final int BATCH = 16;

    /** Answers to an append that is not taken: there is a newer term; or what comes before it is not there. */
    private static final long STALE = -2;

    private static final long MISMATCH = -1;

    private record Change(long index, CompletableFuture<Void> done) {}

    final TestingCluster.Node node;
    private final TestingCluster cluster;
    private final String group;
    final Snapshots snapshots;
    private final TestingStoredLog stored;
    private final int life;
    private final GroupLoop loop;
    private StateMachine machine;
    private Role role = Role.STOPPED;
    private boolean started;
    private boolean leading;
    private boolean closed;
    private String leader = "";
    private long commit;
    private long applied;
    private long lastTime;
    private long pendingBytes;
    private boolean applyScheduled;
    private boolean installing;
    private int stepDownsQueued;
    private long checkpointing = -1;

    private final Map<Long, Object> pending = new TreeMap<>();
    private final Map<String, Long> next = new HashMap<>();
    private final Map<String, Long> match = new HashMap<>();
    private final Map<String, Long> seen = new HashMap<>();
    private final ArrayDeque<Change> changes = new ArrayDeque<>();
    final TestingReads reads;
    final TestingLease lease = new TestingLease(this);

    TestingReplica(
            TestingCluster cluster,
            TestingCluster.Node node,
            String group,
            GroupLoop loop,
            List<String> initialVoters,
            Snapshots snapshots) {
        this.cluster = cluster;
        this.node = node;
        this.group = group;
        this.snapshots = snapshots;
        this.life = node.life;
        this.loop = loop;
        this.reads = new TestingReads(this, cluster, loop);
        boolean fresh = !node.disk.containsKey(group);
        this.stored = node.disk.computeIfAbsent(group, key -> new TestingStoredLog());
        if (fresh) {
            stored.baseMembers = TestingMembership.of(initialVoters);
            stored.waiting = initialVoters.isEmpty();
        }
    }

    // --- the port -------------------------------------------------------------------------------------------------

    @Override
    public void start(StateMachine stateMachine, long appliedIndex) {
        machine = stateMachine;
        applied = Math.max(appliedIndex, stored.base);
        commit = applied;
        started = true;
        lease.started(cluster.now());
        loop.execute(() -> become(isVoter(node.name) ? Role.FOLLOWER : Role.LEARNER));
        cluster.watch(this);
    }

    @Override
    public void propose(long timestampNanos, byte[] entry, int length, Object attachment) {
        if (role != Role.LEADER || !leading) {
            loop.execute(() ->
                    machine.failed(attachment, new NotProposedException("group " + group + " is not led from here")));
            return;
        }
        byte[] bytes = new byte[length];
        System.arraycopy(entry, 0, bytes, 0, length);
        lastTime = ReplicatedLog.entryTime(lastTime, timestampNanos);
        long index = append(new Entry(stored.term, lastTime, bytes, null));
        pending.put(index, new Object[] {attachment});
        pendingBytes += length;
    }

    @Override
    public long pendingBytes() {
        return pendingBytes;
    }

    @Override
    public Role role() {
        return role;
    }

    @Override
    public boolean holdsLease() {
        return role == Role.LEADER && leading && lease.holds(cluster.now());
    }

    @Override
    public String leader() {
        return leader;
    }

    @Override
    public long term() {
        return stored.term;
    }

    @Override
    public long appliedIndex() {
        return applied;
    }

    @Override
    public long lastIndex() {
        return stored.last();
    }

    @Override
    public Ballot ballot() {
        return new Ballot(stored.votedFor, !stored.waiting);
    }

    @Override
    public void diverged(String reason) {
        cluster.diverged.add(group + "@" + node.name);
    }

    @Override
    public LogState logState() {
        return stored.describe();
    }

    @Override
    public CompletionStage<Void> forceSoleVoter(long checkpointIndex, long term) {
        stored.forceSoleVoter(node.name, checkpointIndex, term);
        applied = Math.max(applied, stored.base);
        commit = Math.max(commit, applied);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public String name() {
        return group;
    }

    @Override
    public void beginCheckpoint(LongConsumer begun) {
        if (installing || role == Role.STOPPED || !started) {
            begun.accept(-1);
            return;
        }
        loop.execute(() -> {
            checkpointing = applied;
            begun.accept(applied);
        });
    }

    @Override
    public void checkpointed(long index) {
        long upTo = Math.min(index, checkpointing);
        checkpointing = -1;
        if (upTo <= stored.base || closed) {
            return;
        }
        cluster.boundary(node, "before the checkpoint of " + group);
        TestingMembership members = stored.members(upTo);
        long term = stored.termAt(upTo);
        stored.entries.subList(0, (int) (upTo - stored.base)).clear();
        stored.base = upTo;
        stored.baseTerm = term;
        stored.baseMembers = members;
        stored.durable = Math.max(stored.durable, upTo);
        cluster.boundary(node, "behind the checkpoint of " + group);
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        stepDown(stored.term, "");
        closed = true;
        leading = false;
        node.replicas.remove(group, this);
        if (started) {
            become(Role.STOPPED);
        }
    }

    @Override
    public List<Replica> replicas() {
        List<Replica> replicas = new ArrayList<>();
        for (String name : members().all()) {
            boolean self = name.equals(node.name);
            long lag = self ? 0 : leading ? Math.max(0, stored.last() - match.getOrDefault(name, 0L)) : -1;
            boolean current = self
                    ? leading || applied >= commit
                    : leading ? match.getOrDefault(name, 0L) >= commit : name.equals(leader);
            long age = self ? 0 : seen.containsKey(name) ? cluster.now() - seen.get(name) : -1;
            boolean away = !self && !cluster.reachable(node.name, name);
            replicas.add(new Replica(name, isVoter(name), name.equals(leader), current && !away, lag, age, away));
        }
        return replicas;
    }

    @Override
    public CompletionStage<Void> transferLeadership(String target) {
        return leading
                ? TestingTransfer.start(this, cluster, loop, target)
                : fail(new CompletableFuture<>(), "group " + group + " is not led from here");
    }

    @Override
    public CompletionStage<Void> addLearner(String name) {
        return change(members().voters(), TestingMembership.with(members().learners(), name));
    }

    @Override
    public CompletionStage<Void> promote(String name) {
        return change(
                TestingMembership.with(members().voters(), name), members().learners());
    }

    @Override
    public CompletionStage<Void> removeReplica(String name) {
        Set<String> voters = TestingMembership.without(members().voters(), name);
        return change(voters, TestingMembership.without(members().learners(), name));
    }

    @Override
    public CompletionStage<Void> changeVoters(List<String> names) {
        return change(new TreeSet<>(names), members().learners());
    }

    private CompletionStage<Void> change(Set<String> voters, Set<String> learners) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (role != Role.LEADER || !leading) {
            return fail(done, "group " + group + " is not led from here");
        }
        if (!changes.isEmpty()) {
            return fail(done, "another change of the members is under way");
        }
        if (voters.isEmpty()) {
            return fail(done, "a group needs a voter");
        }
        Set<String> left = new TreeSet<>(learners);
        left.removeAll(voters);
        TestingMembership joint = new TestingMembership(voters, left, members().voters());
        changes.add(new Change(append(new Entry(stored.term, lastTime, null, joint)), done));
        return done;
    }

    @Override
    public CompletionStage<Long> readIndex() {
        return reads.readIndex(leading);
    }

    long commitIndex() {
        return commit;
    }

    /** Whether a majority would confirm that this replica leads in that term. */
    boolean stillLeads(long term) {
        return role == Role.LEADER && leading && term == cluster.newestTerm(group) && hasQuorum();
    }

    @Override
    public void preferLeaders(List<String> ranked) {
        // The dice elect here: no order of theirs may be relied upon.
    }

    static <T> CompletionStage<T> fail(CompletableFuture<T> done, String reason) {
        done.completeExceptionally(new IllegalStateException(reason));
        return done;
    }

    @Override
    public String toString() {
        return group + "@" + node.name + " " + role + (leading ? " leading" : "") + (installing ? " installing" : "")
                + " term " + stored.term + " log " + stored.base + ".." + stored.durable + ".." + stored.last()
                + " of term " + stored.termAt(stored.last()) + " commit " + commit + " applied " + applied + " "
                + members();
    }

    // --- elections ------------------------------------------------------------------------------------------------

    boolean leads() {
        return leading;
    }

    boolean closed() {
        return closed;
    }

    void died() {
        closed = true;
        leading = false;
        long kept = stored.durable + cluster.random().nextInt((int) (stored.last() - stored.durable) + 1);
        stored.cut(kept);
        stored.durable = stored.last();
    }

    TestingMembership members() {
        return stored.members(stored.last());
    }

    private boolean isVoter(String name) {
        return members().voters().contains(name) || members().old().contains(name);
    }

    /** Whether a majority is there to talk to. */
    boolean hasQuorum() {
        List<String> there = new ArrayList<>();
        for (String name : members().all()) {
            if (name.equals(node.name)
                    || (cluster.talk(node.name, name)
                            && cluster.node(name).replicas.containsKey(group))) {
                there.add(name);
            }
        }
        return members().majority(there);
    }

    boolean mayWin() {
        if (!started || closed || installing || stored.waiting || !isVoter(node.name)) {
            return false;
        }
        List<String> granting = new ArrayList<>();
        for (String name : members().all()) {
            if (name.equals(node.name) || cluster.talk(node.name, name)) {
                TestingReplica voter = cluster.node(name).replicas.get(group);
                if (voter != null
                        && voter.started
                        && !voter.stored.waiting
                        && voter.notNewerThan(stored)
                        && voter.lease.mayVote(cluster, this)) {
                    granting.add(name);
                }
            }
        }
        return members().majority(granting);
    }

    private boolean notNewerThan(TestingStoredLog other) {
        long own = stored.termAt(stored.last());
        long its = other.termAt(other.durable);
        return own < its || (own == its && stored.last() <= other.durable);
    }

    /** What granted the vote has it on disk; the winner leads from now on. */
    void electedBy(long term) {
        for (String name : members().all()) {
            if (!name.equals(node.name) && cluster.talk(node.name, name)) {
                TestingReplica voter = cluster.node(name).replicas.get(group);
                if (voter != null && voter.started && !voter.stored.waiting) {
                    voter.stepDown(term, "");
                    voter.stored.votedFor = node.name;
                }
            }
        }
        stepDown(term, "");
        stored.votedFor = node.name;
        stored.cut(stored.durable);
        cluster.boundary(node, "behind the vote of " + group);
        leading = true;
        next.clear();
        match.clear();
        lease.clear();
        for (String name : members().all()) {
            next.put(name, stored.last() + 1);
        }
        append(new Entry(term, lastTime, null, null));
        heartbeat(term);
    }

    void stepDown(long term, String newLeader) {
        boolean newer = term > stored.term;
        stored.term = Math.max(stored.term, term);
        stored.votedFor = newer ? "" : stored.votedFor;
        boolean wasLeading = leading;
        leading = false;
        if (!newer && !wasLeading && leader.equals(newLeader)) {
            return;
        }
        leader = newLeader;
        Map<Long, Object> failing = new TreeMap<>(pending);
        pending.clear();
        pendingBytes = 0;
        stepDownsQueued++;
        loop.execute(() -> {
            stepDownsQueued--;
            if (closed) {
                return;
            }
            failing.values()
                    .forEach(held -> machine.failed(
                            ((Object[]) held)[0], new IllegalStateException("leadership was lost, outcome unknown")));
            while (!changes.isEmpty()) {
                fail(changes.remove().done, "leadership was lost, outcome unknown");
            }
            if (!leading || wasLeading) {
                become(isVoter(node.name) ? (leader.isEmpty() ? Role.CANDIDATE : Role.FOLLOWER) : Role.LEARNER);
            }
        });
    }

    private void become(Role newRole) {
        role = newRole;
        machine.roleChanged(newRole, leader, stored.term);
    }

    // --- replication ----------------------------------------------------------------------------------------------

    private long append(Entry entry) {
        stored.entries.add(entry);
        long index = stored.last();
        persistLater();
        replicate();
        return index;
    }

    private void persistLater() {
        long upTo = stored.last();
        long term = stored.termAt(upTo);
        later(20_000 + cluster.random().nextInt(1_500_000), () -> {
            if (stored.termAt(upTo) == term && upTo > stored.durable) {
                cluster.boundary(node, "before the log of " + group);
                stored.durable = upTo;
                cluster.boundary(node, "behind the log of " + group);
            }
            if (leading) {
                advance();
            }
        });
    }

    void later(long delay, Runnable task) {
        cluster.at(node, delay, () -> {
            if (node.life == life && !closed) {
                task.run();
            }
        });
    }

    private void heartbeat(long term) {
        later(HEARTBEAT, () -> {
            if (leading && stored.term == term) {
                replicate();
                heartbeat(term);
            }
        });
    }

    private void replicate() {
        for (String name : members().all()) {
            if (!name.equals(node.name) && cluster.knows(name)) {
                replicateTo(name);
            }
        }
    }

    private void replicateTo(String name) {
        long from = next.computeIfAbsent(name, key -> stored.last() + 1);
        long term = stored.term;
        long sent = cluster.now();
        String self = node.name;
        if (from <= stored.base) {
            cluster.send(self, name, () -> deliver(name, other -> other.onInstall(this, term, sent)));
            return;
        }
        long previous = from - 1;
        long previousTerm = stored.termAt(previous);
        long to = Math.min(stored.last(), previous + BATCH);
        List<Entry> entries =
                new ArrayList<>(stored.entries.subList((int) (previous - stored.base), (int) (to - stored.base)));
        long committed = commit;
        cluster.send(
                self,
                name,
                () -> deliver(
                        name, other -> other.onAppend(this, term, sent, previous, previousTerm, entries, committed)));
    }

    private void deliver(String name, java.util.function.Consumer<TestingReplica> message) {
        TestingReplica other = cluster.node(name).replicas.get(group);
        if (cluster.hears(name, group) && other != null && other.started && !other.closed) {
            message.accept(other);
        }
    }

    private void onAppend(
            TestingReplica from,
            long term,
            long sent,
            long previous,
            long previousTerm,
            List<Entry> entries,
            long committed) {
        if (term < stored.term) {
            answer(from, term, sent, STALE, stored.term);
            return;
        }
        heard(from, term, committed);
        if (installing) {
            return;
        }
        int skip = Math.clamp(stored.base - previous, 0, entries.size());
        long at = previous + skip;
        if (at < stored.base) {
            answer(from, term, sent, stored.base, term);
            return;
        }
        if (skip == 0 && stored.termAt(previous) != previousTerm) {
            answer(from, term, sent, MISMATCH, Math.min(stored.last(), previous - 1));
            return;
        }
        boolean added = false;
        for (int i = skip; i < entries.size(); i++) {
            long index = previous + i + 1;
            Entry entry = entries.get(i);
            if (stored.termAt(index) == entry.term()) {
                continue;
            }
            stored.cut(index - 1);
            stored.entries.add(entry);
            added = true;
        }
        long matched = previous + entries.size();
        commit(Math.min(committed, matched));
        if (added) {
            persistLater();
        }
        later(added ? 1_600_000 : 0, () -> {
            if (stored.term == term) {
                answer(from, term, sent, Math.min(matched, stored.durable), term);
            }
        });
    }

    private void heard(TestingReplica from, long term, long committed) {
        if (term > stored.term || leading || !leader.equals(from.node.name)) {
            stepDown(term, from.node.name);
        }
        seen.put(from.node.name, cluster.now());
        lease.heard(from, cluster.now());
        if (stored.waiting && stored.waitsAbove < 0) {
            stored.waitsAbove = committed;
        }
    }

    private void answer(TestingReplica to, long term, long sent, long matched, long hint) {
        String self = node.name;
        cluster.send(self, to.node.name, () -> to.onAnswer(self, term, sent, matched, hint));
    }

    private void onAnswer(String from, long term, long sent, long matched, long hint) {
        if (!leading || closed || term != stored.term) {
            return;
        }
        seen.put(from, cluster.now());
        if (matched != STALE) {
            lease.acknowledged(from, sent);
        }
        if (matched >= 0) {
            match.merge(from, matched, Math::max);
            long before = next.getOrDefault(from, 1L);
            next.put(from, Math.max(match.get(from) + 1, matched + 1));
            advance();
            if (matched < stored.last() && matched >= before) {
                replicateTo(from);
            }
        } else if (matched == STALE) {
            stepDown(hint, "");
        } else {
            next.put(from, Math.max(1, Math.min(next.getOrDefault(from, 1L) - 1, hint + 1)));
            replicateTo(from);
        }
    }

    private void onInstall(TestingReplica from, long term, long sent) {
        if (term < stored.term || installing) {
            return;
        }
        heard(from, term, from.commit);
        long index = from.stored.base;
        long indexTerm = from.stored.baseTerm;
        TestingMembership members = from.stored.baseMembers;
        if (index <= applied) {
            answer(from, term, sent, Math.min(index, stored.durable), term);
            return;
        }
        Snapshots.Staged staged;
        try {
            staged = snapshots.fetch(new TestingCopy(cluster, node.name, from, index > stored.last()));
            cluster.boundary(node, "behind the copy of " + group);
        } catch (IOException e) {
            return;
        }
        installing = true;
        loop.execute(() -> {
            installing = false;
            if (closed || index <= applied) {
                staged.discard();
                return;
            }
            try {
                staged.install(index);
            } catch (IOException e) {
                throw new AssertionError("a copy cannot be installed; seed " + cluster.seed(), e);
            }
            cluster.boundary(node, "within the installation of " + group);
            reset(index, indexTerm, members);
            cluster.boundary(node, "behind the installation of " + group);
            answer(from, term, sent, index, term);
        });
    }

    private void reset(long index, long term, TestingMembership members) {
        boolean keeps = stored.termAt(index) == term;
        if (keeps) {
            stored.entries.subList(0, (int) (index - stored.base)).clear();
        } else {
            stored.entries.clear();
        }
        stored.base = index;
        stored.baseTerm = term;
        stored.baseMembers = members;
        stored.durable = keeps ? Math.max(stored.durable, index) : index;
        applied = index;
        commit = Math.max(commit, index);
        checkpointing = -1;
        admit(index, members);
    }

    private void advance() {
        for (long index = stored.last(); index > commit && stored.termAt(index) == stored.term; index--) {
            List<String> having = new ArrayList<>();
            for (String name : stored.members(index).all()) {
                long there = name.equals(node.name) ? stored.durable : match.getOrDefault(name, 0L);
                if (there >= index) {
                    having.add(name);
                }
            }
            if (stored.members(index).majority(having)) {
                commit(index);
                replicate();
                return;
            }
        }
    }

    private void commit(long index) {
        if (index > commit) {
            commit = index;
        }
        if (!applyScheduled && commit > applied) {
            applyScheduled = true;
            loop.execute(this::applyCommitted);
        }
    }

    private void applyCommitted() {
        applyScheduled = false;
        if (closed || installing) {
            return;
        }
        if (leading && stepDownsQueued > 0) {
            // Elected again while the loop was behind: the machine hears of the earlier step-down first.
            commit(commit);
            return;
        }
        long before = applied;
        long upTo = Math.min(
                Math.min(commit, stored.last()), applied + 1 + cluster.random().nextInt(BATCH));
        while (applied < upTo && !closed) {
            Entry entry = stored.entry(applied + 1);
            applied++;
            lastTime = Math.max(lastTime, entry.time());
            if (entry.bytes() != null) {
                Object held = pending.remove(applied);
                if (held != null) {
                    pendingBytes -= entry.bytes().length;
                }
                Object attachment = held == null ? null : ((Object[]) held)[0];
                machine.apply(applied, entry.time(), entry.bytes(), entry.bytes().length, attachment);
            } else if (entry.members() != null) {
                membersApplied(entry);
            } else if (leading && entry.term() == stored.term) {
                leader = node.name;
                become(Role.LEADER);
            }
        }
        // As with the engine: it may have been a learner already when it first heard a leader.
        if (stored.waiting) {
            admit(applied, stored.members(applied));
        }
        if (applied > before) {
            machine.applied(applied);
        }
        reads.applied(applied);
        commit(commit);
    }

    private void membersApplied(Entry entry) {
        admit(applied, entry.members());
        if (leading && !entry.members().old().isEmpty() && entry.members().equals(members())) {
            long index = append(new Entry(
                    stored.term,
                    lastTime,
                    null,
                    new TestingMembership(
                            entry.members().voters(), entry.members().learners(), Set.of())));
            if (!changes.isEmpty() && changes.peek().index == applied) {
                changes.add(new Change(index, changes.remove().done));
            }
        } else if (!changes.isEmpty() && changes.peek().index <= applied) {
            changes.remove().done.complete(null);
            if (leading && !entry.members().voters().contains(node.name)) {
                stepDown(stored.term, "");
            }
        }
        if (!leading && role != Role.STOPPED && (role == Role.LEARNER) == isVoter(node.name)) {
            become(isVoter(node.name) ? Role.FOLLOWER : Role.LEARNER);
        }
    }

    private void admit(long index, TestingMembership members) {
        if (stored.waiting
                && stored.waitsAbove >= 0
                && index >= stored.waitsAbove
                && members.learners().contains(node.name)) {
            stored.waiting = false;
        }
    }
}
