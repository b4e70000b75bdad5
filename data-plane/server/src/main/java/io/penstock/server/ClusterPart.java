package io.penstock.server;

import io.penstock.broker.Broker;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.route.ClusterOptions;
import io.penstock.broker.route.ClusterView;
import io.penstock.broker.route.NodeDescription;
import io.penstock.consensus.RaftEngine;
import io.penstock.consensus.ThreadedGroupLoop;
import io.penstock.consensus.link.LinkOptions;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.consensus.link.TcpPeerLinks;
import io.penstock.consensus.raft.RaftNode;
import io.penstock.consensus.raft.RaftOptions;
import io.penstock.jetstream.ClusterJoin;
import io.penstock.jetstream.cluster.ClusterReports;
import io.penstock.jetstream.cluster.health.HealthWatch;
import io.penstock.jetstream.cluster.health.NodeHealth;
import io.penstock.jetstream.cluster.hosting.GroupHosting;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.membership.StoreIdentity;
import io.penstock.jetstream.group.DiskSpace;
import io.penstock.jetstream.host.ClusterMember;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.loop.clock.ClockWatch;
import io.penstock.jetstream.node.ClusterNode;
import io.penstock.protocol.time.ClusterTimeouts;
import io.penstock.server.config.JetStreamSettings;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.log.ServerLog;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.disk.WatchedDisk;
import io.penstock.storage.journal.Journal;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** What makes this node's JetStream a member of a cluster: links to the other nodes, replicated logs, metadata. */
final class ClusterPart implements ClusterJoin {
    private static final int HALT_CODE = 70;
    private static final long ANSWER_SECONDS = 5;
    private static final long HAND_OVER_SECONDS = 5;

