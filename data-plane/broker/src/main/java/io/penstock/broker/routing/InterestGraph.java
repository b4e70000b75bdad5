package io.penstock.broker.routing;

import io.penstock.broker.Connection;
import io.penstock.broker.InterestListener;
import io.penstock.broker.InterestStats;
import io.penstock.broker.Management;
import io.penstock.broker.SubjectRewrite;
import io.penstock.broker.Subscription;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.memory.AccountMemory;
import io.penstock.broker.transport.Lane;
import io.penstock.protocol.SubjectTree;
import io.penstock.protocol.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The subscriptions of one account, and the delivery plans that each lane has derived from them. Any thread. */
public final class InterestGraph {
    /** What a miss of the cache counts as against the turn, in deliveries. */
    private static final int MISS_WORK = 8;

    private static final int VISITS_PER_WORK_UNIT = 256;

    /** Heap bytes of a subscription with its map entries, and of a node of the tree. */
    private static final int SUBSCRIPTION_BYTES = 320;

    private static final int TOKEN_BYTES = 120;

    private final SubjectTree<SubscriptionEntry> tree = new SubjectTree<>(SubscriptionEntry[]::new);
    private final String account;
    private final AccountMemory memory;
    private final AccountLane[] lanes;
    private final InterestWatches watches = new InterestWatches();
    private final AbandonedPulls abandonedPulls;
    private final AtomicInteger tails = new AtomicInteger();
    private final List<InterestListener> listeners = new CopyOnWriteArrayList<>();
    private final LocalInterest interest = new LocalInterest();
    private final LongAdder remoteSubscriptions = new LongAdder();

    /** Null on a node that stands alone. */
    private final InterestAnnouncer announcer;

    /** Shadows by the subscription they stand for. */
    private final Map<SubscriptionEntry, List<SubscriptionEntry>> shadows = new ConcurrentHashMap<>();

    /** Orders the calls of the listeners. */
    private final Object lock = new Object();

    /** Written under {@link #lock}. */
    private volatile int clientSubscriptions;

    /** Null until the account has a leaf link. Written under {@link #lock}. */
    private volatile LeafInterest leaves;

    /** Set by the first interest from behind a leaf link, on any node or region. */
    private volatile boolean leafLinked;

    /** Null until another account imports a stream from this one. */
    private volatile Importers importers;

    /** Null until it is needed. */
    private volatile byte[] importMark;

    /** @param announcer null on a node that stands alone */
    public InterestGraph(String account, AccountMemory memory, int lanes, InterestAnnouncer announcer) {
        this.memory = memory;
        this.account = account;
        this.lanes = new AccountLane[lanes];
        this.announcer = announcer;
        this.abandonedPulls = new AbandonedPulls(memory.subscriptions());
    }

    public AbandonedPulls abandonedPulls() {
        return abandonedPulls;
    }

    /** What the lane keeps for this account; on the lane's thread. */
    public AccountLane lane(Lane lane) {
        AccountLane state = lanes[lane.index];
        if (state == null) {
            state = new AccountLane(memory.plans());
            lanes[lane.index] = state;
        }
        return state;
    }

    public Iterable<AccountLane> laneStates() {
        List<AccountLane> states = new ArrayList<>();
        for (AccountLane state : lanes) {
            if (state != null) {
                states.add(state);
            }
        }
        return states;
    }

    /** The plan for a message's subject; on the lane's thread. */
    DeliveryPlan plan(Lane lane, Envelope message) {
        AccountLane state = lane(lane);
        state.lookups++;
        DeliveryPlan plan = state.plans.get(tree, message.subjectSlice(), message.subjectHash());
        if (plan == null) {
            plan = makePlan(state, message);
            // With wildcards, a match can visit every subscription up to the subject's length and yet find none.
            long mostVisited = (long) tree.size() * message.subjectSlice().length() / VISITS_PER_WORK_UNIT;
            lane.spend(MISS_WORK + plan.receivers() + (int) Math.min(mostVisited, Lane.WORK_BETWEEN_CHECKS));
        }
        return plan;
    }

    private DeliveryPlan makePlan(AccountLane state, Envelope message) {
        byte[] bytes = message.subjectSlice().bytes();
        int offset = message.subjectSlice().offset();
        int length = message.subjectSlice().length();
        state.misses++;
        int subjectClass = SubjectTree.classOf(bytes, offset, length);
        long stamp = tree.stamp(subjectClass);
        SubjectTree.Match<SubscriptionEntry> match = tree.match(bytes, offset, length);
        if (stamp != tree.stamp(subjectClass)) {
            // A walk during two changes can miss both a new pattern and the one that it replaces.
            synchronized (tree) {
                stamp = tree.stamp(subjectClass);
                match = tree.match(bytes, offset, length);
            }
        }
        DeliveryPlan plan = DeliveryPlan.of(message.account(), match, bytes, offset, length);
        state.plans.put(message.subjectSlice(), message.subjectHash(), subjectClass, stamp, plan);
        state.fanoutMax = Math.max(state.fanoutMax, plan.plain.length + plan.groups.length + plan.nodes.length);
        return plan;
    }

