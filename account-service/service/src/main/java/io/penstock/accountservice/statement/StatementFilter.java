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
import org.jboss.resteasy.reactive.server.SimpleResourceInfo;

/** Lets only requests through that carry a valid statement of the one caller that the resource is for. */
@ApplicationScoped
class StatementFilter {
    private static final Logger LOG = Logger.getLogger(StatementFilter.class);

    private final StatementVerifier controlPlane;

    /** Null without billing's secret. */
    private final StatementVerifier billing;

    private final CurrentStatement current;
    private final Clock clock;

    StatementFilter(ServiceConfig config, CurrentStatement current, Clock clock) {
        ServiceConfig.Statement settings = config.statement();
        this.controlPlane = new StatementVerifier(
                "control-plane",
                StatementSecret.parse("penstock.statement.secret", settings.secret()),
                settings.maxAge(),
                settings.clockSkew());
        this.billing = settings.billingSecret()
                .map(secret -> new StatementVerifier(
                        "billing",
                        StatementSecret.parse("penstock.statement.billing-secret", secret),
                        settings.maxAge(),
                        settings.clockSkew()))
                .orElse(null);
        this.current = current;
        this.clock = clock;
    }

    /** Chosen by the matched resource, since one resource has many spellings of its path. */
    StatementVerifier verifierOf(Class<?> resource) {
        if (!resource.isAnnotationPresent(CalledByBilling.class)) {
            return controlPlane;
        }
        if (billing == null) {
            throw ProblemException.unavailable(
                    "billing_not_configured", "penstock.statement.billing-secret is not set");
        }
        return billing;
    }

    @ServerRequestFilter
    void check(ContainerRequestContext context, SimpleResourceInfo resource) throws IOException {
        StatementVerifier verifier = verifierOf(resource.getResourceClass());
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
