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
final class TestingSimNode {
    static final JetStreamLimits UNLIMITED = new JetStreamLimits(-1, -1, -1, -1, -1, -1, -1, false, Map.of());
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** A message as a client sees it. */
    record Message(String subject, String reply, String headers, String payload) {
        static Message of(InboundMessage m) {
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
        String status() {
            String first = headers.isEmpty() ? "" : headers.substring(0, headers.indexOf('\r'));
            return first.length() > 9 ? first.substring(9) : "";
        }

        /** Whether it tells a publisher that no leader took the message, without a status that a library would retry. */
        boolean isNotTaken() {
            return headers.isEmpty() && payload.contains("\"err_code\":10008");
        }

        /** Whether a stream has judged the publish that this answers. */
        boolean isVerdict() {
            return !payload.isEmpty() && !isNotTaken();
        }

        String header(String name) {
            int at = headers.indexOf("\n" + name + ":");
            return at < 0
                    ? null
                    : headers.substring(at + name.length() + 2, headers.indexOf('\r', at))
                            .strip();
        }
    }

    final TestingGroupLoop loop = new TestingGroupLoop(1_800_000_000_000_000_000L);
    final TestingLoops loops = new TestingLoops(loop, 1);

    /** One solo log and what survives a crash with it. */
    record Solo(TestingLog log, TestingStoreFactory stores, Set<Checkpointed> parts) {}

    /** One on each group loop. */
    final List<Solo> solos = loops.all().stream()
            .skip(1)
            .map(own -> new Solo(new TestingLog(own), new TestingStoreFactory(), new LinkedHashSet<>()))
            .toList();

    /** Of the first solo log, which takes the first stream. */
    final TestingLog log = solos.getFirst().log();

    final TestingStoreFactory stores = solos.getFirst().stores();
    final TestingInternalClient client = new TestingInternalClient("A");

    JetStreamOptions options = JetStreamOptions.builder(Path.of("unused"), "n1").build();
    JetStreamLimits limits = UNLIMITED;
    DiskSpace room = DiskSpace.ENOUGH;
    GroupHosts hosts;

    /** The first solo log at work. */
    HostedGroup engine;

    private int inbox;
    private final List<StoreDirectory> directories = new ArrayList<>();

    /** The object store and the disk; null before {@link #withArchive}. */
    TestingObjects objects;

    TestingDisk disk;
    long cacheBytes = 16 << 20;

    /** Before {@link #start}: gives the node an archive, and real file stores with small segments. */
    TestingSimNode withArchive() {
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
    void runWithCheckpoints(int seconds) {
        for (int i = 0; i < seconds; i++) {
            loop.advance(TestingMembers.SECOND);
            checkpoint();
        }
    }

    TestingSimNode start() {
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
    TestingLog logOf(String stream) {
        return (TestingLog) stream(stream).group().log();
    }

    /** The digests of the streams of all logs. */
    List<Long> stateHashes() {
        return groups().stream().map(group -> group.streams().stateHash()).toList();
    }

    List<HostedGroup> groups() {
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
    void crash() {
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
    void checkpoint() {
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

    final class Inbox {
        final String subject;
        final List<Message> messages = new ArrayList<>();
        private final InternalSubscription subscription;

        private Inbox(String subject, String queue) {
            this.subject = subject;
            this.subscription = client.subscribeQueue(subject, queue, m -> messages.add(Message.of(m)));
        }

        void close() {
            subscription.close();
            loop.runAll();
        }

        Message take() {
            return messages.isEmpty() ? null : messages.removeFirst();
        }
    }

    Inbox inbox() {
        return inbox("_INBOX." + ++inbox);
    }

    Inbox inbox(String subject) {
        return queue(subject, "");
    }

    Inbox queue(String subject, String queue) {
        Inbox box = new Inbox(subject, queue);
        loop.runAll();
        return box;
    }

    static byte[] headers(String... pairs) {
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
    void send(String subject, String reply, String payload, String... headers) {
        client.publish(subject, reply, headers(headers), payload.getBytes(StandardCharsets.UTF_8));
    }

    /** Answers a message, asking for a reply when {@code inbox} is not null. */
    void answer(Message message, Inbox inbox, String payload) {
        send(message.reply, inbox == null ? null : inbox.subject, payload);
        loop.runAll();
    }

    /** Sends and answers the first reply, or null. */
    Message request(String subject, String payload, String... headers) {
        Inbox box = inbox();
        send(subject, box.subject, payload, headers);
        loop.runAll();
        box.close();
        return box.messages.isEmpty() ? null : box.messages.getFirst();
    }

    static JsonNode json(Message message) {
        try {
            return message == null ? null : MAPPER.readTree(message.payload);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    JsonNode api(String subject, String body, String... headers) {
        return json(request("$JS.API." + subject, body, headers));
    }

    /** Publishes and answers the acknowledgement. */
    JsonNode publish(String subject, String payload, String... headers) {
        return json(request(subject, payload, headers));
    }

    StreamLeader stream(String name) {
        return stream("A", name);
    }

    StreamLeader stream(String account, String name) {
        int owner = hosts.accounts().get(account).directory().loopOf(name);
        if (owner == StreamDirectory.NOWHERE) {
            throw new IllegalArgumentException("no stream " + name);
        }
        return hosts.byIndex(owner).account(account).stream(name);
    }

    JsonNode createStream(String name, String more) {
        return api("STREAM.CREATE." + name, "{\"name\":\"" + name + "\"" + (more.isEmpty() ? "" : "," + more) + "}");
    }

    /** Creates a stream and runs the loop until it is idle. The settings are JSON with single quotes. */
    JsonNode create(String name, String more) {
        JsonNode made = createStream(name, Stored.json(more));
        loop.runAll();
        return made;
    }

    /** Updates a stream. The settings are JSON with single quotes. */
    JsonNode update(String name, String more) {
        return api("STREAM.UPDATE." + name, Stored.json("{'name':'" + name + "'," + more + "}"));
    }

    List<String> payloads(String name) {
        return Stored.payloads(stream(name));
    }

    JsonNode createConsumer(String stream, String name, String more) {
        return api(
                "CONSUMER.CREATE." + stream + "." + name,
                "{\"stream_name\":\"" + stream + "\",\"config\":{\"durable_name\":\"" + name + "\""
                        + (more.isEmpty() ? "" : "," + more) + "}}");
    }
}
