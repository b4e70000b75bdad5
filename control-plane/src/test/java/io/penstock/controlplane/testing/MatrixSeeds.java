package io.penstock.controlplane.testing;

import jakarta.enterprise.inject.spi.CDI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What the operation matrix needs to call one feature's operations. Implement it as an {@code @Unremovable @Singleton}. */
public interface MatrixSeeds {
    static List<MatrixSeeds> all() {
        return CDI.current().select(MatrixSeeds.class).stream().toList();
    }

    /** Creates the feature's objects and puts their ids under the names of their path parameters. */
    default void add(Tenant owner, Map<String, String> ids) {}

    /** A valid body for one of the feature's operations. {@code name} is new for each call. */
    default Optional<Map<String, Object>> body(String operationId, String name, Map<String, String> ids) {
        return Optional.empty();
    }

    /** The required query of one of the feature's operations, with its question mark. */
    default String query(String operationId, Map<String, String> ids) {
        return "";
    }

    /** By operation, the body fields that hold ids. The field {@code x_id} takes the seeded id {@code x}. */
    default Map<String, Set<String>> idFields() {
        return Map.of();
    }
}
