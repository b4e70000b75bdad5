package io.penstock.controlplane.testing;

import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Optional;

/** Bodies of the sign-in operations. The resolver does not know the issuer, so nothing is fetched. */
@Unremovable
@Singleton
public class SignInSeeds implements MatrixSeeds {
    @Override
    public Optional<Map<String, Object>> body(String operationId, String name, Map<String, String> ids) {
        return switch (operationId) {
            case "putSso", "testSso" ->
                Optional.of(Map.of("issuer", "https://login.test", "client_id", name, "client_secret", "s"));
            case "putSignInPolicy" -> Optional.of(Map.of("require_sso", false, "require_second_factor", false));
            case "confirmSecondFactor", "verifySecondFactor", "removeSecondFactor" -> Optional.of(Map.of("code", "x"));
            case "changeName" -> Optional.of(Map.of("name", name));
            case "changePassword" -> Optional.of(Map.of("current_password", "x", "password", "another password"));
            case "changeEmail" -> Optional.of(Map.of("current_password", "x", "email", "new@persons.test"));
            case "confirmEmail" ->
                Optional.of(Map.of("current_password", "x", "email", "new@persons.test", "code", "1"));
            default -> Optional.empty();
        };
    }
}
