package io.penstock.jetstream.cluster.leadership;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingRouter;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingTraffic;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Account A's work survives a planned transfer of the group that it shares with account B. */
class SharedGroupTransferTest {
    enum Cause {
        STEP_DOWN,
        SHUTDOWN,
        BALANCER
    }

    private final TestingMembers cluster =
            new TestingMembers(1, 3, 3, "", new TestingMembers.NodeLimits(8 << 20, -1, 0));
    private final TestingRouter accountB = new TestingRouter();
    private String neighbour;
    private int inboxes;

    @BeforeEach
    void createStreams() {
        cluster.withSoloStreams().awaitGroups(3);
        cluster.members
                .values()
                .forEach(m -> m.host.hosts().enable("B", accountB.client(m.name), TestingSimNode.UNLIMITED));
        cluster.create("S", 3, "\"allow_atomic\":true,\"allow_batched\":true");
        JsonNode group = cluster.info("S").at("/cluster/raft_group");
        for (int i = 0; i < 6 && neighbour == null; i++) {
            JsonNode made = apiOfB("STREAM.CREATE.T" + i, "{\"name\":\"T%d\",\"num_replicas\":3}".formatted(i));
            neighbour = made.at("/cluster/raft_group").equals(group) ? "T" + i : null;
        }
        assertThat(neighbour).isNotNull();
        // Leadership first returns to the preferred leaders.
        cluster.nodes.run(30 * SECOND);
    }

    private JsonNode apiOfB(String subject, String body) {
        return TestingSimNode.json(cluster.request(accountB, 5 * SECOND, "$JS.API." + subject, body));
    }

    private JsonNode stepDown(String body) {
        return apiOfB("STREAM.LEADER.STEPDOWN." + neighbour, body);
    }

    private void transfer(Cause cause) {
        String before = cluster.leader("S");
        switch (cause) {
            case STEP_DOWN -> assertThat(error(stepDown(""))).isZero();
            case SHUTDOWN -> {
                var done = cluster.members.get(before).cluster.handOver();
                cluster.nodes.runUntil(done::isDone, SECOND);
            }
            case BALANCER -> cluster.nodes.run(8 * SECOND);
        }
        assertThat(cluster.leader("S")).isNotEqualTo(before);
    }

    private List<Message> send(String subject, String reply, String body, String... headers) {
        List<Message> answers = new ArrayList<>();
        cluster.client.subscribe(reply, message -> answers.add(Message.of(message)));
        cluster.client.publish(subject, reply, TestingSimNode.headers(headers), body.getBytes(UTF_8));
        cluster.nodes.run(SECOND / 10);
        return answers;
    }

    private Message atomic(int sequence, String payload, boolean commit) {
        List<String> headers = new ArrayList<>(List.of("Nats-Batch-Id", "b", "Nats-Batch-Sequence", "" + sequence));
        if (commit) {
            headers.addAll(List.of("Nats-Batch-Commit", "1"));
        }
        return cluster.request(cluster.router, SECOND, "S." + sequence, payload, headers.toArray(String[]::new));
    }

    private static String fastReply(int sequence, int operation) {
        return "i.f.10.fail." + sequence + "." + operation + ".$FI";
    }

    private List<Message> pull(String body) {
        return send("$JS.API.CONSUMER.MSG.NEXT.S.c", "worker." + inboxes++, body);
    }

    private void createPinned(int timeoutSeconds) {
        String config = "'ack_policy':'explicit','priority_groups':['g'],'priority_policy':'pinned_client',"
                + "'priority_timeout':" + timeoutSeconds * SECOND;
        assertThat(error(cluster.createConsumer("S", "c", config.replace('\'', '"'))))
                .isZero();
    }

    @ParameterizedTest
    @EnumSource
    void openBatchesGoOnUnderTheNextLeader(Cause cause) {
        if (cause == Cause.BALANCER) {
            stepDown("");
            cluster.nodes.run(16 * SECOND);
        }
        atomic(1, "one", false);
        atomic(2, "two", false);
        send("S.f", fastReply(1, 0), "");
        send("S.f", fastReply(2, 1), "");

        transfer(cause);

        JsonNode fast = TestingSimNode.json(send("S.f", fastReply(3, 2), "").getLast());
        assertThat(fast.path("count").asInt()).as("%s", fast).isEqualTo(3);
        JsonNode committed = TestingSimNode.json(atomic(3, "three", true));
        assertThat(committed.path("count").asInt()).as("%s", committed).isEqualTo(3);
        assertThat(committed.path("seq").asInt()).isEqualTo(6);
        JsonNode second = cluster.api("STREAM.MSG.GET.S", "{\"seq\":5}").path("message");
        assertThat(second.path("subject").asText()).isEqualTo("S.2");
        assertThat(second.path("data").asText()).isEqualTo("dHdv");
        assertThat(cluster.members.values())
                .allMatch(m -> m.host.hosts().accounts().get("A").batches().bytes() == 0)
                .allMatch(m -> m.host.hosts().accounts().get("A").batches().fast() == 0);
    }

