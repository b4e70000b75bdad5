package io.penstock.jetstream.cluster;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.loop.Slices;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Charges each account for the heap that its streams take in this node's copy of the metadata. Owned by the control loop. */
public final class MetadataMemory {
    private final GroupHosts hosts;
    private final MetaMachine machine;
    private final Map<String, Long> charged = new HashMap<>();

    public MetadataMemory(GroupHosts hosts, MetaMachine machine) {
        this.hosts = hosts;
        this.machine = machine;
    }

    /** An account's streams have changed. */
    public void update(String account) {
        long bytes = machine.state().accountStreams(account).memoryBytes();
        Long before = bytes == 0 ? charged.remove(account) : charged.put(account, bytes);
        hosts.accounts().get(account).memory().charge(bytes - (before == null ? 0 : before));
    }

    /** The state was loaded or replaced. */
    public void updateAll() {
        GroupLoop loop = hosts.control().loop();
        Slices.forEach(
                loop,
                List.copyOf(charged.keySet()).iterator(),
                this::update,
                () -> Slices.forEach(loop, machine.state().accounts().iterator(), this::update, () -> {}));
    }
}
