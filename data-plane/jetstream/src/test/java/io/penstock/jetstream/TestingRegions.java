package io.penstock.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.region.RegionView;
import io.penstock.consensus.Checkpointed;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.TestingGroupLoop;
import io.penstock.consensus.TestingLog;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.api.catalog.StandaloneCatalog;
import io.penstock.jetstream.api.catalog.StandaloneStreams;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.DiskSpace;
import io.penstock.jetstream.group.GroupApplier;
import io.penstock.jetstream.group.GroupName;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.region.RegionNode;
import io.penstock.jetstream.region.RegionSettings;
import io.penstock.storage.disk.TestingDisk;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.StreamSupport;

/** Regions of one node each, with the accounts A and B, in virtual time. Bodies are JSON with apostrophes for quotes. */
public final class TestingRegions {
    public static final long SECOND = 1_000_000_000L;

    public final TestingGroupLoop loop = new TestingGroupLoop(1_800_000_000_000_000_000L);
    public final TestingGateways gateways = new TestingGateways(loop);
    private final List<String> names;
    private final List<Region> regions = new ArrayList<>();
    private JetStreamLimits limits = TestingSimNode.UNLIMITED;
    private int inboxes;
    private int starts;

    public TestingRegions(String... names) {
        this.names = new ArrayList<>(List.of(names));
        this.names.forEach(name -> regions.add(new Region(name)));
        regions.forEach(Region::start);
        run(SECOND);
    }

    public Region get(int index) {
        return regions.get(index);
    }

    public void run(long nanos) {
        loop.advance(nanos);
        loop.runAll();
    }

    /** Gives account A these limits everywhere. */
    public void limit(JetStreamLimits next) {
        limits = next;
        regions.forEach(region -> region.hosts.enable("A", region.a.client, next));
        run(SECOND);
    }

    public void cut(Region region) {
        gateways.cut(region.name);
        run(SECOND / 2);
    }

    /** Removes a region from the others' gateway settings. */
    public void removeGateway(Region region) {
        names.remove(region.name);
    }

    public void heal() {
        gateways.heal();
        run(2 * SECOND);
    }

    /** All that a node has stored. It writes no checkpoints, so the log has its streams. */
    public record Disks(TestingLog log, TestingDisk files) {}

    /** One region's node. B is loaded there only when another region asks for it, or a client of it connects. */
    public final class Region implements RegionView {
        public final String name;
        public final Client a;
        public GroupHosts hosts;
        public final List<String> lostPulls = new ArrayList<>();
        public boolean listening = true;
        public DiskSpace room = DiskSpace.ENOUGH;
        private TestingDisk disk = new TestingDisk();
        public final TestingLoops loops = new TestingLoops(loop, 1);
        public TestingLog log = new TestingLog(loops.all().get(1));
        private final TestingStoreFactory stores = new TestingStoreFactory();
        private HostedGroup group;
        private RegionNode node;

        private Region(String name) {
            this.name = name;
            this.a = new Client(gateways.client(name, "A"));
        }

        public void start() {
            start(0);
        }

        /** @param replayNanos how much later than its gateways the node has its streams */
        public void start(long replayNanos) {
            JetStreamOptions options = JetStreamOptions.builder(Path.of("/js"), name + "1")
                    .region(name)
                    .meteringAccount("M")
                    .build();
            hosts = loops.hosts(options, ++starts, false);
            hosts.catalog(new StandaloneCatalog(hosts));
            group = hosts.all().getFirst().open(GroupName.solo(0), log, stores, new CheckpointParts() {
                @Override
                public void add(Checkpointed part) {}

                @Override
                public void remove(Checkpointed part) {}

                @Override
                public DiskSpace room() {
                    return room;
                }
            });
            if (replayNanos == 0) {
                group.start();
            } else {
                var _ = loop.schedule(replayNanos, () -> hosts.all().getFirst().execute(group::start));
            }
            loop.runAll();
            RegionSettings settings = new RegionSettings(this, gateways.client(name, "SYS"), this::connect);
            node = new RegionNode(hosts, new StandaloneStreams(hosts), settings, disk, options.storeDirectory());
            node.start();
            hosts.enable("A", a.client, limits);
            loop.runAll();
        }

        /** Stops the node without the files that a shutdown writes. */
        public void kill() {
            TestingDisk left = disk.processDeath();
            stop();
            disk = left;
        }

        public void restart() {
            stop();
            start();
        }

        public void stop() {
            node.stop();
            ((GroupApplier) group.context()).roleChanged(ReplicatedLog.Role.STOPPED, "", 0);
            hosts.control().stop();
            loop.runAll();
            log.restart();
        }

        public Disks copyDisks() {
            return new Disks(log.copy(), disk.processDeath());
        }

