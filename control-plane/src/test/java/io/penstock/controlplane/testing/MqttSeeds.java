package io.penstock.controlplane.testing;

import io.quarkus.arc.Unremovable;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A device, a session and a retained message for the operation matrix. */
@Unremovable
@Singleton
public class MqttSeeds implements MatrixSeeds {

    @Override
    public void add(Tenant owner, Map<String, String> ids) {
        ids.put(
                "device",
                owner.api()
                        .post(owner.accountPath() + "/mqtt/devices", device("press"), "Idempotency-Key", "device")
                        .text("device.id"));
        CDI.current().select(TestingBroker.class).get().startMqtt(owner.account());
    }

    @Override
    public Optional<Map<String, Object>> body(String operationId, String name, Map<String, String> ids) {
        return switch (operationId) {
            case "createMqttDevice" -> Optional.of(device(name));
            case "updateMqttDevice" -> Optional.of(Map.of("subscribe", List.of("commands/" + name)));
            case "updateMqtt" -> Optional.of(Map.of("queue_discard", "new"));
            case "sendMqttDeadLetters", "discardMqttDeadLetters" -> Optional.of(Map.of("sequences", List.of("2")));
            default -> Optional.empty();
        };
    }

    @Override
    public String query(String operationId, Map<String, String> ids) {
        return switch (operationId) {
            case "deleteMqttSession" -> "?client_id=press";
            case "deleteMqttRetained" -> "?topic=state";
            default -> "";
        };
    }

    private static Map<String, Object> device(String name) {
        return Map.of("name", name, "publish", List.of("plant/#"));
    }
}
