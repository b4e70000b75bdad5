package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.tenants.access.Blocks;
import io.penstock.support.problem.ProblemException;
import jakarta.ws.rs.Priorities;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.net.URI;
import java.util.Optional;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;

/**
 * Answers a sign-in whose session the gate would refuse with JSON. A blocked person is signed out again and sees a page
 * that says why. A browser whose session has just ended repeats the request without its cookie.
 */
public class RefusedSignIns {
    private final Identities identities;
    private final ProviderLogout provider;

    RefusedSignIns(Identities identities, ProviderLogout provider) {
        this.identities = identities;
        this.provider = provider;
    }

    @ServerRequestFilter(priority = Priorities.USER - 1)
    public Optional<Response> pass(ContainerRequestContext context) {
        if (!"/auth/login".equals(context.getUriInfo().getPath()) || context.getHeaderString("Authorization") != null) {
            return Optional.empty();
        }
        try {
            identities.current();
            return Optional.empty();
        } catch (ProblemException refused) {
            if (SessionCheck.isRefusal(refused)) {
                String query = context.getUriInfo().getRequestUri().getRawQuery();
                return leadTo(query == null ? "/auth/login" : "/auth/login?" + query);
            }
            if (!Blocks.isRefusal(refused)) {
                throw refused;
            }
        }
        identities.refreshToken().ifPresent(provider::end);
        return leadTo("/signed-out?reason=blocked");
    }

    private static Optional<Response> leadTo(String path) {
        return Optional.of(Response.seeOther(URI.create(path))
                .cookie(AuthResource.noCookie())
                .build());
    }
}
