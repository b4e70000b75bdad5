package io.penstock.controlplane.delivery.connector;

import io.penstock.connectorapi.ConnectorNames;
import io.penstock.statement.SharedUsedStatements;
import io.penstock.statement.StatementRejectedException;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementVerifier;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Verifies that a request comes from a connector worker. */
@Startup
@ApplicationScoped
class WorkerStatements {
    private static final String SECRET = "penstock.statement.connectors-secret";
    private static final Duration MAX_AGE = Duration.ofSeconds(60);
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(5);

    private final Optional<StatementVerifier> verifier;
    private final Clock clock;

    WorkerStatements(
            @ConfigProperty(name = SECRET) Optional<String> secret,
            @ConfigProperty(name = SECRET + "-alternate") Optional<String> alternate,
            DataSource database,
            Clock clock) {
        this.verifier = secret.map(value -> new StatementVerifier(
                ConnectorNames.ISSUER,
                StatementSecret.accepted(SECRET, value, alternate),
                MAX_AGE,
                MAX_CLOCK_SKEW,
                new SharedUsedStatements(database, "used_statement")));
        this.clock = clock;
    }

    void requireConfigured() {
        if (verifier.isEmpty()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "This installation runs no connectors. Its operator has not set " + SECRET + ".");
        }
    }

    void verify(String statement, String path, byte[] body) {
        requireConfigured();
        try {
            var _ = verifier.orElseThrow()
                    .verify(statement, new StatementVerifier.Request("POST", path, null, body), clock.instant());
        } catch (StatementRejectedException refused) {
            throw ProblemException.of(ErrorCode.UNAUTHENTICATED, "Refused: " + refused.getMessage() + ".");
        }
    }
}
