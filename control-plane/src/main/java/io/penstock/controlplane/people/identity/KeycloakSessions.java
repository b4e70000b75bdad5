package io.penstock.controlplane.people.identity;

import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Objects;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.faulttolerance.Timeout;
import org.keycloak.admin.client.resource.RealmResource;
import org.keycloak.admin.client.resource.UserResource;
import org.keycloak.representations.idm.CredentialRepresentation;

/** Reads a session's standing from Keycloak's admin API. All look-ups share one client and its token. */
@ApplicationScoped
class KeycloakSessions implements ProviderSessions {
    private final AdminClients clients;
    private final String realmName;

    KeycloakSessions(
            AdminClients clients, @ConfigProperty(name = "quarkus.keycloak.admin-client.realm") String realmName) {
        this.clients = clients;
        this.realmName = realmName;
    }

    @Override
    @Timeout(10_000)
    public Standing standing(String sub, String sid, boolean staff) {
        RealmResource realm = clients.shared().realm(realmName);
        UserResource user = realm.users().get(sub);
        boolean open = isEnabled(realm, sub)
                && user.getUserSessions().stream().anyMatch(session -> sid.equals(session.getId()))
                && (!staff || KeycloakDirectory.hasStaffRole(user));
        return open ? new Open(passwordSetAt(user)) : new Ended();
    }

    @Override
    @Timeout(10_000)
    public boolean isEnabled(String sub) {
        return isEnabled(clients.shared().realm(realmName), sub);
    }

    /** A search tells a deleted user from a proxy's 404. */
    private static boolean isEnabled(RealmResource realm, String sub) {
        return realm.users().search("id:" + sub, 0, 1, true).stream()
                .anyMatch(user -> !KeycloakDirectory.isDisabled(realm.users(), user));
    }

    private static Instant passwordSetAt(UserResource user) {
        return user.credentials().stream()
                .filter(credential -> CredentialRepresentation.PASSWORD.equals(credential.getType()))
                .map(CredentialRepresentation::getCreatedDate)
                .filter(Objects::nonNull)
                .map(Instant::ofEpochMilli)
                .findFirst()
                .orElse(Instant.EPOCH);
    }
}
