package io.penstock.controlplane.testing;

import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Optional;

/** The wrong name keeps the matrix's organisation open. */
@Unremovable
@Singleton
public class ClosingSeeds implements MatrixSeeds {
    @Override
    public Optional<Map<String, Object>> body(String operationId, String name, Map<String, String> ids) {
        return "closeOrganization".equals(operationId) ? Optional.of(Map.of("name", name)) : Optional.empty();
    }
}
