package io.penstock.billing.web;

import io.penstock.statement.SharedUsedStatements;
import io.penstock.statement.StatementRejectedException;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import io.penstock.statement.StatementVerifier;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.container.ContainerRequestContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import javax.sql.DataSource;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;

/** Admits only requests with a valid statement of the control plane. */
@Startup
@ApplicationScoped
class StatementFilter {
    private static final Logger LOG = Logger.getLogger(StatementFilter.class);
    private static final String SECRET_KEY = "penstock.statement.secret";
    private static final Duration MAX_AGE = Duration.ofSeconds(60);
    private static final Duration CLOCK_SKEW = Duration.ofSeconds(5);

    private final StatementVerifier verifier;
    private final Caller caller;

    StatementFilter(
            @ConfigProperty(name = SECRET_KEY) String secret,
            @ConfigProperty(name = SECRET_KEY + "-alternate") Optional<String> alternate,
            DataSource database,
            Caller caller) {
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
        byte[] body = context.hasEntity() ? context.getEntityStream().readAllBytes() : new byte[0];
        context.setEntityStream(new ByteArrayInputStream(body));
        URI uri = context.getUriInfo().getRequestUri();
        StatementVerifier.Request request =
                new StatementVerifier.Request(context.getMethod(), uri.getRawPath(), uri.getRawQuery(), body);
        try {
            caller.set(verifier.verify(context.getHeaderString(StatementSigner.HEADER), request, Instant.now()));
        } catch (StatementRejectedException refused) {
            LOG.warnf("refused %s %s: %s", request.method(), request.path(), refused.getMessage());
            throw Problem.of(401, refused.code(), refused.getMessage());
        }
    }
}
