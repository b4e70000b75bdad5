package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.web.Background;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.quarkus.scheduler.Scheduled;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Refuses a session that has ended here or in Keycloak, or that is older than its person's password. Keycloak tells nobody
 * when its administrator sets a password, disables a user or takes a role, so calls ask it.
 */
@Singleton
class SessionCheck {
    private static final Logger LOG = Logger.getLogger(SessionCheck.class);
    static final Duration PATIENCE = Duration.ofSeconds(1);

    private final RoutingContext routing;
    private final Sessions sessions;
    private final ProviderSessions provider;
    private final ProviderLogout logout;
    private final PacedChecks checks;
    private volatile boolean failing;

    SessionCheck(
            RoutingContext routing,
            Sessions sessions,
            ProviderSessions provider,
            ProviderLogout logout,
            Background background) {
        this.routing = routing;
        this.sessions = sessions;
        this.provider = provider;
        this.logout = logout;
        this.checks = new PacedChecks(task -> background.run("a session's check", task), System::nanoTime, PATIENCE);
    }

    /** Fails with 401 unless the session of the present request still holds. */
    void require(Identities.Session session) {
        String id = routing.get(ServerSideTokens.SESSION_ID);
        if (id == null) {
            return;
        }
        Sessions.Start start = sessions.start(id).orElseThrow(SessionCheck::ended);
        if (!checks.holds(session.principal().sub(), id, () -> keepOrEnd(id, session, start))) {
            throw ended();
        }
    }

    /** Ends the record if the provider objects, so that a late answer stops the next call on every replica. */
    private boolean keepOrEnd(String id, Identities.Session session, Sessions.Start start) {
        ProviderSessions.Standing standing = ask(session).orElse(null);
        return switch (standing) {
            case null -> true;
            case ProviderSessions.Open(Instant passwordSetAt) when hasSamePassword(id, start, passwordSetAt) -> true;
            case ProviderSessions.Open _ -> {
                Optional<String> refreshToken = sessions.find(id).map(Sessions.Tokens::refreshToken);
                sessions.end(id);
                // Keycloak's own session would sign the browser in again without a password.
                refreshToken.ifPresent(logout::end);
                yield false;
            }
            case ProviderSessions.Ended _ -> {
                sessions.end(id);
                yield false;
            }
        };
    }

    /** Tokens date a sign-in in whole seconds, so only a session's first check relies on that date. */
    private boolean hasSamePassword(String id, Sessions.Start start, Instant passwordSetAt) {
        if (start.passwordSetAt() != null) {
            return !passwordSetAt.isAfter(start.passwordSetAt());
        }
        if (passwordSetAt.getEpochSecond() > start.signedInAt().getEpochSecond()) {
            return false;
        }
        sessions.notePassword(id, passwordSetAt);
        return true;
    }

    /** Sessions go on while Keycloak is away, but only until their tokens need renewing. */
    private Optional<ProviderSessions.Standing> ask(Identities.Session session) {
        try {
            ProviderSessions.Standing standing =
                    provider.standing(session.principal().sub(), session.sid(), session.staff());
            failing = false;
            return Optional.of(standing);
        } catch (RuntimeException away) {
            if (!failing) {
                LOG.warnf("sessions are not checked with the identity provider: %s", away.toString());
            }
            failing = true;
            return Optional.empty();
        }
    }

    @Scheduled(every = "5m", delayed = "5m")
    void forgetIdle() {
        checks.forgetIdle();
    }

    static boolean isRefusal(ProblemException problem) {
        return "session_ended".equals(problem.params().get("state"));
    }

    private static ProblemException ended() {
        return ProblemException.of(ErrorCode.UNAUTHENTICATED, "The session has ended. Sign in again.")
                .param("state", "session_ended");
    }
}