        public Disks emptyDisks() {
            return new Disks(new TestingLog(loops.all().get(1)), new TestingDisk());
        }

        /** Call it while the node is stopped. */
        public void replaceDisks(Disks disks) {
            log = disks.log.copy();
            disk = disks.files.processDeath();
        }

        public Client connect(String account) {
            hosts.enable(account, gateways.client(name, account), TestingSimNode.UNLIMITED);
            return new Client(gateways.client(name, account));
        }

        @Override
        public void addListener(Runnable listener) {
            gateways.listeners.add(listener);
        }

        @Override
        public void pullsLost(String account, List<String> streams) {
            lostPulls.addAll(streams);
        }

        @Override
        public InetSocketAddress address() {
            return listening ? InetSocketAddress.createUnresolved(name, 7222) : null;
        }

        @Override
        public boolean hasConnection(String other) {
            return gateways.connecting || gateways.connected(name, other);
        }

        @Override
        public SortedMap<String, Boolean> others() {
            SortedMap<String, Boolean> others = new TreeMap<>();
            names.stream()
                    .filter(other -> !other.equals(name))
                    .forEach(other -> others.put(other, gateways.connected(name, other)));
            return others;
        }
    }

    /** A client of one account in one region. */
    public final class Client {
        public final InternalClient client;

        public Client(InternalClient client) {
            this.client = client;
        }

        public List<Message> subscribe(String subject) {
            List<Message> messages = new ArrayList<>();
            client.subscribe(subject, message -> messages.add(Message.of(message)));
            return messages;
        }

        /** Sends a request without waiting; the list gets all replies. */
        public List<Message> send(String subject, String body, String... headers) {
            String inbox = "_INBOX." + ++inboxes;
            List<Message> replies = subscribe(inbox);
            client.publish(
                    subject,
                    inbox,
                    TestingSimNode.headers(headers),
                    body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            return replies;
        }

        /** The only reply, or null when none comes within 5 s. */
        public Message request(String subject, String body, String... headers) {
            loop.runAll();
            List<Message> replies = send(subject, body, headers);
            for (int waited = 0; waited < 500 && replies.isEmpty(); waited++) {
                run(SECOND / 100);
            }
            run(5 * TestingGateways.LATENCY);
            assertThat(replies).as("replies to " + subject).hasSizeLessThan(2);
            return replies.isEmpty() ? null : replies.getFirst();
        }

        public JsonNode json(String subject, String body, String... headers) {
            Message reply = request(subject, body, headers);
            assertThat(reply).as("a reply to " + subject).isNotNull();
            return TestingSimNode.json(reply);
        }

        public JsonNode api(String subject, String body) {
            return json("$JS.API." + subject, body);
        }

        /** Asks one region by its prefix. */
        public JsonNode api(String region, String subject, String body) {
            return json("$JS.region-" + region + ".API." + subject, body);
        }

        /** Asks as the control plane does. */
        public JsonNode manage(String subject, String body) {
            loop.runAll();
            List<Message> replies = subscribe(TestingMessage.MANAGEMENT_INBOX);
            client.publish(
                    "$JS.API." + subject,
                    TestingMessage.MANAGEMENT_INBOX,
                    TestingSimNode.headers(),
                    body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            for (int waited = 0; waited < 500 && replies.isEmpty(); waited++) {
                run(SECOND / 100);
            }
            run(5 * TestingGateways.LATENCY);
            assertThat(replies).as("replies to " + subject).hasSize(1);
            return TestingSimNode.json(replies.getFirst());
        }

        public JsonNode ok(String subject, String body) {
            JsonNode answer = api(subject, body);
            assertThat(answer.has("error")).as("%s: %s", subject, answer).isFalse();
            return answer;
        }

        public JsonNode create(String stream, String more) {
            return api("STREAM.CREATE." + stream, config(stream, more));
        }

        public JsonNode stream(String stream, String more) {
            return ok("STREAM.CREATE." + stream, config(stream, more));
        }

        public JsonNode consumer(String stream, String name, String more) {
            return ok(
                    "CONSUMER.CREATE." + stream + "." + name,
                    "{'stream_name':'%s','config':{'durable_name':'%s','ack_policy':'explicit'%s}}"
                            .formatted(stream, name, more.isEmpty() ? "" : "," + more));
        }

        public JsonNode info(String stream) {
            return ok("STREAM.INFO." + stream, "");
        }

        public long messages(String stream) {
            return info(stream).at("/state/messages").asLong();
        }
    }

    public static String config(String stream, String more) {
        return "{'name':'" + stream + "'" + (more.isEmpty() ? "" : "," + more) + "}";
    }

    public static List<String> texts(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false)
                .map(JsonNode::asText)
                .toList();
    }

    public static String description(JsonNode answer) {
        return answer.at("/error/description").asText();
    }
}
