package io.penstock.controlplane.testing;

import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A paused connector on the matrix's stream. */
@Unremovable
@Singleton
public class ConnectorSeeds implements MatrixSeeds {
    @Override
    public void add(Tenant owner, Map<String, String> ids) {
        ids.put(
                "connector",
                owner.api()
                        .post(owner.accountPath() + "/connectors", connector("seeded"))
                        .text("id"));
    }

    @Override
    public Optional<Map<String, Object>> body(String operationId, String name, Map<String, String> ids) {
        return switch (operationId) {
            case "createConnector" -> Optional.of(connector(name));
            case "updateConnector" -> Optional.of(Map.of("name", name));
            case "skipConnectorPosition" -> Optional.of(Map.of("position", "0:1"));
            default -> Optional.empty();
        };
    }

    private static Map<String, Object> connector(String name) {
        return Map.of(
                "name",
                name,
                "type",
                "kafka_out",
                "stream",
                "S",
                "paused",
                true,
                "kafka",
                Map.of("bootstrap_servers", List.of("kafka.test"), "topic", "orders"));
    }
}
