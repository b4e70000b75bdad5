package io.penstock.jetstream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.consensus.Checkpointed;
import io.penstock.consensus.ReplicatedLog;
import io.penstock.consensus.TestingGroupLoop;
import io.penstock.consensus.TestingLog;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.api.catalog.StandaloneCatalog;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.DiskSpace;
import io.penstock.jetstream.group.GroupApplier;
import io.penstock.jetstream.group.GroupName;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.storage.StorageMetrics;
import io.penstock.storage.StoreFactory;
import io.penstock.storage.archive.TestingObjects;
import io.penstock.storage.disk.TestingDisk;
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
import java.util.Random;
import java.util.Set;

/** A node with one account in the test's own thread and virtual time, that can crash and come back. */
public final class TestingSimNode {
    public static final JetStreamLimits UNLIMITED = new JetStreamLimits(-1, -1, -1, -1, -1, -1, -1, false, Map.of());
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** A message as a client sees it. */
    public record Message(String subject, String reply, String headers, String payload) {
        public static Message of(InboundMessage m) {
            byte[] headers = new byte[m.headersLength()];
            m.copyHeaders(headers, 0);
            byte[] payload = new byte[m.payloadLength()];
            m.copyPayload(payload, 0);
            return new Message(
                    m.subject(),
                    m.reply(),
                    new String(headers, StandardCharsets.UTF_8),
                    new String(payload, StandardCharsets.UTF_8));
        }

        /** The words behind NATS/1.0, or empty. */
        public String status() {
            String first = headers.isEmpty() ? "" : headers.substring(0, headers.indexOf('\r'));
            return first.length() > 9 ? first.substring(9) : "";
        }

        /** Whether it tells a publisher that no leader took the message, without a status that a library would retry. */
        public boolean isNotTaken() {
            return headers.isEmpty() && payload.contains("\"err_code\":10008");
        }

        /** Whether a stream has judged the publish that this answers. */
        public boolean isVerdict() {
            return !payload.isEmpty() && !isNotTaken();
        }

        public String header(String name) {
            int at = headers.indexOf("\n" + name + ":");
            return at < 0
                    ? null
                    : headers.substring(at + name.length() + 2, headers.indexOf('\r', at))
                            .strip();
        }
    }

    public final TestingGroupLoop loop = new TestingGroupLoop(1_800_000_000_000_000_000L);
    public final TestingLoops loops = new TestingLoops(loop, 1);

    /** One solo log and what survives a crash with it. */
    public record Solo(TestingLog log, TestingStoreFactory stores, Set<Checkpointed> parts) {}

    /** One on each group loop. */
    public final List<Solo> solos = loops.all().stream()
            .skip(1)
            .map(own -> new Solo(new TestingLog(own), new TestingStoreFactory(), new LinkedHashSet<>()))
            .toList();

    /** Of the first solo log, which takes the first stream. */
    public final TestingLog log = solos.getFirst().log();

    public final TestingStoreFactory stores = solos.getFirst().stores();
    public final TestingInternalClient client = new TestingInternalClient("A");

    public JetStreamOptions options =
            JetStreamOptions.builder(Path.of("unused"), "n1").build();
    public JetStreamLimits limits = UNLIMITED;
    public DiskSpace room = DiskSpace.ENOUGH;
    public GroupHosts hosts;

    /** The first solo log at work. */
    public HostedGroup engine;

    private int inbox;
    private final List<StoreDirectory> directories = new ArrayList<>();

    /** The object store and the disk; null before {@link #withArchive}. */
    public TestingObjects objects;

    public TestingDisk disk;
    public long cacheBytes = 16 << 20;

    /** Before {@link #start}: gives the node an archive, and real file stores with small segments. */
    public TestingSimNode withArchive() {
        objects = new TestingObjects();
        disk = new TestingDisk();
        return this;
    }

    private StoreFactory storesOf(int solo) {
        if (disk == null) {
            return solos.get(solo).stores();
        }
        StoreOptions small = TestingMembers.SMALL.withArchive(options.archive());
        directories.add(StoreDirectory.open(disk, Path.of("/js/" + solo), small, new StorageMetrics()));
        return directories.getLast();
    }

    /** Lets time pass, with a checkpoint each second. */
    public void runWithCheckpoints(int seconds) {
        for (int i = 0; i < seconds; i++) {
            loop.advance(TestingMembers.SECOND);
            checkpoint();
        }
    }

    public TestingSimNode start() {
        directories.clear();
        if (objects != null) {
            options = options.toBuilder()
                    .archive(objects.archive(cacheBytes, disk == null ? new TestingDisk() : disk))
                    .build();
        }
        hosts = loops.hosts(options, 1, false);
        hosts.catalog(new StandaloneCatalog(hosts));
        for (int i = 0; i < solos.size(); i++) {
            Solo solo = solos.get(i);
            hosts.all().get(i).open(GroupName.solo(i), solo.log(), storesOf(i), known(solo.parts()));
        }
        engine = groups().getFirst();
        groups().forEach(HostedGroup::start);
        hosts.enable("A", client, limits);
        loop.runAll();
        return this;
    }

    /** The log of the stream of this name. */
    public TestingLog logOf(String stream) {
        return (TestingLog) stream(stream).group().log();
    }

