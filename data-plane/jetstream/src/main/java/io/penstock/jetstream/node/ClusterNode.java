package io.penstock.jetstream.node;

import io.penstock.broker.internal.ClusterTraffic;
import io.penstock.broker.internal.InternalClient;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftEngine;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.consensus.ReplicatedLog.Role;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.jetstream.api.cluster.MetadataStreams;
import io.penstock.jetstream.api.request.AuditEvents;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.ClusterCensus;
import io.penstock.jetstream.cluster.ClusterLeaders;
import io.penstock.jetstream.cluster.ClusterPauses;
import io.penstock.jetstream.cluster.ClusterReports;
import io.penstock.jetstream.cluster.Controller;
import io.penstock.jetstream.cluster.GroupOpener;
import io.penstock.jetstream.cluster.LeaderTransfers;
import io.penstock.jetstream.cluster.ReplicaChanges;
import io.penstock.jetstream.cluster.StepDown;
import io.penstock.jetstream.cluster.UnservedItems;
import io.penstock.jetstream.cluster.health.NodeHealth;
import io.penstock.jetstream.cluster.hosting.GroupHosting;
import io.penstock.jetstream.cluster.hosting.LoadMeter;
import io.penstock.jetstream.cluster.hosting.LocalGroups;
import io.penstock.jetstream.cluster.membership.ClusterFormation;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.membership.JoinHandler;
import io.penstock.jetstream.cluster.membership.Joiner;
import io.penstock.jetstream.cluster.membership.NodeIdentity;
import io.penstock.jetstream.cluster.membership.ProgressKeeper;
import io.penstock.jetstream.cluster.membership.StoreChecks;
import io.penstock.jetstream.cluster.membership.StoreIdentity;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaStore;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.group.DiskSpace;
import io.penstock.jetstream.host.ClusterMember;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.OwnStreams;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.AuditEvent;
import io.penstock.storage.disk.Disk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires a node's part in its cluster, starts it, and drives its periodic work. Owned by the control loop, but for what
 * says otherwise.
 */
