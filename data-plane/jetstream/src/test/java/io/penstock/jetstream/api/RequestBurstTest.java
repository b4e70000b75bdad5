package io.penstock.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.RequestRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A burst of requests slows its sender, and each request gets an answer. */
class RequestBurstTest {
    private static final String FIRST = "{\"seq\":1}";
    private static final String GET = "$JS.API.DIRECT.GET.S";
    private static final long TENTH = 100_000_000L;

    private final TestingSimNode node = new TestingSimNode();
    private int pauses;

    private void start(int requests, int infos) {
        node.options = node.options.toBuilder()
                .requestQueueLimit(requests)
                .infoQueueLimit(infos)
                .build();
        node.start().createStream("S", "\"allow_direct\":true");
        node.publish("S", "x");
        node.createConsumer("S", "c", "");
    }

    private void allowPauses() {
        node.client.pauses = () -> {
            pauses++;
            return () -> pauses--;
        };
    }

    private long memory() {
        return node.hosts.accounts().get("A").memory().bytes();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DIRECT.GET.S          | {"seq":1}        | 20
            CONSUMER.MSG.NEXT.S.c | {"no_wait":true} | 20
            STREAM.MSG.GET.S      | {"seq":1}        | 20
            STREAM.PURGE.S        | ''               | 20
            STREAM.INFO.S         | ''               | 30
            INFO                  | ''               | 30
            """)
    void theSenderIsPausedAtTheLimitAndGetsEveryAnswer(String request, String body, int limit) {
        start(20, 30);
        allowPauses();
        Inbox answers = node.inbox();
        for (int sent = 1; sent <= 100 * limit; sent++) {
            node.send("$JS.API." + request, answers.subject, body);
            assertThat(pauses).isEqualTo(sent % limit == 0 ? 1 : 0);
            if (pauses > 0) {
                node.loop.runAll();
            }
        }
        assertThat(pauses).isZero();
        assertThat(answers.messages)
                .hasSize(100 * limit)
                .noneMatch(answer ->
                        answer.status().startsWith("429") || answer.payload().contains("\"error\""));
    }

    @Test
    void largeRequestsCountByTheirSizeAndAreCharged() {
        start(1_000, 1_000);
        allowPauses();
        long before = memory();
        node.send("$JS.API.DIRECT.GET.S", node.inbox().subject, FIRST + " ".repeat(1 << 20));

        assertThat(pauses).isOne();
        assertThat(memory() - before).isGreaterThan(1 << 20);
        node.loop.runAll();
        assertThat(memory()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DIRECT.GET.S          | {"seq":1}        | 429 Too Many Requests
            CONSUMER.MSG.NEXT.S.c | {"no_wait":true} | 409 Exceeded MaxWaiting
            STREAM.INFO.S         | ''               | "err_code":10167
            """)
    void beyondTheHardBoundOnlyTheNewRequestIsRefused(String request, String body, String refusal) {
        start(2, 2);
        Inbox advisories = node.inbox("$JS.EVENT.ADVISORY.API.LIMIT_REACHED");
        Inbox waiting = node.inbox();
        Inbox refused = node.inbox();
        for (int i = 0; i < 35; i++) {
            node.send("$JS.API." + request, (i < 32 ? waiting : refused).subject, body);
        }
        node.loop.runAll();

        assertThat(waiting.messages).hasSize(32).noneMatch(m -> (m.status() + m.payload()).contains(refusal));
        assertThat(refused.messages).hasSize(3).allMatch(m -> (m.status() + m.payload()).contains(refusal));
        assertThat(advisories.messages)
                .map(m -> TestingSimNode.json(m).get("dropped").asInt())
                .containsExactly(3);
    }

    @Test
    void requestsThroughRoutesArePausedWhereTheyEnterTheCluster() {
        TestingMembers cluster = new TestingMembers(1, 3, 3, "");
        cluster.awaitGroups(3);
        cluster.create("S", 3, "\"allow_direct\":true,\"metadata\":{\"penstock.leader_reads\":\"true\"}");
        cluster.store("S.1");
        List<HostedAccount> leader = cluster.members.get(cluster.leader("S")).host.hosts().all().stream()
                .map(host -> host.enabled("A"))
                .filter(Objects::nonNull)
                .toList();
        leader.forEach(account -> account.requests().pause());
        List<Message> answers = new ArrayList<>();
        cluster.client.subscribe("reply", message -> answers.add(Message.of(message)));

        for (int i = 0; i < 12_000; i++) {
            cluster.client.publish(GET, "reply", new byte[0], FIRST.getBytes(UTF_8));
        }
        cluster.nodes.run(TENTH);

        assertThat(cluster.members.values()).allSatisfy(member -> {
            assertThat(member.traffic.pauses.find("A", GET)).isNotNull();
            assertThat(member.traffic.pauses.find("A", "S.1")).isNull();
            assertThat(member.traffic.pauses.find("B", GET)).isNull();
        });
        leader.forEach(account -> account.requests().resume());
        cluster.nodes.run(5 * TENTH);
        assertThat(cluster.members.values()).noneMatch(member -> member.traffic.pauses.any());
        assertThat(answers).hasSize(12_000).allMatch(answer -> answer.status().isEmpty());
    }

    @Test
    void aRequestForInformationDoesNotWaitForALongBurstToEnd() {
        start(1_000, 1_000);
        List<HostedAccount> accounts = node.hosts.all().stream()
                .map(host -> host.enabled("A"))
                .filter(Objects::nonNull)
                .toList();
        RequestRouter ofStream = accounts.stream()
                .filter(account -> account.stream("S") != null)
                .findAny()
                .orElseThrow()
                .requests();
        ofStream.pause();
        Inbox answers = node.inbox();
        node.send(GET, answers.subject, FIRST);
        node.send("$JS.API.CONSUMER.INFO.S.c", answers.subject, "");
        node.loop.advance(2 * TENTH);
        for (int i = 0; i < 900; i++) {
            node.send(GET, answers.subject, FIRST);
        }
        ofStream.resume();
        node.loop.runAll();

        assertThat(answers.messages).hasSize(902);
        assertThat(answers.messages.subList(0, 300))
                .anyMatch(answer -> answer.payload().contains("consumer_info_response"));
    }
}