    /**
     * The heap bytes of a subscription that shares no node of the tree. Other servers cannot refuse announced interest, so
     * their copies are charged here, which keeps the sum on each server within one budget.
     */
    public long cost(String pattern, String queue, String sid) {
        long tokens = 1 + pattern.chars().filter(c -> c == '.').count();
        long text = (long) pattern.length() + sid.length() + (queue == null ? 0 : TOKEN_BYTES + queue.length());
        return (SUBSCRIPTION_BYTES + TOKEN_BYTES * tokens + 2 * text) * (announcer == null ? 1 : announcer.servers());
    }

    boolean isLeafLinked() {
        return leafLinked || hasHadLeaves();
    }

    public void add(SubscriptionEntry sub) {
        if (sub.leafCluster() != null) {
            leafLinked = true;
        }
        if (isTail(sub)) {
            tails.incrementAndGet();
        }
        if (!sub.isReported()) {
            // No lock: shadows are added while that of another account is held.
            tree.add(sub.pattern(), sub.queue(), sub);
        } else {
            synchronized (lock) {
                tree.add(sub.pattern(), sub.queue(), sub);
                clientSubscriptions += sub.isCounted() ? 1 : 0;
                for (InterestListener listener : listeners) {
                    listener.subscribed(sub);
                }
            }
        }
        afterChange(sub, true);
    }

    public void remove(SubscriptionEntry sub) {
        if (!sub.markRemoved()) {
            return;
        }
        if (!sub.isReported()) {
            tree.remove(sub.pattern(), sub.queue(), sub);
        } else {
            synchronized (lock) {
                tree.remove(sub.pattern(), sub.queue(), sub);
                clientSubscriptions -= sub.isCounted() ? 1 : 0;
                for (InterestListener listener : listeners) {
                    listener.unsubscribed(sub);
                }
            }
        }
        if (isTail(sub)) {
            tails.decrementAndGet();
        }
        afterChange(sub, false);
        if (sub.isShadow()) {
            sub.original().account().memory().subscriptions().release(sub.cost());
        }
        List<SubscriptionEntry> orphans = shadows.remove(sub);
        if (orphans != null) {
            orphans.forEach(SubscriptionEntry::remove);
        }
    }

    private void afterChange(SubscriptionEntry sub, boolean added) {
        if (sub.target() instanceof SubscriptionTarget.Remote remote) {
            remoteSubscriptions.add(added ? 1 : -1);
            remote.server().countInterest(added ? 1 : -1);
        }
        if (announcer != null && sub.isPropagated()) {
            int units = added ? sub.units() : -sub.units();
            announce(new Interest(account, sub.pattern(), sub.queue(), sub.leafCluster(), sub.region()), units);
            if (isOwnStream(sub) && Subjects.hasWildcard(sub.pattern())) {
                announce(StreamInterest.of(account, sub.pattern()), units);
            }
        }
        countForLeaves(sub);
        watches.changed(StreamInterest.patternOf(sub));
    }

    private void announce(Interest told, int units) {
        if (interest.change(told, units)) {
            announcer.interestChanged(told);
        }
    }

    private void countForLeaves(SubscriptionEntry sub) {
        LeafInterest counted = leaves;
        if (counted != null) {
            counted.update(sub);
        }
    }

    /** The interest as leaf links are told it. The first call counts all subscriptions. */
    public LeafInterest leafInterest() {
        LeafInterest known = leaves;
        return known != null ? known : countAll();
    }

    private LeafInterest countAll() {
        synchronized (lock) {
            if (leaves == null) {
                leaves = new LeafInterest(memory.subscriptions());
                List<SubscriptionEntry> all = new ArrayList<>();
                tree.forEach(all::add);
                all.forEach(leaves::update);
            }
            return leaves;
        }
    }

    public boolean hasHadLeaves() {
        return leaves != null;
    }

    /** Adds a shadow of a subscription of this graph to the graph of {@code exporter}. */
    public SubscriptionEntry addShadow(
            SubscriptionEntry of, RoutingAccount exporter, String pattern, SubjectRewrite rewrite) {
        SubscriptionEntry shadow = new SubscriptionEntry(exporter, pattern, of, rewrite);
        // The importer made the subscription, so the importer pays for its shadow.
        shadow.setCost(cost(pattern, of.queue(), ""));
        of.original().account().memory().subscriptions().charge(shadow.cost());
        shadows.compute(of, (key, before) -> {
            List<SubscriptionEntry> all = before == null ? new ArrayList<>() : new ArrayList<>(before);
            all.removeIf(SubscriptionEntry::isRemoved);
            all.add(shadow);
            return all;
        });
        exporter.graph().add(shadow);
        if (of.isRemoved()) {
            shadows.remove(of);
            shadow.remove();
        }
        return shadow;
    }