    @Test
    void aFastBatchAtFullSpeedLosesNothing() {
        List<Message> answers = new ArrayList<>();
        cluster.client.subscribe("i.>", message -> answers.add(Message.of(message)));
        String first = cluster.leader("S");
        TestingTraffic client = cluster.members.get(first).traffic;
        for (int i = 1; i <= 600; i++) {
            String reply = fastReply(i, i == 1 ? 0 : i == 600 ? 2 : 1);
            client.publish("S.f", () -> cluster.client.publish("S.f", reply, new byte[0], new byte[0]));
            if (i == 100) {
                accountB.client("outside")
                        .publish("$JS.API.STREAM.LEADER.STEPDOWN." + neighbour, "done", new byte[0], new byte[0]);
            }
            client.read();
            cluster.nodes.run(SECOND / 2000);
        }
        cluster.nodes.run(SECOND);
        client.read();
        cluster.nodes.run(SECOND);

        assertThat(cluster.leader("S")).isNotEqualTo(first);
        assertThat(answers).noneMatch(answer -> answer.payload().contains("error"));
        assertThat(answers.getLast().payload()).contains("\"count\":600");
        assertThat(cluster.info("S").at("/state/messages").asInt()).isEqualTo(600);
    }

    @Test
    void aLargeBatchSurvivesUnlessItsOwnAccountStepsDown() {
        IntStream.rangeClosed(1, 4).forEach(i -> atomic(i, "x".repeat(600_000), false));
        transfer(Cause.STEP_DOWN);
        assertThat(atomic(5, "", false).payload()).isEmpty();

        assertThat(error(cluster.api("STREAM.LEADER.STEPDOWN.S", ""))).isZero();

        assertThat(error(TestingSimNode.json(atomic(6, "", true)))).isEqualTo(10176);
    }

    @Test
    void aPinnedClientKeepsItsPinAndItsWaitingPull() {
        createPinned(60);
        List<Message> pinned = pull("{\"group\":\"g\",\"batch\":9}");
        cluster.store("S.a");
        List<Message> standby = pull("{\"group\":\"g\",\"batch\":9}");
        List<Message> bare = pull("9");

        transfer(Cause.STEP_DOWN);
        cluster.store("S.a");
        cluster.nodes.run(SECOND);

        String id = pinned.getFirst().header("Nats-Pin-Id");
        assertThat(pinned).extracting(message -> message.header("Nats-Pin-Id")).containsExactly(id, id);
        assertThat(standby).isEmpty();
        assertThat(bare).isEmpty();
    }

    @Test
    void stepDownsDoNotProlongThePinOfASilentClient() {
        createPinned(3);
        pull("{\"group\":\"g\",\"batch\":1}");
        cluster.store("S.a");
        List<Message> standby = pull("{\"group\":\"g\",\"batch\":1}");
        cluster.store("S.a");

        transfer(Cause.STEP_DOWN);
        assertThat(standby).isEmpty();
        IntStream.range(0, 4).forEach(_ -> transfer(Cause.STEP_DOWN));

        assertThat(standby).extracting(Message::status).containsExactly("");
    }

    @Test
    void aPurgeInSlicesEndsBeforeTheTransfer() {
        for (int i = 0; i < 40; i++) {
            String subject = "." + i % 3;
            IntStream.range(0, 500)
                    .forEach(k -> cluster.client.publish("S." + k + subject, null, new byte[0], new byte[0]));
            cluster.nodes.run(SECOND / 20);
        }
        List<Message> answers = new ArrayList<>();
        cluster.client.subscribe("purged", message -> answers.add(Message.of(message)));
        cluster.client.publish("$JS.API.STREAM.PURGE.S", "purged", new byte[0], "{\"keep\":1}".getBytes(UTF_8));

        transfer(Cause.STEP_DOWN);

        assertThat(answers)
                .singleElement()
                .extracting(Message::payload)
                .asString()
                .contains("\"purged\":19999");
    }

    @Test
    void aStepDownDoesNotChooseAFullNode() {
        String first = cluster.leader("S");
        String full = cluster.info("S").at("/cluster/replicas/0/name").asText();
        cluster.members.get(full).host.hosts().accounts().stored(false, 8 << 20);

        assertThat(error(stepDown("{\"placement\":{\"preferred\":\"" + full + "\"}}")))
                .isEqualTo(10009);
        assertThat(cluster.leader("S")).isEqualTo(first);
        for (int i = 0; i < 3; i++) {
            transfer(Cause.STEP_DOWN);
            assertThat(cluster.store("S.a")).isZero();
        }
    }
}
