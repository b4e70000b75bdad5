package io.penstock.jetstream.cluster.membership;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.FreePlanUse;
import io.penstock.jetstream.cluster.hosting.ContentsMeter;
import io.penstock.jetstream.cluster.hosting.GroupUsage;
import io.penstock.jetstream.cluster.hosting.NodeContents;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.rpc.NodeStatus;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Sends this node's {@link NodeStatus} to the others, and keeps the latest of each node. Owned by the control loop. */
public final class StatusExchange {
    /** A node that is silent for so long bounds no account's memory or storage any more. */
    private static final long SILENT_NANOS = 3_000_000_000L;

    /** Updates grow with every account that changes, so a full status starts them anew after this time. */
    private static final long FULL_EVERY_NANOS = 60_000_000_000L;

    private record Heard(NodeStatus status, long at) {}

    /** The usage in a full status, and when its sender made it. */
    private record Base(long id, Map<String, NodeStatus.Contents> groups) {}

    private final GroupHosts hosts;
    private final String incarnation;
    private final MetaMachine machine;
    private final PeerRpc rpc;
    private final ContentsMeter meter;
    private final GroupUsage usage;
    private final AccountLoader loader;
    private final BooleanSupplier diskFull;
    private final GroupLoop loop;
    private final JetStreamOptions options;
    private final Map<String, Heard> latest = new HashMap<>();

    private final Map<String, Base> peerBases = new HashMap<>();
    /** The accounts in use here. */
    private final Set<String> accounts = new LinkedHashSet<>();
    /** Those of them that the last full status did not list. */
    private final Set<String> newAccounts = new LinkedHashSet<>();
    /** Null when the next status must be full. */
    private Base base;

    public StatusExchange(
            GroupHosts hosts,
            String incarnation,
            MetaMachine machine,
            PeerRpc rpc,
            ContentsMeter meter,
            GroupUsage usage,
            AccountLoader loader,
            BooleanSupplier diskFull) {
        this.hosts = hosts;
        this.incarnation = incarnation;
        this.machine = machine;
        this.rpc = rpc;
        this.meter = meter;
        this.usage = usage;
        this.loader = loader;
        this.diskFull = diskFull;
        this.loop = hosts.control().loop();
        this.options = hosts.control().options();
        hosts.watchAccess(this::accessChanged);
        rpc.onNotice(PeerRequest.StatusUpdate.class, this::updated);
        rpc.onNotice(PeerRequest.FullStatusWanted.class, (peer, wanted) -> base = null);
        rpc.onNotice(PeerRequest.AccountsEnabled.class, (peer, enabled) -> loader.usedElsewhere(enabled.accounts()));
    }

    private void updated(String peer, PeerRequest.StatusUpdate update) {
        NodeStatus status = update.status();
        Base known = peerBases.get(peer);
        if (update.full()) {
            peerBases.put(peer, new Base(update.base(), status.groups()));
            usage.report(status.groups());
        } else if (known != null && known.id() == update.base()) {
            usage.reportChanges(known.groups(), status.groups());
        } else {
            rpc.tell(peer, new PeerRequest.FullStatusWanted());
        }
        keep(peer, status);
    }

