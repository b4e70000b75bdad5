package io.penstock.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import io.nats.client.Subscription;
import io.penstock.jetstream.cluster.health.Ailment;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingSites;
import io.penstock.testkit.FreePorts;
import io.penstock.testkit.Programs;
import io.penstock.testkit.faults.SlowDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three node processes whose disks, which also hold their logs, really hang. A client publishes and never resends. */
@Tag("wire")
class SickNodeWireTest {
    private static final long PUBLISH_EVERY_MILLIS = 10;
    private static final Duration ANSWER = Duration.ofSeconds(20);

    @TempDir
    private Path directory;

    private final List<SlowDisk> disks = new ArrayList<>();
    private final List<Integer> debugPorts = FreePorts.take(3);
    private final List<CompletableFuture<String>> answers = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService publisher = Executors.newSingleThreadScheduledExecutor();
    private TestingProcessCluster nodes;
    private TestingClient client;
    private int sick;
    private int well;

    /** Starts a cluster in which one node leads the stream and the metadata, and publishes through another. */
    private void start(boolean debuggable) throws Exception {
        assumeThat(Programs.installed("cc")).as("a C compiler is installed").isPresent();
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.jetStream("loops: 1");
        for (int i = 0; i < 3; i++) {
            disks.add(new SlowDisk(directory.resolve("disk" + i), nodes.home(i)));
            String agent =
                    "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:" + debugPorts.get(i);
            nodes.environment(
                    i,
                    debuggable
                            ? Map.of("PENSTOCK_JAVA_OPTS", "$PENSTOCK_JAVA_OPTS " + agent)
                            : disks.get(i).environment());
        }
        nodes.startAll();
        sick = Integer.parseInt(metadataLeader().substring(1));
        well = (sick + 1) % 3;
        client = nodes.connect(well, "a");
        client.stream("S", "'subjects':['s'],'num_replicas':3,'allow_direct':true");
        nodes.awaitWhole(well, "S", 3);
        if (!nodes.awaitLeader(well, "S").equals("n" + sick)) {
            client.require("STREAM.LEADER.STEPDOWN.S", "{'placement':{'preferred':'n" + sick + "'}}");
            client.await("STREAM.INFO.S", "/cluster/leader", "n" + sick);
        }
        var _ = publisher.scheduleWithFixedDelay(this::publish, 0, PUBLISH_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        awaitPublishes(100);
    }

    @AfterEach
    void stop() {
        publisher.close();
        disks.forEach(SlowDisk::heal);
        TestingNodeProcess.closeAll(Arrays.asList(client, nodes));
    }

    private String metadataLeader() throws Exception {
        return nodes.node(well).json("jsz").at("/meta_cluster/leader").asText();
    }

    private void publish() {
        answers.add(client.nats()
                .requestWithTimeout("s", TestingSites.bytes(Integer.toString(answers.size() + 1)), ANSWER)
                .handle((answer, failure) -> failure == null ? TestingClient.text(answer) : failure.toString()));
    }

    private void awaitPublishes(int more) {
        int wanted = answers.size() + more;
        TestingClient.eventually().until(() -> answers.size() >= wanted);
    }

    private void assertNoPublishFailed() throws Exception {
        publisher.close();
        assertThat(answers.stream()
                        .map(CompletableFuture::join)
                        .filter(text -> !text.contains("\"seq\"") || text.contains("error")))
                .isEmpty();
        assertThat(client.texts("S", answers.size())).isEqualTo(TestingClient.numbers(1, answers.size()));
    }

    private void assertSick(int index, Ailment ailment) throws Exception {
        TestingNodeProcess node = nodes.node(index);
        TestingClient.eventually()
                .untilAsserted(() -> assertThat(node.get("healthz").body()).contains(ailment.cause()));
        assertThat(node.get("metrics").body())
                .contains("penstock_node_sick{cause=\"" + ailment.name().toLowerCase(Locale.ROOT) + "\"} 1");
        assertThat(node.get("healthz?js-server-only=1").statusCode()).isEqualTo(200);
        assertThat(node.get("healthz?js-enabled-only=1").statusCode()).isEqualTo(200);
        assertThat(node.get("healthz?joined=1").statusCode()).isEqualTo(200);
    }

    private void assertTheOthersTakeOver(Ailment ailment) throws Exception {
        TestingClient.eventually().untilAsserted(() -> {
            assertThat(metadataLeader()).isNotIn("", "n" + sick);
            assertThat(nodes.leader(well, "S")).isNotIn("", "n" + sick);
        });
        assertSick(sick, ailment);
        assertThat(nodes.ask(well, "META.BALANCER.INFO", "").toString()).contains("sick_node", ailment.cause());
        awaitPublishes(300);
        assertNoPublishFailed();
        assertItsClientsAreServed();
        for (int i = 0; i < 3; i++) {
            client.stream("One" + i, "'num_replicas':1");
            assertThat(nodes.awaitLeader(well, "One" + i)).isNotEqualTo("n" + sick);
        }
    }

    private void assertItsClientsAreServed() throws Exception {
        // An event loop logs a refused login.
        try (TestingNodeProcess.Client refused = nodes.node(sick).connect(",\"user\":\"a\",\"pass\":\"wrong\"")) {
            nodes.allowError("authentication error");
            assertThat(refused.await("-ERR")).contains("Authorization");
        }
        try (TestingClient local = nodes.connect(sick, "a")) {
            for (int i = 1; i <= 20; i++) {
                assertThat(local.request("$JS.API.DIRECT.GET.S", null, "{'seq':" + i + "}", ANSWER)
                                .asInt())
                        .isEqualTo(i);
            }
            local.publish("s", 0, 0);
        }
    }

    private void assertItCatchesUp() throws Exception {
        nodes.awaitReady();
        nodes.awaitWhole(well, "S", 3);
        nodes.node(sick).awaitLog("this node is well again");
    }

    @ParameterizedTest
    @EnumSource(SlowDisk.Call.class)
    void aLeaderWhoseDiskHangsGivesUp(SlowDisk.Call call) throws Exception {
        start(false);
        disks.get(sick).hang(call);
        assertTheOthersTakeOver(call == SlowDisk.Call.READ ? Ailment.READS_HANG : Ailment.WRITES_HANG);
        disks.get(sick).heal();
        assertItCatchesUp();

        String back = "{'placement':{'preferred':'n" + sick + "'}}";
        assertThat(client.request("$JS.API.STREAM.LEADER.STEPDOWN.S", null, back, ANSWER)
                        .toString())
                .contains("may not lead yet: it is or was sick");
        assertThat(nodes.ask(well, "META.LEADER.STEPDOWN", back.replace('\'', '"'))
                        .toString())
                .contains("no suitable peers");
    }

    /** Each stall ends the lease, but is too short for an election. */
    @Test
    void aLeaderThatKeepsStallingGivesUp() throws Exception {
        start(false);
        for (int stall = 0; stall < 8; stall++) {
            nodes.node(sick).signal("STOP");
            TimeUnit.MILLISECONDS.sleep(1_150); // tidy: allowed, the length of the fault
            nodes.node(sick).signal("CONT");
            TimeUnit.MILLISECONDS.sleep(40); // tidy: allowed, the length of the fault
        }

        nodes.node(sick).awaitLog(Ailment.STALLS.cause());
        assertThat(nodes.awaitLeader(well, "S")).isNotEqualTo("n" + sick);
        assertNoPublishFailed();
        assertItCatchesUp();
    }

    /** An idle leader's loop does not wait for the disk, so it announces itself until it resigns. */
    @Test
    void aPullContinuesAfterItsLeaderHasResigned() throws Exception {
        start(false);
        assertNoPublishFailed();
        client.require(
                "CONSUMER.CREATE.S.c",
                "{'stream_name':'S','config':{'durable_name':'c','ack_policy':'explicit',"
                        + "'deliver_policy':'new'}}");
        Subscription inbox = client.nats().subscribe("worker");
        client.nats().publish("$JS.API.CONSUMER.MSG.NEXT.S.c", "worker", TestingSites.bytes("1000"));
        client.await("CONSUMER.INFO.S.c", "/num_waiting", "1");

        disks.get(sick).hang(SlowDisk.Call.SYNC);

        TestingClient.eventually()
                .untilAsserted(() -> assertThat(nodes.leader(well, "S")).isNotIn("", "n" + sick));
        client.publish("s", 1, 1);

        assertThat(TestingClient.text(inbox.nextMessage(ANSWER))).isEqualTo("1");
    }

    @Test
    void aLeaderWhoseDiskIsSlowHandsOver() throws Exception {
        start(false);
        disks.get(sick).delay(Duration.ofMillis(300), SlowDisk.Call.SYNC);
        assertTheOthersTakeOver(Ailment.SLOW_DISK);
    }

    @Test
    void aLeaderWhoseLoopHangsGivesUpAndServesAgainLater() throws Exception {
        start(true);
        AttachingConnector connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(each -> each.name().endsWith("SocketAttach"))
                .findFirst()
                .orElseThrow();
        var arguments = connector.defaultArguments();
        arguments.get("hostname").setValue("127.0.0.1");
        arguments.get("port").setValue(debugPorts.get(sick).toString());
        VirtualMachine debugged = connector.attach(arguments);
        debugged.allThreads().stream()
                .filter(thread -> thread.name().equals("jetstream-1"))
                .forEach(SickNodeWireTest::suspendBetweenTasks);

        assertTheOthersTakeOver(Ailment.LOOP_HANGS);

        debugged.dispose();
        assertItCatchesUp();
        nodes.node(sick).awaitLog("this node may lead again");
        TestingClient.eventually()
                .until(() -> nodes.node(sick)
                        .get("subsz?subs=1&test=$JS.API.DIRECT.GET.S")
                        .body()
                        .contains("_sys_"));
        // The leader learns of the recovery at its own next look.
        String back = "{'placement':{'preferred':'n" + sick + "'}}";
        TestingClient.eventually().untilAsserted(() -> client.require("STREAM.LEADER.STEPDOWN.S", back));
        client.await("STREAM.INFO.S", "/cluster/leader", "n" + sick);
        client.publish("s", 0, 0);
    }

    /** Within a task the thread may hold a lock that no real hang holds, such as that of a route's buffer. */
    private static void suspendBetweenTasks(ThreadReference loop) {
        TestingClient.eventually().until(() -> {
            loop.suspend();
            boolean idle = loop.frames().stream()
                    .anyMatch(frame -> frame.location().method().name().equals("sleep"));
            if (!idle) {
                loop.resume();
            }
            return idle;
        });
    }

    @Test
    void nothingMovesWhenAllDisksHangOrAreSlow() throws Exception {
        start(false);
        disks.forEach(disk -> disk.hang(SlowDisk.Call.SYNC));
        awaitPublishes(150);
        for (int i = 0; i < 3; i++) {
            assertSick(i, Ailment.WRITES_HANG);
        }
        disks.forEach(disk -> disk.delay(Duration.ofMillis(300), SlowDisk.Call.SYNC));
        awaitPublishes(800);

        assertNoPublishFailed();
        assertThat(List.of(nodes.leader(well, "S"), metadataLeader())).containsOnly("n" + sick);
        for (int i = 0; i < 3; i++) {
            assertThat(nodes.node(i).get("metrics").body()).contains("penstock_node_avoided 0");
        }
    }

    @Test
    void aPauseOfTheProcessIsNoSickness() throws Exception {
        start(false);
        int paused = (sick + 2) % 3;
        // With this delay a sync is nearly always under way.
        disks.get(paused).delay(Duration.ofMillis(50), SlowDisk.Call.SYNC);
        awaitPublishes(20);
        nodes.node(paused).signal("STOP");
        disks.get(paused).hang(SlowDisk.Call.SYNC);
        awaitPublishes(200);
        nodes.node(paused).signal("CONT");
        awaitPublishes(5);
        disks.get(paused).heal();
        awaitPublishes(100);

        assertThat(nodes.node(paused).log()).doesNotContain("is sick");
    }
}
