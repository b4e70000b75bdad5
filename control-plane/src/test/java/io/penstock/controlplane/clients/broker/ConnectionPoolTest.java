package io.penstock.controlplane.clients.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.clients.accountservice.AccountService.ManagementCredential;
import io.penstock.support.problem.ProblemException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionPoolTest {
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
}
