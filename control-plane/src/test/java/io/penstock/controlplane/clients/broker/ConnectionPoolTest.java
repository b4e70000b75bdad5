package io.penstock.controlplane.clients.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.penstock.controlplane.clients.accountservice.AccountService.ManagementCredential;
import io.penstock.support.problem.ProblemException;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionPoolTest {
    private final List<String> events = new ArrayList<>();
    private Instant now = Instant.EPOCH;
    private final ConnectionPool working =
            new ConnectionPool(this::issue, _ -> {}, (account, _) -> open(account), Runnable::run, () -> now);

    @Test
    void aRepeatedCallWaitsForTheAccountAndReusesItsCredential() {
        List<String> steps = new ArrayList<>();
        ConnectionPool pool = new ConnectionPool(
                _ -> {
                    steps.add("issue");
                    return new ManagementCredential("jwt", "seed", Instant.MAX);
                },
                _ -> steps.add("wait"),
                (_, _) -> {
                    steps.add("connect");
                    throw NatsBroker.lost();
                },
                Runnable::run,
                InstantSource.fixed(Instant.EPOCH));

        assertThatThrownBy(() -> pool.borrow("new")).isInstanceOf(ProblemException.class);
        assertThatThrownBy(() -> pool.borrow("new")).isInstanceOf(ProblemException.class);

        assertThat(steps).containsExactly("issue", "connect", "wait", "connect");
    }

    @Test
    void aConnectionIsRenewedAMinuteBeforeItsCredentialEnds() {
        use("a");
        now = Instant.ofEpochSecond(539);
        use("a");
        assertThat(events).containsExactly("issue a", "open a");
        now = Instant.ofEpochSecond(540);
        use("a");
        assertThat(events).containsExactly("issue a", "open a", "issue a", "open a", "close a");
    }

    @Test
    void aConnectionClosesAfterTwoIdleMinutesButNotUnderItsCaller() {
        try (SharedConnection _ = working.borrow("a")) {
            now = Instant.ofEpochSecond(120);
            working.closeIdle();
            assertThat(working.size()).isOne();
            now = now.plusMillis(1);
            working.closeIdle();
            assertThat(working.size()).isZero();
            assertThat(events).doesNotContain("close a");
        }
        assertThat(events).endsWith("close a");
    }

    @Test
    void onlyForgettingAnAccountDropsItsCredential() {
        use("a");
        working.disconnect("a");
        use("a");
        working.forget("a");
        use("a");
        assertThat(events).containsExactly("issue a", "open a", "close a", "open a", "close a", "issue a", "open a");
    }

    @Test
    void aFullPoolClosesTheConnectionThatWasUsedLongestAgo() {
        IntStream.range(0, ConnectionPool.MAX_CONNECTIONS).forEach(account -> use("" + account));
        use("0");
        use("new");
        assertThat(events).filteredOn(event -> event.startsWith("close")).containsExactly("close 1");
    }

    private void use(String account) {
        working.borrow(account).close();
    }

    private ManagementCredential issue(String account) {
        events.add("issue " + account);
        return new ManagementCredential("jwt", "seed", now.plusSeconds(600));
    }

    /** The pool only asks a connection for its status, and closes it. */
    private Connection open(String account) {
        events.add("open " + account);
        return (Connection) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Connection.class}, (_, method, _) -> {
                    if (method.getName().equals("close")) {
                        events.add("close " + account);
                    }
                    return Connection.Status.CONNECTED;
                });
    }
}
