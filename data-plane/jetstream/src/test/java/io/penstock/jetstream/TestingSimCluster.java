package io.penstock.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.consensus.Checkpointed;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.TestingCluster;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.config.StreamConfigRules;
import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.DiskSpace;
import io.penstock.jetstream.group.GroupName;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.node.DamagedStreams;
import io.penstock.jetstream.repair.Copies;
import io.penstock.jetstream.repair.GroupSnapshots;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.archive.TestingObjects;
import io.penstock.storage.disk.TestingDisk;
import io.penstock.storage.store.CopyThrottle;
import io.penstock.storage.store.StoreDirectory;
import io.penstock.storage.store.StoreTransfer;
import io.penstock.storage.store.StoreTransfer.Purpose;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * Three nodes of three loops, with two replicated groups and two solo logs for each, one account and clients, in one thread and
 * virtual time, from a seed.
 */
public final class TestingSimCluster {
    public static final String GROUP = "S-R3F-1";
    public static final String OTHER = "S-R3F-2";
    public static final long SECOND = 1_000_000_000L;

    /** One node's present life. */
    public final class Node {
        public final String name;
        public final TestingLoops loops;
        public final GroupHosts hosts;

        /** Of the first group. */
        public final GroupHost host;

        /** Of the first group, as the log. */
        public final HostedGroup engine;

        public final RaftGroup log;
        public final List<Part> groups = new ArrayList<>();

        /** One for each group loop. */
        final List<TestingView> views = new ArrayList<>();

        Node(String name) {
            this.name = name;
            JetStreamOptions options = JetStreamOptions.builder(Path.of("unused"), name)
                    .region(region)
                    .archive(misdirected.getOrDefault(name, objects).archive(16 << 20, disks.get(name)))
                    .build();
            loops = new TestingLoops(cluster.loop(name), cluster.seed());
            hosts = loops.hosts(options, name.hashCode(), true);
            for (GroupHost host : hosts.all()) {
                views.add(new TestingView(TestingSimCluster.this, name, host));
                host.join(views.getLast());
            }
            hosts.catalog((call, tokens) -> false);
            hosts.groups().reach((node, request) -> questions.ask(name, node, request));
            List<String> all = List.copyOf(cluster.nodes());
            groups.add(new Part(this, 0, GROUP, GROUP, all));
            groups.add(new Part(this, 1, OTHER, OTHER, all));
            groups.add(new Part(this, 2, GroupName.SOLO, "solo-" + name, List.of(name)));
            groups.add(new Part(this, 0, GroupName.solo(1), "solo-1-" + name, List.of(name)));
            host = hosts.all().getFirst();
            engine = groups.getFirst().engine;
            log = groups.getFirst().log;
            hosts.serve();
            hosts.enable("A", router.client(name), TestingSimNode.UNLIMITED);
            groups.forEach(group -> group.engine.start());
        }

        /** The stream of this name, or null when it is not led here. */
        public StreamLeader stream(String stream) {
            StreamDirectory.Entry entry = hosts.accounts().get("A").directory().get(stream);
            return entry == null ? null : hosts.byIndex(entry.loop()).account("A").stream(stream);
        }

        /** Makes what changed durable and lets the logs go. */
        public void checkpoint() {
            groups.forEach(group -> group.checkpoint(() -> {}));
        }

        void checkpointPartly() {
            groups.forEach(group -> TestingCheckpoint.writePartial(group.log, group.stores, group.parts));
        }
    }

    /** One group at one node. */
    public final class Part {
        public final HostedGroup engine;
        public final RaftGroup log;
        public final StoreDirectory stores;
        public final Set<Checkpointed> parts = new LinkedHashSet<>();

        Part(Node node, int loop, String group, String logName, List<String> voters) {
            GroupHost host = node.hosts.all().get(loop);
            DamagedStreams damage = new DamagedStreams(metrics);
            stores = StoreDirectory.open(
                    disks.get(node.name),
                    Path.of("/js", group),
                    TestingMembers.SMALL.withArchive(host.options().archive()),
                    damage);
            GroupSnapshots snapshots = new GroupSnapshots(stores.transfer(), CopyThrottle.unlimited());
            log = cluster.engine(node.name).open(logName, host.loop(), voters, snapshots);
            engine = host.open(group, log, stores, new CheckpointParts() {
                @Override
                public void add(Checkpointed part) {
                    parts.add(part);
                }

                @Override
                public void remove(Checkpointed part) {
                    parts.remove(part);
                }

                @Override
                public DiskSpace room() {
                    return rooms.computeIfAbsent(node.name, _ -> new TestingRoom());
                }
            });
            snapshots.of(engine::replaceStreams, engine.context());
            damage.of(engine);
            engine.copies(new DirectCopies(node.name, host.loop()));
        }

