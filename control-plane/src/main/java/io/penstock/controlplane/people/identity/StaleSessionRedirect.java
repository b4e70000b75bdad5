package io.penstock.controlplane.people.identity;

import io.quarkus.security.AuthenticationFailedException;
import io.vertx.core.http.Cookie;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.List;

/**
 * Repeats a sign-in request without its cookie if that cookie names an ended session. A browser holds such a cookie after a session
 * expires, or when a response that renewed the session arrives after sign-out.
 */
@Singleton
class StaleSessionRedirect {
    /** After RouterProblems, which answers outages and keeps the cookie. */
    private static final int ORDER = -998;

    void register(@Observes Router router) {
        for (String path : List.of("/auth/login", "/auth/callback")) {
            router.get(path).order(ORDER).failureHandler(routing -> failed(routing, path));
        }
    }

    private static void failed(RoutingContext routing, String path) {
        if (!(routing.failure() instanceof AuthenticationFailedException)
                || routing.get(ServerSideTokens.SESSION_ID) == null
                || routing.response().headWritten()) {
            routing.next();
            return;
        }
        String query = routing.request().query();
        routing.response()
                .addCookie(Cookie.cookie(AuthResource.COOKIE, "").setPath("/").setMaxAge(0))
                .setStatusCode(303)
                .putHeader("Location", query == null ? path : path + "?" + query)
                .end();
    }
}
