package io.penstock.broker.account;

import io.penstock.broker.Account;
import io.penstock.broker.AccountLimits;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.InterestListener;
import io.penstock.broker.MessageTarget;
import io.penstock.broker.SubjectRewrite;
import io.penstock.broker.Subscription;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.memory.AccountMemory;
import io.penstock.broker.metering.MeterReading;
import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.ratelimit.AccountRateLimiter;
import io.penstock.broker.route.WireName;
import io.penstock.broker.routing.AccountLane;
import io.penstock.broker.routing.InterestAnnouncer;
import io.penstock.broker.routing.InterestGraph;
import io.penstock.broker.routing.LeafInterest;
import io.penstock.broker.routing.Origin;
import io.penstock.broker.routing.RoutingAccount;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.broker.tracing.TraceSampling;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.userbound.RollCall;
import io.penstock.broker.userbound.UserConnections;
import io.penstock.protocol.SubjectMappings;
import io.penstock.protocol.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** One tenant's interest graph, connections and limits. */
public final class LocalAccount implements RoutingAccount {

    private final AccountContext context;
    private final AccountRateLimiter rateLimiter = new AccountRateLimiter();
    private final LongAdder writeBytes = new LongAdder();
    private final String name;
    private final byte[] routePrefix;
    private final AccountMemory memory;
    private final InterestGraph graph;
    private final AccountConnections connections;
    private final UserConnections userConnections;
    private final LongAdder slowConsumers = new LongAdder();

    /** Orders admissions against restrictions, and changes of the JetStream limits and mappings. */
    private final Object lock = new Object();

    private volatile boolean gone;
    private volatile String publicName;
    private volatile boolean system;
    private volatile boolean regionLocal;
    private volatile AccountLimits limits = AccountLimits.UNLIMITED;
    private volatile Restriction restriction = Restriction.NONE;
    private volatile JetStreamLimits jetStream;
    private volatile boolean managed;
    private volatile Map<String, String> exportedSubjects = Map.of();
    private volatile boolean tenantKeys;
    private volatile TraceSampling traceSampling;
    private volatile SubjectMappings mappings;

    LocalAccount(AccountContext context, String name, InterestAnnouncer announcer) {
        this.context = context;
        this.name = name;
        this.publicName = name;
        this.routePrefix = (WireName.encode(name) + " ").getBytes(StandardCharsets.US_ASCII);
        this.memory = context.node().memory().open(name);
        this.graph = new InterestGraph(name, memory, context.routers().lanes().count(), announcer);
        this.mappings = context.node().options().leaves().domainMappings(name);
        this.connections = new AccountConnections(context.node().identity().name());
        this.userConnections = new UserConnections(
                context.node().identity().name(),
                user -> context.events().tell(listener -> listener.userConnectionsChanged(this, user)));
    }

    // Connections.

    /** Binds a connection; false when the limit is reached or the account is suspended. */
    public boolean admit(BoundConnection connection) {
        if (connection.identity().management()) {
            return connections.admitManagement(connection);
        }
        synchronized (lock) {
            return !restriction.stopsAll()
                    && (connection.kind() == ConnectionKind.LEAF
                            ? connections.admitLeaf(connection, limits.maxLeafNodes())
                            : connections.admit(connection, limits.maxConnections()));
        }
    }

    public void release(BoundConnection connection) {
        if (connections.release(connection)) {
            context.events().tell(listener -> listener.accountConnectionsChanged(this));
        }
    }

    @Override
    public UserConnections userConnections() {
        return userConnections;
    }

    /** Holds a roll call on every node of the cluster. */
    public void callRoll(RollCall call) {
        userConnections.answer(call, System.nanoTime());
        context.events().tell(listener -> listener.rollCalled(this, call));
    }

    @Override
    public Collection<Connection> connections() {
        return new ArrayList<>(connections.all());
    }

    @Override
    public int managementConnectionCount() {
        return connections.managementCount();
    }

    @Override
    public int connectionCount() {
        return connections.count();
    }

    @Override
    public int remoteConnectionCount() {
        return connections.remoteCount();
    }

    @Override
    public int leafNodeCount() {
        return connections.leafCount();
    }

    public List<BoundConnection> leafLinks() {
        return connections.leaves();
    }

    @Override
    public void setRemoteConnections(String node, int count, int leafNodes) {
        connections.setRemote(node, count, leafNodes);
        closeExcess();
    }

