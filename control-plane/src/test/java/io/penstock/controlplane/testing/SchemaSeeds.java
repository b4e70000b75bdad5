package io.penstock.controlplane.testing;

import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A schema name with a version. */
@Unremovable
@Singleton
public class SchemaSeeds implements MatrixSeeds {
    @Override
    public void add(Tenant owner, Map<String, String> ids) {
        ids.put(
                "id",
                new Registry(owner).register("orders", Registry.avro("id")).text("id"));
        ids.put("version", "1");
    }

    @Override
    public String query(String operationId, Map<String, String> ids) {
        return operationId.startsWith("getRegistrySubject") ? "?defaultToGlobal=true" : "";
    }

    @Override
    public Optional<Map<String, Object>> body(String operationId, String name, Map<String, String> ids) {
        return switch (operationId) {
            case "registerSchema", "lookUpSchema", "checkSchemaCompatibility", "checkVersionCompatibility" ->
                Optional.of(Registry.avro("id"));
            case "setRegistryConfig", "setRegistrySubjectConfig" -> Optional.of(Map.of("compatibility", "FULL"));
            case "setRegistryMode", "setRegistrySubjectMode" -> Optional.of(Map.of("mode", "READWRITE"));
            case "putSchemaBindings" -> Optional.of(Map.of("bindings", List.of()));
            default -> Optional.empty();
        };
    }
}
