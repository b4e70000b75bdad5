package io.penstock.broker.node;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Account;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.permission.DenyFilter;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.SubjectPermission;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.testing.TestingTurns;
import io.penstock.broker.transport.Content;
import io.penstock.protocol.SubjectMappings;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each list that a NATS client can bring, at its bound and beyond: the work is counted, and the refusal names the bound. */
class LongListsTest {
    /** What an account of the service may have on one connection. */
    private static final int SUBSCRIPTIONS = 10_000;

    @AutoClose
    private TestingEmbeddedNodes nodes;

    @AutoClose
    private RawClient client;

    private Account account;

    private void start(int count) throws Exception {
        nodes = TestingEmbeddedNodes.start(count);
        client = nodes.get(0).connect("a");
        client.exchange("");
        account = nodes.get(0).broker().accounts().find("A");
    }

    private static String lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(joining("\r\n", "", "\r\n"));
    }

    enum Ending {
        UNSUBSCRIBE,
        PERMISSIONS,
        SECOND_CONNECT,
        CLOSE
    }

    @ParameterizedTest
    @EnumSource
    void subscriptionsComeAndGoInTurns(Ending ending) throws Exception {
        start(1);
        TestingTurns turns = new TestingTurns();
        account.addInterestListener(turns);
        client.exchange(lines(SUBSCRIPTIONS, i -> "SUB s.* q" + i + " " + i));

        switch (ending) {
            case UNSUBSCRIBE -> client.send(lines(SUBSCRIPTIONS, i -> "UNSUB " + i));
            case PERMISSIONS ->
                nodes.get(0).broker().connections().forEach(each -> each.updatePermissions(denying(List.of("s.>"))));
            case SECOND_CONNECT -> client.hello("\"user\":\"a\"");
            case CLOSE -> client.close();
        }

        assertThat(turns.mostAfter(2 * SUBSCRIPTIONS)).isLessThanOrEqualTo(TestingTurns.MOST_IN_A_TURN);
        assertThat(account.hasInterest("s.1")).isFalse();
        if (ending == Ending.SECOND_CONNECT) {
            assertThat(client.exchange("SUB s.* 1\r\nPUB s.1 0\r\n\r\n")).isEqualTo("MSG s.1 1 0\r\n\r\n");
        }
    }

    private static Permissions denying(List<String> patterns) {
        return new Permissions(SubjectPermission.ALL, new SubjectPermission(List.of(), patterns), null);
    }

    @Test
    void aDenyListIsReadOnceForAllItsSubscriptions() throws Exception {
        start(1);
        client.exchange(lines(SUBSCRIPTIONS, i -> "SUB s.* " + i));
        AtomicInteger reads = new AtomicInteger();
        DenyFilter list = DenyFilter.shared(_ -> reads.incrementAndGet() > 0);
        account.subscriptions().stream()
                .filter(each -> each.connection() != null)
                .forEach(each -> ((SubscriptionEntry) each).setFilter(new DenyFilter(_ -> false).or(list)));

        assertThat(client.exchange("PUB s.1 0\r\n\r\n")).isEmpty();
        assertThat(reads).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void headersHaveABound(int over) throws Exception {
        start(1);
        int size = Content.MAX_HEADER_BYTES + over;
        String many = "NATS/1.0\r\n" + "a:\r\n".repeat(60_000);
        String headers = many + "b:" + "x".repeat(size - many.length() - 6) + "\r\n\r\n";

        String answer = client.exchange("SUB s 1\r\nHPUB s " + size + " " + size + "\r\n" + headers + "\r\n");

        assertThat(answer)
                .startsWith(over == 0 ? "HMSG s 1 262144 262144" : "-ERR")
                .contains(over == 0 ? headers : "262145 bytes of headers, and the limit is 262144");
    }

    @ParameterizedTest
    @CsvSource({
        "$1.$1.$1, 2730, MSG x",
        "$1.$1.$1.x, 2730, 'a subject of 8194 bytes, and the limit is 8192'",
        "'{{sliceFromLeft(1,1)}}.$1', 2731, 'a subject of 8193 bytes, and the limit is 8192'"
    })
    void aMappedSubjectHasABound(String destination, int token, String answer) throws Exception {
        start(1);
        account.updateMappings(SubjectMappings.of(
                List.of(new SubjectMappings.Definition("m.*", List.of(SubjectMappings.Destination.all(destination)))),
                ""));

        assertThat(client.exchange("SUB > 1\r\nPUB m." + "x".repeat(token) + " 0\r\n\r\n"))
                .contains(answer);
    }

    @ParameterizedTest
    @CsvSource({"10000, 10", "40, 4000"})
    void aMessageForManyQueueGroupsCrossesItsRouteAndReachesEachOnce(int groups, int nameLength) throws Exception {
        start(2);
        client.exchange(lines(groups, i -> "SUB s " + "q".repeat(nameLength) + i + " " + i) + "SUB s plain\r\n");
        client.exchange("SUB end end\r\n");
        TestingEmbeddedNodes.awaitInterest(nodes.get(1), "A", "end");

        try (RawClient publisher = nodes.get(1).connect("a")) {
            publisher.exchange("PUB s 0\r\n\r\nPUB end 0\r\n\r\n");
        }

        List<String> received = List.of(client.until("MSG end").split("\r\n\r\n"));
        Set<String> expected = new HashSet<>(Set.of("MSG s plain 0"));
        IntStream.range(0, groups).forEach(i -> expected.add("MSG s " + i + " 0"));
        assertThat(received).hasSize(groups + 1);
        assertThat(Set.copyOf(received)).isEqualTo(expected);
    }

    @Test
    void aSubjectTooLongForARouteDoesNotCloseIt() throws Exception {
        start(2);
        client.exchange("SUB > 1\r\n");
        TestingEmbeddedNodes.awaitInterest(nodes.get(1), "A", "end");
        var server = nodes.get(1).broker().accounts().find("A").internalClient(ConnectionKind.JETSTREAM);

        assertThat(server.publish("x".repeat(70_000), null, new byte[0], new byte[0]))
                .isFalse();
        server.publish("end", null, new byte[0], new byte[0]);
        server.flush();

        assertThat(client.line()).isEqualTo("MSG end 1 0");
    }
}
