package io.penstock.controlplane.testing;

import io.quarkus.arc.Unremovable;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A connection and an edge site for the operation matrix. */
@Unremovable
@Singleton
public class LinkSeeds implements MatrixSeeds {
    @Override
    public void add(Tenant owner, Map<String, String> ids) {
        CDI.current()
                .select(TestingNodeQuestions.class)
                .get()
                .connect(owner.account(), TestingNodeQuestions.CONNECTION, "client", "U", "app");
        Map<String, Object> till = Map.of("name", "TILL", "subjects", List.of("till.>"));
        ids.put("edge_stream", "TILL");
        ids.put("connection", TestingNodeQuestions.CONNECTION);
        ids.put(
                "site",
                owner.api()
                        .post(
                                owner.accountPath() + "/edge-sites",
                                Map.of("name", "Shop", "edge_streams", List.of(till)))
                        .text("id"));
    }

    @Override
    public Optional<Map<String, Object>> body(String operationId, String name, Map<String, String> ids) {
        return switch (operationId) {
            case "createEdgeSite", "updateEdgeSite" -> Optional.of(Map.of("name", name));
            case "collectEdgeStream" -> Optional.of(Map.of("edge_stream", name, "subjects", List.of(name + ".>")));
            default -> Optional.empty();
        };
    }

    @Override
    public String query(String operationId, Map<String, String> ids) {
        return "checkAccess".equals(operationId) ? "?action=publish&subject=orders.new" : "";
    }

    @Override
    public Map<String, Set<String>> idFields() {
        return Map.of("createEdgeSite", Set.of("signing_key_group_id"));
    }
}
