package io.penstock.jetstream.cluster.membership;

import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import java.time.Duration;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the metadata leader to admit this node, until the metadata has it as it is. Owned by the control loop. */
public final class Joiner {
    private static final Logger LOG = LoggerFactory.getLogger(Joiner.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ClusterSettings settings;
    private final String incarnation;
    private final StoreIdentity identity;
    private final MetaMachine machine;
    private final PeerRpc rpc;
    private final MembershipStatus membership;

    /** Whether the metadata leader knows that this process has started. */
    private boolean restartKnown;

    private boolean waitLogged;

    public Joiner(
            ClusterSettings settings,
            String incarnation,
            StoreIdentity identity,
            MetaMachine machine,
            PeerRpc rpc,
            MembershipStatus membership) {
        this.settings = settings;
        this.incarnation = incarnation;
        this.identity = identity;
        this.machine = machine;
        this.rpc = rpc;
        this.membership = membership;
        rpc.onNotice(PeerRequest.Removed.class, (peer, notice) -> {
            if (notice.incarnation().equals(incarnation)) {
                membership.removed();
            }
        });
    }

    /** Sends what is due. */
    public void step() {
        NodeEntry known = machine.state().node(settings.name());
        boolean same = known != null && known.incarnation().equals(incarnation);
        PeerRequest.Join join = new PeerRequest.Join(incarnation, settings.tags());
        if (same && machine.leader().isEmpty()) {
            // This node may have been removed while it was down. The leader's answer to a join tells it.
            String leader = membership.settled() ? membership.leaderElsewhere() : null;
            if (leader != null && !membership.isRemoved()) {
                rpc.tell(leader, join);
            }
        } else if (same && (known.tags().equals(settings.tags()) || known.state() == NodeEntry.State.REMOVED)) {
            reportRestart();
        } else if (!same && isRenaming()) {
            StoreIdentity.Previous previous = identity.previous();
            if (membership.settled() && !waitLogged) {
                waitLogged = true;
                LOG.warn(
                        "taking the place of {} needs a metadata leader, and {} must be stopped",
                        previous.node(),
                        previous.node());
            }
            PeerRequest.Rename rename = new PeerRequest.Rename(join, previous.node(), previous.incarnation());
            Stream.concat(Stream.of(settings.name()), rpc.linked().stream()).forEach(node -> rpc.tell(node, rename));
        } else if (machine.leader().isEmpty()) {
            rpc.tellAll(join);
        } else {
            rpc.tell(machine.leader(), join);
        }
    }

    private boolean isRenaming() {
        StoreIdentity.Previous previous = identity.previous();
        return !previous.incarnation().isEmpty() && !previous.node().equals(settings.name());
    }

    private void reportRestart() {
        if (!restartKnown) {
            rpc.ask(
                    machine.leader(),
                    new PeerRequest.Restarted(incarnation),
                    TIMEOUT,
                    (reply, failure) -> restartKnown |= reply != null && reply.known());
        }
    }
}
