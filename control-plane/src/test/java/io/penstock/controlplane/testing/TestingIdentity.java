package io.penstock.controlplane.testing;

import io.penstock.controlplane.people.identity.ServerSideTokens;
import io.quarkus.security.identity.IdentityProviderManager;
import io.quarkus.security.identity.SecurityIdentity;
import io.quarkus.security.runtime.QuarkusSecurityIdentity;
import io.quarkus.vertx.http.runtime.security.ChallengeData;
import io.quarkus.vertx.http.runtime.security.HttpAuthenticationMechanism;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.util.List;

/** Takes the session from a header: `sub|email|sid`, then any realm roles in the same way. */
@Alternative
@ApplicationScoped
public class TestingIdentity implements HttpAuthenticationMechanism {
    static final String HEADER = "X-Testing-Session";

    /** For a session by single sign-on: `provider|auth_time`. */
    static final String PROVIDER = "X-Testing-Provider";

    /** The id of a session record, which the session then ends with. */
    public static final String RECORD = "X-Testing-Record";

    @Override
    public Uni<SecurityIdentity> authenticate(RoutingContext context, IdentityProviderManager manager) {
        String session = context.request().getHeader(HEADER);
        if (session == null) {
            return Uni.createFrom().nullItem();
        }
        // The key under which ServerSideTokens leaves the cookie's id.
        context.put(ServerSideTokens.class.getName(), context.request().getHeader(RECORD));
        String[] parts = session.split("\\|");
        QuarkusSecurityIdentity.Builder identity = QuarkusSecurityIdentity.builder();
        String provider = context.request().getHeader(PROVIDER);
        if (provider != null) {
            String[] claims = provider.split("\\|", -1);
            identity.addAttribute("penstock_provider", claims[0]).addAttribute("auth_time", Long.valueOf(claims[1]));
        }
        return Uni.createFrom()
                .item(identity.setPrincipal(() -> parts[0])
                        .addAttribute("sub", parts[0])
                        .addAttribute("email", parts[1])
                        .addAttribute("sid", parts[2])
                        .addAttribute("penstock_roles", List.of(parts).subList(3, parts.length))
                        .build());
    }

    @Override
    public Uni<ChallengeData> getChallenge(RoutingContext context) {
        return Uni.createFrom().item(new ChallengeData(401));
    }
}
