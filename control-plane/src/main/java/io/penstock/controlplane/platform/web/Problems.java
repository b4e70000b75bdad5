package io.penstock.controlplane.platform.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemCode;
import io.penstock.support.problem.ProblemException;
import io.quarkus.security.AuthenticationFailedException;
import io.quarkus.security.ForbiddenException;
import io.quarkus.security.UnauthorizedException;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.faulttolerance.exceptions.BulkheadException;
import org.eclipse.microprofile.faulttolerance.exceptions.CircuitBreakerOpenException;
import org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException;
import org.jboss.logging.Logger;
import org.jboss.resteasy.reactive.ClientWebApplicationException;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;

/** Turns everything that can go wrong into problem+json. Nothing of the inside (stack, SQL, host) gets out. */
public class Problems {
    private static final Logger LOG = Logger.getLogger(Problems.class);
    private static final String DOCS = "https://docs.penstock.cloud/errors/";

    private final RequestInfo request;

    Problems(RequestInfo request) {
        this.request = request;
    }

    /** The body of a problem answer. The last two members are for the clients of the schema registry. */
    public record Body(
            String type,
            String title,
            int status,
            String code,
            String detail,
            String instance,
            String requestId,
            boolean retryable,
            Map<String, Object> params,
            List<ProblemException.InvalidParameter> invalidParameters,
            @JsonInclude(JsonInclude.Include.NON_NULL) Object errorCode,
            @JsonInclude(JsonInclude.Include.NON_NULL) String message) {}

    /** Renders without answering, for the store of idempotent answers. */
    public static Body body(ProblemException problem, String path, String requestId) {
        ProblemCode code = problem.code();
        boolean registry = RegistryPaths.contains(path);
        return new Body(
                DOCS + code.code(),
                code.title(),
                code.status(),
                code.code(),
                problem.getMessage(),
                KeyFields.withoutSeed(path),
                requestId,
                code.retryable(),
                problem.params(),
                problem.invalidParameters(),
                registry ? problem.params().getOrDefault(RegistryPaths.ERROR_CODE, code.status()) : null,
                registry ? problem.getMessage() : null);
    }

    @ServerExceptionMapper
    public Response problem(ProblemException problem) {
        Response.ResponseBuilder answer = Response.status(problem.code().status())
                .type("application/problem+json")
                .header(HttpHeaders.CACHE_CONTROL, "no-store")
                .entity(body(problem, request.path(), request.requestId()));
        problem.headers().forEach(answer::header);
        if (problem.code().status() == 401) {
            answer.header(
                    HttpHeaders.WWW_AUTHENTICATE,
                    request.header("Authorization") == null
                            ? "Session realm=\"penstock\", Bearer realm=\"penstock\""
                            : "Bearer realm=\"penstock\", error=\"invalid_token\"");
        }
        return answer.build();
    }

    @ServerExceptionMapper({UnauthorizedException.class, AuthenticationFailedException.class})
    public Response unauthenticated(RuntimeException cause) {
        return problem(Outages.of(cause)
                .orElseGet(
                        () -> ProblemException.of(ErrorCode.UNAUTHENTICATED, "There is no session, or it has ended.")));
    }

    @ServerExceptionMapper
    public Response forbidden(ForbiddenException cause) {
        return problem(ProblemException.of(ErrorCode.PERMISSION_DENIED, "Your role does not allow this."));
    }

    @ServerExceptionMapper({CircuitBreakerOpenException.class, TimeoutException.class, BulkheadException.class})
    public Response unavailable(RuntimeException cause) {
        LOG.warnf("%s: %s", request.requestId(), cause.toString());
        return problem(Outages.unavailable());
    }

    @ServerExceptionMapper
    public Response webApplication(WebApplicationException cause) {
        if (cause instanceof ClientWebApplicationException) {
            // The status is another service's answer to us, not ours to the caller.
            return unexpected(cause);
        }
        int status = cause.getResponse().getStatus();
        return problem(
                switch (status) {
                    case 401 -> ProblemException.of(ErrorCode.UNAUTHENTICATED, "There is no session, or it has ended.");
                    case 403 -> ProblemException.of(ErrorCode.PERMISSION_DENIED, "Your role does not allow this.");
                    case 404 -> ProblemException.notFound();
                    case 405 ->
                        ProblemException.of(ErrorCode.METHOD_NOT_ALLOWED, "See /v1/openapi.json for the methods.");
                    case 406 -> ProblemException.of(ErrorCode.NOT_ACCEPTABLE, "Accept application/json.");
                    case 413 -> RequestBounds.bodyTooLarge();
                    case 415 ->
                        ProblemException.of(
                                ErrorCode.UNSUPPORTED_MEDIA_TYPE,
                                "Send application/json, or application/merge-patch+json with PATCH.");
                    default ->
                        status < 500
                                ? ProblemException.of(ErrorCode.INVALID_REQUEST, "The request cannot be understood.")
                                : internal(cause);
                });
    }

    @ServerExceptionMapper
    public Response unexpected(Throwable cause) {
        return problem(internal(cause));
    }

    private ProblemException internal(Throwable cause) {
        return explained(cause, request.requestId(), request.path());
    }

    /** Logs a failure that no code expected, and answers 503 for an outage and 500 for anything else. */
    static ProblemException explained(Throwable cause, String requestId, String path) {
        Optional<ProblemException> outage = Outages.of(cause);
        if (outage.isPresent()) {
            LOG.warnf("%s: %s: %s", requestId, KeyFields.withoutSeed(path), cause.toString());
            return outage.get();
        }
        LOG.errorf(cause, "%s: %s", requestId, KeyFields.withoutSeed(path));
        return ProblemException.of(
                ErrorCode.INTERNAL, "The request id helps us to find what happened. Nothing of yours is at fault.");
    }
}