    /** The digests of the streams of all logs. */
    public List<Long> stateHashes() {
        return groups().stream().map(group -> group.streams().stateHash()).toList();
    }

    public List<HostedGroup> groups() {
        return hosts.groups().solo().all();
    }

    private CheckpointParts known(Set<Checkpointed> parts) {
        parts.clear();
        return new CheckpointParts() {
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
                return room;
            }
        };
    }

    /** Loses everything that is neither in the log nor in a checkpoint, then starts again. */
    public void crash() {
        if (objects != null) {
            options.archive().objects().close();
        }
        if (disk != null) {
            disk = disk.powerLoss(new Random(loop.now()));
        }
        // The old process is gone: its subscriptions with it.
        groups().forEach(group -> ((GroupApplier) group.context()).roleChanged(ReplicatedLog.Role.STOPPED, "", 0));
        hosts.control().stop();
        solos.forEach(solo -> solo.log().restart());
        start();
    }

    /** Writes checkpoints of what changed and lets the log forget what they contain. */
    public void checkpoint() {
        solos.forEach(solo -> checkpoint(solo.log(), solo.parts()));
        for (StoreDirectory directory : directories) {
            try {
                directory.syncDirectories();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static void checkpoint(TestingLog log, Set<Checkpointed> parts) {
        long index = log.appliedIndex();
        long safe = index;
        for (Checkpointed part : parts) {
            if (part.dirty()) {
                try {
                    part.begin(index).write();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        log.checkpointed(safe);
    }

    // --- client -----------------------------------------------------------------------------------------------

    public final class Inbox {
        public final String subject;
        public final List<Message> messages = new ArrayList<>();
        private final InternalSubscription subscription;

        private Inbox(String subject, String queue) {
            this.subject = subject;
            this.subscription = client.subscribeQueue(subject, queue, m -> messages.add(Message.of(m)));
        }

        public void close() {
            subscription.close();
            loop.runAll();
        }

        public Message take() {
            return messages.isEmpty() ? null : messages.removeFirst();
        }
    }

    public Inbox inbox() {
        return inbox("_INBOX." + ++inbox);
    }

    public Inbox inbox(String subject) {
        return queue(subject, "");
    }

    public Inbox queue(String subject, String queue) {
        Inbox box = new Inbox(subject, queue);
        loop.runAll();
        return box;
    }

    public static byte[] headers(String... pairs) {
        if (pairs.length == 0) {
            return new byte[0];
        }
        StringBuilder out = new StringBuilder("NATS/1.0\r\n");
        for (int i = 0; i < pairs.length; i += 2) {
            out.append(pairs[i]).append(": ").append(pairs[i + 1]).append("\r\n");
        }
        return out.append("\r\n").toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Sends without waiting for anything. */
    public void send(String subject, String reply, String payload, String... headers) {
        client.publish(subject, reply, headers(headers), payload.getBytes(StandardCharsets.UTF_8));
    }

    /** Answers a message, asking for a reply when {@code inbox} is not null. */
    public void answer(Message message, Inbox inbox, String payload) {
        send(message.reply, inbox == null ? null : inbox.subject, payload);
        loop.runAll();
    }

    /** Sends and answers the first reply, or null. */
    public Message request(String subject, String payload, String... headers) {
        Inbox box = inbox();
        send(subject, box.subject, payload, headers);
        loop.runAll();
        box.close();
        return box.messages.isEmpty() ? null : box.messages.getFirst();
    }

    public static JsonNode json(Message message) {
        try {
            return message == null ? null : MAPPER.readTree(message.payload);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public JsonNode api(String subject, String body, String... headers) {
        return json(request("$JS.API." + subject, body, headers));
    }

    /** Publishes and answers the acknowledgement. */
    public JsonNode publish(String subject, String payload, String... headers) {
        return json(request(subject, payload, headers));
    }

    public StreamLeader stream(String name) {
        return stream("A", name);
    }

    public StreamLeader stream(String account, String name) {
        int owner = hosts.accounts().get(account).directory().loopOf(name);
        if (owner == StreamDirectory.NOWHERE) {
            throw new IllegalArgumentException("no stream " + name);
        }
        return hosts.byIndex(owner).account(account).stream(name);
    }

    public JsonNode createStream(String name, String more) {
        return api("STREAM.CREATE." + name, "{\"name\":\"" + name + "\"" + (more.isEmpty() ? "" : "," + more) + "}");
    }

    /** Creates a stream and runs the loop until it is idle. The settings are JSON with single quotes. */
    public JsonNode create(String name, String more) {
        JsonNode made = createStream(name, Stored.json(more));
        loop.runAll();
        return made;
    }

    /** Updates a stream. The settings are JSON with single quotes. */
    public JsonNode update(String name, String more) {
        return api("STREAM.UPDATE." + name, Stored.json("{'name':'" + name + "'," + more + "}"));
    }

    public List<String> payloads(String name) {
        return Stored.payloads(stream(name));
    }

    public JsonNode createConsumer(String stream, String name, String more) {
        return api(
                "CONSUMER.CREATE." + stream + "." + name,
                "{\"stream_name\":\"" + stream + "\",\"config\":{\"durable_name\":\"" + name + "\""
                        + (more.isEmpty() ? "" : "," + more) + "}}");
    }
}
