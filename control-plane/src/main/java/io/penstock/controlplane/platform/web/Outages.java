package io.penstock.controlplane.platform.web;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.quarkus.oidc.OIDCException;
import io.vertx.core.http.HttpClosedException;
import jakarta.ws.rs.ProcessingException;
import jakarta.ws.rs.core.HttpHeaders;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jboss.resteasy.reactive.ClientWebApplicationException;

/** Recognises failures that mean "a service we depend on is away", which are answered with 503 and never with 401 or 500. */
public final class Outages {
    private Outages() {}

    /** The 503 for `failure`, or empty if it has another cause. */
    public static Optional<ProblemException> of(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ProblemException problem) {
                return Optional.of(problem).filter(known -> known.code() == ErrorCode.UNAVAILABLE);
            }
            if (isOutage(cause)) {
                return Optional.of(unavailable());
            }
        }
        return Optional.empty();
    }

    static ProblemException unavailable() {
        return ProblemException.of(
                        ErrorCode.UNAVAILABLE,
                        "A part that this call needs does not answer now. Try again in a moment.")
                .header(HttpHeaders.RETRY_AFTER, "5");
    }

    private static boolean isOutage(Throwable cause) {
        return cause instanceof SocketException
                || cause instanceof UnknownHostException
                || cause instanceof HttpClosedException
                || cause instanceof TimeoutException
                || cause instanceof io.smallrye.mutiny.TimeoutException
                || cause instanceof ProcessingException
                || (cause instanceof ClientWebApplicationException answer
                        && answer.getResponse().getStatus() >= 500)
                || (cause instanceof OIDCException && !isOAuthError(cause));
    }

    /** The identity provider refuses a token with an OAuth error object, which Quarkus passes on as the message. */
    private static boolean isOAuthError(Throwable cause) {
        return cause.getMessage() != null && cause.getMessage().contains("\"invalid_");
    }
}
