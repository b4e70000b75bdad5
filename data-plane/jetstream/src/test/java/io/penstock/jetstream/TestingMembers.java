package io.penstock.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.consensus.Checkpointed;
import io.penstock.consensus.RaftEngine;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.TestingCluster;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.assignment.GroupAssignment;
import io.penstock.jetstream.cluster.hosting.GroupHosting;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.membership.StoreIdentity;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.DiskSpace;
import io.penstock.jetstream.group.GroupName;
import io.penstock.jetstream.host.EachLoop;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.loop.clock.ClockWatch;
import io.penstock.jetstream.node.ClusterNode;
import io.penstock.jetstream.repair.GroupSnapshots;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.storage.StorageException;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.archive.TestingObjects;
import io.penstock.storage.cache.IndexMemory;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.store.CopyThrottle;
import io.penstock.storage.store.StoreDirectory;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Nodes that form a cluster by themselves, with one account, the system account and clients; in virtual time. */
public final class TestingMembers {
    public static final long SECOND = 1_000_000_000L;
    public static final StoreOptions SMALL = new StoreOptions(
            4096, 300, 600, new IndexMemory(3000, 4096, 128 << 10, Runnable::run, Runnable::run), 4, 6);

    /** What each node may carry: bytes in files and in memory, -1 for any; replicated assets, 0 for any. */
    public record NodeLimits(long storage, long memory, int haAssets) {
        public static final NodeLimits AMPLE = new NodeLimits(1 << 30, -1, 0);
    }

    /** The loops of a node, looked at as one. */
    public record Loops(GroupHosts hosts) {
        public List<HostedGroup> groups() {
            return hosts.all().stream().flatMap(host -> host.groups().stream()).toList();
        }

        /** The streams of account A that are led here. */
        public List<StreamLeader> streams() {
            return hosts.withAccount("A").stream()
                    .flatMap(host -> host.account("A").streams().all().stream())
                    .toList();
        }

        /** The stream of account A, or null when it is not led here. */
        public StreamLeader stream(String name) {
            return streams().stream()
                    .filter(stream -> stream.name().equals(name))
                    .findFirst()
                    .orElse(null);
        }
    }

    /** The region of the nodes that start from now on; empty for none. */
    public String region = "";

    /** The real folder in which those nodes gather the archive of a restore. */
    public Path staging = Path.of("unused");

    /** The account's limits on nodes that start from now on. */
    public JetStreamLimits limitsAtStart = TestingSimNode.UNLIMITED;

    /** One node's present life, with a control loop and three group loops. */
    public final class Member {
        public final String name;
        public final Loops host;
        public final ClusterNode cluster;
        public final TestingTraffic traffic = new TestingTraffic();
        public final TestingLoops loops;
        private final RaftEngine raft;
        private final Map<String, Runnable> checkpoints = new TreeMap<>();

        Member(String name) {
            this.name = name;
            JetStreamOptions.Builder builder = JetStreamOptions.builder(staging, name)
                    .clusterName("C")
                    .region(region)
                    .systemAccount("SYS")
                    .archive(misdirected.getOrDefault(name, objects).archive(16 << 20, disks.get(name)))
                    .maxStorage(limits.storage())
                    .maxMemory(limits.memory());
            if (memoryBudgets.containsKey(name)) {
                builder.memoryBudget(memoryBudgets.get(name));
            }
            raft = nodes.engine(name);
            loops = new TestingLoops(nodes.loop(name), nodes.random().nextLong());
            GroupHosts hosts = loops.hosts(builder.build(), nodes.random().nextLong(), true);
            host = new Loops(hosts);
            cluster = new ClusterNode(
                    hosts,
                    groupHost -> new Hosted(this, groupHost),
                    raft,
                    nodes.links(name),
                    traffic,
                    new ClusterSettings(
                            name,
                            "C",
                            tags.get(name),
                            uniqueTag,
                            limits::haAssets,
                            () -> founders,
                            account -> {},
                            20 * SECOND,
                            groupsLed,
                            replaceNanos),
                    disks.get(name),
                    DiskSpace.ENOUGH,
                    Path.of("/meta"),
                    StoreIdentity.open(
                            disks.get(name),
                            Path.of("/"),
                            name,
                            "C",
                            "",
                            Set.of(),
                            hosts.control().random()),
                    refusal -> refusals.put(name, refusal),
                    nodes.loop(name));
            if (clocksWatched) {
                watchClock();
            }
            hosts.control().loop().execute(() -> {
                var _ = cluster.start().thenRun(() -> {
                    hosts.serve();
                    hosts.enable("A", router.client(name), limitsAtStart);
                });
            });
            cluster.serveSystem(system.client(name));
            if (solo) {
                openSolo();
            }
        }

        private void watchClock() {
            new ClockWatch(loops.clock, loops.watchClock(), nodes.links(name), cluster::isOnlyVoter).start();
        }

