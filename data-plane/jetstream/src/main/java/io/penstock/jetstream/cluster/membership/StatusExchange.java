package io.penstock.jetstream.cluster.membership;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.consensus.ReplicatedLog.Role;
import io.penstock.jetstream.cluster.hosting.GroupHosting;
import io.penstock.jetstream.cluster.hosting.GroupUsage;
import io.penstock.jetstream.cluster.hosting.HaAssets;
import io.penstock.jetstream.cluster.rpc.NodeStatus;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** What the nodes tell each other of themselves: storage, usage, accounts, groups led. Owned by the loop. */
public final class StatusExchange {
    private static final long FRESH_NANOS = 1_000_000_000L;

    private final GroupHost host;
    private final GroupHosting groups;
    private final ClusterSettings settings;
    private final String incarnation;
    private final PeerRpc peers;
    private final GroupUsage usage;

    /** Who leads the metadata. */
    private final Supplier<String> leader;

    private final Map<String, NodeStatus> latest = new TreeMap<>();
    private final Map<String, Long> heard = new HashMap<>();
    private List<String> toldAccounts = List.of();

    /** This node's own status, up to a second old. */
    private NodeStatus lately;

    private long latelyAt;

    public StatusExchange(
            GroupHost host,
            GroupHosting groups,
            ClusterSettings settings,
            String incarnation,
            PeerRpc peers,
            Supplier<String> leader) {
        this.leader = leader;
        this.host = host;
        this.groups = groups;
        this.settings = settings;
        this.incarnation = incarnation;
        this.peers = peers;
        this.usage = new GroupUsage(host);
        peers.on("status", (peer, question) -> {
            take(peer, question);
            return null;
        });
        peers.on("status?", (peer, question) -> JetStreamJson.tree(own()));
        host.hosts().accounts().elsewhere(usage::elsewhere);
    }

    public void take(String peer, ObjectNode node) {
        ObjectNode fields = node.deepCopy();
        fields.remove("ask");
        NodeStatus status = JetStreamJson.readOwn(JetStreamJson.write(fields), NodeStatus.class);
        NodeStatus before = latest.put(peer, status);
        heard.put(peer, host.loop().steady());
        usage.take(status.groups());
        if (before == null || !before.accounts().equals(status.accounts())) {
            status.accounts().stream()
                    .filter(account -> host.account(account).client() == null)
                    .forEach(settings.accounts());
        }
    }

    /** Tells the others, when it is time or accounts came into use. */
    public void tell(boolean due) {
        if (due || !accounts().equals(toldAccounts)) {
            NodeStatus own = own();
            toldAccounts = own.accounts();
            usage.take(own.groups());
            ObjectNode message = PeerRpc.question("status");
            message.setAll(JetStreamJson.tree(own));
            peers.tellAll(message);
        }
    }

    /** The latest of a peer, or null. */
    public NodeStatus of(String node) {
        if (!node.equals(settings.name())) {
            return latest.get(node);
        }
        if (lately == null || host.loop().steady() - latelyAt > FRESH_NANOS) {
            lately = own();
            latelyAt = host.loop().steady();
        }
        return lately;
    }

    public GroupUsage usage() {
        return usage;
    }

    Collection<NodeStatus> others() {
        return latest.values();
    }

    /** Nanoseconds since a peer was last heard; a large number when it never was. */
    public long silence(String node) {
        Long at = heard.get(node);
        return at == null ? Long.MAX_VALUE : host.loop().steady() - at;
    }

    private List<String> accounts() {
        List<String> used = new ArrayList<>();
        for (HostedAccount account : host.accounts()) {
            if (account.client() != null) {
                used.add(account.name());
            }
        }
        return used;
    }

    NodeStatus own() {
        long used = 0;
        long usedMemory = 0;
        int streams = 0;
        for (HostedGroup engine : host.groups()) {
            for (StreamMachine stream : engine.streams().all()) {
                StreamConfig config = stream.config();
                long bytes = Math.max(config.maxBytes(), stream.store().state().bytes());
                if (stream.isVolatile()) {
                    usedMemory += bytes;
                } else {
                    used += bytes;
                }
                streams++;
            }
        }
        long capacity = limit(host.options().maxStorage());
        return new NodeStatus(
                settings.name(),
                incarnation,
                Math.max(0, capacity - used),
                Math.max(0, limit(host.options().maxMemory()) - usedMemory),
                capacity,
                limit(host.options().maxMemory()),
                HaAssets.carried(host),
                streams,
                accounts(),
                usage.measure(),
                led(),
                leader.get());
    }

    private static long limit(long configured) {
        return configured < 0 ? Long.MAX_VALUE / 4 : configured;
    }

    private List<NodeStatus.Led> led() {
        List<NodeStatus.Led> led = new ArrayList<>();
        for (String name : groups.groups()) {
            RaftGroup log = groups.log(name);
            HostedGroup engine = host.group(name);
            if (log.role() != Role.LEADER || engine == null) {
                continue;
            }
            List<Replica> replicas = log.replicas();
            led.add(new NodeStatus.Led(
                    name,
                    engine.context().ledNanos(),
                    replicas.stream()
                            .filter(r -> r.voter() && r.current() && !r.offline())
                            .map(Replica::node)
                            .toList(),
                    replicas.stream().allMatch(r -> r.voter() && (r.leader() || (r.current() && !r.offline())))));
        }
        return led;
    }
}
