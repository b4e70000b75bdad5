package io.penstock.jetstream.cluster.membership;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.Account;
import io.penstock.jetstream.cluster.hosting.ContentsMeter;
import io.penstock.jetstream.cluster.hosting.GroupUsage;
import io.penstock.jetstream.cluster.hosting.NodeContents;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.rpc.NodeStatus;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.loop.Slices;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Sends this node's {@link NodeStatus} to the others, and keeps the latest of each node. Owned by the control loop. */
public final class StatusExchange {
    /** A node that is silent for so long bounds no account's memory any more. */
    private static final long SILENT_NANOS = 3_000_000_000L;

    private record Heard(NodeStatus status, long at) {}

    private final GroupHosts hosts;
    private final String incarnation;
    private final MetaMachine machine;
    private final PeerRpc rpc;
    private final ContentsMeter meter;
    private final GroupUsage usage;
    private final AccountLoader loader;
    private final GroupLoop loop;
    private final JetStreamOptions options;
    private final Map<String, Heard> latest = new HashMap<>();

    /** The accounts in use here, as last listed. */
    private List<String> accounts = List.of();

    private boolean listing;

    public StatusExchange(
            GroupHosts hosts,
            String incarnation,
            MetaMachine machine,
            PeerRpc rpc,
            ContentsMeter meter,
            GroupUsage usage,
            AccountLoader loader) {
        this.hosts = hosts;
        this.incarnation = incarnation;
        this.machine = machine;
        this.rpc = rpc;
        this.meter = meter;
        this.usage = usage;
        this.loader = loader;
        this.loop = hosts.control().loop();
        this.options = hosts.control().options();
        rpc.onNotice(NodeStatus.class, this::received);
        rpc.onRequest(
                PeerRequest.Status.class,
                (peer, request, reply) -> meter.measure(contents -> reply.accept(own(contents))));
    }

    /** Takes the status of a peer. */
    public void received(String peer, NodeStatus status) {
        Heard before = latest.put(peer, new Heard(status, loop.steady()));
        usage.report(status.groups());
        if (before == null || !before.status().accounts().equals(status.accounts())) {
            loader.usedElsewhere(status.accounts());
        }
        if (before == null || !before.status().memoryBound().equals(status.memoryBound())) {
            applyMemoryBounds();
        }
    }

    /** A follower cannot refuse what its leader has accepted, so its memory bounds the account on every node. */
    private void applyMemoryBounds() {
        Set<String> bound = new HashSet<>();
        latest.forEach((node, heard) -> {
            if (!node.equals(options.serverName()) && silence(node) < SILENT_NANOS) {
                bound.addAll(heard.status().memoryBound());
            }
        });
        hosts.accounts().memory().refusedElsewhere(bound);
    }

    /** Measures and sends the status. While a busy loop holds the last scan up, the figures before it are sent again. */
    public void publish() {
        applyMemoryBounds();
        if (meter.scanning()) {
            sendLatest();
        } else {
            meter.measure(contents -> usage.report(send(contents).groups()));
        }
    }

    /** Sends the status early when accounts have come into use or gone. */
    public void publishAccountChanges() {
        if (listing) {
            return;
        }
        listing = true;
        List<String> used = new ArrayList<>();
        Consumer<Account> addIfUsed = account -> {
            if (account.access().client() != null) {
                used.add(account.name());
            }
        };
        Slices.forEach(loop, hosts.accounts().all().iterator(), addIfUsed, () -> {
            listing = false;
            if (!used.equals(accounts)) {
                accounts = List.copyOf(used);
                sendLatest();
            }
        });
    }

    private void sendLatest() {
        if (meter.latest() != null) {
            send(meter.latest());
        }
    }

    private NodeStatus send(NodeContents contents) {
        NodeStatus status = own(contents);
        latest.put(options.serverName(), new Heard(status, loop.steady()));
        rpc.tellAll(status);
        return status;
    }

    /** The latest status of a node, this one too; null when there is none yet. */
    public NodeStatus of(String node) {
        Heard heard = latest.get(node);
        return heard == null ? null : heard.status();
    }

    /** Nanoseconds since a node's latest status; a large number when there is none. */
    long silence(String node) {
        Heard heard = latest.get(node);
        return heard == null ? Long.MAX_VALUE : loop.steady() - heard.at();
    }

    private NodeStatus own(NodeContents contents) {
        NodeContents.Totals totals = contents.totals();
        long capacity = limit(options.maxStorage());
        long memoryCapacity = limit(options.maxMemory());
        // A group may have changed its leader since the scan, and only the leader reports it.
        Map<String, NodeStatus.Contents> led = new HashMap<>(contents.led());
        led.keySet().removeIf(group -> !hosts.groups().leads(group));
        return new NodeStatus(
                options.serverName(),
                incarnation,
                Math.max(0, capacity - totals.files().committed()),
                Math.max(0, memoryCapacity - totals.memory().committed()),
                capacity,
                memoryCapacity,
                totals.haAssets(),
                totals.streams(),
                accounts,
                led,
                contents.leaderships().stream()
                        .filter(group -> hosts.groups().leads(group.group()))
                        .toList(),
                machine.leader(),
                hosts.all().size(),
                List.copyOf(hosts.accounts().memory().atBound()));
    }

    private static long limit(long configured) {
        return configured < 0 ? Long.MAX_VALUE / 4 : configured;
    }
}
