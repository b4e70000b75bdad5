package io.penstock.controlplane.people.identity;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.NotFoundException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.faulttolerance.CircuitBreaker;
import org.eclipse.microprofile.faulttolerance.Timeout;
import org.keycloak.representations.idm.CredentialRepresentation;

/** Reads the date of a password from Keycloak. Every call of a session asks, so all share one client and its token. */
@ApplicationScoped
class KeycloakPasswordTimes implements PasswordTimes {
    private final AdminClients clients;
    private final String realm;

    KeycloakPasswordTimes(
            AdminClients clients, @ConfigProperty(name = "quarkus.keycloak.admin-client.realm") String realm) {
        this.clients = clients;
        this.realm = realm;
    }

    @Override
    @Timeout(3_000)
    @CircuitBreaker(requestVolumeThreshold = 10, failureRatio = 0.5, delay = 5000, skipOn = NotFoundException.class)
    public Optional<Instant> passwordSetAt(String id) {
        return clients.shared().realm(realm).users().get(id).credentials().stream()
                .filter(credential -> CredentialRepresentation.PASSWORD.equals(credential.getType()))
                .map(CredentialRepresentation::getCreatedDate)
                .filter(Objects::nonNull)
                .map(Instant::ofEpochMilli)
                .findFirst();
    }
}
