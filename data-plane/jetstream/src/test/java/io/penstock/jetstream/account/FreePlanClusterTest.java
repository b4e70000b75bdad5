package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingRouter;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.group.PeerQuestion;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A free account beside a paying one, in virtual time. A node holds 100,000 bytes, and free accounts get half. */
class FreePlanClusterTest {
    private static final String PAYLOAD = "x".repeat(960);

    private final TestingRouter payer = new TestingRouter();
    private TestingMembers cluster;
    private TestingRouter free;

    private void form(int nodes) {
        cluster = new TestingMembers(5, nodes, nodes, "", new TestingMembers.NodeLimits(100_000, 100_000, 0))
                .withSoloStreams();
        free = cluster.router;
        cluster.awaitGroups(3);
        plans(true);
        cluster.nodes.run(6 * SECOND);
    }

    private void plans(boolean isFree) {
        cluster.limit(TestingSimNode.UNLIMITED.withFreePlan(isFree));
        cluster.members
                .values()
                .forEach(m -> m.host.hosts().enable("B", payer.client(m.name), TestingSimNode.UNLIMITED));
        settle();
    }

    private void settle() {
        cluster.nodes.run(3 * SECOND);
    }

    private JsonNode ask(TestingRouter account, String subject, String body) {
        return TestingSimNode.json(cluster.request(account, 5 * SECOND, subject, Stored.json(body)));
    }

    private JsonNode declare(TestingRouter account, String verb, String name, int replicas, String more) {
        return ask(
                account,
                "$JS.API.STREAM." + verb + "." + name,
                "{'name':'%s','num_replicas':%d%s}".formatted(name, replicas, more));
    }

    private void create(TestingRouter account, String name, int replicas, String more) {
        assertThat(declare(account, "CREATE", name, replicas, more).get("error"))
                .isNull();
    }

    private static String on(String node) {
        return ",'placement':{'tags':['node:" + node + "']}";
    }

    private void write(TestingRouter account, String stream, int messages) {
        for (int i = 0; i < messages; i++) {
            assertThat(ask(account, stream, PAYLOAD).get("error")).isNull();
        }
    }

    private void fillFree(String stream) {
        JsonNode ack;
        int sent = 0;
        do {
            ack = ask(free, stream, PAYLOAD);
            assertThat(++sent).isLessThan(200);
        } while (error(ack) == 0);
        assertRefused(ack, 10023);
    }

    private static void assertRefused(JsonNode answer, int code) {
        assertThat(error(answer)).as("%s", answer).isEqualTo(code);
        assertThat(answer.at("/error/description").asText())
                .contains("free plan")
                .doesNotContainPattern("\\d");
    }

    private PlanRoom.Figures figures(String node, boolean memory) {
        return cluster.members.get(node).host.hosts().accounts().plans().figures(memory);
    }

    @ParameterizedTest
    @CsvSource({"3,file", "3,memory", "1,file", "1,memory"})
    void payersKeepTheOtherHalfWhateverFreeAccountsReserveAndStore(int replicas, String storage) {
        form(3);
        String kind = ",'storage':'" + storage + "'" + (replicas == 1 ? on("n1") : "");
        create(free, "F", replicas, kind + ",'max_bytes':90000");
        assertThat(error(declare(free, "UPDATE", "F", replicas, kind + ",'max_bytes':900000")))
                .isZero();
        fillFree("F");
        settle();

        PlanRoom.Figures figures = figures("n1", replicas == 1 && storage.equals("memory"));
        assertThat(figures.freeUsed()).isBetween(44_000L, 45_000L);
        assertThat(figures.freeReserved()).isEqualTo(900_000);
        create(payer, "P", replicas, kind + ",'max_bytes':1000");
        String all = kind + ",'max_bytes':" + figures.available();
        String tooMuch = kind + ",'max_bytes':" + (figures.available() + 1);
        assertThat(error(declare(payer, "UPDATE", "P", replicas, tooMuch))).isIn(10047, 10028);
        assertThat(error(declare(payer, "UPDATE", "P", replicas, all))).isZero();
        write(payer, "P", 55);
    }

    @Test
    void aLeaderStopsAtTheRoomOfAFollower() {
        form(3);
        create(free, "F", 3, "");
        String follower = cluster.leader("F").equals("n1") ? "n2" : "n1";
        create(payer, "P", 1, on(follower) + ",'max_bytes':80000");
        settle();

        for (int i = 0; i < 9; i++) {
            write(free, "F", 1);
            settle();
        }

        assertRefused(ask(free, "F", PAYLOAD), 10023);
        write(payer, "P", 80);
        assertThat(error(ask(payer, "$JS.API.STREAM.DELETE.P", ""))).isZero();
        settle();
        write(free, "F", 1);
    }