        /** One solo log on each group loop; all are opened before one is started. */
        private void openSolo() {
            GroupHosts hosts = host.hosts();
            List<HostedGroup> opened = new ArrayList<>();
            BiConsumer<GroupHost, Runnable> open = (groupHost, done) -> {
                String group = GroupName.solo(groupHost.context().index() - 1);
                opened.add(new Hosted(this, groupHost).create(group, group + "-" + name, List.of(name)));
                done.run();
            };
            EachLoop.run(
                    hosts.all(),
                    open,
                    Runnable::run,
                    () -> opened.forEach(group -> hosts.of(group).execute(group::start)));
        }
    }

    /** The groups of one loop, on their node's disk. */
    private final class Hosted implements GroupHosting {
        private final Member member;
        private final GroupHost host;

        Hosted(Member member, GroupHost host) {
            this.member = member;
            this.host = host;
        }

        @Override
        public void open(GroupAssignment assignment) {
            String group = assignment.group();
            if (host.group(group) != null) {
                return;
            }
            if (unopenable.contains(group)) {
                throw new StorageException("cannot open " + group);
            }
            boolean lost = member.raft.stored().contains(group)
                    && !disks.get(member.name).isDirectory(Path.of("/groups/" + group));
            if (lost) {
                member.raft.remove(group);
            }
            create(group, group, lost ? List.of() : assignment.initialVoters()).start();
        }

        private HostedGroup create(String name, String logName, List<String> voters) {
            StoreDirectory stores = StoreDirectory.open(
                    disks.get(member.name),
                    Path.of("/groups/" + name),
                    SMALL.withArchive(host.options().archive()),
                    metrics);
            GroupSnapshots snapshots = new GroupSnapshots(stores.transfer(), CopyThrottle.unlimited());
            RaftGroup log = member.raft.open(logName, host.loop(), voters, snapshots);
            Set<Checkpointed> parts = new LinkedHashSet<>();
            HostedGroup group = host.open(name, log, stores, new CheckpointParts() {
                @Override
                public void add(Checkpointed part) {
                    parts.add(part);
                }

                @Override
                public void remove(Checkpointed part) {
                    parts.remove(part);
                }
            });
            snapshots.of(group::replaceStreams, group.context());
            member.checkpoints.put(
                    name, () -> host.loop().execute(() -> TestingCheckpoint.write(log, stores, parts, () -> {})));
            return group;
        }

