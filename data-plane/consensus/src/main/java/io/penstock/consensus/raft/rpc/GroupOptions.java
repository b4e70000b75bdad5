package io.penstock.consensus.raft.rpc;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.consensus.raft.election.Lease;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The engine's options of one group; they carry what its client needs, so that a JVM can hold several nodes. */
public final class GroupOptions extends NodeOptions {
    private final PeerLinks links;
    private final Lease lease;
    private final AppendWindow window;
    private final Consumer<String> stuck;
    private final Consumer<String> acknowledged;
    private final BiFunction<String, TimeoutNowRequest, TransferProbe> offers;
    private final Predicate<String> learns;
    private final BooleanSupplier mayStand;
    private final ElectionRules rules;
    private volatile LinkRpcClient client;

    public GroupOptions(
            PeerLinks links,
            Lease lease,
            ElectionRules rules,
            AppendWindow window,
            Consumer<String> stuck,
            Consumer<String> acknowledged,
            BiFunction<String, TimeoutNowRequest, TransferProbe> offers,
            Predicate<String> learns,
            BooleanSupplier mayStand) {
        this.links = links;
        this.lease = lease;
        this.rules = rules;
        this.window = window;
        setRaftOptions(window);
        this.stuck = stuck;
        this.acknowledged = acknowledged;
        this.offers = offers;
        this.learns = learns;
        this.mayStand = mayStand;
    }

    @Override
    public int getElectionTimeoutMs() {
        return rules.electionMillis();
    }

    /** Decides only when a leader steps down: reads never use SOFAJRaft's lease. */
    @Override
    public int getLeaderLeaseTimeoutMs() {
        return rules.stepDownMillis();
    }

    ElectionRules rules() {
        return rules;
    }

    PeerLinks links() {
        return links;
    }

    AppendWindow window() {
        return window;
    }

    Lease lease() {
        return lease;
    }

    /** Appends to this node have no answers though it lives. */
    void stuck(String node) {
        stuck.accept(node);
    }

    /** This node has taken the entries it was sent. */
    void acknowledged(String node) {
        acknowledged.accept(node);
    }

    /** This node is about to be asked to take over. */
    TransferProbe offers(String node, TimeoutNowRequest offer) {
        return offers.apply(node, offer);
    }

    /** Whether this node is a learner: what it acknowledges counts towards no majority. */
    boolean learns(String node) {
        return learns.test(node);
    }

    /** Whether this replica may ask for votes. */
    boolean mayStand() {
        return mayStand.getAsBoolean();
    }

    public void client(LinkRpcClient made) {
        client = made;
    }

    /** The group's client, null before the engine has made it. */
    public LinkRpcClient client() {
        return client;
    }
}
