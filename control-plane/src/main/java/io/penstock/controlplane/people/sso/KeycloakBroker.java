package io.penstock.controlplane.people.sso;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.control.ActivateRequestContext;
import jakarta.ws.rs.ProcessingException;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.faulttolerance.Timeout;
import org.jboss.logging.Logger;
import org.keycloak.admin.client.Keycloak;
import org.keycloak.admin.client.resource.IdentityProvidersResource;
import org.keycloak.admin.client.resource.UsersResource;
import org.keycloak.representations.idm.IdentityProviderRepresentation;
import org.keycloak.representations.idm.UserRepresentation;

/** The realm's identity providers. */
@ApplicationScoped
@ActivateRequestContext
@Timeout(20_000)
public class KeycloakBroker implements IdentityBroker {
    private static final Logger LOG = Logger.getLogger(KeycloakBroker.class);

    /** Made by {@code realm apply}. It links only after the person's password, and creates no user. */
    private static final String LINK_FLOW = "penstock-link-by-password";

    private static final String DOMAIN_PATTERN = "claimFilterValue";
    private static final int PAGE = 100;

    private final Keycloak keycloak;
    private final String realm;

    KeycloakBroker(Keycloak keycloak, @ConfigProperty(name = "quarkus.keycloak.admin-client.realm") String realm) {
        this.keycloak = keycloak;
        this.realm = realm;
    }

    @Override
    public void put(String orgId, Provider provider, String clientId, String secret, String domain) {
        try {
            Optional<IdentityProviderRepresentation> same =
                    find(orgId).filter(one -> provider.issuer().equals(setting(one, "issuer")));
            String kept = same.filter(one -> clientId.equals(setting(one, "clientId")))
                    .map(one -> setting(one, "clientSecret"))
                    .orElse(null);
            if (secret == null && kept == null) {
                throw SsoResource.secretNeeded();
            }
            // Keycloak shows the secret masked, and keeps it when it gets the mask back.
            IdentityProviderRepresentation wanted = describe(orgId, provider, clientId, secret == null ? kept : secret);
            // Keycloak refuses to send a kept secret to another address or in another way.
            if (secret == null
                    && Stream.of("tokenUrl", "clientAuthMethod")
                            .anyMatch(name -> !setting(wanted, name).equals(setting(same.get(), name)))) {
                throw ProblemException.invalid(
                        "client_secret",
                        "required",
                        "the provider's token endpoint or its way to take the secret has changed; enter the secret again");
            }
            if (domain != null) {
                wanted.getConfig().put("filteredByClaim", "true");
                wanted.getConfig().put("claimFilterName", "hd");
                wanted.getConfig().put(DOMAIN_PATTERN, "(?i)" + Pattern.quote(domain));
            }
            if (same.isPresent()) {
                if (domain != null && !setting(wanted, DOMAIN_PATTERN).equals(setting(same.get(), DOMAIN_PATTERN))) {
                    // A person has one link, so one to a private identity would keep the company's out.
                    removeLinks(orgId);
                }
                wanted.setInternalId(same.get().getInternalId());
                providers().get(orgId).update(wanted);
            } else {
                remove(orgId);
                create(wanted);
            }
        } catch (WebApplicationException | ProcessingException failed) {
            throw unavailable(failed.toString());
        }
    }

    @Override
    public void requireAccepted(String orgId, Provider provider) {
        try {
            if (find(orgId)
                    .filter(one -> !provider.issuer().equals(setting(one, "issuer")))
                    .isPresent()) {
                createTrial(orgId + "-trial", provider);
            }
        } catch (WebApplicationException | ProcessingException failed) {
            throw unavailable(failed.toString());
        }
    }

    @Override
    public void remove(String orgId) {
        try {
            find(orgId).ifPresent(provider -> {
                // A disabled provider starts no new links.
                provider.setEnabled(false);
                providers().get(orgId).update(provider);
                removeLinks(orgId);
                providers().get(orgId).remove();
            });
        } catch (WebApplicationException | ProcessingException failed) {
            throw unavailable(failed.toString());
        }
    }

