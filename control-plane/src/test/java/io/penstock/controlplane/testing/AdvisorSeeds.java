package io.penstock.controlplane.testing;

import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A finding, a channel and a rule for the operation matrix. The seeded stream has no byte limit. */
@Unremovable
@Singleton
public class AdvisorSeeds implements MatrixSeeds {
    @Override
    public void add(Tenant owner, Map<String, String> ids) {
        ApiClient api = owner.api();
        api.post(owner.accountPath() + "/advisor/actions/check", null);
        ids.put(
                "finding",
                api.get(owner.accountPath() + "/findings")
                        .body()
                        .path("data")
                        .valueStream()
                        .filter(finding ->
                                "no_byte_limit".equals(finding.path("kind").asText()))
                        .findFirst()
                        .orElseThrow()
                        .path("id")
                        .asText());
        ids.put("owner_email", owner.email());
        ids.put(
                "channel",
                api.post("/v1/orgs/" + owner.org() + "/notification-channels", channel("seeded", ids))
                        .text("id"));
        ids.put(
                "rule",
                api.post(owner.accountPath() + "/alert-rules", Map.of("name", "seeded"))
                        .text("id"));
    }

    @Override
    public Optional<Map<String, Object>> body(String operationId, String name, Map<String, String> ids) {
        return Optional.ofNullable(
                switch (operationId) {
                    case "createNotificationChannel" -> channel(name, ids);
                    case "confirmNotificationChannel" -> Map.of("code", "0000");
                    case "createAlertRule" -> Map.of("name", name);
                    default -> null;
                });
    }

    @Override
    public Map<String, Set<String>> idFields() {
        return Map.of("createAlertRule", Set.of("channel_ids"), "updateAlertRule", Set.of("channel_ids"));
    }

    private static Map<String, Object> channel(String name, Map<String, String> ids) {
        return Map.of("name", name, "type", "email", "email", ids.get("owner_email"));
    }
}