    /** See {@link io.penstock.broker.Account#addImporter}. */
    public Runnable addImporter(RoutingAccount importer, String pattern, SubjectRewrite rewrite) {
        synchronized (lock) {
            if (importers == null) {
                importers = new Importers();
            }
        }
        return importers.add(pattern, new Importers.Import(importer, rewrite));
    }

    Importers importers() {
        return importers;
    }

    /** See {@link ImportRouter#mark}. */
    byte[] importMark() {
        if (importMark == null) {
            importMark = ImportRouter.mark(account);
        }
        return importMark;
    }

    /** Drops cached plans of a subscription whose deny filter has changed, also in the accounts it imports from. */
    public void filterChanged(SubscriptionEntry sub) {
        tree.invalidate(sub.pattern());
        for (SubscriptionEntry shadow : shadows.getOrDefault(sub, List.of())) {
            shadow.account().graph().filterChanged(shadow);
        }
    }

    void reweighed(SubscriptionEntry sub) {
        tree.invalidate(sub.pattern());
        countForLeaves(sub);
    }

    /** What other nodes are told this one wants. */
    public LocalInterest interest() {
        return interest;
    }

    /** Drops the cached plans and has all interest announced again. */
    public void refresh() {
        laneStates().forEach(state -> state.plans.clear());
        if (announcer != null) {
            List.copyOf(interest.all()).forEach(announcer::interestChanged);
        }
    }

    public int clientSubscriptions() {
        return clientSubscriptions;
    }

    /** Subscriptions of this node, without those of others. */
    public int localSubscriptions() {
        return tree.size() - remoteSubscriptions.intValue();
    }

    public Collection<Subscription> subscriptions() {
        List<Subscription> all = new ArrayList<>();
        tree.forEach(sub -> {
            if (!sub.isRemote()) {
                all.add(sub);
            }
        });
        return all;
    }

    /** The subscriptions that stand for another region. */
    public List<SubscriptionEntry> subscriptionsOf(String region) {
        List<SubscriptionEntry> all = new ArrayList<>();
        tree.forEach(sub -> {
            if (region.equals(sub.region())) {
                all.add(sub);
            }
        });
        return all;
    }

    /** Whether anybody but a live tail would get a message on this subject. */
    public boolean hasInterest(String subject) {
        byte[] bytes = subject.getBytes(StandardCharsets.ISO_8859_1);
        if (!tree.hasInterest(bytes, 0, bytes.length)) {
            return false;
        }
        if (tails.get() == 0) {
            return true;
        }
        SubjectTree.Match<SubscriptionEntry> match = tree.match(subject);
        return match.plain().length > 0 || Arrays.stream(match.queues()).anyMatch(group -> !isTail(group[0]));
    }

    /** See {@link InternalClient#hasReceiver}. */
    public boolean hasReceiver(String subject, String group) {
        SubjectTree.Match<SubscriptionEntry> match = tree.match(subject);
        return Stream.concat(Stream.<SubscriptionEntry[]>of(match.plain()), Arrays.stream(match.queues()))
                .flatMap(Arrays::stream)
                .filter(sub -> !isTail(sub) && (group.isEmpty() || group.equals(sub.queue())))
                .anyMatch(sub -> sub.pattern().equals(subject) || isStreamOrService(sub, subject));
    }

    private boolean isStreamOrService(SubscriptionEntry sub, String subject) {
        if (!sub.isRemote()) {
            return isOwnStream(sub) || sub.hasScope(SubscriptionTarget.Scope.NODE);
        }
        return StreamInterest.isUnannounced(sub, subject)
                || Arrays.stream(tree.match(StreamInterest.subjectFor(subject)).queues())
                        .flatMap(Arrays::stream)
                        .anyMatch(announcement -> StreamInterest.names(announcement, sub));
    }

    private static boolean isOwnStream(SubscriptionEntry sub) {
        return sub.target() instanceof SubscriptionTarget.Handler handler
                && handler.function().isStream()
                && !sub.isImport();
    }

    private static boolean isTail(SubscriptionEntry sub) {
        return sub.queue() != null && sub.queue().startsWith(Management.TAIL_QUEUE_PREFIX);
    }

