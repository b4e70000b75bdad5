package io.penstock.jetstream;

import io.penstock.broker.Broker;
import io.penstock.broker.internal.AccountListener;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.mqtt.port.MqttSessions;
import io.penstock.consensus.RaftEngine;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.ThreadedGroupLoop;
import io.penstock.jetstream.account.Account;
import io.penstock.jetstream.account.MemoryLedger;
import io.penstock.jetstream.account.PlanRoom;
import io.penstock.jetstream.api.JsApi;
import io.penstock.jetstream.api.catalog.StandaloneCatalog;
import io.penstock.jetstream.api.catalog.StandaloneStreams;
import io.penstock.jetstream.archive.ArchiverFigures;
import io.penstock.jetstream.aside.KeptItem;
import io.penstock.jetstream.aside.KeptRegistry;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.backup.Restores;
import io.penstock.jetstream.backup.Sessions;
import io.penstock.jetstream.backup.Staging;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.ClusterMember;
import io.penstock.jetstream.host.DroppedPublishes;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.OwnStreams;
import io.penstock.jetstream.host.Redirects;
import io.penstock.jetstream.loop.clock.ClockWatch;
import io.penstock.jetstream.loop.clock.NodeClock;
import io.penstock.jetstream.node.DiskRoom;
import io.penstock.jetstream.node.NodeLoops;
import io.penstock.jetstream.node.NodeStorage;
import io.penstock.jetstream.node.PlacementGroups;
import io.penstock.jetstream.node.Scrubber;
import io.penstock.jetstream.node.aside.FolderRestores;
import io.penstock.jetstream.node.aside.KeptFolders;
import io.penstock.jetstream.node.aside.UnopenedStreams;
import io.penstock.jetstream.node.mqtt.NodeSessions;
import io.penstock.jetstream.region.RegionNode;
import io.penstock.jetstream.region.RegionSettings;
import io.penstock.jetstream.repair.RepairCounts;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StorageException;
import io.penstock.storage.cache.IndexMemory;
import io.penstock.storage.store.CopyThrottle;
import io.penstock.storage.store.StoreDirectory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** JetStream on a node: streams and consumers of all accounts. Safe for use from any thread. */
public final class JetStream implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JetStream.class);
    private static final long ANSWER_SECONDS = 10;

    /** How long what consumers did may take into the logs at the end. */
    private static final long SETTLE_SECONDS = 2;

    private final JetStreamOptions options;
    private final NodeLoops loops;
    private final GroupHosts hosts;
    private final NodeStorage storage;
    private final Sessions sessions = new Sessions();

    /** Null in a cluster. */
    private final StandaloneCatalog catalog;

    /** These two are null on a node alone. */
    private final RaftEngine raft;

    private final ClusterMember member;

    /** The placement groups of each group loop; empty on a node alone. */
    private final Map<GroupHost, PlacementGroups> groups = new LinkedHashMap<>();

    private Scrubber scrubber;

    private final CopyThrottle copies;

    /** Null without gateways. */
    private RegionNode regions;

    /** Hears the system account; null in a cluster. */
    private volatile InternalSubscription purges;

    private JetStream(JetStreamOptions options, ClusterJoin join, NodeLoops loops) {
        this.options = options;
        this.loops = loops;
        this.hosts = new GroupHosts(
                loops.all(),
                loops.clock(),
                options,
                new Random(),
                join != null,
                loops.pool(),
                loops.remote(),
                loops.schemas(),
                () -> new JsApi(options, sessions));
        this.storage = new NodeStorage(options, hosts);
        this.copies = join == null ? CopyThrottle.unlimited() : new CopyThrottle(join::copyRate);
        if (join == null) {
            raft = null;
            member = null;
            catalog = new StandaloneCatalog(hosts);
            hosts.catalog(catalog);
            ClockWatch.startAlone(loops.clock(), hosts.control().loop());
            return;
        }
        catalog = null;
        // Votes are cast for the others' sake, wherever the directory is.
        raft = join.raft(
                storage.journal, options.disk(), options.storeDirectory().resolve("raft"));
        hosts.all().forEach(host -> groups.put(host, storage.placementGroups(host, raft, copies)));
        member = join.member(hosts, groups::get, raft, storage.identity, storage.room);
        storage.alsoHurry(() -> {
            var _ = checkpointGroups();
            member.checkpoint();
        });
        storage.whenGone(() -> {
            var _ = member.handOver();
        });
    }

    /**
     * Opens the store directory, recovers every stream and begins to serve accounts. Returns when all streams are there.
     *
     * @param accounts takes the listener that hears of accounts, usually {@code broker.accounts()::addListener}
     * @throws StorageException when the store cannot be opened: which file, and why
     */
    public static JetStream start(JetStreamOptions options, Consumer<AccountListener> accounts) {
        return start(options, null, accounts);
    }

    /**
     * As {@link #start(JetStreamOptions, Consumer)}, as a member of a cluster: streams of placement groups come into
     * service when their groups have leaders, after this returns.
     *
     * @param join what makes this node a member
     */
    public static JetStream start(JetStreamOptions options, ClusterJoin join, Consumer<AccountListener> accounts) {
        return start(options, join, null, accounts);
    }

    /**
     * As {@link #start(JetStreamOptions, ClusterJoin, Consumer)}, in the region that the options name.
     *
     * @param regions null without gateways
     */
    public static JetStream start(
            JetStreamOptions options, ClusterJoin join, RegionSettings regions, Consumer<AccountListener> accounts) {
        NodeLoops loops = new NodeLoops(options.loops(), options.latencies().loopTurn());
        JetStream jetStream;
        try {
            jetStream = new JetStream(options, join, loops);
        } catch (RuntimeException e) {
            loops.close();
            throw e;
        }
        jetStream.begin();
        jetStream.findKeptItems();
        if (regions != null) {
            jetStream.joinRegions(regions);
        }
        jetStream.scrubber = Scrubber.start(jetStream::directories);
        accounts.accept(jetStream.new Listener());
        return jetStream;
    }

    private void begin() {
        storage.recordFolders();
        Staging.clear(storage.disk, hosts.control().context());
        try {
            storage.recover()
                    .thenComposeAsync(
                            recovered -> joinCluster(), hosts.control().loop())
                    .get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException("interrupted while recovering streams");
        } catch (ExecutionException e) {
            closeStorage();
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    private void findKeptItems() {
        FolderRestores restores =
                new FolderRestores(hosts, storage.disk, storage.storeOptions, new Restores(sessions), catalog);
        new KeptFolders(hosts, storage.disk, storage.storeOptions, restores).start();
        if (member == null) {
            hosts.kept().add(new UnopenedStreams(hosts));
        }
    }

    private CompletableFuture<Void> joinCluster() {
        return member == null
                ? CompletableFuture.completedFuture(null)
                : member.start().thenRun(hosts::serve);
    }

    private void joinRegions(RegionSettings settings) {
        OwnStreams streams = member == null ? new StandaloneStreams(hosts) : member.streams();
        regions = new RegionNode(hosts, streams, settings, storage.disk, options.storeDirectory());
        CompletableFuture.runAsync(regions::start, hosts.control().loop()).join();
    }

    /** Streams led here that conflict with one of another region; -1 without gateways. Never waits. */
    public long regionConflicts() {
        return regions == null
                ? -1
                : hosts.accounts().all().stream()
                        .mapToLong(account -> account.remote().conflicts())
                        .sum();
    }

    private List<StoreDirectory> directories() {
        List<StoreDirectory> all = new ArrayList<>(storage.directories());
        groups.forEach((host, ofLoop) -> all.addAll(await(host.ask(own -> ofLoop.directories()), List.of())));
        return all;
    }

    /** How the files of this node fare. Never waits. */
    public StorageFigures storage() {
        RepairCounts repairs = hosts.repairCounts();
        DiskRoom room = storage.room;
        return new StorageFigures(
                room.free(),
                room.reserve(),
                room.journalBytes(),
                room.journalLimit(),
                room.behind(),
                storage.events.damagedCount(),
                storage.events.writeFailureCount(),
                storage.setAside,
                hosts.kept().counts(),
                repairs.diverged(),
                repairs.repaired(),
                repairs.undecided(),
                repairs.unmendable(),
                repairs.lost(),
                scrubber.figures(),
                CatchUpFigures.of(hosts, storage.journal, copies));
    }

    /** Bytes written to the journal or fetched from other replicas so far. Never waits. */
    public long writtenBytes() {
        return storage.journal.writtenBytes() + copies.fetchedBytes();
    }

    /** What JetStream holds of the heap. Never waits. */
    public MemoryLedger memory() {
        return hosts.accounts().memory();
    }

    /** How the node's storage is divided between free and paying accounts. Never waits. */
    public PlanRoom plans() {
        return hosts.accounts().plans();
    }

    /** Bytes of heap that cached index pages and the tables of recent subjects take. Never waits. */
    public long indexBytes() {
        IndexMemory index = storage.storeOptions.indexMemory();
        return index.pages().bytes() + index.tables().bytes();
    }

    private static <T> T await(CompletableFuture<T> answer, T otherwise) {
        try {
            return answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return otherwise;
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("JetStream gave no answer: {}", e.toString());
            return otherwise;
        }
    }

    /** Answers the system account's requests on a server outside a cluster. */
    public void serveSystem(InternalClient system) {
        purges = catalog.serveSystem(system);
    }

    /** The sessions for a broker's MQTT connections. Call it once. */
    public MqttSessions mqtt(Broker broker) {
        return new NodeSessions(hosts, () -> broker.options().mqtt(), name -> {
            var account = broker.accounts().find(name);
            return account == null ? 0 : account.limits().maxConnections();
        });
    }

    /** The control loop and the group loops, for watching them. */
    public List<ThreadedGroupLoop> loops() {
        return loops.all();
    }

    public NodeClock clock() {
        return loops.clock();
    }

    public JetStreamOptions options() {
        return options;
    }

    public ArchiverFigures archiver() {
        return hosts.archiveJobs().figures();
    }

    /** What is stored and used, with each account's streams and consumers; takes a moment. */
    public JetStreamStats stats() {
        return await(StatsReport.of(hosts, StatsReport.Detail.CONSUMERS), JetStreamStats.NONE);
    }

    /** As {@link #stats()} for metrics: with the activity of streams in place of their consumers' information. */
    public JetStreamStats streamStats() {
        return await(StatsReport.of(hosts, StatsReport.Detail.STREAMS), JetStreamStats.NONE);
    }

    /** As {@link #stats()} without streams and consumers. */
    public JetStreamStats sums() {
        return await(StatsReport.of(hosts, StatsReport.Detail.SUMS), JetStreamStats.NONE);
    }

    /** The sizes of the streams that this node leads, for metering. Never waits. */
    public CompletableFuture<List<LedStream>> ledStreams() {
        CompletableFuture<List<LedStream>> all = CompletableFuture.completedFuture(List.of());
        for (GroupHost host : hosts.all()) {
            all = all.thenCombine(
                    LedStreams.measure(host),
                    (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
        }
        return all;
    }

    /** The first urgent kept item, and which stream led here does not work and why; null when there is neither. */
    public String failedStream() {
        String kept = hosts.kept().problem();
        String failed = await(hosts.ask(Reports::failedStream), List.of("JetStream gives no answer")).stream()
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        return kept == null ? failed : failed == null ? kept : kept + "; " + failed;
    }

    /** Whether the account has JetStream, and the stream and its consumer lie here; an empty name asks for none. */
    public boolean has(String account, String stream, String consumer) {
        if (stream.isEmpty()) {
            return await(hosts.control().ask(control -> control.enabled(account) != null), false);
        }
        return await(hosts.ask(host -> Reports.has(host, account, stream, consumer)), List.of())
                .contains(true);
    }

    /** An account's streams that this node keeps a replica of and does not lead; takes a moment. */
    public List<JetStreamStats.StreamStats> replicas(String account) {
        return await(hosts.ask(host -> Reports.replicas(host, account)), List.of()).stream()
                .flatMap(List::stream)
                .toList();
    }

    /** Accounts with streams here, kept ones to restore or audit events to send, whether or not they may use JetStream now. Never waits. */
    public List<String> storedAccounts() {
        Stream<String> kept =
                hosts.kept().list().stream().filter(KeptRegistry::restorable).map(KeptItem::account);
        Stream<String> stored = hosts.accounts().all().stream()
                .filter(account ->
                        account.directory().size() > 0 || account.audit().isWaiting())
                .map(Account::name);
        return Stream.concat(stored, kept).distinct().toList();
    }

    /** What stops JetStream from taking messages, or null when all is well. Never waits. */
    public String problem() {
        String unsynced = storage.disk.failure();
        if (unsynced != null) {
            return "JetStream takes no messages: " + unsynced;
        }
        String gone = storage.disk.problem();
        if (gone != null) {
            return "JetStream takes no messages: " + gone;
        }
        if (storage.room.full()) {
            return "JetStream takes no messages: the disk of " + options.storeDirectory() + " is nearly full, "
                    + storage.room.free() + " bytes are free and " + storage.room.reserve() + " are kept";
        }
        ReplicatedLog.Role role = storage.role();
        return switch (role) {
            case LEADER -> null;
            case CANDIDATE ->
                "JetStream takes no messages: the disk of " + options.storeDirectory() + " refuses writes";
            case FOLLOWER, LEARNER -> null;
            case STOPPED -> "JetStream has stopped, see the server's log";
        };
    }

    /** Tells waiting clients, has in the logs what consumers did, writes checkpoints and releases the store. */
    @Override
    public void close() {
        scrubber.close();
        if (purges != null) {
            purges.close();
        }
        if (regions != null) {
            await(CompletableFuture.runAsync(regions::stop, hosts.control().loop()), null);
        }
        if (member != null) {
            await(CompletableFuture.runAsync(member::stop, hosts.control().loop()), null);
        }
        CompletableFuture<Void> settled = hosts.stop();
        // A loop has stopped serving once it answers.
        await(hosts.ask(host -> true), null);
        settle(settled);
        closeStorage();
    }

    /** Waits until the logs have what was put into them last; without a majority it does not come about. */
    private static void settle(CompletableFuture<Void> settled) {
        try {
            settled.get(SETTLE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "the latest consumer state was not committed within {} s: messages may be redelivered",
                    SETTLE_SECONDS);
        }
    }

    /** A round of checkpoints of the streams that only this node has; completes with whether all are durable. */
    CompletableFuture<Boolean> checkpoint() {
        return storage.round();
    }

    private CompletableFuture<Boolean> checkpointGroups() {
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
        for (PlacementGroups ofLoop : groups.values()) {
            all = all.thenCombine(ofLoop.checkpoint(), Boolean::logicalAnd);
        }
        return all;
    }

    private void closeStorage() {
        storage.checkpoint(checkpointGroups());
        if (raft != null) {
            groups.values().forEach(PlacementGroups::close);
            raft.close();
        }
        storage.close(loops);
    }

    private final class Listener implements AccountListener {
        private final DroppedPublishes dropped = new DroppedPublishes(hosts);

        @Override
        public void accountEnabled(String account, InternalClient client, JetStreamLimits limits) {
            hosts.enable(account, client, limits);
        }

        @Override
        public void accountDisabled(String account) {
            hosts.disable(account);
        }

        @Override
        public void accountDeleted(String account) {
            hosts.archiveJobs().purged(account, hosts.control().loop().now());
            hosts.control().execute(() -> {
                // Closing an account deletes its streams first. With streams left, the claims may be pushed again.
                Assignments cluster = hosts.control().assignments();
                if (cluster == null
                        ? !hasStreams(account)
                        : !cluster.ofAccount(account).iterator().hasNext()) {
                    hosts.kept().purge(account);
                    hosts.accounts().closed(account);
                }
            });
        }

        private boolean hasStreams(String name) {
            return hosts.accounts().all().stream()
                    .anyMatch(account ->
                            account.name().equals(name) && account.directory().size() > 0);
        }

        @Override
        public void publishRestricted(String account, String subject, String reply) {
            dropped.restricted(account, subject, reply);
        }

        @Override
        public void publishTooLarge(String account, String subject, String reply, int limit) {
            dropped.tooLarge(account, subject, reply, limit);
        }

        @Override
        public void requestUndelivered(String account, String subject, String reply) {
            dropped.undelivered(account, subject, reply);
        }

        @Override
        public byte[] refusal(String subject) {
            return JsApi.notEnabled(subject);
        }

        @Override
        public StreamSubjects streamFor(String account, String subject) {
            StreamConfig stream = hosts.streamFor(account, Subjects.toUtf8(subject));
            if (stream == null) {
                return null;
            }
            // Sources bring messages of any subject.
            List<String> subjects = stream.sources().isEmpty() ? stream.subjects() : List.of(">");
            return new StreamSubjects(
                    Subjects.fromUtf8(stream.name()),
                    subjects.stream().map(Subjects::fromUtf8).toList(),
                    !stream.noAck() && !hosts.accounts().formerNames(account).lacksSuccessor(stream));
        }

        @Override
        public boolean hasPromotedStream(String account) {
            return !hosts.accounts().formerNames(account).isEmpty();
        }

        @Override
        public List<String> equivalentSubjects(String account, String subject) {
            return Redirects.equivalents(hosts.accounts().formerNames(account), subject);
        }
    }
}