        /** Copies straight from the leader's disk. */
        private final class DirectCopies implements Copies {
            private final String name;
            private final GroupLoop loop;

            DirectCopies(String name, GroupLoop loop) {
                this.name = name;
                this.loop = loop;
            }

            @Override
            public void fetch(long id, long index, Purpose purpose, BiConsumer<String, Exception> done) {
                boolean[] told = {false};
                BiConsumer<String, Exception> once = (where, failure) -> {
                    if (!told[0]) {
                        told[0] = true;
                        done.accept(where, failure);
                    }
                };
                // Not at once: meanwhile the log goes on.
                loop.schedule(5 * SECOND, () -> once.accept(null, new IOException("no answer")));
                Part leader = leading();
                if (leader == null || leader.log.appliedIndex() < index) {
                    loop.schedule(SECOND / 10, () -> once.accept(null, new IOException("nobody has it")));
                } else {
                    leader.checkpoint(() -> loop.execute(() -> copy(leader, id, purpose, once)));
                }
            }

            private Part leading() {
                return nodes.values().stream()
                        .filter(n -> !n.name.equals(name))
                        .flatMap(n -> n.groups.stream())
                        .filter(g -> g.engine.name().equals(engine.name()) && g.engine.leading())
                        .findFirst()
                        .orElse(null);
            }

            private void copy(Part leader, long id, Purpose purpose, BiConsumer<String, Exception> done) {
                try {
                    if (nodes.values().stream().noneMatch(n -> n.groups.contains(leader))) {
                        throw new IOException("the leader died");
                    }
                    StoreTransfer.Source source = new StoreTransfer.Source() {
                        @Override
                        public byte[] manifest() throws IOException {
                            byte[] manifest = leader.stores.transfer().manifest(id);
                            if (StoreTransfer.isEmpty(manifest)
                                    && leader.engine.streams().get(id) != null) {
                                throw new IOException("no checkpoint yet");
                            }
                            return manifest;
                        }

                        @Override
                        public InputStream open(String file) throws IOException {
                            return leader.stores.transfer().open(file);
                        }
                    };
                    String where = stores.transfer().fetchOne(source, purpose, CopyThrottle.unlimited());
                    loop.schedule(SECOND / 10, () -> done.accept(where, null));
                } catch (IOException e) {
                    loop.schedule(SECOND / 10, () -> done.accept(null, e));
                }
            }

            @Override
            public void install(String where) throws IOException {
                stores.transfer().installOne(where);
            }

            @Override
            public void unmendable(Set<Long> ids) {
                stores.transfer().unmendable(ids);
            }

            @Override
            public CompletionStage<byte[]> describe(long id, long index) {
                throw new UnsupportedOperationException("copies are taken directly");
            }

            @Override
            public void markDiverged(long id, Runnable saved) {
                stores.transfer().markDiverged(id);
                checkpoint(() -> loop.execute(saved));
            }

            @Override
            public List<Long> diverged() {
                return stores.transfer().diverged();
            }

            @Override
            public void discardUnfinished() throws IOException {
                stores.transfer().discardUnfinished();
            }

            @Override
            public void reportGivenUp() {
                stores.transfer().reportGivenUp();
            }

            @Override
            public CompletionStage<byte[]> read(String file, long offset) {
                throw new UnsupportedOperationException("copies are taken directly");
            }
        }

        private void checkpoint(Runnable done) {
            TestingCheckpoint.write(log, stores, parts, done);
        }
    }

    public final TestingCluster cluster;
    public final TestingRouter router = new TestingRouter();
    final InternalClient client = router.client("outside");
    final StorageMetrics metrics = new StorageMetrics();

    /** The object store that all nodes share. */
    public final TestingObjects objects = new TestingObjects();

    /** Nodes that use another object store from their next start. */
    public final Map<String, TestingObjects> misdirected = new TreeMap<>();

    public final Map<String, TestingDisk> disks = new TreeMap<>();
    public final Map<String, TestingRoom> rooms = new TreeMap<>();
    public final Map<String, Node> nodes = new TreeMap<>();
    public final TestingAssignments assignments = new TestingAssignments();

    /** How much later than others a node hears of assignments, nanoseconds. */
    public final Map<String, Long> lateness = new TreeMap<>();

    /** What streams take once they have moved; null for what they took before. */
    public List<String> subjectsOnceMoved;

    private int inboxes;

    public final TestingQuestions questions = new TestingQuestions(this);

    private final String region;

    public TestingSimCluster(long seed) {
        this(seed, "");
    }