    private void closeExcess() {
        if (restriction.stopsAll()) {
            // The suspension closes them all, and its reason must not be overtaken by this one.
            return;
        }
        for (Connection one : connections.excess(limits)) {
            String language =
                    isManaged() && one.request() != null ? one.request().language() : null;
            one.close(
                    ClosedReason.MAX_ACCOUNT_CONNECTIONS_EXCEEDED,
                    ErrorText.limit(ErrorText.ACCOUNT_CONNECTIONS, language));
        }
    }

    @Override
    public AccountRateLimiter rateLimiter() {
        return rateLimiter;
    }

    @Override
    public void updateLimits(AccountLimits changed) {
        rateLimiter.update(changed.rates(), System.nanoTime());
        limits = changed;
        connections.all().forEach(BoundConnection::accountLimitsChanged);
        closeExcess();
    }

    @Override
    public void restrict(Restriction changed) {
        List<BoundConnection> closed;
        synchronized (lock) {
            restriction = changed;
            closed = changed.stopsAll() ? connections.ofTenant() : List.of();
        }
        closed.forEach(one -> one.close(ClosedReason.ACCOUNT_SUSPENDED, ErrorText.suspendedWhileConnected(changed)));
    }

    @Override
    public Restriction restriction() {
        return restriction;
    }

    @Override
    public boolean isRegionLocal() {
        return regionLocal;
    }

    @Override
    public void setRegionLocal(boolean local) {
        if (regionLocal != local) {
            regionLocal = local;
            graph.refresh();
        }
    }

    void countWrite(long bytes) {
        writeBytes.add(bytes);
    }

    public void countSlowConsumer() {
        slowConsumers.increment();
    }

    // The graph.

    @Override
    public InterestGraph graph() {
        return graph;
    }

    @Override
    public byte[] routePrefix() {
        return routePrefix;
    }

    /** Whether the registry has forgotten it. */
    public boolean isGone() {
        return gone;
    }

    void forgotten() {
        gone = true;
        graph.refresh();
        memory.close();
    }

    @Override
    public Subscription subscribe(String pattern, String queue, MessageTarget target) {
        return subscribe(pattern, queue, target, SubscriptionTarget.Scope.CLUSTER);
    }

    @Override
    public Subscription subscribeLocal(String pattern, String queue, MessageTarget target) {
        return subscribe(pattern, queue, target, SubscriptionTarget.Scope.NODE);
    }

    Subscription subscribe(String pattern, String queue, MessageTarget target, SubscriptionTarget.Scope scope) {
        requireValid(pattern, queue);
        SubscriptionEntry sub =
                new SubscriptionEntry(this, pattern, queue, new SubscriptionTarget.Handler(target, scope));
        graph.add(sub);
        return sub;
    }

    @Override
    public Subscription subscribeShadow(Subscription original, String pattern, SubjectRewrite rewrite) {
        requireValid(pattern, null);
        SubscriptionEntry of = (SubscriptionEntry) original;
        return of.account().graph().addShadow(of, this, pattern, rewrite);
    }

    @Override
    public Runnable addImporter(Account importer, String pattern, SubjectRewrite rewrite) {
        return graph.addImporter((RoutingAccount) importer, pattern, rewrite);
    }

    private static void requireValid(String pattern, String queue) {
        if (!Subjects.isValidPattern(pattern)) {
            throw new IllegalArgumentException("not a valid subject pattern: \"" + pattern + "\"");
        }
        if (queue != null && queue.chars().anyMatch(c -> c <= ' ')) {
            throw new IllegalArgumentException("not a valid queue group: \"" + queue + "\"");
        }
    }

    @Override
    public Collection<Subscription> subscriptions() {
        return graph.subscriptions();
    }

    @Override
    public int subscriptionCount() {
        return graph.clientSubscriptions();
    }

    @Override
    public boolean hasInterest(String subject) {
        return graph.hasInterest(subject);
    }

    @Override
    public void addInterestListener(InterestListener listener) {
        graph.addInterestListener(listener);
    }

    @Override
    public void removeInterestListener(InterestListener listener) {
        graph.removeInterestListener(listener);
    }

    @Override
    public InternalClient internalClient(ConnectionKind kind) {
        return new AccountClient(context, this, new Origin.Internal(kind, name));
    }

    // Settings and counters.

