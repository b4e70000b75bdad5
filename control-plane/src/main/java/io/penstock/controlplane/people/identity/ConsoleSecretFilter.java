package io.penstock.controlplane.people.identity;

import io.quarkus.arc.Unremovable;
import io.quarkus.oidc.common.OidcEndpoint;
import io.quarkus.oidc.common.OidcRequestFilter;
import io.quarkus.oidc.common.runtime.OidcCommonUtils;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import jakarta.ws.rs.core.HttpHeaders;

/** Puts the secret that Keycloak accepts into Quarkus' requests for tokens, at a sign-in and at a renewal. */
@Singleton
@Unremovable
@OidcEndpoint(OidcEndpoint.Type.TOKEN)
class ConsoleSecretFilter implements OidcRequestFilter {
    private final ClientSecret secret;

    ConsoleSecretFilter(ProviderClient provider) {
        this.secret = provider.secret();
    }

    @Override
    public Uni<Void> filter(OidcRequestFilterContext context) {
        if (!secret.hasAlternate()) {
            return Uni.createFrom().voidItem();
        }
        return context.runBlocking(() -> context.request()
                .putHeader(
                        HttpHeaders.AUTHORIZATION,
                        OidcCommonUtils.basicSchemeValue(secret.clientId(), secret.accepted())));
    }
}
