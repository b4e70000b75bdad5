package io.penstock.controlplane.people.identity;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.Optional;
import org.eclipse.microprofile.faulttolerance.exceptions.CircuitBreakerOpenException;
import org.jboss.logging.Logger;

/**
 * Refuses a session that has ended, or that is older than its person's password. Keycloak ends no session and tells nobody
 * when its administrator sets a password, so each call asks it.
 */
@Singleton
class SessionCheck {
    private static final Logger LOG = Logger.getLogger(SessionCheck.class);

    private final RoutingContext routing;
    private final Sessions sessions;
    private final PasswordTimes passwords;
    private final ProviderLogout provider;

    SessionCheck(RoutingContext routing, Sessions sessions, PasswordTimes passwords, ProviderLogout provider) {
        this.routing = routing;
        this.sessions = sessions;
        this.passwords = passwords;
        this.provider = provider;
    }

    /** Fails with 401 unless the session of the present request, which is that of {@code sub}, still holds. */
    void require(String sub) {
        String id = routing.get(ServerSideTokens.SESSION_ID);
        if (id == null) {
            return;
        }
        Instant signedIn = sessions.signedInAt(id).orElseThrow(SessionCheck::ended);
        // Tokens give the time of a sign-in in whole seconds.
        if (passwordSetAt(sub)
                .filter(set -> set.getEpochSecond() > signedIn.getEpochSecond())
                .isPresent()) {
            // Keycloak's own session would sign the browser in again without a password.
            sessions.find(id).map(Sessions.Tokens::refreshToken).ifPresent(provider::end);
            sessions.end(id);
            throw ended();
        }
    }

    /** Sessions go on while Keycloak is away, but only until their tokens need renewing. */
    private Optional<Instant> passwordSetAt(String sub) {
        try {
            return passwords.passwordSetAt(sub);
        } catch (CircuitBreakerOpenException logged) {
            return Optional.empty();
        } catch (RuntimeException away) {
            LOG.warnf("the identity provider did not say when a password was set: %s", away.toString());
            return Optional.empty();
        }
    }

    static boolean isRefusal(ProblemException problem) {
        return "session_ended".equals(problem.params().get("state"));
    }

    private static ProblemException ended() {
        return ProblemException.of(ErrorCode.UNAUTHENTICATED, "The session has ended. Sign in again.")
                .param("state", "session_ended");
    }
}
