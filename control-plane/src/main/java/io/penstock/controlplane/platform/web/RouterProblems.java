package io.penstock.controlplane.platform.web;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.support.problem.ProblemException;
import io.quarkus.security.AuthenticationException;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.ws.rs.core.HttpHeaders;
import java.util.Optional;

/** Answers with problem+json where a request fails before it reaches a resource: its size, and the sign-in flow. */
@ApplicationScoped
public class RouterProblems {
    /** Directly after {@link ResponseHeaders}, which gives the request its id. */
    private static final int PRIORITY = 999;

    /** How long the rest of a refused body is read and dropped, so that a client that is still sending sees the answer. */
    private static final long LINGER_MILLIS = 2000;

    private final ObjectMapper json;

    RouterProblems(ObjectMapper json) {
        this.json = json;
    }

    void checkBounds(@Observes Filters filters) {
        filters.register(
                routing -> RequestBounds.check(routing)
                        .ifPresentOrElse(problem -> refuse(routing, problem), routing::next),
                PRIORITY);
    }

    void answerFailures(@Observes Router router) {
        router.route().order(-PRIORITY).failureHandler(this::failed);
    }

    private void refuse(RoutingContext routing, ProblemException problem) {
        HttpServerRequest request = routing.request();
        routing.response().putHeader("Connection", "close");
        if (!request.isEnded()) {
            request.handler(dropped -> {}).resume();
        }
        answer(routing, problem)
                .onComplete(sent -> routing.vertx()
                        .setTimer(LINGER_MILLIS, timer -> request.connection().close()));
    }

    private void failed(RoutingContext routing) {
        Throwable cause = routing.failure();
        if (cause == null || routing.response().headWritten()) {
            routing.next();
            return;
        }
        // Quarkus turns its own security exceptions into redirects and challenges.
        Optional<ProblemException> problem =
                cause instanceof SecurityException || cause instanceof AuthenticationException
                        ? Outages.of(cause)
                        : Optional.of(Problems.explained(
                                cause, requestId(routing), routing.request().path()));
        problem.ifPresentOrElse(known -> answer(routing, known), routing::next);
    }

    private Future<Void> answer(RoutingContext routing, ProblemException problem) {
        HttpServerResponse response = routing.response()
                .setStatusCode(problem.code().status())
                .putHeader(HttpHeaders.CONTENT_TYPE, "application/problem+json")
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
        problem.headers().forEach(response::putHeader);
        String path = routing.request().path();
        String instance = path.substring(0, Math.min(path.length(), RequestBounds.MAX_URI_CHARACTERS));
        try {
            return response.end(
                    Buffer.buffer(json.writeValueAsBytes(Problems.body(problem, instance, requestId(routing)))));
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static String requestId(RoutingContext routing) {
        return routing.get(RequestInfo.REQUEST_ID, "req_unknown");
    }
}
