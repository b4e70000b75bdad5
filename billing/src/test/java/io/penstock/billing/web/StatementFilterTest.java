package io.penstock.billing.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.testing.BillingTest;
import io.penstock.statement.SharedUsedStatements;
import io.penstock.statement.Statement;
import io.penstock.statement.StatementRejectedException;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import io.penstock.statement.StatementVerifier;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.Test;

@QuarkusTest
class StatementFilterTest extends BillingTest {
    @Inject
    DataSource database;

    @ConfigProperty(name = "penstock.statement.secret-alternate")
    String alternate;

    @Test
    void acceptsTheAlternateSecretButNoStatementThatAnotherProcessHasSeen() throws StatementRejectedException {
        StatementSecret secret = StatementSecret.parse("alternate", alternate);
        StatementSigner signer = new StatementSigner("control-plane", secret);
        StatementVerifier otherProcess = new StatementVerifier(
                "control-plane",
                List.of(secret),
                Duration.ofMinutes(1),
                Duration.ZERO,
                new SharedUsedStatements(database, "billing.used_statement"));
        String below = newOrg().path("/billing-profile");
        String path = "/internal/v1" + below;
        Statement who = new Statement("usr_test", "test", "req_test");
        String read = signer.sign(who, "GET", path, new byte[0], Instant.now());
        String change = signer.sign(who, "PUT", path, "{}".getBytes(UTF_8), Instant.now());

        otherProcess.verify(
                change, new StatementVerifier.Request("PUT", path, null, "{}".getBytes(UTF_8)), Instant.now());

        api().call("GET", below, "", StatementSigner.HEADER, read).expect(200);
        assertThat(api().put(below, "{}", StatementSigner.HEADER, change)
                        .expect(401)
                        .path("code")
                        .asText())
                .isEqualTo("statement_replayed");
    }
}
