package io.penstock.controlplane.testing;

import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Optional;

/** Bodies and queries of the operations on messages. */
@Unremovable
@Singleton
public class MessageSeeds implements MatrixSeeds {
    @Override
    public Optional<Map<String, Object>> body(String operationId, String name, Map<String, String> ids) {
        return switch (operationId) {
            case "publishMessage", "sendRequest" -> Optional.of(Map.of("subject", "s.sent", "payload", name));
            case "importMessages" ->
                Optional.of(Map.of("subject", "s.sent", "payload", Map.of("encoding", "utf8", "data", name)));
            default -> Optional.empty();
        };
    }

    @Override
    public String query(String operationId, Map<String, String> ids) {
        return switch (operationId) {
            case "tailStream", "tailSubject", "watchKvBucket" -> "?duration=0s";
            case "listKvHistory" -> "?key=k";
            default -> "";
        };
    }
}