    public TestingSimCluster(long seed, String region) {
        this.region = region;
        cluster = new TestingCluster(seed, "n1", "n2", "n3");
        cluster.nodes().forEach(name -> disks.put(name, new TestingDisk()));
        cluster.nodes().forEach(this::begin);
        awaitLeader();
    }

    private void begin(String name) {
        nodes.put(name, new Node(name));
    }

    // --- faults ---------------------------------------------------------------------------------------------------

    /** The process of a node dies; the power with it when so wanted. */
    public void crash(String name, boolean power) {
        cluster.crash(name);
        died(name, power);
    }

    /** Follows up on a node that the cluster let die. */
    public void died(String name, boolean power) {
        if (nodes.remove(name) != null) {
            router.drop(name);
            TestingDisk disk = disks.get(name);
            disks.put(name, power ? disk.powerLoss(cluster.random()) : disk.processDeath());
        }
    }

    public void restart(String name) {
        cluster.restart(name);
        begin(name);
    }

    public void isolate(String name) {
        cluster.isolate(name);
        router.isolate(name);
    }

    public void heal() {
        cluster.heal();
        router.heal();
    }

    /** Moves leadership to a node; waits until it leads. */
    public void moveLeader(String name) {
        cluster.runUntil(() -> cluster.moveLeader(GROUP, name), 20 * SECOND);
        cluster.runUntil(() -> nodes.get(name).engine.leading(), 20 * SECOND);
    }

    // --- state ----------------------------------------------------------------------------------------------------

