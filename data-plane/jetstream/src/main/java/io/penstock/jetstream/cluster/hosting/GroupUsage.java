package io.penstock.jetstream.cluster.hosting;

import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.placement.GroupPlacer;
import io.penstock.jetstream.cluster.rpc.NodeStatus;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What accounts use in each group, as a leader of it told last. It is kept by group, not by node: so a group counts once
 * whoever leads it, and goes on counting while nobody does. Owned by the loop.
 */
public final class GroupUsage {
    /** Leaders tell once a second: after this long a group is taken to have none. */
    private static final long SILENT_NANOS = 3_000_000_000L;

    private record Told(NodeStatus.Contents contents, long at) {}

    private final GroupHost host;
    private final Map<String, Told> told = new HashMap<>();

    /** The groups that removed nodes alone had. Such a node may run on, and tell of them. */
    private final Set<String> lost = new HashSet<>();

    public GroupUsage(GroupHost host) {
        this.host = host;
    }

    /** What is in the groups led here. */
    public Map<String, NodeStatus.Contents> measure() {
        Map<String, NodeStatus.Contents> groups = new TreeMap<>();
        for (HostedGroup engine : host.groups()) {
            if (engine.leading()) {
                String name = engine.replicated()
                        ? engine.name()
                        : GroupPlacer.solo(host.options().serverName());
                groups.put(name, new NodeStatus.Contents(usage(engine), HaAssets.consumers(engine)));
            }
        }
        return groups;
    }

    private static Map<String, Map<Integer, NodeStatus.Usage>> usage(HostedGroup engine) {
        Map<String, Map<Integer, NodeStatus.Usage>> all = new TreeMap<>();
        for (StreamLeader stream : engine.leaders().led()) {
            StreamConfig config = stream.machine().config();
            long bytes = stream.machine().store().state().bytes();
            boolean memory = config.storage() == StorageType.MEMORY;
            NodeStatus.Usage one = new NodeStatus.Usage(
                    memory ? bytes : 0,
                    memory ? 0 : bytes,
                    stream.machine().consumers().size());
            all.computeIfAbsent(stream.account().name(), a -> new TreeMap<>())
                    .merge(config.numReplicas(), one, NodeStatus.Usage::plus);
        }
        return all;
    }

    /** Takes what a node, this one too, says of the groups it leads. */
    public void take(Map<String, NodeStatus.Contents> groups) {
        long now = host.loop().steady();
        groups.forEach((group, contents) -> told.put(group, new Told(contents, now)));
        told.keySet().removeAll(lost);
    }

    /** Lets go of what no leader will correct: the streams of a removed node, and accounts that left a silent group. */
    public void prune(MetaState state) {
        lost.clear();
        for (NodeEntry node : state.nodes().values()) {
            if (node.state() == NodeEntry.State.REMOVED) {
                lost.add(GroupPlacer.solo(node.name()));
            }
        }
        told.keySet().removeAll(lost);
        told.replaceAll((group, last) ->
                host.loop().steady() - last.at() < SILENT_NANOS ? last : ofAccountsStillIn(state, group, last));
    }

    private static Told ofAccountsStillIn(MetaState state, String group, Told last) {
        Set<String> accounts = new HashSet<>();
        for (StreamAssignment stream : state.inGroup(group)) {
            accounts.add(stream.account());
        }
        Map<String, Map<Integer, NodeStatus.Usage>> usage =
                new TreeMap<>(last.contents().usage());
        usage.keySet().retainAll(accounts);
        return new Told(new NodeStatus.Contents(usage, last.contents().haConsumers()), last.at());
    }

    /** Consumers of a group that count towards {@code max_ha_assets}: as they are here, or else as its leader told. */
    public int haConsumers(String group) {
        HostedGroup engine = host.group(group);
        if (engine != null) {
            return HaAssets.consumers(engine);
        }
        Told last = told.get(group);
        return last == null ? 0 : last.contents().haConsumers();
    }

    /** What an account uses in all groups, by number of replicas. */
    public Map<Integer, NodeStatus.Usage> of(String account) {
        Map<Integer, NodeStatus.Usage> sum = new TreeMap<>();
        for (Told last : told.values()) {
            last.contents()
                    .usage()
                    .getOrDefault(account, Map.of())
                    .forEach((replicas, usage) -> sum.merge(replicas, usage, NodeStatus.Usage::plus));
        }
        return sum;
    }

    /** What an account used of one limit in a group, when a leader of the group last told. */
    public long lastTold(String group, String account, QuotaKey key) {
        Told last = told.get(group);
        if (last == null) {
            return 0;
        }
        long sum = 0;
        for (var entry : last.contents().usage().getOrDefault(account, Map.of()).entrySet()) {
            if (key.tier() == 0 || key.tier() == entry.getKey()) {
                int times = key.tier() == 0 ? entry.getKey() : 1;
                sum += switch (key.resource()) {
                    case MEMORY -> entry.getValue().memory() * times;
                    case STORAGE -> entry.getValue().storage() * times;
                    case CONSUMERS -> entry.getValue().consumers();
                };
            }
        }
        return sum;
    }

    /** What an account uses in groups that are not led here, see {@link Accounts.Elsewhere}. */
    public Resources.Usage elsewhere(String account, int tier) {
        Resources.Usage sum = Resources.Usage.NONE;
        for (var group : told.entrySet()) {
            Map<Integer, NodeStatus.Usage> used =
                    group.getValue().contents().usage().get(account);
            if (used == null || host.hosts().groups().leads(group.getKey())) {
                continue;
            }
            for (var entry : used.entrySet()) {
                if (tier == 0 || tier == entry.getKey()) {
                    NodeStatus.Usage usage = entry.getValue();
                    int times = tier == 0 ? entry.getKey() : 1;
                    sum = sum.plus(new Resources.Usage(
                            usage.memory() * times, usage.storage() * times, 0, 0, 0, usage.consumers()));
                }
            }
        }
        return sum;
    }
}