    @Test
    void reservationsCountOnlyWhileTheAccountPays() {
        form(3);
        plans(false);
        create(free, "F", 3, ",'max_bytes':95000");
        write(free, "F", 2);
        settle();
        assertThat(error(declare(payer, "CREATE", "P", 3, ",'max_bytes':10000")))
                .isEqualTo(10005);

        plans(true);
        create(payer, "P", 3, ",'max_bytes':10000");
        cluster.crash("n2", true);
        payer.drop("n2");
        cluster.restart("n2");
        cluster.nodes.run(10 * SECOND);
        plans(true);
        long stored = cluster.info("F").at("/state/bytes").asLong();
        assertThat(figures("n2", false))
                .isEqualTo(new PlanRoom.Figures(100_000, 90_000 - stored, 50_000, stored, 95_000, 0, 10_000));

        plans(false);
        assertThat(figures("n2", false)).isEqualTo(new PlanRoom.Figures(100_000, 0, 0, 0, 0, stored, 105_000));
        assertThat(error(declare(payer, "CREATE", "Q", 3, ",'max_bytes':1000"))).isEqualTo(10005);
        write(free, "F", 60);
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "memory"})
    void aMoveNeedsRoomForItsMessagesAndNotForItsReservation(String storage) {
        form(3);
        String kind = ",'storage':'" + storage + "','max_bytes':500000";
        create(free, "F", 1, on("n1") + kind);
        create(free, "G", 1, on("n2") + kind);
        write(free, "F", 30);
        write(free, "G", 30);
        settle();

        assertRefused(declare(free, "UPDATE", "F", 1, on("n2") + kind), storage.equals("file") ? 10047 : 10028);
        assertThat(error(declare(free, "UPDATE", "F", 1, on("n3") + kind))).isZero();
        settle();
        assertThat(cluster.leader("F")).isEqualTo("n3");
        assertThat(figures("n1", storage.equals("memory")).freeReserved()).isZero();
    }

    @Test
    void scalingNeedsRoomAndNewStreamsPreferNodesThatHaveSome() {
        form(3);
        create(free, "G", 1, on("n2"));
        create(free, "H", 1, on("n3"));
        create(payer, "P", 1, on("n1") + ",'max_bytes':60000");
        fillFree("G");
        fillFree("H");
        settle();

        create(free, "Empty", 3, "");
        create(free, "F", 1, "");
        assertThat(cluster.leader("F")).isEqualTo("n1");
        write(free, "F", 10);
        settle();
        assertRefused(declare(free, "UPDATE", "F", 3, ""), 10047);
        assertRefused(ask(free, "$JS.API.STREAM.PEER.REMOVE.F", "{'peer':'n1'}"), 10047);
    }

    @Test
    void movesThatAreUnderWayCount() {
        form(3);
        List<String> names = IntStream.range(0, 4).mapToObj(i -> "S" + i).toList();
        for (int i = 0; i < 4; i++) {
            create(free, names.get(i), 1, on(i < 2 ? "n1" : "n2"));
            write(free, names.get(i), 20);
        }
        settle();
        cluster.members.values().forEach(m -> m.host.hosts().groups().reach((_, _) -> PeerQuestion.failed("stalls")));

        assertThat(names.stream().filter(name -> error(declare(free, "UPDATE", name, 1, on("n3"))) == 0))
                .hasSize(2);
    }

    @Test
    void aDrainMovesAFreeStreamWhoseReservationFitsNoNode() {
        form(4);
        create(free, "F", 3, ",'max_bytes':900000");
        create(free, "G", 1, ",'max_bytes':900000");
        write(free, "F", 5);
        write(free, "G", 5);

        for (String stream : List.of("F", "G")) {
            String node = cluster.leader(stream);
            assertThat(error(cluster.system("META.BALANCER.DRAIN", "{\"node\":\"" + node + "\"}")))
                    .isZero();
            cluster.nodes.run(120 * SECOND);
            assertThat(Answers.replicas(cluster.info(stream))).doesNotContain(node);
            assertThat(cluster.info(stream).at("/state/messages").asInt()).isEqualTo(5);
        }
    }

    @Test
    void aMirrorWaitsForRoomAndLosesNothing() {
        form(3);
        create(free, "F", 1, on("n1"));
        write(free, "F", 20);
        create(payer, "P", 1, on("n2") + ",'max_bytes':80000");
        create(free, "M", 1, on("n2") + ",'mirror':{'name':'F'}");
        cluster.nodes.run(10 * SECOND);
        assertThat(cluster.info("M").at("/state/bytes").asLong()).isLessThanOrEqualTo(10_000);

        assertThat(error(ask(payer, "$JS.API.STREAM.DELETE.P", ""))).isZero();
        cluster.nodes.run(30 * SECOND);
        assertThat(cluster.info("M").at("/state/messages").asInt()).isEqualTo(20);
    }
}
