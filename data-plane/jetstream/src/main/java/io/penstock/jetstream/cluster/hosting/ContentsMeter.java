package io.penstock.jetstream.cluster.hosting;

import io.penstock.jetstream.cluster.rpc.NodeStatus;
import io.penstock.jetstream.host.EachLoop;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.loop.Slices;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Measures what this node's groups hold. Callers that ask at the same time share one scan. Owned by the control loop. */
public final class ContentsMeter {
    /** Callers that may wait for a scan; further ones get the result of the last. */
    private static final int MAX_WAITING = 1024;

    private final GroupHosts hosts;
    private List<Consumer<NodeContents>> waiting = new ArrayList<>();
    private boolean scanning;
    private NodeContents latest;

    public ContentsMeter(GroupHosts hosts) {
        this.hosts = hosts;
    }

    /** The result of the last scan; null before the first. */
    public NodeContents latest() {
        return latest;
    }

    public boolean scanning() {
        return scanning;
    }

    /** Gives {@code done} the result of a scan that begins after this call. */
    public void measure(Consumer<NodeContents> done) {
        assert OnLoop.check(hosts.control().loop());
        if (waiting.size() >= MAX_WAITING && latest != null) {
            done.accept(latest);
            return;
        }
        waiting.add(done);
        scan();
    }

    private void scan() {
        if (scanning || waiting.isEmpty()) {
            return;
        }
        scanning = true;
        List<Consumer<NodeContents>> callers = waiting;
        waiting = new ArrayList<>();
        ContentsScan.run(hosts, contents -> {
            latest = contents;
            scanning = false;
            scan();
            callers.forEach(caller -> caller.accept(contents));
        });
    }

    /** Measures one account in the groups led here, by group and number of replicas, at the cost of its own streams. */
    public void measure(String account, Consumer<Map<String, Map<Integer, NodeStatus.Usage>>> done) {
        Map<String, Map<Integer, NodeStatus.Usage>> byGroup = new ConcurrentHashMap<>();
        EachLoop.run(
                hosts.withAccount(account),
                (host, end) -> measure(host.account(account), byGroup, end),
                hosts.control().loop(),
                () -> {
                    // A group without streams of the account is listed too: it may have had some.
                    List<String> led = hosts.groups().led();
                    led.forEach(group -> byGroup.putIfAbsent(group, Map.of()));
                    byGroup.keySet().retainAll(led);
                    done.accept(byGroup);
                });
    }

    private static void measure(
            HostedAccount account, Map<String, Map<Integer, NodeStatus.Usage>> byGroup, Runnable done) {
        Consumer<StreamLeader> add = stream -> {
            if (account.stream(stream.name()) == stream) {
                byGroup.computeIfAbsent(stream.group().assignedName(), name -> new ConcurrentHashMap<>(2))
                        .merge(
                                stream.machine().config().numReplicas(),
                                ContentsScan.usageOf(stream.machine()),
                                NodeStatus.Usage::plus);
            }
        };
        Slices.forEach(
                account.host().loop(), List.copyOf(account.streams().all()).iterator(), add, done);
    }
}
