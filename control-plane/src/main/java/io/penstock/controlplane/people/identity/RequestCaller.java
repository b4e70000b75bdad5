package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.tenants.access.BearerTokens;
import io.penstock.controlplane.tenants.transfer.CallerCheck;
import jakarta.enterprise.context.ApplicationScoped;

/** Looks the token or the session record of the present request up again. */
@ApplicationScoped
class RequestCaller implements CallerCheck {
    private final RequestInfo request;
    private final BearerTokens tokens;
    private final SessionCheck session;
    private final Identities identities;
    private final Users users;

    RequestCaller(RequestInfo request, BearerTokens tokens, SessionCheck session, Identities identities, Users users) {
        this.request = request;
        this.tokens = tokens;
        this.session = session;
        this.identities = identities;
        this.users = users;
    }

    @Override
    public void requireStillValid() {
        String authorization = request.header("Authorization");
        if (authorization != null) {
            // The token's scopes may have changed too.
            request.principal(
                    tokens.authenticate(authorization, new BearerTokens.Origin(request.ip(), request.userAgent())));
            return;
        }
        users.requireUnblocked(request.principal());
        session.require(identities.current());
    }
}