    /** Lets time pass, with a checkpoint on each node each second. */
    public void runWithCheckpoints(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nodes.values().forEach(Node::checkpoint);
            cluster.run(SECOND);
        }
    }

    public Node leader() {
        String name = cluster.leader(GROUP);
        return name == null ? null : nodes.get(name);
    }

    public Node awaitLeader() {
        cluster.runUntil(() -> leader() != null && leader().engine.leading(), 30 * SECOND);
        return leader();
    }

    /** A node that does not lead now. */
    public String follower() {
        String leader = awaitLeader().name;
        return nodes.keySet().stream()
                .filter(n -> !n.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /** Moves leadership of the second group to a node; waits until it leads. */
    public void moveOther(String name) {
        cluster.runUntil(() -> cluster.moveLeader(OTHER, name), 20 * SECOND);
        cluster.runUntil(() -> nodes.get(name).groups.get(1).engine.leading(), 20 * SECOND);
    }

    /** Waits until nothing is on its way and all replicas have applied the same. */
    public void settle() {
        awaitLeader();
        cluster.runUntil(
                () -> {
                    Node leader = leader();
                    return leader != null
                            && leader.engine.leading()
                            && nodes.values().stream()
                                    .allMatch(
                                            n -> n.hosts.all().stream().allMatch(GroupHost::idle) && level(leader, n));
                },
                120 * SECOND);
    }

    public void assertEqualReplicas() {
        settle();
        Set<Long> hashes = new HashSet<>();
        nodes.values().forEach(node -> hashes.add(node.engine.streams().stateHash()));
        assertThat(hashes).hasSize(1);
    }

    /** Whether two nodes have applied the same of the groups they share. */
    private static boolean level(Node a, Node b) {
        return a.groups.get(0).log.appliedIndex() == b.groups.get(0).log.appliedIndex()
                && a.groups.get(1).log.appliedIndex() == b.groups.get(1).log.appliedIndex();
    }

    /** The stream at work, wherever it is led; null when it is led nowhere. */
    public StreamLeader stream(String name) {
        for (Node node : nodes.values()) {
            StreamLeader stream = node.stream(name);
            if (stream != null && !router.isCutOff(node.name)) {
                return stream;
            }
        }
        return null;
    }

    public void create(String name, String more) {
        try {
            StreamConfig config = JetStreamJson.read(
                    ("{\"name\":\"" + name + "\",\"num_replicas\":3" + (more.isEmpty() ? "" : "," + more) + "}")
                            .getBytes(StandardCharsets.UTF_8),
                    StreamConfig.class,
                    true);
            JetStreamOptions options =
                    JetStreamOptions.builder(Path.of("unused"), "n1").build();
            StreamConfigRules rules = new StreamConfigRules(options, TestingSimNode.UNLIMITED, false);
            assign(name, rules.check(config), GROUP, "");
        } catch (InvalidJsonException e) {
            throw new IllegalArgumentException(e);
        }
        cluster.runUntil(() -> stream(name) != null, 20 * SECOND);
    }

    /** Sends a stream to another group. */
    public void move(String name, String target) {
        StreamAssignment present = assignments.streams.get(name);
        assign(name, present.config(), present.group(), target);
    }

    /** The group a stream lies in. */
    public String group(String name) {
        return assignments.streams.get(name).group();
    }

    public String describe() {
        return assignments.describe(nodes.values());
    }

    /** Whether every node has heard where the streams are. */
    boolean informed() {
        return nodes.values().stream()
                .flatMap(n -> n.views.stream())
                .allMatch(view -> view.appliedIndex() == assignments.index);
    }

    public boolean moving(String name) {
        return !assignments.streams.get(name).target().isEmpty();
    }

    public void assign(String name, StreamConfig config, String group, String target) {
        StreamAssignment before = assignments.streams.get(name);
        long index = ++assignments.index;
        StreamAssignment next = new StreamAssignment(
                "A",
                config,
                group,
                before == null ? cluster.now() : before.created(),
                before == null ? index : before.generation(),
                index,
                null,
                target);
        assignments.streams.put(name, next);
        nodes.values().stream()
                .flatMap(n -> n.views.stream())
                .forEach(view -> view.hear(index, () -> {
                    view.streams.put(name, next);
                    view.host.streamAssigned(next);
                }));
    }

    public void delete(String name) {
        StreamAssignment gone = assignments.streams.remove(name);
        long index = ++assignments.index;
        nodes.values().stream()
                .flatMap(n -> n.views.stream())
                .forEach(view -> view.hear(index, () -> {
                    view.streams.remove(name);
                    view.host.streamRemoved(gone.generation());
                }));
    }

    // --- clients --------------------------------------------------------------------------------------------------

    public final class Inbox {
        public final String subject;
        public final List<Message> messages = new ArrayList<>();
        private final InternalClient.InternalSubscription subscription;

        public Inbox(String subject) {
            this.subject = subject;
            subscription = client.subscribe(subject, m -> messages.add(Message.of(m)));
        }

        public void close() {
            subscription.close();
        }

        public Message await(long nanos) {
            cluster.runUntil(() -> !messages.isEmpty(), nanos);
            return messages.removeFirst();
        }
    }

    public Inbox inbox() {
        return new Inbox("_INBOX." + ++inboxes);
    }

    public void send(String subject, String reply, String payload, String... headers) {
        client.publish(subject, reply, TestingSimNode.headers(headers), payload.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends and answers the first reply, or null when none comes in time. */
    public Message request(long nanos, String subject, String payload, String... headers) {
        Inbox box = inbox();
        send(subject, box.subject, payload, headers);
        long end = cluster.now() + nanos;
        while (box.messages.isEmpty() && cluster.now() < end) {
            cluster.run(SECOND / 1000);
        }
        box.close();
        return box.messages.isEmpty() ? null : box.messages.getFirst();
    }

    /** As {@link #request}, by a client of this node; the answer is null too when nobody listens. */
    public Message requestAt(String node, long nanos, String subject, String payload, String... headers) {
        InternalClient local = router.client(node);
        String inbox = "_INBOX." + ++inboxes;
        List<Message> answers = new ArrayList<>();
        var subscription = local.subscribe(inbox, m -> answers.add(Message.of(m)));
        boolean heard = local.publish(
                subject, inbox, TestingSimNode.headers(headers), payload.getBytes(StandardCharsets.UTF_8));
        long end = cluster.now() + nanos;
        while (heard && answers.isEmpty() && cluster.now() < end) {
            cluster.run(SECOND / 1000);
        }
        subscription.close();
        return answers.isEmpty() ? null : answers.getFirst();
    }

    public JsonNode api(String subject, String body) {
        return TestingSimNode.json(request(5 * SECOND, "$JS.API." + subject, body));
    }

    /** Publishes until it is acknowledged; with the same message id each time. */
    public JsonNode publish(String subject, String payload, String id) {
        for (int i = 0; i < 100; i++) {
            Message ack = request(SECOND, subject, payload, "Nats-Msg-Id", id);
            if (ack != null && ack.isVerdict()) {
                return TestingSimNode.json(ack);
            }
        }
        throw new AssertionError("never acknowledged: " + payload + "; seed " + cluster.seed());
    }

    public JsonNode createConsumer(String stream, String name, String more) {
        for (int i = 0; i < 20; i++) {
            JsonNode made = api(
                    "CONSUMER.CREATE." + stream + "." + name,
                    "{\"stream_name\":\"" + stream + "\",\"config\":{\"durable_name\":\"" + name + "\""
                            + (more.isEmpty() ? "" : "," + more) + "}}");
            if (made != null) {
                return made;
            }
        }
        throw new AssertionError("no consumer; seed " + cluster.seed());
    }

    public Inbox pull(String stream, String consumer, String body) {
        Inbox box = inbox();
        send("$JS.API.CONSUMER.MSG.NEXT." + stream + "." + consumer, box.subject, body);
        return box;
    }
}
