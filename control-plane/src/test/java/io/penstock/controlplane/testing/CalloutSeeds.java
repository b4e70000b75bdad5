package io.penstock.controlplane.testing;

import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** An auth callout in the matrix's exporting account, which has no other users. */
@Unremovable
@Singleton
public class CalloutSeeds implements MatrixSeeds {
    @Override
    public void add(Tenant owner, Map<String, String> ids) {
        String account = "/v1/accounts/" + ids.get("exporter");
        String user =
                owner.api().post(account + "/users", Map.of("name", "auth")).text("id");
        ids.put("service_user", user);
        owner.api().call("PUT", account + "/auth-callout", Map.of("service_user_id", user), Map.of());
    }

    @Override
    public Optional<Map<String, Object>> body(String operationId, String name, Map<String, String> ids) {
        return "putAuthCallout".equals(operationId)
                ? Optional.of(Map.of(
                        "service_user_id", ids.get("service_user"), "target_account_ids", List.of(ids.get("account"))))
                : Optional.empty();
    }

    @Override
    public Map<String, Set<String>> idFields() {
        return Map.of("putAuthCallout", Set.of("service_user_id", "target_account_ids"));
    }
}