    /**
     * Keycloak deletes a provider's links from its database but not from its user cache. The next issuer under the same alias could
     * then sign in as a linked person without the password. Removing a single link evicts it.
     */
    private void removeLinks(String orgId) {
        for (List<UserRepresentation> page = linked(orgId); !page.isEmpty(); page = linked(orgId)) {
            page.forEach(user -> users().get(user.getId()).removeFederatedIdentity(orgId));
        }
    }

    private List<UserRepresentation> linked(String orgId) {
        return users().search(null, null, null, null, null, orgId, null, 0, PAGE, null, true);
    }

    /** Keycloak has no dry run, so this creates a disabled copy without credentials and deletes it again. */
    private void createTrial(String alias, Provider provider) {
        IdentityProviderRepresentation trial = describe(alias, provider, "trial", "trial");
        trial.setEnabled(false);
        try (Response created = providers().create(trial)) {
            // 409 comes after validation, when a concurrent or interrupted trial has the alias.
            if (created.getStatus() >= 300 && created.getStatus() != 409) {
                throw unavailable("status " + created.getStatus());
            }
        }
        try {
            providers().get(alias).remove();
        } catch (WebApplicationException refused) {
            if (refused.getResponse().getStatus() != 404) {
                throw refused;
            }
        }
    }

    private void create(IdentityProviderRepresentation provider) {
        try (Response created = providers().create(provider)) {
            if (created.getStatus() >= 300) {
                throw unavailable("status " + created.getStatus());
            }
        }
    }

    private Optional<IdentityProviderRepresentation> find(String orgId) {
        try {
            return Optional.of(providers().get(orgId).toRepresentation());
        } catch (WebApplicationException refused) {
            // A proxy may answer 404 too, so a search has to confirm it.
            if (refused.getResponse().getStatus() != 404
                    || providers().find(orgId, true, 0, PAGE).stream().anyMatch(one -> orgId.equals(one.getAlias()))) {
                throw refused;
            }
            return Optional.empty();
        }
    }

    private static String setting(IdentityProviderRepresentation provider, String name) {
        return provider.getConfig().get(name);
    }

    private static IdentityProviderRepresentation describe(
            String orgId, Provider provider, String clientId, String secret) {
        Map<String, String> config = new HashMap<>();
        config.put("issuer", provider.issuer());
        config.put("authorizationUrl", provider.authorizationUrl());
        config.put("tokenUrl", provider.tokenUrl());
        config.put("jwksUrl", provider.jwksUrl());
        config.put("useJwksUrl", "true");
        config.put("validateSignature", "true");
        config.put("disableUserInfo", "true");
        config.put("clientId", clientId);
        config.put("clientSecret", secret);
        config.put("clientAuthMethod", provider.basicAuth() ? "client_secret_basic" : "client_secret_post");
        config.put("pkceEnabled", "true");
        config.put("pkceMethod", "S256");
        config.put("defaultScope", "openid email");
        // Any other mode would let the provider change the person's address.
        config.put("syncMode", "IMPORT");
        IdentityProviderRepresentation out = new IdentityProviderRepresentation();
        out.setAlias(orgId);
        out.setDisplayName("your organisation");
        out.setProviderId("oidc");
        out.setEnabled(true);
        out.setHideOnLogin(true);
        out.setTrustEmail(false);
        out.setFirstBrokerLoginFlowAlias(LINK_FLOW);
        out.setConfig(config);
        return out;
    }

    private IdentityProvidersResource providers() {
        return keycloak.realm(realm).identityProviders();
    }

    private UsersResource users() {
        return keycloak.realm(realm).users();
    }

    private static ProblemException unavailable(String reason) {
        LOG.warnf("Keycloak did not change an identity provider; was `penstock-admin realm apply` run? %s", reason);
        return ProblemException.of(ErrorCode.UNAVAILABLE, "Single sign-on cannot be changed at the moment.")
                .header("Retry-After", "5");
    }
}
