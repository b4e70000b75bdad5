package io.penstock.broker;

import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.memory.AccountMemory;
import io.penstock.broker.metering.MeterReading;
import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.ratelimit.AccountRateLimiter;
import io.penstock.broker.tracing.TraceSampling;
import io.penstock.broker.userbound.UserConnections;
import io.penstock.protocol.SubjectMappings;
import java.util.Collection;
import java.util.Map;

/**
 * A tenant: it owns its interest graph, its connections and its limits. Nothing that is published in one account can
 * reach another except through a shadow subscription or a function that was put there on purpose. All methods may be
 * called from any thread.
 */
public interface Account {
    /** The key: public nkey in operator mode, else the configured name. */
    String name();

    /** The name for people. */
    String publicName();

    void setPublicName(String name);

    boolean isSystem();

    AccountLimits limits();

    /** New limits; the newest connections over the limit are closed, changed payload limits are announced. */
    void updateLimits(AccountLimits limits);

    /** Notes the subjects that the account exports, in wire bytes, each with its export's description. */
    void updateExportedSubjects(Map<String, String> subjects);

    /** Puts a restriction into force for the tenant's connections, or lifts it. */
    void restrict(Restriction restriction);

    /** What it may use of JetStream, or null when JetStream is off for it. */
    JetStreamLimits jetStream();

    /** Changes it and tells the account listeners; null turns JetStream off. */
    void updateJetStream(JetStreamLimits limits);

    /** Mappings that messages of clients and leaf nodes pass on their way in. */
    SubjectMappings mappings();

    void updateMappings(SubjectMappings mappings);

    /** How it traces messages with a {@code traceparent} header, or null when it does not. */
    TraceSampling traceSampling();

    void updateTraceSampling(TraceSampling sampling);

    /** Whether it is a tenant's account, whose claims have a signing key for the control plane. */
    boolean isManaged();

    void setManaged(boolean managed);

    /** Its stream, in any region, that takes this subject, or null. */
    default StreamSubjects streamFor(String subject) {
        return null;
    }

    /** Whether its tenant holds, or once held, any of its signing keys. */
    boolean hasTenantKeys();

    void setTenantKeys(boolean any);

    /** Whether none of its messages and interest cross a gateway. */
    boolean isRegionLocal();

    void setRegionLocal(boolean local);

    /** The restriction in force. */
    Restriction restriction();

    /** Connections bound now, the control plane's and leaf links included. */
    Collection<Connection> connections();

    /** The tenant's own connections: those that its limit counts. */
    int connectionCount();

    /** Connections of the control plane to this node. */
    int managementConnectionCount();

    /** Connections to other nodes of the cluster, as far as they have told. */
    int remoteConnectionCount();

    /** Leaf links of this node. */
    int leafNodeCount();

    /** The traffic of these links, which {@link #traffic} leaves out. */
    TrafficStats leafTraffic();

    /** What this node has sent to other regions and received from them, which {@link #traffic} leaves out. */
    TrafficStats gatewayTraffic();

    /** The same for the other nodes of the cluster. */
    TrafficStats routeTraffic();

    /** Another node tells how many connections it has; limits count them. Zeros when it is gone. */
    void setRemoteConnections(String node, int connections, int leafNodes);

    /** The connections of those users that have a bound. */
    UserConnections userConnections();

    /** All subscriptions in the graph, of the server itself too. A snapshot. */
    Collection<Subscription> subscriptions();

    /** Subscriptions of connections; those of the server itself are not counted. */
    int subscriptionCount();

    TrafficStats traffic();

    /** Publishes of this node's NATS clients that reached no subscriber and no stream. */
    long unroutedMessages();

    /** Requests that this node sent to a stream's leader again, or after a wait. */
    long resentRequests();

    /** Deliveries to this node's clients that were not held, for lack of memory. */
    long unheldMessages();

    /** Its shares in the memory budgets of this node. */
    AccountMemory memory();

    /** Enforces the rates of {@link #limits} and of its users on this node. */
    AccountRateLimiter rateLimiter();

    /** Its billable use of this node so far. */
    MeterReading metered();

    /**
     * A client of the server inside this account.
     *
     * @param kind SYSTEM, JETSTREAM or ACCOUNT: what its messages' origin says
     */
    InternalClient internalClient(ConnectionKind kind);

    /**
     * Subscribes a function.
     *
     * @param queue queue group or null
     */
    Subscription subscribe(String pattern, String queue, MessageTarget target);

    /**
     * Subscribes a function that the other nodes of the cluster are not told of. It takes only what was published on this
     * node: what comes over a route has met its like on the node it comes from.
     *
     * @param queue queue group or null
     */
    Subscription subscribeLocal(String pattern, String queue, MessageTarget target);

    /**
     * Puts a shadow of another account's subscription into this graph: the heart of a stream import. What matches
     * {@code pattern} here is delivered to {@code original}'s connection with its sid, its queue group and its
     * auto-unsubscribe count, under the rewritten subject. The shadow goes when the original goes. If the original is a
     * function, that function is called with the rewritten subject.
     *
     * @param rewrite deterministic; its results are cached by subject
     */
    Subscription subscribeShadow(Subscription original, String pattern, SubjectRewrite rewrite);

    /**
     * Notes that another account imports {@code pattern} as a stream, so that its streams get those publishes also while they
     * have no leader that could subscribe.
     *
     * @return what ends this
     */
    Runnable addImporter(Account importer, String pattern, SubjectRewrite rewrite);

    /** Whether a literal subject has a subscriber here. */
    boolean hasInterest(String subject);

    /** Tells {@code listener} of every client subscription: those there are at once, then each change. */
    void addInterestListener(InterestListener listener);

    void removeInterestListener(InterestListener listener);

    /** How many nodes of the cluster, this one included, have subscribed to just this subject. Local clients do not count. */
    int subscribedNodes(String subject);
}
