package io.penstock.jetstream.cluster.placement;

import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaState;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;

/**
 * Holds {@code max_ha_assets}, the most replicated streams and consumers of a node. A consumer takes its place when it is
 * admitted, so that requests on several loops do not share the last one. Any thread.
 */
public final class HaAssetLimit {
    private final MetaMachine machine;
    private final ToIntFunction<String> consumers;
    private final IntSupplier limit;

    /** Consumers that are admitted and not applied yet, by group. Guarded by this. */
    private final Map<String, Integer> admitted = new HashMap<>();

    /**
     * @param consumers the replicated consumers of a group; any thread
     * @param limit 0 for none
     */
    public HaAssetLimit(MetaMachine machine, ToIntFunction<String> consumers, IntSupplier limit) {
        this.machine = machine;
        this.consumers = consumers;
        this.limit = limit;
    }

    /** The assets that a node carries, with those that this node has admitted. */
    synchronized int on(String node) {
        MetaState state = machine.state();
        int assets = 0;
        for (GroupEntry group : state.groups().values()) {
            if (group.target().contains(node)) {
                assets += state.groupStreams(group.name()).size()
                        + consumers.applyAsInt(group.name())
                        + admitted.getOrDefault(group.name(), 0);
            }
        }
        return assets;
    }

    /** Takes a place for a consumer on every node of a group; false when one of them has none left. */
    public synchronized boolean admit(String group) {
        int most = limit.getAsInt();
        if (most > 0 && machine.state().replicas(group).stream().anyMatch(node -> on(node) >= most)) {
            return false;
        }
        admitted.merge(group, 1, Integer::sum);
        return true;
    }

    /** An admitted consumer is in its group's count by now, or was not created. */
    public synchronized void release(String group) {
        admitted.computeIfPresent(group, (name, count) -> count == 1 ? null : count - 1);
    }
}
