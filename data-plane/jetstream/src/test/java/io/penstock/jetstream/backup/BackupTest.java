package io.penstock.jetstream.backup;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingServer.next;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.PublishRights;
import io.penstock.jetstream.TestingServer;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.storage.disk.TestingDisk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backups and restores from request to last answer, on a server with its own threads. */
class BackupTest {
    private record Chunk(String reply, String status, byte[] bytes) {}

    private final TestingDisk disk = new TestingDisk();
    private final TestingServer server = new TestingServer(disk);
    private final BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>();
    private final BlockingQueue<Message> answers = new LinkedBlockingQueue<>();
    private final Random random = new Random(1);

    @BeforeEach
    void fill() throws InterruptedException {
        server.client.subscribe("answers", m -> answers.add(Message.of(m)));
        server.client.subscribe("backup", m -> {
            byte[] bytes = new byte[m.payloadLength()];
            m.copyPayload(bytes, 0);
            chunks.add(new Chunk(m.reply(), Message.of(m).status(), bytes));
        });
        api("STREAM.CREATE.S", "{'name':'S'}");
        for (int i = 0; i < 3; i++) {
            publish(2_000);
        }
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private JsonNode api(String subject, String body) throws InterruptedException {
        return server.request("$JS.API." + subject, json(body));
    }

    private Message ask(String subject, byte[] body) throws InterruptedException {
        server.client.publish(subject, "answers", Headers.NONE, body);
        return next(answers);
    }

    private void publish(int length) throws InterruptedException {
        byte[] payload = new byte[length];
        random.nextBytes(payload);
        ask("S", payload);
    }

    private void createConsumer(String name, String more) throws InterruptedException {
        api(
                "CONSUMER.CREATE.S." + name,
                "{'stream_name':'S','config':{'durable_name':'" + name + "','ack_policy':'explicit'" + more + "}}");
    }

    private BlockingQueue<Message> advisories(String word) {
        BlockingQueue<Message> heard = new LinkedBlockingQueue<>();
        server.client.subscribe("$JS.EVENT.ADVISORY.STREAM." + word + ".S", m -> heard.add(Message.of(m)));
        return heard;
    }

    private Chunk chunk() throws InterruptedException {
        return chunks.poll(1, TimeUnit.MINUTES);
    }

    /** Takes a backup, and deletes the stream. */
    private byte[] backUp(String more) throws InterruptedException {
        byte[] backup = snapshot(more);
        api("STREAM.DELETE.S", "");
        return backup;
    }

    private byte[] snapshot(String more) throws InterruptedException {
        BlockingQueue<Message> ended = advisories("SNAPSHOT_COMPLETE");
        api("STREAM.SNAPSHOT.S", "{'deliver_subject':'backup'" + more + "}");
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        Chunk chunk = chunk();
        for (; chunk.reply != null; chunk = chunk()) {
            backup.writeBytes(chunk.bytes);
            server.client.publish(chunk.reply, null, Headers.NONE, Headers.NONE);
        }
        assertThat(chunk.status).isEqualTo("204");
        assertThat(TestingSimNode.json(next(ended)).has("error")).isFalse();
        return backup.toByteArray();
    }

    private String beginRestore(String config) throws InterruptedException {
        return api("STREAM.RESTORE.S", "{'config':{" + config + "},'state':{}}")
                .get("deliver_subject")
                .asText();
    }

    private JsonNode send(String subject, byte[] backup) throws InterruptedException {
        Message answer = ask(subject, backup);
        return TestingSimNode.json(answer.payload().isEmpty() ? ask(subject, Headers.NONE) : answer);
    }

    private JsonNode restore(byte[] backup) throws InterruptedException {
        return send(beginRestore("'name':'S'"), backup);
    }

    @Test
    void aRestoreDoesNotReviveTheSchedulesThatAMirrorHasEnded() throws InterruptedException {
        api("STREAM.DELETE.S", "");
        api("STREAM.CREATE.O", "{'name':'O','subjects':['o.*'],'allow_msg_schedules':true}");
        api("STREAM.CREATE.S", "{'name':'S','mirror':{'name':'O'}}");
        byte[] schedule = TestingSimNode.headers("Nats-Schedule", "@every 1h", "Nats-Schedule-Target", "o.run");
        for (String job : List.of("o.cancelled", "o.wanted")) {
            server.client.publish(job, "answers", schedule, Headers.NONE);
            next(answers);
        }
        awaitSchedules(2);
        api("STREAM.PURGE.O", "{'filter':'o.cancelled'}");
        awaitSchedules(1);
        api("STREAM.DELETE.O", "");

        byte[] backup = backUp("");
        JsonNode restored = send(beginRestore("'name':'S','mirror':{'name':'O'}"), backup);
        assertThat(restored.at("/state/messages").asInt()).isEqualTo(2);
        assertThat(scheduled()).containsExactly("o.wanted");
    }

    private List<String> scheduled() throws InterruptedException {
        return api("STREAM.SCHEDULES.S", "").path("schedules").findValuesAsText("subject");
    }

    private void awaitSchedules(int count) throws InterruptedException {
        for (int left = 600; left > 0 && scheduled().size() != count; left--) {
            assertThat(answers.poll(100, TimeUnit.MILLISECONDS)).isNull();
        }
        assertThat(scheduled()).hasSize(count);
    }

    private void limit(long storage, long consumers) {
        server.accounts.accountEnabled(
                "A", server.client, new JetStreamLimits(1, storage, -1, consumers, -1, -1, -1, false, Map.of()));
        server.jetStream.sums();
    }

    private void assertNothingIsLeft() throws InterruptedException {
        assertThat(error(api("STREAM.INFO.S", ""))).isEqualTo(10059);
        assertThat(disk.files(".part")).isEmpty();
    }

    /** A backup whose five consumers have so many different positions of wildcards together. */
    private byte[] madeUpBackup(int layouts) throws InterruptedException, IOException {
        for (int c = 0; c < 5; c++) {
            createConsumer("c" + c, ",'filter_subjects':['one','two']");
        }
        var in = new ArchiveReader(new ByteArrayInputStream(TestingArchives.uncompressed(backUp(""))), 1 << 20);
        ByteArrayOutputStream madeUp = new ByteArrayOutputStream();
        try (FrameOutput frames = new FrameOutput(madeUp)) {
            ArchiveWriter out = new ArchiveWriter(frames);
            int consumer = 0;
            for (ArchiveEntry entry = in.next(); !entry.isEnd(); entry = in.next()) {
                if (entry.name().startsWith(ArchiveEntry.CONSUMERS)) {
                    String filters = IntStream.iterate(++consumer, n -> n <= layouts, n -> n + 5)
                            .mapToObj(n -> "\"k" + n
                                    + Integer.toBinaryString(1024 + n)
                                            .replace("0", ".a")
                                            .replace("1", ".*") + "\"")
                            .collect(Collectors.joining(","));
                    byte[] body = new String(entry.body(), UTF_8)
                            .replace("\"one\",\"two\"", filters)
                            .getBytes(UTF_8);
                    out.write(new ArchiveEntry(entry.name(), entry.timestampNanos(), 0, 0, body));
                } else {
                    out.write(entry);
                }
            }
            out.write(ArchiveEntry.END);
        }
        return madeUp.toByteArray();
    }

    @ParameterizedTest
    @CsvSource({"true, 512, false", "true, 513, true", "false, 513, false"})
    void aTenantsBackupHasABoundOnTheWildcardsOfAllItsConsumers(boolean managed, int layouts, boolean refused)
            throws InterruptedException, IOException {
        byte[] backup = madeUpBackup(layouts);
        server.accounts.accountEnabled("A", server.client, TestingSimNode.UNLIMITED.withPolicy(1, managed));
        server.jetStream.sums();

        JsonNode answer = restore(backup);

        if (refused) {
            assertThat(answer.at("/error/description").asText()).contains("consumers, maximum allowed is 512");
            assertNothingIsLeft();
        } else {
            assertThat(answer.at("/state/consumer_count").asInt())
                    .as("%s", answer)
                    .isEqualTo(5);
        }
    }

    @Test
    void aLateAckCountsAfterARestoreOnlyForTheSameMessage() throws InterruptedException {
        String pull = "$JS.API.CONSUMER.MSG.NEXT.S.c";
        createConsumer("c", ",'opt_start_seq':3,'deliver_policy':'by_start_sequence'");
        String kept = next(server.send(pull, "")).reply();
        ask(kept, "+WPI".getBytes(UTF_8));
        byte[] backup = snapshot("");
        publish(1);
        String lost = next(server.send(pull, "")).reply();
        api("STREAM.DELETE.S", "");
        assertThat(error(restore(backup))).isZero();
        publish(2);
        next(server.send(pull, ""));

        server.client.publish(lost, null, Headers.NONE, Headers.NONE);
        ask(kept, Headers.NONE);

        JsonNode info = api("CONSUMER.INFO.S.c", "");
        assertThat(info.at("/ack_floor/stream_seq").asInt()).isEqualTo(3);
        assertThat(info.path("num_ack_pending").asInt()).isOne();
    }

    @Test
    void aRestoredConsumerStillWaitsForItsStartSequence() throws InterruptedException {
        createConsumer("later", ",'deliver_policy':'by_start_sequence','opt_start_seq':6");
        assertThat(error(restore(backUp("")))).isZero();
        for (int i = 4; i <= 6; i++) {
            publish(i);
        }

        assertThat(api("CONSUMER.INFO.S.later", "").path("num_pending").asInt()).isEqualTo(1);
        assertThat(next(server.send("$JS.API.CONSUMER.MSG.NEXT.S.later", "")).reply())
                .contains(".later.1.6.1.");
    }

    @Test
    void aWatcherThatResumedAboveTheLimitDoesNotStopTheRestore() throws InterruptedException {
        limit(-1, 1);
        createConsumer("worker", "");
        String watcher = "{'stream_name':'S','config':{'ack_policy':'none','num_replicas':1,'deliver_subject':'w',"
                + "'deliver_policy':'by_start_sequence','opt_start_seq':1,'inactive_threshold':300000000000}}";
        assertThat(error(api("CONSUMER.CREATE.S.again", watcher))).isZero();

        assertThat(error(restore(backUp("")))).isZero();

        assertThat(api("CONSUMER.NAMES.S", "").get("consumers")).hasToString("[\"worker\"]");
    }

    @Test
    void aRestoreBringsBackTheMessagesAndWhereEachConsumerWas() throws InterruptedException {
        publish(300_000);
        publish(10);
        api("STREAM.MSG.DELETE.S", "{'seq':3}");
        createConsumer("logged", "");
        createConsumer("memory", ",'mem_storage':true");
        for (String name : List.of("logged", "memory")) {
            ask(next(server.send("$JS.API.CONSUMER.MSG.NEXT.S." + name, "")).reply(), Headers.NONE);
        }
        JsonNode state = api("STREAM.INFO.S", "").get("state");
        JsonNode large = api("STREAM.MSG.GET.S", "{'seq':4}");
        byte[] backup = backUp("");
        BlockingQueue<Message> begun = advisories("RESTORE_CREATE");
        BlockingQueue<Message> ended = advisories("RESTORE_COMPLETE");

        assertThat(restore(backup).get("state")).isEqualTo(state);
        assertThat(api("STREAM.MSG.GET.S", "{'seq':4}")).isEqualTo(large);
        for (String name : List.of("logged", "memory")) {
            JsonNode info = api("CONSUMER.INFO.S." + name, "");
            assertThat(info.at("/ack_floor/stream_seq").asInt()).as(name).isOne();
            assertThat(info.get("num_pending").asInt()).as(name).isEqualTo(3);
        }
        assertThat(TestingSimNode.json(next(begun)).get("type").asText())
                .isEqualTo("io.nats.jetstream.advisory.v1.restore_create");
        JsonNode advisory = TestingSimNode.json(next(ended));
        assertThat(advisory.get("bytes").asInt()).isEqualTo(backup.length);
        assertThat(advisory.at("/client/acc").asText()).isEqualTo("A");
        assertThat(disk.files(".part")).isEmpty();
    }

    @Test
    void aBackupInSmallChunksWithoutConsumersIsRestoredUnderTheNameInTheSubject() throws InterruptedException {
        createConsumer("c", "");
        byte[] backup = backUp(",'no_consumers':true,'chunk_size':1024,'window_size':1024");
        assertThat(error(api("STREAM.RESTORE.T", "{'config':{'name':'S'}}"))).isEqualTo(10056);
        JsonNode state = send(beginRestore(""), backup).get("state");
        assertThat(state.get("messages").asInt()).isEqualTo(3);
        assertThat(state.get("consumer_count").asInt()).isZero();
    }

    @Test
    void aBackupSendsOneWindowAndEndsWithItsStream() throws InterruptedException {
        BlockingQueue<Message> ended = advisories("SNAPSHOT_COMPLETE");
        api("STREAM.SNAPSHOT.S", "{'deliver_subject':'backup','chunk_size':1,'window_size':2048}");
        assertThat(chunk().bytes).hasSize(1024);
        assertThat(chunk().reply).startsWith("$JS.SNAPSHOT.ACK.S.").endsWith(".1024.2");
        api("STREAM.DELETE.S", "");
        assertThat(chunk().reply).isNull();
        assertThat(TestingSimNode.json(next(ended)).has("error")).isTrue();
    }

    @Test
    void aDamagedOrShortBackupLeavesNothingAndFreesItsPlace() throws InterruptedException {
        byte[] backup = backUp("");
        byte[] damaged = backup.clone();
        damaged[backup.length / 2] ^= 1;
        for (int i = 0; i < 9; i++) {
            assertThat(error(restore(i == 0 ? damaged : Arrays.copyOf(backup, backup.length * i / 9))))
                    .isEqualTo(10062);
        }
        assertNothingIsLeft();
        assertThat(restore(backup).at("/state/messages").asInt()).isEqualTo(3);
    }

    @Test
    void aRestoreKeepsToTheAccountsStorageAndConsumers() throws InterruptedException {
        createConsumer("a", "");
        createConsumer("b", "");
        long bytes = api("STREAM.INFO.S", "").at("/state/bytes").asLong();
        byte[] backup = backUp("");
        limit(bytes - 1, 2);
        assertThat(error(restore(backup))).isEqualTo(10047);
        assertThat(error(TestingSimNode.json(ask(beginRestore(""), new byte[(1 << 20) + (int) bytes]))))
                .isEqualTo(10047);
        limit(bytes, 1);
        assertThat(restore(backup).at("/error/description").asText()).contains("maximum consumers");
        assertNothingIsLeft();
        limit(bytes, 2);
        assertThat(restore(backup).at("/state/consumer_count").asInt()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"S, false", "COPY, true"})
    void consumersSendNothingUnderAnotherName(String name, boolean quiet) throws InterruptedException {
        api("STREAM.CREATE.DEAD", "{'name':'DEAD'}");
        createConsumer("push", ",'deliver_subject':'workers'");
        createConsumer("pull", ",'metadata':{'penstock.dead_letter_subject':'DEAD'}");
        byte[] backup = backUp("");
        BlockingQueue<Message> jobs = new LinkedBlockingQueue<>();
        server.client.subscribe("workers", m -> jobs.add(Message.of(m)));

        String subject = api("STREAM.RESTORE." + name, "{'config':{},'state':{}}")
                .get("deliver_subject")
                .asText();
        assertThat(send(subject, backup).get("error")).isNull();

        assertThat(api("CONSUMER.INFO." + name + ".pull", "")
                        .at("/config/metadata")
                        .has("penstock.dead_letter_subject"))
                .isNotEqualTo(quiet);
        assertThat(api("CONSUMER.INFO." + name + ".push", "").path("paused").asBoolean())
                .isEqualTo(quiet);
        if (quiet) {
            assertThat(jobs).isEmpty();
            api("CONSUMER.PAUSE.COPY.push", "");
        }
        assertThat(next(jobs).subject()).isEqualTo("S");
    }

    /** The queue is copied first, and its mirror after two more jobs have passed. */
    @ParameterizedTest
    @CsvSource({"workqueue, false", "interest, false", "workqueue, true"})
    void aMirrorThatIsAheadOfItsRestoredQueueGoesOnUnlessSequencesWereUsedAgain(String retention, boolean usedAgain)
            throws Exception {
        api("STREAM.DELETE.S", "");
        server.unlocked.origin = new MessageOrigin(
                ConnectionKind.JETSTREAM.text(),
                0,
                "A",
                "",
                "",
                "",
                "",
                "",
                "",
                "",
                "",
                "",
                0,
                0,
                PublishRights.ALL,
                PublishRights.ALL,
                false);
        String queue = "'name':'S','retention':'" + retention + "'";
        String mirror = "{'name':'M','mirror':{'name':'S'},'metadata':{'penstock.suspended':'%s'}}";
        api("STREAM.CREATE.S", "{" + queue + "}");
        api("STREAM.CREATE.M", mirror.formatted(false));
        TestingServer.await(
                () -> api("STREAM.INFO.S", "").at("/state/consumer_count").asInt() == 1);
        publish(1);
        awaitMirrored(1);
        api("STREAM.UPDATE.M", mirror.formatted(true));
        publish(1);
        byte[] backup = snapshot("");
        api("STREAM.UPDATE.M", mirror.formatted(false));
        publish(1);
        publish(1);
        awaitMirrored(4);
        api("STREAM.UPDATE.M", mirror.formatted(true));
        api("STREAM.DELETE.S", "");
        assertThat(send(beginRestore(queue), backup).get("error")).isNull();
        if (usedAgain) {
            publish(1);
        }

        api("STREAM.UPDATE.M", mirror.formatted(false));

        if (usedAgain) {
            TestingServer.await(() -> api("STREAM.STATUS.M", "")
                    .at("/mirror/stall_reason")
                    .asText()
                    .equals("origin_recreated"));
            assertThat(api("STREAM.MSG.GET.S", "{'seq':3}").has("message")).isTrue();
        } else {
            TestingServer.await(
                    () -> api("STREAM.INFO.S", "").at("/state/messages").asInt() == 0);
            publish(1);
            awaitMirrored(5);
        }
    }

    private void awaitMirrored(int messages) throws Exception {
        TestingServer.await(() -> api("STREAM.INFO.M", "").at("/state/messages").asInt() == messages);
    }

    @Test
    void aRestoredStreamRemembersWhatItsEarlierFiltersCopied() throws Exception {
        api("STREAM.DELETE.S", "");
        api("STREAM.CREATE.O", "{'name':'O'}");
        ask("O", new byte[1]);
        api("STREAM.CREATE.S", "{'name':'S','sources':[{'name':'O'}]}");
        TestingServer.await(() -> api("STREAM.INFO.S", "").at("/state/messages").asInt() == 1);
        String filtered = "'name':'S','sources':[{'name':'O','filter_subject':'O'}]";
        api("STREAM.UPDATE.S", "{" + filtered + "}");

        byte[] backup = backUp("");

        send(beginRestore(filtered), backup);
        ask("O", new byte[1]);

        TestingServer.await(() -> api("STREAM.INFO.S", "").at("/sources/0/seq").asInt() == 2);
        assertThat(api("STREAM.INFO.S", "").at("/state/messages").asInt()).isEqualTo(2);
    }

    @Test
    void aStreamThatIsCreatedDuringTheUploadIsKept() throws InterruptedException {
        byte[] backup = backUp("");
        String subject = beginRestore("");
        api("STREAM.CREATE.S", "{'name':'S'}");
        assertThat(error(send(subject, backup))).isEqualTo(10130);
        assertThat(api("STREAM.INFO.S", "").at("/state/messages").asInt(-1)).isZero();
    }

    @Test
    void onlyATenantsOwnBackupHasBoundsOnItsLists() throws InterruptedException {
        byte[] backup = backUp("");
        String config = IntStream.range(0, 20_000)
                .mapToObj(i -> "'s." + i + "x".repeat(220) + "'")
                .collect(Collectors.joining(",", "'name':'S','subjects':['S',", "]"));

        assertThat(send(beginRestore(config), backup).at("/config/subjects")).hasSize(20_001);

        api("STREAM.DELETE.S", "");
        server.accounts.accountEnabled(
                "A",
                server.client,
                new JetStreamLimits(1, -1, -1, -1, -1, -1, -1, false, Map.of()).withPolicy(1, true));
        server.jetStream.sums();
        assertThat(api("STREAM.RESTORE.S", "{'config':{" + config + "},'state':{}}")
                        .at("/error/description")
                        .asText())
                .contains("maximum allowed is 4194304 bytes");
    }
}
