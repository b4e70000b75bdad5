package io.penstock.jetstream.cluster;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.Replica;
import io.penstock.consensus.ReplicatedLog.Role;
import io.penstock.jetstream.cluster.hosting.LocalGroup;
import io.penstock.jetstream.cluster.hosting.LocalGroups;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.host.EachLoop;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.loop.OnLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Lets other nodes lead everything that this one leads, before it stops. */
public final class StepDown {
    /** How long consumer progress may take into the logs before leadership is handed over all the same. */
    private static final long SETTLE_NANOS = 1_000_000_000L;

    /** How long this node stays after a transfer, so that the new leader can ask which requests it skipped. */
    private static final long LINGER_NANOS = 300_000_000L;

    private final GroupHosts hosts;
    private final LocalGroups groups;
    private final MetaMachine machine;
    private final GroupLoop control;

    public StepDown(GroupHosts hosts, LocalGroups groups, MetaMachine machine) {
        this.hosts = hosts;
        this.groups = groups;
        this.machine = machine;
        this.control = hosts.control().loop();
    }

    /** Completes when every transfer has succeeded or failed. Any thread. */
    public CompletableFuture<Void> run() {
        CompletableFuture<Void> settled = new CompletableFuture<>();
        GroupLoop.Timer timeout = control.schedule(SETTLE_NANOS, () -> settled.complete(null));
        CompletableFuture<Void> done = new CompletableFuture<>();
        var _ = settled.thenRun(() -> {
            timeout.cancel();
            transferAll(() -> {
                hosts.forEach(GroupHost::resume);
                done.complete(null);
            });
        });
        EachLoop.run(hosts.all(), GroupHost::settle, control, () -> settled.complete(null));
        return done;
    }

    private void transferAll(Runnable done) {
        assert OnLoop.check(control);
        List<LocalGroup> all = new ArrayList<>(groups.all());
        if (machine.started()) {
            all.add(new LocalGroup(machine.log(), control));
        }
        Countdown transfers = new Countdown(done);
        for (LocalGroup group : all) {
            Optional<String> successor =
                    group.log().role() == Role.LEADER ? successor(group.log().replicas()) : Optional.empty();
            if (successor.isPresent()) {
                Runnable transferred = transfers.part();
                group.change(
                        log -> groups.transfer(log, successor.get()),
                        control,
                        failure -> control.schedule(failure == null ? LINGER_NANOS : 0, transferred));
            }
        }
        transfers.start();
    }

    /** The node to transfer to; an empty name leaves the choice to the group. If all are avoided, one must lead anyway. */
    static Optional<String> successor(List<Replica> replicas) {
        if (replicas.stream().anyMatch(Replica::canTakeOver)) {
            return Optional.of("");
        }
        List<Replica> others = replicas.stream().filter(Replica::onlineFollower).toList();
        return others.stream().allMatch(Replica::avoided)
                ? others.stream().filter(Replica::current).map(Replica::node).findFirst()
                : Optional.empty();
    }
}