    /** Whether a service import takes this subject of JetStream's API, on which nothing else subscribes locally. */
    public boolean importsService(String subject) {
        return Arrays.stream(tree.match(subject).plain()).anyMatch(sub -> sub.hasScope(SubscriptionTarget.Scope.NODE));
    }

    /** Whether a subscription names just this subject. */
    public boolean hasSubscription(String subject) {
        SubjectTree.Match<SubscriptionEntry> match = tree.match(subject);
        return names(match.plain(), subject) || Arrays.stream(match.queues()).anyMatch(queue -> names(queue, subject));
    }

    /** True for as long as another node keeps its present subscription to just this subject. */
    public BooleanSupplier subscriptionOf(String node, String subject) {
        SubjectTree.Match<SubscriptionEntry> match = tree.match(subject);
        List<SubscriptionEntry> all = new ArrayList<>(Arrays.asList(match.plain()));
        Arrays.stream(match.queues()).forEach(members -> all.addAll(Arrays.asList(members)));
        for (SubscriptionEntry sub : all) {
            if (sub.pattern().equals(subject)
                    && sub.leafCluster() == null
                    && sub.region() == null
                    && sub.target() instanceof SubscriptionTarget.Remote remote
                    && remote.server().serverName().equals(node)) {
                return () -> !sub.isRemoved();
            }
        }
        return () -> false;
    }

    /** How many nodes of the cluster have subscribed to just this subject. This node counts by its handlers. */
    public int subscribedNodes(String subject) {
        Set<String> nodes = new HashSet<>();
        for (SubscriptionEntry sub : tree.match(subject).plain()) {
            if (!sub.pattern().equals(subject)) {
                continue;
            }
            if (sub.target() instanceof SubscriptionTarget.Remote remote && sub.region() == null) {
                nodes.add(remote.server().serverName());
            } else if (sub.hasScope(SubscriptionTarget.Scope.CLUSTER)) {
                nodes.add("");
            }
        }
        return nodes.size();
    }

    /** Whether anybody but this connection has a plain subscription that matches and differs at most in its last token. */
    public boolean hasOtherSubscriber(String subject, Connection but) {
        String prefix = subject.substring(0, subject.lastIndexOf('.') + 1);
        return Arrays.stream(tree.match(subject).plain())
                .anyMatch(sub -> sub.pattern().startsWith(prefix) && !but.equals(sub.connection()));
    }

    private static boolean names(SubscriptionEntry[] subs, String subject) {
        return Arrays.stream(subs).anyMatch(sub -> sub.pattern().equals(subject));
    }

    public void addInterestListener(InterestListener listener) {
        synchronized (lock) {
            tree.forEach(sub -> {
                if (sub.isReported()) {
                    listener.subscribed(sub);
                }
            });
            listeners.add(listener);
        }
    }

    public void removeInterestListener(InterestListener listener) {
        listeners.remove(listener);
    }

    /** A subscription of this client without a queue group that matches a literal subject, or null. */
    public SubscriptionEntry plainMatch(Connection client, String subject) {
        for (SubscriptionEntry sub : tree.match(subject).plain()) {
            if (client.equals(sub.connection()) && !sub.isShadow()) {
                return sub;
            }
        }
        return null;
    }

    /** The subscriptions outside queue groups that match a literal subject, whatever their permissions. */
    SubscriptionEntry[] plainMatches(String subject) {
        return tree.match(subject).plain();
    }

    public InternalClient.InternalSubscription watch(String subject, InternalClient.InterestWatcher watcher) {
        return watches.watch(subject, this::hasInterest, watcher);
    }

    public InternalClient.InternalSubscription watchReceivers(
            String subject, String group, InternalClient.InterestWatcher watcher) {
        return watches.watch(subject, watched -> hasReceiver(watched, group), watcher);
    }

    /** The figures of these graphs together. */
    public static InterestStats stats(Collection<InterestGraph> graphs) {
        long subscriptions = 0;
        long cached = 0;
        long inserts = 0;
        long removes = 0;
        long lookups = 0;
        long misses = 0;
        long fanoutMax = 0;
        long out = 0;
        for (InterestGraph graph : graphs) {
            subscriptions += graph.localSubscriptions();
            inserts += graph.tree.inserts();
            removes += graph.tree.removes();
            for (AccountLane lane : graph.laneStates()) {
                cached += lane.plans.size();
                lookups += lane.lookups;
                misses += lane.misses;
                out += lane.outMessages;
                fanoutMax = Math.max(fanoutMax, lane.fanoutMax);
            }
        }
        double hitRate = lookups == 0 ? 0 : (double) (lookups - misses) / lookups;
        double averageFanout = lookups == 0 ? 0 : (double) out / lookups;
        return new InterestStats(subscriptions, cached, inserts, removes, lookups, hitRate, fanoutMax, averageFanout);
    }
}
