package io.penstock.accountservice.replica;

import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.Priorities;
import org.eclipse.microprofile.health.Readiness;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;

/** Refuses requests while the process lacks its keys. It runs after the statement has been checked. */
@ApplicationScoped
class KeyGate {
    private final KeyWatch watch;

    KeyGate(@Readiness KeyWatch watch) {
        this.watch = watch;
    }

    @ServerRequestFilter(priority = Priorities.USER + 1)
    void check() {
        watch.problem().ifPresent(cause -> {
            throw ProblemException.of(503, "keys_unavailable", cause);
        });
    }
}
