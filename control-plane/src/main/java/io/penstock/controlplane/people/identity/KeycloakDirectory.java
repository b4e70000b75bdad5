package io.penstock.controlplane.people.identity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.people.identity.UserDirectory.DirectoryUser;
import io.penstock.controlplane.platform.tenancy.SignIn;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.control.ActivateRequestContext;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.faulttolerance.CircuitBreaker;
import org.eclipse.microprofile.faulttolerance.Timeout;
import org.jboss.logging.Logger;
import org.keycloak.admin.client.CreatedResponseUtil;
import org.keycloak.admin.client.Keycloak;
import org.keycloak.admin.client.resource.UserResource;
import org.keycloak.admin.client.resource.UsersResource;
import org.keycloak.representations.idm.CredentialRepresentation;
import org.keycloak.representations.idm.FederatedIdentityRepresentation;
import org.keycloak.representations.idm.UserRepresentation;

/** Keycloak's users of one realm, with a service account that may manage users and identity providers. */
@ApplicationScoped
@ActivateRequestContext
@CircuitBreaker(requestVolumeThreshold = 10, failureRatio = 0.5, delay = 5000, skipOn = ProblemException.class)
@Timeout(10_000)
public class KeycloakDirectory implements UserDirectory {
    private static final Logger LOG = Logger.getLogger(KeycloakDirectory.class);
    private static final Duration PASSWORD_TIMEOUT = Duration.ofSeconds(8);

    private final Keycloak keycloak;
    private final ProviderClient provider;
    private final ProviderLogout logout;
    private final ObjectMapper json;
    private final String realm;

    KeycloakDirectory(
            Keycloak keycloak,
            ProviderClient provider,
            ProviderLogout logout,
            ObjectMapper json,
            @ConfigProperty(name = "quarkus.keycloak.admin-client.realm") String realm) {
        this.keycloak = keycloak;
        this.provider = provider;
        this.logout = logout;
        this.json = json;
        this.realm = realm;
    }

    @Override
    public Optional<DirectoryUser> findByEmail(String email) {
        List<UserRepresentation> found = users().searchByEmail(email, true);
        // Keycloak takes an empty address for no filter at all.
        return found.stream()
                .filter(user -> email.equalsIgnoreCase(user.getEmail()))
                .findFirst()
                .map(user -> new DirectoryUser(user.getId(), user.getEmail(), state(user)));
    }

    private State state(UserRepresentation user) {
        if (!isDisabled(users(), user)) {
            return State.ACTIVE;
        }
        return Boolean.TRUE.equals(user.isEmailVerified()) ? State.DISABLED : State.UNVERIFIED;
    }

    /**
     * Some versions of Keycloak show a user as disabled during a lockout, which any stranger can cause. A search's filter
     * reads the stored flag in all of them. It asks for the disabled, so a user who is renamed meanwhile stays enabled.
     */
    static boolean isDisabled(UsersResource users, UserRepresentation shown) {
        if (Boolean.TRUE.equals(shown.isEnabled())) {
            return false;
        }
        boolean enabled = false;
        boolean exact = true;
        return users.search(shown.getUsername(), null, null, null, 0, 1, enabled, true, exact).stream()
                .anyMatch(user -> shown.getId().equals(user.getId()));
    }

    @Override
    public String createUnverified(String email) {
        UserRepresentation user = new UserRepresentation();
        user.setUsername(email);
        user.setEmail(email);
        user.setEnabled(false);
        user.setEmailVerified(false);
        try (Response response = users().create(user)) {
            return CreatedResponseUtil.getCreatedId(response);
        }
    }

    @Override
    public void replacePassword(String id, String password) {
        try {
            users().get(id).resetPassword(password(password));
        } catch (WebApplicationException refused) {
            if (refused.getResponse().getStatus() != 400) {
                throw refused;
            }
            throw ProblemException.invalid("password", "policy", "12 to 128 characters, and not your address");
        }
    }

    @Override
    public boolean isPassword(String id, String password) {
        String username = users().get(id).toRepresentation().getUsername();
        Map<String, String> form = Map.of("grant_type", "password", "username", username, "password", password);
        try {
            JsonNode answer =
                    json.readTree(provider.post("token", form, PASSWORD_TIMEOUT).body());
            if (answer.has("access_token")) {
                logout.end(answer.path("refresh_token").asText());
                return true;
            }
            if ("invalid_grant".equals(answer.path("error").asText())) {
                return false;
            }
            LOG.warnf(
                    "a password was not checked (%s); the console's client needs direct access grants",
                    answer.path("error"));
        } catch (IOException away) {
            LOG.warnf("a password was not checked: %s", away.toString());
        }
        throw ProblemException.of(ErrorCode.UNAVAILABLE, "Your password cannot be checked at the moment.")
                .header("Retry-After", "5");
    }

    @Override
    public void rename(String id, String name) {
        UserRepresentation user = users().get(id).toRepresentation();
        user.setFirstName(name);
        user.setLastName("");
        update(user, "name", "the sign-in service refuses this name; try it without brackets and signs");
    }

    @Override
    public void changeEmail(String id, String email) {
        UserRepresentation user = users().get(id).toRepresentation();
        user.setUsername(email);
        user.setEmail(email);
        user.setEmailVerified(true);
        update(user, "email", "this address is taken, or has a character that a login cannot have");
    }

    private void update(UserRepresentation user, String field, String reason) {
        // Writing the flag back could disable a user who is locked out, or undo an administrator's change.
        user.setEnabled(null);
        try {
            users().get(user.getId()).update(user);
        } catch (WebApplicationException refused) {
            int status = refused.getResponse().getStatus();
            if (status != 400 && status != 409) {
                throw refused;
            }
            throw ProblemException.invalid(field, "policy", reason);
        }
    }

    @Override
    public void markVerified(String id) {
        enable(id, true);
    }

    @Override
    public void endSessions(String id) {
        // Whoever knew the former password could have linked an identity of their own.
        users().get(id).getFederatedIdentity().stream()
                .map(FederatedIdentityRepresentation::getIdentityProvider)
                .filter(SignIn::isTenantProvider)
                .forEach(users().get(id)::removeFederatedIdentity);
        users().get(id).logout();
        keycloak.realm(realm).attackDetection().clearBruteForceForUser(id);
    }

    @Override
    public void disable(String id) {
        enable(id, false);
        users().get(id).logout();
    }

    @Override
    public void delete(String id) {
        try (Response gone = users().delete(id)) {
            // A proxy may answer 404 too, so a search has to confirm it.
            boolean absent =
                    gone.getStatus() == 404 && users().search("id:" + id, 0, 1).isEmpty();
            if (gone.getStatus() >= 300 && !absent) {
                throw new IllegalStateException("the identity provider does not remove a user: " + gone.getStatus());
            }
        }
    }

    @Override
    public boolean isStaff(String id) {
        return hasStaffRole(users().get(id));
    }

    static boolean hasStaffRole(UserResource user) {
        return user.roles().realmLevel().listEffective().stream()
                .anyMatch(role -> Identities.STAFF_ROLE.equals(role.getName()));
    }

    private void enable(String id, boolean enabled) {
        UserRepresentation user = users().get(id).toRepresentation();
        user.setEnabled(enabled);
        user.setEmailVerified(enabled);
        users().get(id).update(user);
    }

    private UsersResource users() {
        return keycloak.realm(realm).users();
    }

    private static CredentialRepresentation password(String value) {
        CredentialRepresentation password = new CredentialRepresentation();
        password.setType(CredentialRepresentation.PASSWORD);
        password.setValue(value);
        password.setTemporary(false);
        return password;
    }
}