    private void keep(String peer, NodeStatus status) {
        Heard before = latest.put(peer, new Heard(status, loop.steady()));
        if (before == null || !before.status().accounts().equals(status.accounts())) {
            loader.usedElsewhere(status.accounts());
        }
        if (before == null || !before.status().memoryBound().equals(status.memoryBound())) {
            applyMemoryBounds();
        }
        if (before == null || !Objects.equals(before.status().freePlanFiles(), status.freePlanFiles())) {
            applyFreePlanBounds();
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

    /** A follower cannot refuse messages, so the leader holds free accounts to the room of all the group's nodes. */
    private void applyFreePlanBounds() {
        Map<String, List<FreePlanUse>> byGroup = new HashMap<>();
        for (GroupEntry group : machine.state().groups().values()) {
            byGroup.put(
                    group.name(),
                    group.target().stream()
                            .filter(node -> !node.equals(options.serverName()) && silence(node) < SILENT_NANOS)
                            .map(node -> of(node).freePlanFiles())
                            .filter(Objects::nonNull)
                            .toList());
        }
        hosts.accounts().plans().followers(byGroup);
    }

    /** Measures and sends the status. While a busy loop holds the last scan up, the figures before it are sent again. */
    public void publish() {
        applyMemoryBounds();
        applyFreePlanBounds();
        if (meter.scanning()) {
            sendLatest();
        } else {
            meter.measure(contents -> {
                send(contents);
                usage.report(led(contents));
            });
        }
    }

    /** The account's first login waits for the other nodes, so they are told at once. */
    private void accessChanged(HostedAccount account) {
        if (account.client() == null) {
            accounts.remove(account.name());
            newAccounts.remove(account.name());
        } else if (accounts.add(account.name())) {
            newAccounts.add(account.name());
            rpc.tellAll(new PeerRequest.AccountsEnabled(List.of(account.name())));
        }
    }

    private void sendLatest() {
        if (meter.latest() != null) {
            send(meter.latest());
        }
    }

    private void send(NodeContents contents) {
        Map<String, NodeStatus.Contents> led = led(contents);
        boolean full = base == null || loop.steady() - base.id() >= FULL_EVERY_NANOS;
        NodeStatus status = full
                ? own(contents, accounts, led)
                : own(contents, newAccounts, GroupUsage.changes(base.groups(), led));
        if (full) {
            base = new Base(loop.steady(), led);
            newAccounts.clear();
        }
        latest.put(options.serverName(), new Heard(status, loop.steady()));
        rpc.tellAll(new PeerRequest.StatusUpdate(base.id(), full, status));
    }

    /** A group may have changed its leader since the scan, and only the leader reports it. */
    private Map<String, NodeStatus.Contents> led(NodeContents contents) {
        Map<String, NodeStatus.Contents> led = new HashMap<>(contents.led());
        led.keySet().removeIf(group -> !hosts.groups().leads(group));
        return led;
    }

    /**
     * The latest status of a node, this one too; null when there is none yet. Its accounts and their usage may be incomplete:
     * {@link GroupUsage} has those.
     */
    public NodeStatus of(String node) {
        Heard heard = latest.get(node);
        return heard == null ? null : heard.status();
    }

    /** Nanoseconds since a node's latest status; a large number when there is none. */
    long silence(String node) {
        Heard heard = latest.get(node);
        return heard == null ? Long.MAX_VALUE : loop.steady() - heard.at();
    }

    private NodeStatus own(NodeContents contents, Set<String> listed, Map<String, NodeStatus.Contents> led) {
        NodeContents.Totals totals = contents.totals();
        long capacity = limit(options.maxStorage());
        long memoryCapacity = limit(options.maxMemory());
        return new NodeStatus(
                options.serverName(),
                incarnation,
                Math.max(0, capacity - totals.files().committed()),
                Math.max(0, memoryCapacity - totals.memory().committed()),
                capacity,
                memoryCapacity,
                totals.haAssets(),
                totals.streams(),
                List.copyOf(listed),
                led,
                contents.leaderships().stream()
                        .filter(group -> hosts.groups().leads(group.group()))
                        .toList(),
                machine.leader(),
                hosts.all().size(),
                // A full disk leaves unwritten messages in memory. Its node takes no more, so it bounds nobody.
                diskFull.getAsBoolean()
                        ? List.of()
                        : List.copyOf(hosts.accounts().memory().atBound()),
                hosts.accounts().plans().freeUse(false),
                hosts.accounts().plans().freeUse(true));
    }

    private static long limit(long configured) {
        return configured < 0 ? Long.MAX_VALUE / 4 : configured;
    }
}