        @Override
        public void remove(String group) {
            member.checkpoints.remove(group);
            if (host.group(group) != null) {
                host.close(group);
                member.raft.remove(group);
                try {
                    disks.get(member.name)
                            .rename(Path.of("/groups/" + group), Path.of("/groups/" + group + "." + nodes.now()));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }

        @Override
        public RaftGroup log(String group) {
            return (RaftGroup) host.group(group).log();
        }
    }

    public final TestingCluster nodes;
    public final TestingRouter router = new TestingRouter();
    public final TestingRouter system = new TestingRouter();
    public final InternalClient client = router.client("outside");
    final StorageMetrics metrics = new StorageMetrics();

    /** The object store that all nodes share. */
    public final TestingObjects objects = new TestingObjects();

    /** Nodes that use another object store from their next start. */
    public final Map<String, TestingObjects> misdirected = new TreeMap<>();

    public final Map<String, TestingDisk> disks = new TreeMap<>();
    public final Map<String, Member> members = new TreeMap<>();
    public final Map<String, List<String>> tags = new TreeMap<>();

    /** Why nodes have refused their stores while running. A real node ends then. */
    public final Map<String, String> refusals = new TreeMap<>();

    /** Heap budgets of nodes, which hold from their next start. */
    public final Map<String, Long> memoryBudgets = new TreeMap<>();

    /** Groups that fail to open. */
    public final Set<String> unopenable = new TreeSet<>();

    private final int groupsLed;
    private final long replaceNanos;
    private final String uniqueTag;
    private final int founders;
    private final NodeLimits limits;
    private int inboxes;
    private int ids;
    private boolean solo;
    private boolean clocksWatched;

    /** Nodes of which the first {@code founders} start; node {@code nK} lies in zone {@code az:K}. */
    public TestingMembers(long seed, int founders, int all, String uniqueTag) {
        this(seed, founders, all, uniqueTag, NodeLimits.AMPLE);
    }

    public TestingMembers(long seed, int founders, int all, String uniqueTag, NodeLimits limits) {
        this(seed, founders, all, uniqueTag, limits, 1);
    }

    /** @param groupsLed most default groups that each node is to lead */
    public TestingMembers(long seed, int founders, int all, String uniqueTag, NodeLimits limits, int groupsLed) {
        this(seed, founders, all, uniqueTag, limits, groupsLed, 900 * SECOND);
    }

    public TestingMembers(
            long seed, int founders, int all, String uniqueTag, NodeLimits limits, int groupsLed, long replaceNanos) {
        this.replaceNanos = replaceNanos;
        this.groupsLed = groupsLed;
        this.limits = limits;
        this.founders = founders;
        this.uniqueTag = uniqueTag;
        List<String> names = new ArrayList<>();
        for (int i = 1; i <= all; i++) {
            names.add("n" + i);
        }
        nodes = new TestingCluster(seed, names.toArray(String[]::new));
        for (int i = 0; i < all; i++) {
            String name = names.get(i);
            disks.put(name, new TestingDisk());
            tags.put(name, List.of("az:" + (char) ('a' + i % 3), "node:" + name));
            if (i < founders) {
                begin(name);
            } else {
                nodes.crash(name);
            }
        }
    }

    /** Gives each node the logs that streams with one replica need; they count among its groups then. */
    public TestingMembers withSoloStreams() {
        solo = true;
        members.values().forEach(Member::openSolo);
        return this;
    }

    /** Has the nodes compare their clocks. Without it each reads its wall clock, as release 0.3.0 does. */
    public TestingMembers withWatchedClocks() {
        clocksWatched = true;
        members.values().forEach(Member::watchClock);
        return this;
    }

    private void begin(String name) {
        members.put(name, new Member(name));
    }

    // --- faults ---------------------------------------------------------------------------------------------------

    public void crash(String name, boolean power) {
        nodes.crash(name);
        bury(name, power);
    }

    /** Follows up on a node that died. */
    public void bury(String name, boolean power) {
        if (members.remove(name) != null) {
            router.drop(name);
            system.drop(name);
            TestingDisk disk = disks.get(name);
            disks.put(name, power ? disk.powerLoss(nodes.random()) : disk.processDeath());
        }
    }

    /** Everything a node that is down had is gone. */
    public void wipe(String name) {
        nodes.wipe(name);
        disks.put(name, new TestingDisk());
    }

    /** Has a node that is down adopt its store at its next start. */
    public void adopt(String name) {
        TestingDisk disk = disks.get(name);
        String setting = StoreIdentity.open(disk, Path.of("/"), name, "C", "", Set.of(), nodes.random())
                .adoptSetting();
        StoreIdentity.open(disk, Path.of("/"), name, "C", setting.split("\"")[1], Set.of(), nodes.random());
    }

    /** Gives a node that is down an empty store; returns what puts the present one back. */
    public Runnable takeStore(String name) {
        TestingDisk disk = disks.get(name);
        Runnable logs = nodes.takeLogs(name);
        wipe(name);
        return () -> {
            logs.run();
            disks.put(name, disk);
        };
    }

    public void restart(String name) {
        nodes.restart(name);
        begin(name);
    }

    /** Makes a group's streams durable on a node and lets its log go. */
    public void checkpoint(String name, String group) {
        members.get(name).checkpoints.get(group).run();
        nodes.run(SECOND);
    }

    /** Lets time pass, with a checkpoint of each group on each node each second. */
    public void runWithCheckpoints(int seconds) {
        for (int i = 0; i < seconds; i++) {
            members.values().forEach(member -> member.checkpoints.values().forEach(Runnable::run));
            nodes.run(SECOND);
        }
    }

    public void isolate(String name) {
        nodes.isolate(name);
        router.isolate(name);
        system.isolate(name);
    }

    public void heal() {
        nodes.heal();
        router.heal();
        system.heal();
    }

    // --- state ----------------------------------------------------------------------------------------------------

    public Member metaLeader() {
        String name = nodes.leader("_meta_");
        Member member = name == null ? null : members.get(name);
        return member != null && member.cluster.reports().leadsMeta() ? member : null;
    }

    /** Waits until the metadata is led and there are this many groups with leaders. */
    public void awaitGroups(int groups) {
        nodes.runUntil(() -> metaLeader() != null && led().size() >= groups, 120 * SECOND);
    }

    /** The groups led by anybody. */
    public Set<String> led() {
        Set<String> led = new TreeSet<>();
        members.values()
                .forEach(m -> m.host.groups().stream()
                        .filter(e -> e.replicated() && e.leading())
                        .forEach(e -> led.add(e.name())));
        return led;
    }

    // --- clients --------------------------------------------------------------------------------------------------

    public Message request(TestingRouter of, long nanos, String subject, String payload, String... headers) {
        String inbox = "_INBOX." + ++inboxes;
        List<Message> answers = new ArrayList<>();
        InternalClient asking = of.client("outside");
        var subscription = asking.subscribe(inbox, m -> answers.add(Message.of(m)));
        asking.publish(subject, inbox, TestingSimNode.headers(headers), payload.getBytes(StandardCharsets.UTF_8));
        long end = nodes.now() + nanos;
        while (answers.isEmpty() && nodes.now() < end) {
            nodes.run(SECOND / 1000);
        }
        subscription.close();
        return answers.isEmpty() ? null : answers.getFirst();
    }

    /** An answer of the API, or null when none comes within 5 s. */
    public JsonNode api(String subject, String body) {
        return TestingSimNode.json(request(router, 5 * SECOND, "$JS.API." + subject, body));
    }

    public JsonNode system(String subject, String body) {
        return TestingSimNode.json(request(system, 5 * SECOND, "$JS.API." + subject, body));
    }

    public JsonNode create(String name, int replicas, String more) {
        return api(
                "STREAM.CREATE." + name,
                "{\"name\":\"" + name + "\",\"subjects\":[\"" + name + ".>\"],\"num_replicas\":" + replicas
                        + (more.isEmpty() ? "" : "," + more) + "}");
    }

    /** Publishes once; null when there is no acknowledgement. */
    public JsonNode publish(String subject, String payload, String id) {
        Message ack = request(router, SECOND, subject, payload, "Nats-Msg-Id", id);
        return ack == null || !ack.isVerdict() ? null : TestingSimNode.json(ack);
    }

    /** Publishes 60 bytes until there is an answer; its error, 0 when they were stored. */
    public int store(String subject) {
        String id = "id" + ids++;
        for (int i = 0; i < 20; i++) {
            JsonNode ack = publish(subject, "x".repeat(60), id);
            if (ack != null) {
                return Answers.error(ack);
            }
        }
        throw new AssertionError("never answered");
    }

    /** Publishes until that is refused, which must be with this error; how many messages were stored. */
    public int fill(String subject, int refusal) {
        int stored = 0;
        for (int error = store(subject); error != refusal; error = store(subject)) {
            assertThat(error).isZero();
            assertThat(++stored).isLessThan(1000);
        }
        return stored;
    }

    /** Asks for a stream's info until a leader answers. */
    public JsonNode info(String stream) {
        for (int i = 0; i < 20; i++) {
            JsonNode info = api("STREAM.INFO." + stream, "");
            if (info != null && !info.at("/cluster/leader").asText().isEmpty()) {
                return info;
            }
        }
        throw new AssertionError("nobody leads " + stream + describe());
    }

    /** The name of the node that leads the stream, by its info. */
    public String leader(String stream) {
        return info(stream).at("/cluster/leader").asText();
    }

    public JsonNode createConsumer(String stream, String name, String more) {
        return api("CONSUMER.CREATE." + stream + "." + name, consumer(stream, name, more));
    }

    /** Asks for all these consumers in the same moment; the answers that come within a second. */
    public List<JsonNode> createConsumersAtOnce(String stream, String... names) {
        String inbox = "_INBOX." + ++inboxes;
        List<JsonNode> answers = new ArrayList<>();
        InternalClient asking = router.client("outside");
        var subscription = asking.subscribe(inbox, m -> answers.add(TestingSimNode.json(Message.of(m))));
        for (String name : names) {
            byte[] body = consumer(stream, name, "").getBytes(StandardCharsets.UTF_8);
            asking.publish("$JS.API.CONSUMER.CREATE." + stream + "." + name, inbox, TestingSimNode.headers(), body);
        }
        nodes.run(SECOND);
        subscription.close();
        return answers;
    }

    private static String consumer(String stream, String name, String more) {
        return "{\"stream_name\":\"%s\",\"config\":{\"durable_name\":\"%s\"%s}}"
                .formatted(stream, name, more.isEmpty() ? "" : "," + more);
    }

    /** Gives the account these limits on the nodes that run. */
    public void limit(JetStreamLimits account) {
        members.values().forEach(m -> m.host.hosts().enable("A", router.client(m.name), account));
        nodes.run(SECOND / 1000);
    }

    public JsonNode update(String name, int replicas, String subject, String more) {
        return api(
                "STREAM.UPDATE." + name,
                "{\"name\":\"%s\",\"subjects\":[\"%s\"],\"num_replicas\":%d%s}"
                        .formatted(name, subject, replicas, more.isEmpty() ? "" : "," + more));
    }

    /** What each replica has, for the message of a failure. */
    public String describe() {
        StringBuilder out = new StringBuilder();
        members.values()
                .forEach(m -> m.host.groups().forEach(engine -> {
                    out.append("\n%s %s %s:"
                            .formatted(m.name, engine.name(), engine.log().role()));
                    engine.streams()
                            .all()
                            .forEach(s -> out.append(" %s %s version %d,"
                                    .formatted(
                                            s.config().name(),
                                            s.phase(),
                                            s.version()
                                                    - m.host.hosts()
                                                            .control()
                                                            .assignments()
                                                            .origin())));
                }));
        return out.toString();
    }
}
