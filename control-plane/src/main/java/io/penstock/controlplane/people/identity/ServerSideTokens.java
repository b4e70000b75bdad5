package io.penstock.controlplane.people.identity;

import io.penstock.support.problem.ProblemException;
import io.quarkus.oidc.AuthorizationCodeTokens;
import io.quarkus.oidc.OidcRequestContext;
import io.quarkus.oidc.OidcTenantConfig;
import io.quarkus.oidc.TokenStateManager;
import io.quarkus.oidc.runtime.OidcUtils;
import io.quarkus.security.AuthenticationFailedException;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Keeps tokens on the server: the session cookie carries the id of a {@link Sessions} record and nothing else.
 *
 * <p>Quarkus renews tokens by deleting one record and creating another. Here the record stays, under its id: a page has
 * several calls under way, and one that it abandons never brings a new cookie. Only a sign-in gives a new id.
 */
@Alternative
@Priority(1)
@ApplicationScoped
public class ServerSideTokens implements TokenStateManager {
    private static final Logger LOG = Logger.getLogger(ServerSideTokens.class);

    /** Set by Quarkus on a request whose tokens it has renewed. It has no public constant; KeycloakTest fails without it. */
    private static final String RENEWED = "refresh_token_grant_response";

    /** The id that a request came with. */
    static final String SESSION_ID = ServerSideTokens.class.getName();

    private final Sessions sessions;

    ServerSideTokens(Sessions sessions) {
        this.sessions = sessions;
    }

    @Override
    public Uni<String> createTokenState(
            RoutingContext routing,
            OidcTenantConfig config,
            AuthorizationCodeTokens encrypted,
            OidcRequestContext<String> context) {
        // Quarkus encrypts under the client's secret. The record has its own seal, and must outlast a change of that
        // secret.
        AuthorizationCodeTokens tokens = OidcUtils.decryptTokens(routing, config, encrypted);
        Sessions.Tokens kept = new Sessions.Tokens(
                tokens.getIdToken(),
                tokens.getAccessToken(),
                tokens.getRefreshToken(),
                tokens.getAccessTokenExpiresIn(),
                tokens.getAccessTokenScope(),
                true);
        if (!renewed(routing)) {
            return context.runBlocking(() -> sessions.open(kept));
        }
        String id = routing.get(SESSION_ID);
        return context.runBlocking(() -> {
            try {
                sessions.renew(id, kept);
            } catch (ProblemException away) {
                // The stored refresh token is still good, so the next call renews again.
                LOG.warnf("renewed tokens were not stored: %s", away.getMessage());
            }
            return id;
        });
    }

    @Override
    public Uni<AuthorizationCodeTokens> getTokens(
            RoutingContext routing,
            OidcTenantConfig config,
            String id,
            OidcRequestContext<AuthorizationCodeTokens> context) {
        routing.put(SESSION_ID, id);
        return context.runBlocking(() -> find(routing, id)
                .map(kept -> asQuarkusStores(routing, config, kept))
                .orElseThrow(() -> new AuthenticationFailedException("the session has ended")));
    }

    @Override
    public Uni<Void> deleteTokens(
            RoutingContext routing, OidcTenantConfig config, String id, OidcRequestContext<Void> context) {
        if (renewed(routing)) {
            return Uni.createFrom().voidItem();
        }
        return context.runBlocking(() -> {
            sessions.end(id);
            return null;
        });
    }

    private static AuthorizationCodeTokens asQuarkusStores(
            RoutingContext routing, OidcTenantConfig config, Sessions.Tokens kept) {
        AuthorizationCodeTokens tokens = new AuthorizationCodeTokens(
                kept.idToken(), kept.accessToken(), kept.refreshToken(), kept.expiresIn(), kept.scope());
        return kept.plain() ? OidcUtils.encryptTokens(routing, config, tokens) : tokens;
    }

    /** Quarkus removes the cookie after any failure here, unless the request no longer lists it as a session cookie. */
    private Optional<Sessions.Tokens> find(RoutingContext routing, String id) {
        try {
            return sessions.find(id);
        } catch (ProblemException away) {
            routing.remove(OidcUtils.SESSION_COOKIE_NAME);
            throw away;
        }
    }

    private static boolean renewed(RoutingContext routing) {
        return routing.get(RENEWED, false);
    }
}
