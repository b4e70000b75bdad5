package io.penstock.admin.realm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Prepares the realm for organisations' identity providers, which the control plane adds. */
final class Brokering {
    /** Keycloak's own flow would create a user for any address that a tenant's provider claims. */
    private static final String LINK_FLOW = "penstock-link-by-password";

    private static final String PASSWORD_FORM = "idp-username-password-form";

    /** Through them, a session by a tenant's provider could change the person's Keycloak user. */
    private static final List<String> ACCOUNT_CLIENTS = List.of("account", "account-console");

    private final AdminApi api;
    private final String realm;
    private final Consumer<String> report;

    Brokering(AdminApi api, String realm, Consumer<String> report) {
        this.api = api;
        this.realm = realm;
        this.report = report;
    }

    /** Call it last: Keycloak takes no provider without the flow, so none exists before the mapper that marks its sessions. */
    void apply(Clients clients) {
        for (String name : ACCOUNT_CLIENTS) {
            clients.find(name)
                    .filter(client -> client.path("enabled").asBoolean())
                    .ifPresent(client -> {
                        api.put(realm + "/clients/" + client.path("id").asText(), client.put("enabled", false));
                        report.accept("client " + name + ": disabled");
                    });
        }
        linkFlow();
    }

    private void linkFlow() {
        String flows = realm + "/authentication/flows";
        if (Fields.with(api.get(flows), "alias", LINK_FLOW).isEmpty()) {
            api.post(flows, Map.of("alias", LINK_FLOW, "providerId", "basic-flow", "topLevel", true));
            report.accept("flow " + LINK_FLOW);
        }
        String steps = flows + "/" + LINK_FLOW + "/executions";
        ObjectNode form = Fields.with(api.get(steps), "providerId", PASSWORD_FORM)
                .orElseGet(() -> {
                    api.post(steps + "/execution", Map.of("provider", PASSWORD_FORM));
                    report.accept("flow " + LINK_FLOW + ": password form");
                    return Fields.with(api.get(steps), "providerId", PASSWORD_FORM)
                            .orElseThrow();
                });
        if (!"REQUIRED".equals(form.path("requirement").asText())) {
            api.put(steps, form.put("requirement", "REQUIRED"));
            report.accept("flow " + LINK_FLOW + ": password required");
        }
    }
}
