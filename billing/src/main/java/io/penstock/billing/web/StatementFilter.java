package io.penstock.billing.web;

import io.penstock.statement.SharedUsedStatements;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementVerifier;
import io.penstock.support.web.CurrentStatement;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.container.ContainerRequestContext;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;

/** Admits only requests with a valid statement of the control plane. */
@Startup
@ApplicationScoped
class StatementFilter {
    static final String SECRET_KEY = "penstock.statement.secret";
    private static final Duration MAX_AGE = Duration.ofSeconds(60);
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(5);

    private final StatementVerifier verifier;
    private final CurrentStatement caller;

    StatementFilter(
            @ConfigProperty(name = SECRET_KEY) String secret,
            @ConfigProperty(name = SECRET_KEY + "-alternate") Optional<String> alternate,
            DataSource database,
            CurrentStatement caller) {
        this.verifier = new StatementVerifier(
                "control-plane",
                StatementSecret.accepted(SECRET_KEY, secret, alternate),
                MAX_AGE,
                CLOCK_SKEW,
                new SharedUsedStatements(database, "billing.used_statement"));
        this.caller = caller;
    }

    @ServerRequestFilter
    void check(ContainerRequestContext context) throws IOException {
        caller.verify(context, verifier, Clock.systemUTC());
    }
}