public final class ClusterNode implements ClusterMember {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);

    /** The channel on which streams are copied between groups. */
    private static final String STREAMS = "jetstream";

    private static final Duration STREAMS_TIMEOUT = Duration.ofSeconds(5);
    private static final long TICK_NANOS = 250_000_000L;

    /** Every so many ticks this node sends its status. */
    private static final int STATUS_TICKS = 4;

    /** Every so many ticks accounts that could not be loaded are asked for again. */
    private static final int ACCOUNT_TICKS = 40;

    private final GroupHosts hosts;
    private final RaftEngine raft;
    private final PeerLinks links;
    private final GroupLoop loop;
    private final String self;
    private final String incarnation;
    private final MetaMachine machine;
    private final MetadataStreams streams;
    private final ClusterParts parts;
    private final ClusterApiWiring api;
    private final ClusterFormation formation;
    private final Joiner joiner;
    private final GroupOpener opener;
    private final ReplicaChanges replicas;
    private final Controller controller;
    private final StoreWiring stores;
    private final NodeHealth health;
    private final LeaderTransfers transfers;
    private final ClusterLeaders leaders;
    private long ticks;
    private boolean stopped;

    /**
     * Makes the hosts those of a member: each gets its view of the metadata. Before any group is opened.
     *
     * @param groups gives the placement groups of each group loop
     * @param directory where this node keeps what it knows of the cluster
     * @param identity of the store
     * @param refuse ends the process, because the store must not be used
     * @param writer runs what waits for the disk, one at a time
     * @throws StorageException when the directory cannot be used
     */
    public ClusterNode(
            GroupHosts hosts,
            Function<GroupHost, GroupHosting> groups,
            RaftEngine raft,
            PeerLinks links,
            ClusterTraffic traffic,
            ClusterSettings settings,
            Disk disk,
            DiskSpace room,
            Path directory,
            StoreIdentity identity,
            Consumer<String> refuse,
            Executor writer) {
        GroupHost control = hosts.control();
        this.hosts = hosts;
        this.raft = raft;
        this.links = links;
        this.loop = control.loop();
        this.self = settings.name();
        MetaStore store = new MetaStore(disk, directory);
        this.machine = new MetaMachine(loop, store, writer, new Changes());
        this.streams = new MetadataStreams(machine);
        this.incarnation = NodeIdentity.recover(identity, store, machine, raft, control.random());
        PeerRpc rpc = new PeerRpc(self, links, loop, task -> inBackground(control.context(), task));
        this.health = new NodeHealth(links, raft, hosts.groups(), room);
        this.parts =
                ClusterParts.of(hosts, settings, incarnation, machine, rpc, new LocalGroups(hosts, groups), health);
        this.api = ClusterApiWiring.of(hosts, settings, parts);
        this.formation = new ClusterFormation(settings, store, rpc, loop, incarnation, found -> openMetadata());
        this.joiner = new Joiner(settings, incarnation, identity, machine, rpc, parts.membership());
        ProgressKeeper progress = new ProgressKeeper(
                store.progress(),
                incarnation,
                control.random().nextLong(),
                () -> StoreWiring.appliedEntries(hosts) + machine.appliedIndex(),
                loop,
                writer);
        this.stores = StoreWiring.of(
                hosts, settings, parts, raft, formation, new StoreChecks.Own(identity, progress, refuse));
        raft.admit(stores.checks()::admits);
        this.opener = new GroupOpener(self, incarnation, machine, store, parts.groups(), rpc, raft.stored());
        this.replicas = new ReplicaChanges(self, machine, parts.groups(), parts.membership(), rpc, loop);
        this.transfers = new LeaderTransfers(
                machine, parts.statuses(), parts.groups(), health, rpc, loop, settings.balanceNanos());
        this.controller = new Controller(
                settings, machine, formation, rpc, parts.placer(), replicas, transfers, parts.balancer());
        controller.serve();
        stores.checks().onSuperseded(raft::withholdVotes);
        LoadMeter load = new LoadMeter(hosts, machine, () -> DiskRoom.usable(disk, directory));
        rpc.onRequest(PeerRequest.Load.class, (peer, request, reply) -> load.measure(reply));
        new JoinHandler(self, machine, formation, rpc, parts.statuses()).serve();

        control.join(parts.assignments().view(control));
        hosts.all().forEach(host -> host.join(parts.assignments().view(host)));
        hosts.catalog(api.catalog());
        new UnservedItems(hosts, machine, rpc).register();
        hosts.groups().pauseClientsWith(new ClusterPauses(hosts, machine, rpc, traffic));
        this.leaders = new ClusterLeaders(hosts, machine, links, traffic, health);
        leaders.register();
        hosts.census(new ClusterCensus(hosts, machine, rpc, parts.usage()));
        hosts.accounts().elsewhere(parts.usage()::elsewhere);
        hosts.groups().reach((node, request) -> links.request(node, STREAMS, request, STREAMS_TIMEOUT));
    }

    private static void inBackground(LoopContext control, Runnable task) {
        Supplier<Void> work = () -> {
            task.run();
            return null;
        };
        control.background(work, (nothing, failure) -> {
            if (failure != null) {
                LOG.error("a message to or from another node was lost", failure);
            }
        });
    }

    @Override
    public CompletableFuture<Void> start() {
        assert OnLoop.check(loop);
        parts.rpc().serve(() -> {
            if (!stopped && !machine.started()) {
                form();
            }
        });
        links.serve(STREAMS, request -> {
            var _ = hosts.groups().answer(request.payload()).whenComplete((answer, failure) -> {
                if (failure == null) {
                    request.reply(answer);
                } else {
                    request.fail(String.valueOf(failure.getMessage()));
                }
            });
        });
        stores.checks().step();
        stores.checks().watch(links, loop);
        if (formation.founding() != null) {
            openMetadata();
        }
        CompletableFuture<Void> opened = followState();
        tick();
        return opened;
    }

    /** The cluster's origin is a time, so a node that has peers waits until they confirm its clock. */
    private void form() {
        if (hosts.control().context().clock().confirmed()
                || parts.rpc().linked().isEmpty()) {
            formation.step();
        }
    }

    private void openMetadata() {
        MetaStore.Founding founding = formation.founding();
        boolean founder = incarnation.equals(founding.voters().get(self));
        List<String> voters = founder ? List.copyOf(founding.voters().keySet()) : List.of();
        RaftGroup log = openMetadataLog(voters);
        List<String> unknown = raft.stored().stream()
                .filter(g -> !g.equals(MetaMachine.GROUP) && machine.state().group(g) == null)
                .toList();
        if (!unknown.isEmpty()) {
            LOG.info("groups on disk that the metadata here does not name yet, left as they are: {}", unknown);
        }
        machine.start(log);
    }

    private RaftGroup openMetadataLog(List<String> voters) {
        RaftGroup log = raft.open(MetaMachine.GROUP, loop, voters, machine);
        log.onDivergence((reason, applyLog) -> {
            LOG.error(
                    "ALARM: this node's metadata differs from the cluster's, because {}. It is fetched again", reason);
            machine.refetch(() -> {
                raft.remove(MetaMachine.GROUP);
                return openMetadataLog(List.of());
            });
        });
        return log;
    }

    /** Brings the node in line with a state that was loaded or replaced; completes when its groups are open. */
    private CompletableFuture<Void> followState() {
        CompletableFuture<Void> opened = opener.openAll();
        parts.assignments().reconcileAll();
        parts.memory().updateAll();
        streams.replaced();
        return opened;
    }

    @Override
    public OwnStreams streams() {
        return streams;
    }

    @Override
    public void stop() {
        stopped = true;
        api.system().stop();
        stores.requests().stop();
        stores.own().progress().close();
        machine.close();
        if (machine.started()) {
            machine.log().close();
        }
    }

    private void tick() {
        if (stopped) {
            return;
        }
        try {
            step(ticks % STATUS_TICKS == 0);
        } catch (RuntimeException e) {
            LOG.error("periodic cluster maintenance failed, will retry", e);
        }
        ticks++;
        loop.schedule(TICK_NANOS, this::tick);
    }

    private void step(boolean statusDue) {
        api.takeover().step();
        if (statusDue) {
            parts.statuses().publish();
        }
        if (ticks % ACCOUNT_TICKS == 0) {
            parts.accounts().retry(machine.state());
        }
        stores.checks().step();
        if (!machine.started()) {
            form();
            return;
        }
        joiner.step();
        controller.step();
        transfers.leaveIfSick();
        replicas.step();
        if (statusDue) {
            parts.usage().prune(machine.state());
            replicas.leaveUnwanted();
            opener.step();
            parts.watch().step();
            parts.stranded().step();
            stores.selfRecovery().step();
            var _ = stores.checks().announce();
            api.adoption().step();
        }
    }

    /** Passes on what the metadata's log brings. */
    private final class Changes implements MetaMachine.Observer {
        @Override
        public void node(NodeEntry before, NodeEntry node) {
            if (node.name().equals(self)) {
                if (node.state() == NodeEntry.State.REMOVED
                        && node.incarnation().equals(incarnation)) {
                    parts.membership().removed();
                }
                var _ = opener.openAll();
            }
        }

        @Override
        public void group(GroupEntry before, GroupEntry group) {
            opener.changed(group);
            parts.balancer().groupChanged(before, group);
        }

        @Override
        public void stream(StreamAssignment stream) {
            parts.accounts().require(stream.account());
            parts.memory().update(stream.account());
            parts.assignments().assigned(stream);
            parts.balancer().streamChanged(stream);
            streams.changed(stream.account(), stream.stream());
            if (stream.request() != null && machine.state().supports(ClusterFeature.SAFE_DEFAULTS)) {
                audit(stream.account(), account -> AuditEvents.ofAssignment(account, stream));
            }
        }

        /** @param eventOf gives null for a change without an event */
        private void audit(String name, Function<HostedAccount, AuditEvent> eventOf) {
            boolean leading = machine.leading();
            hosts.control().execute(() -> {
                HostedAccount account = hosts.control().account(name);
                AuditEvent event = eventOf.apply(account);
                if (event != null) {
                    account.context().shared().audit().applied(account.context(), event, leading);
                }
            });
        }

        @Override
        public void moveEnds(StreamAssignment stream) {
            leaders.moveEnds(stream);
        }

        @Override
        public void removed(String account, String stream, long generation) {
            parts.memory().update(account);
            parts.assignments().removed(generation);
            streams.changed(account, stream);
            api.takeover().streamsChanged(account);
        }

        @Override
        public void audited(AuditEvent event) {
            audit(event.account(), _ -> event);
        }

        @Override
        public void entryApplied() {
            parts.assignments().publish();
        }

        @Override
        public void role(Role role, String leader) {
            LOG.debug("metadata: {}, led by {}", role, leader.isEmpty() ? "nobody" : leader);
            parts.balancer().leaderChanged();
            stores.checks().step();
            if (role == Role.LEADER) {
                api.takeover().leadsMetadata();
                api.system().leads(machine.log().replicas());
            }
        }

        @Override
        public void replaced() {
            var _ = followState();
        }
    }

    /** Whether this node leads the metadata without another voter. Control loop. */
    public boolean isOnlyVoter() {
        return machine.leading()
                && machine.log().replicas().stream().filter(Replica::voter).count() == 1;
    }

    /** What monitoring shows of the cluster. */
    public ClusterReports reports() {
        return parts.reports();
    }

    /** Why streams wait for a node, as last logged, while this node leads the metadata. */
    public List<String> waiting() {
        return parts.balancer().waiting();
    }

    // --- any thread -----------------------------------------------------------------------------------------------

    public NodeHealth health() {
        return health;
    }

    /** Answers requests of the system account from now on. */
    public void serveSystem(InternalClient client) {
        loop.execute(() -> {
            api.system().serve(client);
            stores.requests().serve(client);
        });
    }

    /** Completes once the cluster has confirmed this node's store. */
    public CompletionStage<Void> storeConfirmed() {
        return parts.membership().storeConfirmed();
    }

    /** A peer turns this node away, because another process has its name. */
    public void nameTaken(String peer) {
        loop.execute(() -> stores.checks().nameTaken(peer));
    }

    /** Asks for a report. */
    public <T> CompletableFuture<T> ask(Function<ClusterReports, T> question) {
        return CompletableFuture.supplyAsync(() -> question.apply(parts.reports()), loop);
    }

    /** Measures what this node carries now. */
    public CompletableFuture<ClusterReports.Hosted> hosted() {
        CompletableFuture<ClusterReports.Hosted> hosted = new CompletableFuture<>();
        loop.execute(() -> parts.meter()
                .measure(contents -> hosted.complete(parts.reports().hosted())));
        return hosted;
    }

    @Override
    public void checkpoint() {
        loop.execute(machine::hurry);
    }

    @Override
    public CompletableFuture<Void> handOver() {
        return new StepDown(hosts, parts.groups(), machine)
                .run()
                .thenComposeAsync(transferred -> stores.checks().announce(), loop);
    }
}