    private final Broker broker;
    private final ServerOptions options;
    private final String name;
    private final Disk disk;
    private final Path directory;
    private final Consumer<String> accounts;
    private final PeerLinks links;
    private final PeerTrust trust;
    private final NodeEnvironment environment;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("metadata-writer").daemon().factory());
    private volatile ClusterNode node;
    private volatile ClockWatch clockWatch;
    private volatile HealthWatch healthWatch;
    private volatile int maxHaAssets;

    private volatile JetStreamSettings.CatchUp catchUp;

    /** Guarded by this. */
    private boolean closed;

    private ClusterPart(
            Broker broker,
            ServerOptions options,
            String name,
            Disk disk,
            Path directory,
            Consumer<String> accounts,
            PeerLinks links,
            PeerTrust trust,
            NodeEnvironment environment) {
        this.broker = broker;
        this.options = options;
        this.name = name;
        this.disk = disk;
        this.directory = directory;
        this.accounts = accounts;
        this.links = links;
        this.trust = trust;
        this.catchUp = options.jetStream().catchUp();
        this.environment = environment;
        this.maxHaAssets = options.jetStream().limits().maxHaAssets();
    }

    /**
     * Opens the link, or answers null on a node alone.
     *
     * @param disk JetStream's, as its directory
     * @param accounts hears of accounts in use on other nodes
     */
    static ClusterPart open(
            Broker broker,
            ServerOptions options,
            String name,
            Disk disk,
            Path directory,
            Consumer<String> accounts,
            NodeEnvironment environment)
            throws Node.FatalException {
        ClusterOptions cluster = options.broker().cluster();
        if (cluster == null || options.jetStream() == null) {
            return null;
        }
        if (Boolean.getBoolean("penstock.assumedAlone")) {
            ServerLog.get()
                    .warn("The launcher saw no cluster block and chose the garbage collector of a node alone,"
                            + " whose pauses cause elections; set PENSTOCK_JAVA_OPTS=-XX:+UseG1GC");
        }
        Address listen = listen(cluster);
        PeerTrust trust = new PeerTrust(() -> broker.options().cluster());
        LinkOptions link =
                LinkOptions.local(name, options.clusterName(), trust).withAddress(listen.host(), listen.port());
        PeerLinks links;
        try {
            links = TcpPeerLinks.open(link, broker.pauseClock());
        } catch (RuntimeException e) {
            throw new Node.FatalException(
                    "Can't open the peer link on " + listen.host() + ":" + listen.port() + ": " + e.getMessage());
        }
        broker.announcePeerLink(reachable(listen.host(), cluster), links.port());
        broker.awaitRoutesAtStart();
        ServerLog.get().info("Listening for peer connections on " + listen.host() + ":" + links.port());
        return new ClusterPart(broker, options, name, disk, directory, accounts, links, trust, environment);
    }

    private record Address(String host, int port) {}

    private static Address listen(ClusterOptions cluster) {
        String configured = cluster.peerListen();
        if (configured == null) {
            return new Address(cluster.host(), 0);
        }
        int colon = configured.lastIndexOf(':');
        return new Address(
                configured.substring(0, colon), Math.max(0, Integer.parseInt(configured.substring(colon + 1))));
    }

    /** The host other nodes dial: the one listened on, or where there is more than one, what is advertised. */
    private static String reachable(String host, ClusterOptions cluster) {
        boolean any = host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
        if (!any) {
            return host;
        }
        if (cluster.advertise() != null) {
            int colon = cluster.advertise().lastIndexOf(':');
            return colon < 0 ? cluster.advertise() : cluster.advertise().substring(0, colon);
        }
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(a -> !a.isLoopbackAddress() && !a.isLinkLocalAddress() && a.getAddress().length == 4)
                    .map(InetAddress::getHostAddress)
                    .findFirst()
                    .orElse("127.0.0.1");
        } catch (SocketException e) {
            return "127.0.0.1";
        }
    }

    @Override
    public RaftEngine raft(Journal journal, Disk disk, Path raftDirectory) {
        return RaftNode.open(new RaftOptions(name, raftDirectory, disk, journal, links, this::halt)
                .begunAt(environment.begunNanos())
                .withRetention(() -> catchUp.logRetention()));
    }

    @Override
    public long copyRate() {
        return catchUp.copyRate();
    }

    /** The store must not be used. Nothing more is written to it. */
    private void refuse(String reason) {
        environment.halt().accept("Can't start JetStream: " + reason, 1);
    }

    /** Going on would break what was promised. */
    private void halt(String reason) {
        environment.halt().accept("replication cannot go on safely: " + reason, HALT_CODE);
    }

    @Override
    public ClusterMember member(
            GroupHosts hosts,
            Function<GroupHost, GroupHosting> groups,
            RaftEngine raft,
            StoreIdentity identity,
            DiskSpace room) {
        String unique = options.jetStream().uniqueTag();
        ClusterSettings settings = new ClusterSettings(
                name,
                options.clusterName(),
                options.tags(),
                unique == null ? "" : unique,
                () -> maxHaAssets,
                environment.expectedNodes(),
                accounts,
                ClusterSettings.BALANCE_NANOS,
                ClusterSettings.MAX_GROUPS_LED,
                options.jetStream().replaceAfter().toNanos());
        LoopContext control = hosts.control().context();
        clockWatch = new ClockWatch(control.clock(), control.loop(), links, () -> node.isOnlyVoter());
        node = new ClusterNode(
                hosts,
                groups,
                raft,
                links,
                broker.traffic(),
                settings,
                disk,
                room,
                directory.resolve("cluster"),
                identity,
                this::refuse,
                writer);
        return node;
    }

    /** JetStream has started: meets the other nodes and answers the system account. */
    void begin() {
        DuplicateName duplicate = new DuplicateName(name);
        clockWatch.start();
        broker.cluster().addListener(new ClusterView.Listener() {
            @Override
            public void nodeUp(NodeDescription peer) {
                link(peer);
            }

            @Override
            public void nodeDown(String peer, boolean refused) {
                // The link finds out by itself.
            }

            @Override
            public void nameRefused(String peer) {
                duplicate.refusedBy(peer, System.nanoTime()).ifPresent(node::nameTaken);
            }
        });
        links.addListener(new PeerLinks.Listener() {
            @Override
            public void up(String peer) {
                // Routes are there before links.
            }

            @Override
            public void silent(String peer) {
                broker.cluster().doubt(peer, ClusterTimeouts.ROUTE_PROBE_MILLIS);
            }

            @Override
            public void down(String peer) {
                broker.cluster().doubt(peer, ClusterTimeouts.ROUTE_PROBE_MILLIS);
            }

            @Override
            public void refused(String peer) {
                // Routes to a process that is gone are gone too.
            }
        });
        node.serveSystem(broker.accounts().system().internalClient(ConnectionKind.JETSTREAM));
    }

    void watchHealth(WatchedDisk watched, List<ThreadedGroupLoop> loops) {
        healthWatch = new HealthWatch(node.health(), links.clock(), watched, directory, loops);
        healthWatch.start();
    }

    void serving() {
        healthWatch.serving();
    }

    void stopWatching() {
        healthWatch.close();
    }

    NodeHealth health() {
        return node.health();
    }

    /** Runs an action, which may wait for the disk, once the cluster has confirmed this node's store. */
    void whenConfirmed(Runnable action) {
        var _ = node.storeConfirmed().thenRunAsync(action, writer);
    }

    /** Routes go on reporting nodes after a reload has turned JetStream off. */
    private synchronized void link(NodeDescription peer) {
        if (!closed && peer.peerPort() > 0) {
            links.peer(peer.name(), peer.peerHost(), peer.peerPort());
        }
    }

    void reload(JetStreamSettings next) {
        catchUp = next.catchUp();
        maxHaAssets = next.limits().maxHaAssets();
        trust.readFiles();
        trust.closeUnpinned();
    }

    /** Asks for a report; {@code otherwise} when there is no answer. */
    <T> T ask(Function<ClusterReports, T> question, T otherwise) {
        return health().isLoopStuck() ? otherwise : await(node.ask(question), otherwise);
    }

    /** The cluster version, which any thread may read. */
    int version() {
        return node.reports().clusterVersion();
    }

    /** What this node carries now. */
    ClusterReports.Hosted hosted() {
        return health().isLoopStuck() ? ClusterReports.Hosted.NONE : await(node.hosted(), ClusterReports.Hosted.NONE);
    }

    private static <T> T await(Future<T> answer, T otherwise) {
        try {
            return answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return otherwise;
        } catch (ExecutionException | TimeoutException e) {
            return otherwise;
        }
    }

    /** Lets the other nodes lead what this one leads; waits a moment for it. */
    void handOver() {
        try {
            node.handOver().get(HAND_OVER_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            ServerLog.get().warn("Not everything this node leads found another leader in time: " + e);
        }
    }

    String systemAccount() {
        return broker.accounts().system().name();
    }

    /** Closes the links, after JetStream. */
    void close() {
        synchronized (this) {
            closed = true;
        }
        broker.announcePeerLink("", 0);
        links.close();
        writer.shutdown();
    }
}
