package io.penstock.support.web;

import io.penstock.statement.Statement;
import io.penstock.statement.StatementRejectedException;
import io.penstock.statement.StatementSigner;
import io.penstock.statement.StatementVerifier;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.RequestScoped;
import jakarta.ws.rs.container.ContainerRequestContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import org.jboss.logging.Logger;

/** Verifies and holds the statement of the request being served. A service's filter only chooses the verifier. */
@RequestScoped
public class CurrentStatement {
    private static final Logger LOG = Logger.getLogger(CurrentStatement.class);

    private Statement statement;

    /** Refuses the request with 401 unless its statement is valid. The body stays readable. */
    public void verify(ContainerRequestContext context, StatementVerifier verifier, Clock clock) throws IOException {
        byte[] body = context.hasEntity() ? context.getEntityStream().readAllBytes() : new byte[0];
        context.setEntityStream(new ByteArrayInputStream(body));
        URI uri = context.getUriInfo().getRequestUri();
        StatementVerifier.Request request =
                new StatementVerifier.Request(context.getMethod(), uri.getRawPath(), uri.getRawQuery(), body);
        try {
            statement = verifier.verify(context.getHeaderString(StatementSigner.HEADER), request, clock.instant());
        } catch (StatementRejectedException refused) {
            LOG.warnf("refused %s %s: %s", request.method(), request.path(), refused.getMessage());
            throw ProblemException.of(401, refused.code(), refused.getMessage());
        }
    }

    public Statement get() {
        if (statement == null) {
            throw new IllegalStateException("no verified statement in this request");
        }
        return statement;
    }
}