    @Override
    public AccountMemory memory() {
        return memory;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String publicName() {
        return publicName;
    }

    @Override
    public void setPublicName(String changed) {
        publicName = changed;
    }

    @Override
    public boolean isSystem() {
        return system;
    }

    void setSystem(boolean isSystem) {
        system = isSystem;
    }

    @Override
    public void updateExportedSubjects(Map<String, String> subjects) {
        exportedSubjects = subjects;
    }

    Map<String, String> exportedSubjects() {
        return exportedSubjects;
    }

    @Override
    public AccountLimits limits() {
        return limits;
    }

    @Override
    public JetStreamLimits jetStream() {
        return jetStream;
    }

    @Override
    public void updateJetStream(JetStreamLimits changed) {
        synchronized (lock) {
            boolean was = jetStream != null;
            jetStream = changed;
            if (changed != null) {
                context.jetStream().enabled(this, changed);
            } else if (was) {
                context.jetStream().disabled(this);
            }
        }
    }

    @Override
    public SubjectMappings mappings() {
        return mappings;
    }

    @Override
    public StreamSubjects streamFor(String subject) {
        return context.jetStream().streamFor(this, subject);
    }

    @Override
    public boolean isManaged() {
        return managed;
    }

    @Override
    public void setManaged(boolean changed) {
        managed = changed;
    }

    @Override
    public boolean hasTenantKeys() {
        return tenantKeys;
    }

    @Override
    public void setTenantKeys(boolean any) {
        tenantKeys = any;
    }

    @Override
    public TraceSampling traceSampling() {
        return traceSampling;
    }

    @Override
    public void updateTraceSampling(TraceSampling changed) {
        traceSampling = changed;
    }

    @Override
    public void updateMappings(SubjectMappings changed) {
        synchronized (lock) {
            mappings = changed.then(context.node().options().leaves().domainMappings(name));
            if (graph.hasHadLeaves()) {
                graph.leafInterest().setMappings(mappings);
            }
        }
    }

    /** The interest that leaf links are told, with the sources of mappings. */
    public LeafInterest leafInterest() {
        synchronized (lock) {
            if (!graph.hasHadLeaves()) {
                graph.leafInterest().setMappings(mappings);
            }
            return graph.leafInterest();
        }
    }

    private TrafficStats sumOfLanes(Function<AccountLane, TrafficStats> counters) {
        TrafficStats sum = TrafficStats.NONE;
        for (AccountLane lane : graph.laneStates()) {
            sum = sum.plus(counters.apply(lane));
        }
        return sum;
    }

    @Override
    public TrafficStats leafTraffic() {
        return sumOfLanes(lane ->
                new TrafficStats(lane.leafInMessages, lane.leafInBytes, lane.leafOutMessages, lane.leafOutBytes, 0));
    }

    @Override
    public TrafficStats gatewayTraffic() {
        return sumOfLanes(lane -> new TrafficStats(
                lane.gatewayInMessages, lane.gatewayInBytes, lane.gatewayOutMessages, lane.gatewayOutBytes, 0));
    }

    @Override
    public TrafficStats routeTraffic() {
        return sumOfLanes(lane -> new TrafficStats(
                lane.routeInMessages, lane.routeInBytes, lane.routeOutMessages, lane.routeOutBytes, 0));
    }

    @Override
    public TrafficStats traffic() {
        TrafficStats sum = new TrafficStats(0, 0, 0, 0, slowConsumers.sum());
        for (AccountLane lane : graph.laneStates()) {
            sum = sum.plus(new TrafficStats(lane.inMessages, lane.inBytes, lane.outMessages, lane.outBytes, 0));
        }
        return sum;
    }

    @Override
    public long unroutedMessages() {
        return countOfLanes(lane -> lane.unrouted);
    }

    @Override
    public long resentRequests() {
        return countOfLanes(lane -> lane.resent);
    }

    @Override
    public long unheldMessages() {
        return countOfLanes(lane -> lane.unheld);
    }

    private long countOfLanes(ToLongFunction<AccountLane> counter) {
        long sum = 0;
        for (AccountLane lane : graph.laneStates()) {
            sum += counter.applyAsLong(lane);
        }
        return sum;
    }

    @Override
    public MeterReading metered() {
        MeterReading sum = connections.metered().plus(MeterReading.ofWrites(writeBytes.sum()));
        for (AccountLane lane : graph.laneStates()) {
            sum = sum.plus(lane.metered.read());
        }
        return sum;
    }

    @Override
    public String toString() {
        return name;
    }

    @Override
    public int subscribedNodes(String subject) {
        return graph.subscribedNodes(subject);
    }
}
