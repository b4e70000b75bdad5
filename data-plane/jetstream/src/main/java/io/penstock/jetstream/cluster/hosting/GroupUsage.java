package io.penstock.jetstream.cluster.hosting;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.cluster.meta.GroupIndex;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.jetstream.cluster.rpc.NodeStatus;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.quota.QuotaKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What accounts use in each group, by the latest report of a leader of it. It is kept by group, not by node, so a group
 * counts once whoever leads it, and goes on counting while nobody does. The control loop writes, any thread reads.
 */
public final class GroupUsage {
    /** Leaders report once a second: after this long a group is taken to have none. */
    private static final long SILENT_NANOS = 3_000_000_000L;

    /**
     * A leader's report.
     *
     * @param newer usage of single accounts that was measured since
     * @param remaining for a silent group, its streams by the metadata: other accounts have left it. Otherwise null
     */
    private record Report(
            NodeStatus.Contents contents,
            Map<String, Map<Integer, NodeStatus.Usage>> newer,
            long at,
            GroupIndex remaining) {
        Map<Integer, NodeStatus.Usage> of(String account) {
            if (remaining != null && !remaining.hasAccount(account)) {
                return Map.of();
            }
            Map<Integer, NodeStatus.Usage> usage = newer.get(account);
            return usage != null ? usage : contents.usage().getOrDefault(account, Map.of());
        }
    }

    private final GroupHosts hosts;
    private final LocalGroups groups;
    private final GroupLoop control;
    private final Map<String, Report> reports = new ConcurrentHashMap<>();

    /** The solo groups of removed nodes. Such a node may run on, and report them. */
    private final Set<String> lost = new HashSet<>();

    public GroupUsage(GroupHosts hosts, LocalGroups groups) {
        this.hosts = hosts;
        this.groups = groups;
        this.control = hosts.control().loop();
    }

    /** Takes what a node, this one too, reports of the groups it leads. */
    public void report(Map<String, NodeStatus.Contents> led) {
        assert OnLoop.check(control);
        led.forEach((group, contents) -> {
            if (!lost.contains(group)) {
                reports.put(group, new Report(contents, new ConcurrentHashMap<>(), control.steady(), null));
            }
        });
    }

    /** Takes a report that lists only the accounts whose usage differs from an earlier, full one. */
    public void reportChanges(Map<String, NodeStatus.Contents> base, Map<String, NodeStatus.Contents> changes) {
        assert OnLoop.check(control);
        changes.forEach((group, changed) -> {
            if (!lost.contains(group)) {
                NodeStatus.Contents before = new NodeStatus.Contents(usageIn(base, group), changed.haConsumers());
                reports.put(
                        group, new Report(before, new ConcurrentHashMap<>(changed.usage()), control.steady(), null));
            }
        });
    }

    /** The input of {@link #reportChanges}. An account that has left a group is listed without usage. */
    public static Map<String, NodeStatus.Contents> changes(
            Map<String, NodeStatus.Contents> base, Map<String, NodeStatus.Contents> led) {
        Map<String, NodeStatus.Contents> changes = new HashMap<>();
        led.forEach((group, contents) -> {
            Map<String, Map<Integer, NodeStatus.Usage>> before = usageIn(base, group);
            Map<String, Map<Integer, NodeStatus.Usage>> changed = new HashMap<>();
            contents.usage().forEach((account, usage) -> {
                if (!usage.equals(before.get(account))) {
                    changed.put(account, usage);
                }
            });
            for (String account : before.keySet()) {
                if (!contents.usage().containsKey(account)) {
                    changed.put(account, Map.of());
                }
            }
            changes.put(group, new NodeStatus.Contents(changed, contents.haConsumers()));
        });
        return changes;
    }

    private static Map<String, Map<Integer, NodeStatus.Usage>> usageIn(
            Map<String, NodeStatus.Contents> led, String group) {
        return led.containsKey(group) ? led.get(group).usage() : Map.of();
    }

    /** Takes what a node reports of one account in the groups it leads. */
    public void report(String account, Map<String, Map<Integer, NodeStatus.Usage>> led) {
        assert OnLoop.check(control);
        led.forEach((group, usage) -> {
            if (lost.contains(group)) {
                return;
            }
            Report last = reports.get(group);
            Report next = last == null
                    ? new Report(
                            new NodeStatus.Contents(Map.of(), 0), new ConcurrentHashMap<>(), control.steady(), null)
                    : new Report(last.contents(), last.newer(), control.steady(), null);
            next.newer().put(account, usage);
            reports.put(group, next);
        });
    }

    /** Drops what no leader will correct: the streams of a removed node, and accounts that left a silent group. */
    public void prune(MetaState state) {
        lost.clear();
        for (NodeEntry node : state.nodes().values()) {
            if (node.state() == NodeEntry.State.REMOVED) {
                lost.add(SoloNames.group(node.name()));
            }
        }
        lost.forEach(reports::remove);
        reports.replaceAll((group, last) -> control.steady() - last.at() < SILENT_NANOS
                ? last
                : new Report(last.contents(), last.newer(), last.at(), state.groupStreams(group)));
    }

    /** Consumers of a group that count towards {@code max_ha_assets}: as they are here, or else as its leader reported. */
    public int haConsumers(String group) {
        int here = groups.replicatedConsumers(group);
        Report last = reports.get(group);
        return here >= 0 ? here : last == null ? 0 : last.contents().haConsumers();
    }

    /** What an account uses in all groups, by number of replicas. */
    public Map<Integer, NodeStatus.Usage> of(String account) {
        Map<Integer, NodeStatus.Usage> sum = new TreeMap<>();
        for (Report last : reports.values()) {
            last.of(account).forEach((replicas, usage) -> sum.merge(replicas, usage, NodeStatus.Usage::plus));
        }
        return sum;
    }

    /** What an account used of one limit in a group, by the latest report. */
    public long lastReported(String group, String account, QuotaKey key) {
        Report last = reports.get(group);
        Resources.Usage used = last == null ? Resources.Usage.NONE : weigh(last.of(account), key.tier());
        return switch (key.resource()) {
            case MEMORY -> used.memory();
            case STORAGE -> used.storage();
            case CONSUMERS -> used.consumers();
        };
    }

    /** What an account uses in groups that are not led here, see {@link Accounts.Elsewhere}. */
    public Resources.Usage elsewhere(String account, int tier) {
        Resources.Usage sum = Resources.Usage.NONE;
        for (var report : reports.entrySet()) {
            Map<Integer, NodeStatus.Usage> used = report.getValue().of(account);
            if (!used.isEmpty() && !hosts.groups().leads(report.getKey())) {
                sum = sum.plus(weigh(used, tier));
            }
        }
        return sum;
    }

    /** The limits of a tier count one replica of its streams; without tiers every replica counts. */
    public static Resources.Usage weigh(Map<Integer, NodeStatus.Usage> byReplicas, int tier) {
        Resources.Usage sum = Resources.Usage.NONE;
        for (var entry : byReplicas.entrySet()) {
            if (tier == 0 || tier == entry.getKey()) {
                NodeStatus.Usage usage = entry.getValue();
                int times = tier == 0 ? entry.getKey() : 1;
                sum = sum.plus(new Resources.Usage(
                        usage.memory() * times, usage.storage() * times, 0, 0, 0, usage.consumers(), usage.archived()));
            }
        }
        return sum;
    }
}
