package io.penstock.broker.routing;

import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.SubjectRewrite;
import io.penstock.broker.Subscription;
import io.penstock.broker.internal.AliasSubjects;
import io.penstock.broker.permission.DenyFilter;
import io.penstock.broker.pull.InboxPulls;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * A subscription in a graph: a connection's own, a function of the server, or the shadow of one of these that stands in
 * another account or under an alias.
 */
public final class SubscriptionEntry implements Subscription {
    /** The rewrite of a shadow that stands in its original's own account; see {@link InboxAliases}. */
    static final SubjectRewrite FROM_ALIAS = AliasSubjects::plain;

    private static final VarHandle REMOTE;
    private static final VarHandle REMOVED;

    static {
        try {
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            REMOTE = lookup.findVarHandle(SubscriptionEntry.class, "deliveredRemotely", long.class);
            REMOVED = lookup.findVarHandle(SubscriptionEntry.class, "removed", boolean.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final RoutingAccount account;
    private final String pattern;
    private final String queue;
    private final SubscriptionTarget target;

    /** Null unless it is a shadow. */
    private final SubjectRewrite rewrite;

    /** What a shadow stands for; itself for all others. Counts and ends are the original's. */
    private final SubscriptionEntry original;

    /** Messages kept back; null when none. A change must invalidate the graph's caches. */
    private volatile DenyFilter filter;

    /** Null unless it names an inbox that may be another user's. */
    private volatile InboxGuard guard;

    /** Read and written by its connection's {@link InboxAliases}. */
    boolean hasAlias;

    /** Null unless its client has named it as the reply subject of a pull request. */
    private volatile InboxPulls pulls;

    /** Whether it is out of the graph. */
    @SuppressWarnings("UnusedVariable") // through REMOVED
    private volatile boolean removed;

    /** Heap bytes that were charged for it; set before it is in a graph. */
    private long cost;

    /** Members of the queue group on the other node. */
    private volatile int weight;

    /** What {@link LeafInterest} has counted for it; guarded by that. */
    int countedForLeaves;

    /** Deliveries by the connection's own loop until {@link #max} is set; written by that loop alone. */
    private long deliveredLocally;

    /** All other deliveries, and those that {@link #max} refused. */
    @SuppressWarnings("UnusedVariable") // through REMOTE
    private volatile long deliveredRemotely;

    /** Deliveries after which it ends, 0 for never; set by the connection's loop. */
    private volatile long max;

    /** @param queue queue group or null */
    public SubscriptionEntry(RoutingAccount account, String pattern, String queue, SubscriptionTarget target) {
        this.account = account;
        this.pattern = pattern;
        this.queue = queue;
        this.target = target;
        this.rewrite = null;
        this.original = this;
    }

    /** A shadow of {@code of} in another account. */
    SubscriptionEntry(RoutingAccount account, String pattern, SubscriptionEntry of, SubjectRewrite rewrite) {
        this.account = account;
        this.pattern = pattern;
        this.queue = of.queue;
        this.target = of.target;
        this.rewrite = of.rewrite == null ? rewrite : subject -> of.rewrite.rewrite(rewrite.rewrite(subject));
        this.original = of.original;
    }

    public SubscriptionTarget target() {
        return target;
    }

    public long cost() {
        return cost;
    }

    public void setCost(long bytes) {
        cost = bytes;
    }

    SubjectRewrite rewrite() {
        return rewrite;
    }

    SubscriptionEntry original() {
        return original;
    }

    public DenyFilter filter() {
        return filter;
    }

    public void setFilter(DenyFilter changed) {
        filter = changed;
    }

    /** Null if it takes all messages that its filter leaves. */
    InboxGuard guard() {
        InboxGuard ofOriginal = original.guard;
        return ofOriginal == null || isAlias() ? null : ofOriginal;
    }

    void setGuard(InboxGuard changed) {
        guard = changed;
    }

    public InboxPulls pulls() {
        return pulls;
    }

    public void setPulls(InboxPulls followed) {
        pulls = followed;
    }

    /** Whether it is a function of the server with this scope. */
    boolean hasScope(SubscriptionTarget.Scope scope) {
        return target instanceof SubscriptionTarget.Handler handler && handler.scope() == scope;
    }

    /** Whether it begins with a wildcard, here or in the account that imports it. */
    boolean isCatchAll() {
        return isWildcard(pattern.charAt(0)) || isWildcard(original().pattern.charAt(0));
    }

    private static boolean isWildcard(char first) {
        return first == '>' || first == '*';
    }

    /** Whether it counts among the subscriptions of the tenant's clients. */
    boolean isCounted() {
        return !isShadow() && target instanceof SubscriptionTarget.Client client && !client.management();
    }

    /** Marks it as gone; false when it was already. */
    boolean markRemoved() {
        return REMOVED.compareAndSet(this, false, true);
    }

    boolean isRemoved() {
        return removed;
    }

    /** Whether interest listeners are told of it. */
    boolean isReported() {
        if (target instanceof SubscriptionTarget.Leaf) {
            return !isShadow() && !pattern.startsWith(LeafInterest.LOOP_PREFIX);
        }
        return !isShadow()
                && (target instanceof SubscriptionTarget.Client || hasScope(SubscriptionTarget.Scope.IMPORTS));
    }

    /** Whether it is another node's. */
    boolean isRemote() {
        return target instanceof SubscriptionTarget.Remote;
    }

    /** Whether it is the interest of another region that this node tells its cluster of. */
    public boolean isPassedOn() {
        return target instanceof SubscriptionTarget.Remote remote && remote.passedOn();
    }

    /** The name of the other region that it stands for, or null. */
    String region() {
        return target instanceof SubscriptionTarget.Remote remote
                        && remote.server().kind() == ConnectionKind.GATEWAY
                ? remote.server().serverName()
                : null;
    }

    /** Whether other nodes are told of it. */
    boolean isPropagated() {
        return (!isRemote() || isPassedOn())
                && !hasScope(SubscriptionTarget.Scope.NODE)
                && !(target instanceof SubscriptionTarget.Leaf leaf
                        && leaf.link().isSpoke());
    }

    /** The cluster behind a leaf link that it comes from, or null. An import belongs to this node. */
    String leafCluster() {
        if (target instanceof SubscriptionTarget.Leaf leaf) {
            return isImport() ? null : leaf.link().peerCluster();
        }
        return target instanceof SubscriptionTarget.Remote remote ? remote.leafCluster() : null;
    }

    /** The subscribers that it stands for. */
    int units() {
        return queue == null ? 1 : Math.clamp(original.weight, 1, LeafInterest.MAX_WEIGHT);
    }

    /** Sets the members of the queue group behind a leaf link, before it is in a graph. */
    public void setWeight(int members) {
        weight = members;
    }

    public int weight() {
        return weight;
    }

    /** Sets the members of the queue group on the other node, 1 without a group. */
    public void reweigh(int members) {
        weight = members;
        account.graph().reweighed(this);
    }

    boolean isShadow() {
        return original != this;
    }

    boolean isAlias() {
        return rewrite == FROM_ALIAS;
    }

    /** Whether it is a shadow in another account. */
    boolean isImport() {
        return isShadow() && !isAlias();
    }

    /** Counts one more delivery, unless the subscription has reached its maximum. */
    public Claim claim(boolean onOwnLoop) {
        SubscriptionEntry counting = original;
        if (onOwnLoop && counting.max == 0) {
            counting.deliveredLocally++;
            return Claim.GRANTED;
        }
        long number = (long) REMOTE.getAndAdd(counting, 1L) + 1;
        // The maximum is read after counting, so either this thread sees it or limitTo sees this delivery.
        long limit = counting.max;
        if (limit == 0) {
            return Claim.GRANTED;
        }
        number += counting.deliveredLocally;
        return number > limit ? Claim.REFUSED : number == limit ? Claim.LAST : Claim.GRANTED;
    }

    /** Sets the number of deliveries after which it ends; on the connection's loop. False when it is reached already. */
    public boolean limitTo(long deliveries) {
        max = deliveries;
        return delivered() < deliveries;
    }

    @Override
    public long delivered() {
        long all = original.deliveredLocally + original.deliveredRemotely;
        return original.max > 0 ? Math.min(original.max, all) : all;
    }

    @Override
    public long max() {
        return original.max;
    }

    @Override
    public String pattern() {
        return pattern;
    }

    @Override
    public String queue() {
        return queue;
    }

    @Override
    public String sid() {
        return target instanceof SubscriptionTarget.Client client ? client.sid() : "";
    }

    @Override
    public Connection connection() {
        return target instanceof SubscriptionTarget.Client client
                ? client.client()
                : target instanceof SubscriptionTarget.Leaf leaf ? leaf.link() : null;
    }

    @Override
    public RoutingAccount account() {
        return account;
    }

    @Override
    public void remove() {
        account.graph().remove(this);
        if (target instanceof SubscriptionTarget.Client client && !isShadow()) {
            client.client().forget(this);
        }
    }
}
