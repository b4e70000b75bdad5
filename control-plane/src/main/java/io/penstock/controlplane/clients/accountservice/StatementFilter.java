package io.penstock.controlplane.clients.accountservice;

import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.statement.Statement;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import io.penstock.support.observe.RequestTrace;
import jakarta.ws.rs.client.ClientRequestContext;
import jakarta.ws.rs.client.ClientRequestFilter;
import jakarta.ws.rs.client.ClientResponseContext;
import jakarta.ws.rs.client.ClientResponseFilter;
import jakarta.ws.rs.core.MediaType;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.time.Clock;
import java.util.List;
import java.util.function.IntConsumer;
import org.jboss.resteasy.reactive.client.impl.RestClientRequestContext;

/** Signs a request to the internal API of account-service or billing, and passes on its request id and trace. */
public final class StatementFilter implements ClientRequestFilter, ClientResponseFilter {
    /** The request property that holds the {@link Reason}. A client interface passes it as the first argument instead. */
    public static final String REASON = Reason.class.getName();

    private static final String END_OF_SPAN = RequestTrace.class.getName();

    private final StatementSigner signer;
    private final Clock clock;

    public StatementFilter(StatementSecret secret, Clock clock) {
        this.signer = new StatementSigner("control-plane", secret);
        this.clock = clock;
    }

    @Override
    public void filter(ClientRequestContext request) throws IOException {
        Reason why = reason(request);
        Statement statement = new Statement(why.principal(), why.action(), why.requestId());
        String signature = signer.sign(
                statement, request.getMethod(), request.getUri().getRawPath(), body(request), clock.instant());
        request.getHeaders().putSingle("X-Request-Id", why.requestId());
        request.getHeaders().putSingle(StatementSigner.HEADER, signature);
        RequestTrace.current()
                .ifPresent(trace -> request.setProperty(
                        END_OF_SPAN,
                        trace.call(
                                why.action(), request.getMethod(), request.getUri(), request.getHeaders()::putSingle)));
    }

    @Override
    public void filter(ClientRequestContext request, ClientResponseContext response) {
        if (request.getProperty(END_OF_SPAN) instanceof IntConsumer end && response.getStatus() > 0) {
            end.accept(response.getStatus());
        }
    }

    private static Reason reason(ClientRequestContext request) {
        if (request.getProperty(REASON) instanceof Reason why) {
            return why;
        }
        return (Reason)
                ((List<?>) request.getProperty(RestClientRequestContext.INVOKED_METHOD_PARAMETERS_PROP)).getFirst();
    }

    /** Serialises the entity here, so that the signed bytes are the ones that are sent. */
    private static byte[] body(ClientRequestContext request) throws IOException {
        if (!request.hasEntity()) {
            return new byte[0];
        }
        if (request.getEntity() instanceof byte[] bytes) {
            return bytes;
        }
        byte[] bytes = AccountServiceApi.JSON.writeValueAsBytes(request.getEntity());
        request.setEntity(bytes, new Annotation[0], MediaType.APPLICATION_JSON_TYPE);
        return bytes;
    }
}
