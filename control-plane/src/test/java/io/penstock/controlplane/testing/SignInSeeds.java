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
            case "putSso" ->
                Optional.of(Map.of("issuer", "https://login.test", "client_id", name, "client_secret", "s"));
            case "putSignInPolicy" -> Optional.of(Map.of("require_sso", false, "require_second_factor", false));
            case "confirmSecondFactor", "verifySecondFactor", "removeSecondFactor" -> Optional.of(Map.of("code", "x"));
            default -> Optional.empty();
        };
    }
}
