package io.penstock.movein;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.JetStream;
import io.nats.client.Message;
import io.nats.client.PublishOptions;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.ObjectStoreConfiguration;
import io.penstock.movein.plan.StreamConfigs;
import io.penstock.movein.server.Server;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves from a real nats-server to one node of ours, which has an account for each test. */
@Tag("wire")
class MoveInWireTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int LEAF_PORT = ServerProcess.freePort();

    @TempDir
    static Path home;

    @AutoClose
    private static ServerProcess ours;

    @TempDir
    Path folder;

    private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();
    private ServerProcess old;
    private Server origin;
    private Server target;
    private String user;

    @BeforeAll
    static void startTarget() {
        ours = ServerProcess.start(Programs.broker(), home, """
                jetstream { store_dir: "@STORE@", domain: penstock, limits { duplicate_window: 2h } }
                leafnodes { listen: "127.0.0.1:%d" }
                accounts {
                  STEPS { jetstream: enabled, users: [{user: steps, password: p}] }
                  KINDS { jetstream: enabled, users: [{user: kinds, password: p}] }
                  KILLED { jetstream: enabled, users: [{user: killed, password: p}] }
                  CLUSTER { jetstream: enabled, users: [{user: cluster, password: p}] }
                  SMALL { jetstream { max_streams: 2, max_file: 10000 }, users: [{user: small, password: p}] }
                  TIGHT { jetstream { max_streams: 1 }, users: [{user: tight, password: p}] }
                }
                """.formatted(LEAF_PORT));
    }

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    private void start(String targetUser, String jetStream) {
        user = targetUser;
        old = keep(ServerProcess.start(Programs.reference(), folder, """
                jetstream { store_dir: "@STORE@", %s }
                pid_file: "@DIR@/pid"
                accounts { APP { jetstream: enabled, users: [{user: app, password: p}] } }
                """.formatted(jetStream)));
        origin = connect(url("app", old.port()));
        target = connect(url(user, ours.port()));
    }

    private static String url(String user, int port) {
        return "nats://" + user + ":p@127.0.0.1:" + port;
    }

    private Server connect(String url) {
        return keep(TestingAccount.connect(url));
    }

    private List<String> arguments(String... more) {
        return Stream.concat(
                        Stream.of(
                                "--from=" + url("app", old.port()),
                                "--to=" + url(user, ours.port()),
                                "--leaf-url=" + url(user, LEAF_PORT),
                                "--server-config=" + old.configuration(),
                                "--pid-file=" + old.folder().resolve("pid"),
                                "--settle=50ms",
                                "--timeout=60s",
                                "--link-timeout=60s"),
                        Stream.of(more))
                .toList();
    }

    /** Runs the command, and restarts an origin that cannot reload the link when the command asks for that. */
    private TestingCommand run(Consumer<String> listener, String... more) {
        boolean[] restart = {false};
        return TestingCommand.run(arguments(more), line -> {
            restart[0] |= line.contains("Restart the origin");
            if (restart[0] && line.contains("Waiting for the link")) {
                old.stop();
                old.start();
            }
            listener.accept(line);
        });
    }

    private String succeed(String... more) {
        TestingCommand run = run(_ -> {}, more);
        assertThat(run.exit()).as(run.output()).isZero();
        return run.output();
    }

    private static JsonNode create(Server at, String name, String config) {
        return at.api("STREAM.CREATE." + name, json("{'name':'" + name + "'," + config + "}"));
    }

    private static JsonNode declare(Server at, String stream, String name, String config) {
        return at.api(
                "CONSUMER.CREATE." + stream + "." + name,
                json("{'stream_name':'%s','config':{'durable_name':'%s','ack_policy':'explicit'%s}}"
                        .formatted(stream, name, config)));
    }

    private static JsonNode json(String text) {
        return TestingJson.of(text);
    }

    private void publish(String subject, int count) throws Exception {
        for (int i = 1; i <= count; i++) {
            origin.nats().jetStream().publish(subject, ("m" + i).getBytes(UTF_8));
        }
    }

    private static List<Message> fetch(Server at, String stream, String consumer, int count) throws Exception {
        var pull = at.nats().jetStream().subscribe(null, PullSubscribeOptions.bind(stream, consumer));
        List<Message> messages = new ArrayList<>();
        pull.pull(count);
        while (messages.size() < count) {
            messages.add(pull.nextMessage(PATIENCE));
            assertThat(messages.getLast()).isNotNull();
        }
        return messages;
    }

    private static void ack(List<Message> messages) throws Exception {
        for (Message message : messages) {
            message.ackSync(PATIENCE);
        }
    }

    private static Map<Long, String> bodies(List<Message> messages) {
        Map<Long, String> bodies = new TreeMap<>();
        messages.forEach(
                message -> bodies.put(message.metaData().streamSequence(), new String(message.getData(), UTF_8)));
        return bodies;
    }

    private static Map<Long, String> stored(Server at, String stream) throws Exception {
        Subscription all = at.nats()
                .jetStream()
                .subscribe(
                        null,
                        PushSubscribeOptions.builder().stream(stream)
                                .ordered(true)
                                .build());
        List<Message> messages = new ArrayList<>();
        for (long left = count(at, stream); left > 0; left--) {
            messages.add(all.nextMessage(PATIENCE));
        }
        all.unsubscribe();
        return bodies(messages);
    }

    private static long count(Server at, String stream) {
        return at.stream(stream).at("/state/messages").asLong();
    }

    private static List<JsonNode> snapshot(Server at) {
        List<JsonNode> all = new ArrayList<>();
        for (JsonNode stream : at.streams()) {
            all.add(stream.get("config"));
            all.add(stream.get("state"));
            at.consumers(StreamConfigs.name(stream)).forEach(consumer -> all.add(consumer.get("config")));
        }
        return all;
    }

    @Test
    void losesAndDoublesNothingUnderLoadWhenEachRunEndsAfterOneMoreStep() throws Exception {
        start("steps", "");
        create(origin, "ORDERS", "'subjects':['orders.>'],'duplicate_window':3600000000000");
        create(origin, "JOBS", "'subjects':['jobs.>'],'retention':'workqueue','duplicate_window':3600000000000");
        declare(origin, "ORDERS", "billing", "");
        declare(origin, "JOBS", "worker", ",'max_ack_pending':100000,'ack_wait':1000000000");
        publish("orders.old", 10);
        publish("jobs.old", 4);
        ack(fetch(origin, "ORDERS", "billing", 7).subList(0, 5));
        List<Message> jobs = fetch(origin, "JOBS", "worker", 3);
        ack(List.of(jobs.get(0), jobs.get(2)));
        Server application = connect(url("app", old.port()));
        TestingPublisher orders = keep(new TestingPublisher(application.nats(), "orders.new"));
        TestingPublisher work = keep(new TestingPublisher(application.nats(), "jobs.new"));
        orders.awaitMore();
        work.awaitMore();

        Set<String> steps = new HashSet<>();
        TestingCommand run;
        do {
            run = run(line -> {
                if (line.matches("(ORDERS|JOBS): [^%]*") && steps.add(line.replaceAll("\\d+", "N"))) {
                    throw new TestingCommand.Killed();
                }
            });
        } while (run.exit() == TestingCommand.KILLED);

        assertThat(run.exit()).as(run.output()).isZero();
        assertThat(steps).contains("ORDERS: mirror created", "ORDERS: writes stopped", "JOBS: backup taken");
        Map<Long, String> ordered = orders.finish();
        Map<Long, String> queued = work.finish();
        assertThat(stored(target, "ORDERS")).containsAllEntriesOf(ordered).hasSize(10 + ordered.size());
        assertThat(count(origin, "ORDERS"))
                .isEqualTo(origin.stream("ORDERS").at("/state/last_seq").asLong())
                .isLessThan(count(target, "ORDERS"));
        assertThat(bodies(fetch(target, "ORDERS", "billing", 1))).containsOnlyKeys(6L);
        declare(target, "ORDERS", "billing", "");
        JetStream again = target.nats().jetStream();
        PublishOptions id = PublishOptions.builder().messageId("load0").build();
        assertThat(again.publish("orders.new", new byte[0], id).isDuplicate()).isTrue();
        assertThat(again.publish("jobs.new", new byte[0], id).isDuplicate()).isTrue();

        long left = count(origin, "JOBS");
        assertThat(left).isEqualTo(origin.stream("JOBS").at("/state/last_seq").asLong() - 2);
        assertThat(count(target, "JOBS")).isEqualTo(2 + queued.size());
        Map<Long, String> worked = new TreeMap<>();
        while (count(target, "JOBS") > 0) {
            List<Message> batch = fetch(target, "JOBS", "worker", (int) Math.min(100, count(target, "JOBS")));
            batch.subList(0, batch.size() - 1).forEach(Message::ack);
            ack(List.of(batch.getLast()));
            worked.putAll(bodies(batch));
        }
        assertThat(worked).containsAllEntriesOf(queued).containsKeys(2L, 4L).hasSize(2 + queued.size());
        assertThat(count(origin, "JOBS")).isEqualTo(left);
    }

    @Test
    void movesBucketsAndEveryKindOfStreamAsTheyAreAtTheCutOver() throws Exception {
        start("kinds", "domain: old");
        assertThat(succeed()).contains("The origin is linked to the target");
        origin.nats()
                .keyValueManagement()
                .create(KeyValueConfiguration.builder().name("prices").build());
        origin.nats()
                .objectStoreManagement()
                .create(ObjectStoreConfiguration.builder("files").build());
        origin.nats().keyValue("prices").put("tea", "3");
        origin.nats().objectStore("files").put("kept", new byte[300_000]);
        origin.nats().objectStore("files").put("dropped", new byte[300_000]);
        String renamed = "'subjects':['in.*'],'subject_transform':{'src':'in.*','dest':'in.x.{{wildcard(1)}}'},"
                + "'republish':{'src':'>','dest':'out.>'},'deny_purge':true,'first_seq':100,'metadata':{'team':'a'}";
        create(origin, "RENAMED", renamed);
        create(origin, "TAIL", "'subjects':['tail']");
        create(origin, "EVENTS", "'subjects':['events'],'retention':'interest'");
        ObjectNode sealed = create(origin, "SEALED", "'subjects':['sealed']").withObjectProperty("config");
        publish("tail", 2);
        declare(origin, "TAIL", "late", ",'deliver_policy':'new'");
        declare(origin, "EVENTS", "fast", "");
        declare(origin, "EVENTS", "slow", "");
        for (String subject : List.of("in.a", "events", "sealed")) {
            publish(subject, 3);
        }
        origin.api("STREAM.UPDATE.SEALED", sealed.put("sealed", true));
        ack(fetch(origin, "EVENTS", "fast", 2));
        publish("tail", 3);
        origin.api("STREAM.MSG.DELETE.TAIL", json("{'seq':5}"));

        assertThat(succeed("--mirror-only")).contains("KV_prices: the mirror is current");
        assertThat(target.findStream("EVENTS").isMissingNode()).isTrue();
        origin.nats().keyValue("prices").put("tea", "4");
        origin.nats().objectStore("files").delete("dropped");
        origin.api("STREAM.PURGE.TAIL", json("{'seq':2}"));
        String output = succeed();

        assertThat(output).containsPattern("KV_prices +\\d+ ms").contains("6 streams moved");
        for (JsonNode stream : origin.streams()) {
            JsonNode state = target.stream(StreamConfigs.name(stream)).get("state");
            for (String field : List.of("messages", "first_seq", "last_seq", "consumer_count")) {
                assertThat(state.get(field)).as("%s of %s", field, stream).isEqualTo(stream.at("/state/" + field));
            }
        }
        assertThat(target.nats().keyValue("prices").update("tea", "5", 2)).isEqualTo(3);
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        target.nats().objectStore("files").get("kept", file);
        assertThat(file.size()).isEqualTo(300_000);
        create(target, "RENAMED", renamed);
        assertThat(target.api("STREAM.MSG.GET.RENAMED", json("{'seq':100}"))
                        .at("/message/subject")
                        .asText())
                .isEqualTo("in.x.a");
        assertThat(target.stream("SEALED").at("/config/sealed").asBoolean()).isTrue();
        assertThat(bodies(fetch(target, "TAIL", "late", 1))).containsOnlyKeys(3L);
        assertThat(bodies(fetch(target, "EVENTS", "fast", 1))).containsOnlyKeys(3L);
        assertThat(bodies(fetch(target, "EVENTS", "slow", 3))).containsOnlyKeys(1L, 2L, 3L);
        List<JsonNode> before = snapshot(target);
        succeed();
        assertThat(snapshot(target)).isEqualTo(before);
    }

    @Test
    void finishesAfterTheProcessIsKilledInTheWritePause() throws Exception {
        start("killed", "domain: old");
        create(origin, "ORDERS", "'subjects':['orders'],'duplicate_window':3600000000000");
        succeed("--mirror-only");
        TestingPublisher orders = keep(new TestingPublisher(target.nats(), "orders"));
        orders.awaitMore();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(arguments());
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (BufferedReader lines = process.inputReader(UTF_8)) {
            assertThat(lines.lines().anyMatch("ORDERS: writes stopped"::equals)).isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }

        succeed();

        Map<Long, String> acknowledged = orders.finish();
        assertThat(stored(target, "ORDERS")).isEqualTo(acknowledged);
    }

    @Test
    void waitsForEveryServerOfAClusterAndMovesItsReplicatedStream() throws Exception {
        user = "cluster";
        List<Integer> routes = List.of(ServerProcess.freePort(), ServerProcess.freePort());
        List<ServerProcess> members = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            members.add(keep(ServerProcess.start(Programs.reference(), folder.resolve("n" + i), """
                    server_name: n%d
                    jetstream { store_dir: "@STORE@", domain: old }
                    cluster { name: old, listen: "127.0.0.1:%d", routes: ["nats://127.0.0.1:%d"] }
                    pid_file: "@DIR@/pid"
                    accounts { APP { jetstream: enabled, users: [{user: app, password: p}] } }
                    """.formatted(
                            i, routes.get(i), routes.get(1 - i)))));
        }
        old = members.getFirst();
        ServerProcess second = members.getLast();
        origin = connect(url("app", old.port()));
        target = connect(url(user, ours.port()));
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> create(origin, "ORDERS", "'subjects':['orders'],'num_replicas':2")
                        .has("config"));
        assertThat(run(_ -> {}).output()).contains("the target is a single node. Use --replicas 1");
        TestingCommand waiting = run(
                line -> {
                    if (line.contains("the server at 127.0.0.1:" + second.port())) {
                        throw new TestingCommand.Killed();
                    }
                },
                "--replicas=1");
        assertThat(waiting.exit()).as(waiting.output()).isEqualTo(TestingCommand.KILLED);
        assertThat(target.streams()).isEmpty();

        second.stop();
        Files.copy(old.folder().resolve("move-in.conf"), second.folder().resolve("move-in.conf"));
        Files.writeString(second.configuration(), "include move-in.conf\n", StandardOpenOption.APPEND);
        second.start();
        TestingPublisher orders =
                keep(new TestingPublisher(connect(url("app", second.port())).nats(), "orders"));
        orders.awaitMore();
        startReplicatedConsumerAtSixOfSeven();
        declare(origin, "QUIET", "stuck", "");
        Map<Long, Message> jobs = await().atMost(PATIENCE)
                .until(() -> TestingAccount.fetch(origin, "QUIET", "stuck", 2), got -> !got.isEmpty());
        assertThat(origin.request(jobs.get(2L).getReplyTo(), null, new byte[0], PATIENCE))
                .isNotNull();
        assertThat(run(_ -> {}, "--replicas=1", "--stream=QUIET").output())
                .contains("QUIET > stuck: it waits for 1 acknowledgement", "QUIET works at the origin as before");
        moveWithDefaultsWhileAWorkerIsSlow();
        succeed("--replicas=1", "--allow-repeats");

        assertThat(bodies(fetch(target, "QUIET", "late", 2))).containsOnlyKeys(6L, 7L);
        Map<Long, String> acknowledged = orders.finish();
        assertThat(stored(target, "ORDERS")).isEqualTo(acknowledged);
    }

    /** The worker has finished the second of two jobs, and needs three more seconds for the first. */
    private void moveWithDefaultsWhileAWorkerIsSlow() throws Exception {
        create(origin, "BUSY", "'subjects':['busy']");
        declare(origin, "BUSY", "slow", "");
        publish("busy", 3);
        List<Message> jobs = fetch(origin, "BUSY", "slow", 2);
        jobs.getLast().ackSync(PATIENCE);
        List<String> defaults = arguments("--replicas=1", "--stream=BUSY").stream()
                .filter(argument -> !argument.startsWith("--settle"))
                .toList();

        TestingCommand run = TestingCommand.run(defaults, line -> {
            if (line.startsWith("BUSY: waiting for 1 acknowledgement")) {
                CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS).execute(jobs.getFirst()::ack);
            }
        });

        assertThat(run.exit()).as(run.output()).isZero();
        assertThat(bodies(fetch(target, "BUSY", "slow", 1))).containsOnlyKeys(3L);
    }

    /** A cluster reports the ack floor 0 while the first delivery is not acknowledged. */
    private void startReplicatedConsumerAtSixOfSeven() {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> create(origin, "QUIET", "'subjects':['quiet'],'num_replicas':2")
                        .has("config"));
        for (int i = 1; i <= 7; i++) {
            PublishOptions id = PublishOptions.builder().messageId("q" + i).build();
            await().pollDelay(Duration.ZERO)
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> origin.nats()
                                    .jetStream()
                                    .publish("quiet", new byte[0], id)
                                    .getSeqno()
                            > 0);
            if (i == 6) {
                declare(origin, "QUIET", "late", ",'deliver_policy':'last'");
                await().atMost(PATIENCE)
                        .until(() -> !TestingAccount.fetch(origin, "QUIET", "late", 1)
                                .isEmpty());
            }
        }
    }

    @Test
    void aDryRunNamesEveryObstacleAndNoRunChangesAnything() throws Exception {
        start("small", "");
        create(origin, "TAKEN", "'subjects':['taken']");
        create(origin, "WIDE", "'subjects':['shop.>'],'max_bytes':20000");
        create(origin, "COPY", "'mirror':{'name':'WIDE'}");
        create(origin, "ODD", "'subjects':['odd'],'duplicate_window':10800000000000");
        declare(origin, "WIDE", "c", "");
        create(target, "TAKEN", "'subjects':['shop.eu']");
        List<JsonNode> atOrigin = snapshot(origin);
        List<JsonNode> atTarget = snapshot(target);
        String configuration = Files.readString(old.configuration());

        for (String[] options : List.of(new String[] {"--dry-run"}, new String[0])) {
            TestingCommand run = run(_ -> {}, options);
            assertThat(run.exit()).as(run.output()).isEqualTo(3);
            assertThat(run.output())
                    .contains(
                            "account APP, no domain, 4 streams",
                            "TAKEN: the target has another stream of this name",
                            "WIDE: its subject shop.> overlaps shop.eu of the target's stream TAKEN",
                            "COPY: it copies other streams",
                            "ODD: the target does not accept its configuration",
                            "The account allows 2 streams and would have 4",
                            "The account allows 9.8 KiB of storage and would need 19.5 KiB");
        }
        target.api("STREAM.UPDATE.TAKEN", json("{'name':'TAKEN','subjects':['other']}"));
        assertThat(succeed("--dry-run", "--stream=WIDE", "--skip=COPY", "--ignore-limits"))
                .contains("mirror, then cut over", "Not kept:", "No obstacles. Nothing was changed.");
        target.api("STREAM.UPDATE.TAKEN", json("{'name':'TAKEN','subjects':['shop.eu']}"));

        assertThat(snapshot(origin)).isEqualTo(atOrigin);
        assertThat(snapshot(target)).isEqualTo(atTarget);
        assertThat(old.configuration()).hasContent(configuration);
        assertThat(folder.resolve("move-in.conf")).doesNotExist();
    }

    @Test
    void givesTheWritesBackWhenTheTargetRefusesAndAllowsOneRunAtATime() throws Exception {
        start("tight", "");
        create(target, "OTHER", "'subjects':['other']");
        create(origin, "JOBS", "'subjects':['jobs'],'retention':'workqueue'");
        declare(origin, "JOBS", "worker", "");
        List<TestingCommand> second = new ArrayList<>();

        TestingCommand run = run(
                line -> {
                    if (line.equals("JOBS: writes stopped")) {
                        second.add(TestingCommand.run(arguments()));
                        assertThatThrownBy(() -> publish("jobs", 1)).hasMessageContaining("503");
                    }
                },
                "--ignore-limits");

        assertThat(run.exit()).as(run.output()).isOne();
        assertThat(run.output()).contains("maximum number of streams", "JOBS works at the origin as before");
        assertThat(second.getFirst().output()).contains("another move-in is running");
        publish("jobs", 1);
        assertThat(fetch(origin, "JOBS", "worker", 1)).hasSize(1);
        assertThat(origin.stream("JOBS").toString()).doesNotContain("move-in");
    }
}
