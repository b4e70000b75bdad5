package io.penstock.accountservice.statement;

import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.problem.ProblemException;
import io.penstock.statement.StatementRejectedException;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import io.penstock.statement.StatementVerifier;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.container.ContainerRequestContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Clock;
import org.jboss.logging.Logger;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;

/** Lets only requests through that carry a valid statement of the control plane. */
@ApplicationScoped
class StatementFilter {
    private static final Logger LOG = Logger.getLogger(StatementFilter.class);

    private final StatementVerifier verifier;
    private final CurrentStatement current;
    private final Clock clock;

    StatementFilter(ServiceConfig config, CurrentStatement current, Clock clock) {
        ServiceConfig.Statement settings = config.statement();
        this.verifier = new StatementVerifier(
                "control-plane",
                StatementSecret.parse("penstock.statement.secret", settings.secret()),
                settings.maxAge(),
                settings.clockSkew());
        this.current = current;
        this.clock = clock;
    }

    @ServerRequestFilter
    void check(ContainerRequestContext context) throws IOException {
        byte[] body = context.hasEntity() ? context.getEntityStream().readAllBytes() : new byte[0];
        context.setEntityStream(new ByteArrayInputStream(body));
        String token = context.getHeaderString(StatementSigner.HEADER);
        StatementVerifier.Request request = new StatementVerifier.Request(
                context.getMethod(),
                context.getUriInfo().getRequestUri().getRawPath(),
                context.getUriInfo().getRequestUri().getRawQuery(),
                body);
        try {
            current.set(verifier.verify(token, request, clock.instant()));
        } catch (StatementRejectedException e) {
            LOG.warnf("refused %s %s: %s", request.method(), request.path(), e.getMessage());
            throw ProblemException.unauthorized(e.code(), e.getMessage());
        }
    }
}
