package io.penstock.broker.mqtt;

import static io.penstock.broker.mqtt.port.TopicSubscription.MAX_PER_SESSION;
import static io.penstock.broker.testing.TestingTurns.MOST_IN_A_TURN;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.testing.TestingTurns;
import io.penstock.testkit.mqtt.Connect;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A session's filters, at their bound, come and go in turns. */
class MqttLongListsTest extends MqttFixture {
    private static final List<String> FILTERS =
            IntStream.range(0, MAX_PER_SESSION).mapToObj(i -> "t/+/" + i).toList();

    private final TestingTurns turns = new TestingTurns();

    @BeforeEach
    void countTurns() {
        account.addInterestListener(turns);
    }

    private void subscribeToAll() {
        connect(Connect.of(V5, "c"));
        assertThat(client.subscribe(FILTERS, NO_RETAINED | 1))
                .hasSize(MAX_PER_SESSION)
                .containsOnly(1);
    }

    @Test
    void subscribeAndUnsubscribe() throws Exception {
        subscribeToAll();
        client.sendUnsubscribe(FILTERS);

        session.expect("unsubscribe " + FILTERS);
        assertThat(turns.mostAfter(2 * MAX_PER_SESSION)).isLessThanOrEqualTo(MOST_IN_A_TURN);
    }

    @Test
    void aSubscribeThatTheSessionRefuses() {
        connect(Connect.of(V5, "c"));
        List<String> refused =
                Stream.concat(Stream.of("full"), FILTERS.stream().skip(1)).toList();

        assertThat(client.subscribe(refused, NO_RETAINED | 1)).containsOnly(0x97);
        assertThat(turns.mostAfter(2 * MAX_PER_SESSION)).isLessThanOrEqualTo(MOST_IN_A_TURN);
        assertThat(connection().subscriptionCount()).isZero();
    }

    @Test
    void permissionsThatAreTakenAwayAndGivenBack() {
        subscribeToAll();

        connection().updatePermissions(denying("t.>"));
        assertThat(turns.mostAfter(2 * MAX_PER_SESSION)).isLessThanOrEqualTo(MOST_IN_A_TURN);
        connection().updatePermissions(denying("other"));
        assertThat(turns.mostAfter(3 * MAX_PER_SESSION)).isLessThanOrEqualTo(MOST_IN_A_TURN);
        assertThat(connection().subscriptionCount()).isEqualTo(MAX_PER_SESSION);
    }

    @Test
    void aStoredMessageWaitsUntilTheWholeSessionIsRestored() {
        node.stored = FILTERS.stream()
                .map(filter -> new TopicSubscription(filter, 1, false, false, 0))
                .toList();
        connect(Connect.of(V5, "c"));
        deliver(1, 1, message("t.x." + (MAX_PER_SESSION - 1), 1));

        assertThat(client.receive().topic()).isEqualTo("t/x/" + (MAX_PER_SESSION - 1));
        assertThat(turns.mostAfter(MAX_PER_SESSION)).isLessThanOrEqualTo(MOST_IN_A_TURN);
    }
}
