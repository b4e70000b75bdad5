package io.penstock.admin.realm;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.keycloak.admin.client.resource.AuthenticationManagementResource;
import org.keycloak.admin.client.resource.RealmResource;
import org.keycloak.representations.idm.AuthenticationExecutionInfoRepresentation;
import org.keycloak.representations.idm.AuthenticationFlowRepresentation;
import org.keycloak.representations.idm.ClientRepresentation;

/** Prepares the realm for organisations' identity providers, which the control plane adds. */
final class Brokering {
    /** Keycloak's own flow would create a user for any address that a tenant's provider claims. */
    private static final String LINK_FLOW = "penstock-link-by-password";

    private static final String PASSWORD_FORM = "idp-username-password-form";

    /** Through them, a session by a tenant's provider could change the person's Keycloak user. */
    private static final List<String> ACCOUNT_CLIENTS = List.of("account", "account-console");

    private final RealmResource realm;
    private final Consumer<String> report;

    Brokering(RealmResource realm, Consumer<String> report) {
        this.realm = realm;
        this.report = report;
    }

    /** Call it last: Keycloak takes no provider without the flow, so none exists before the mapper that marks its sessions. */
    void apply(Clients clients) {
        for (String name : ACCOUNT_CLIENTS) {
            clients.find(name).filter(ClientRepresentation::isEnabled).ifPresent(client -> {
                client.setEnabled(false);
                realm.clients().get(client.getId()).update(client);
                report.accept("client " + name + ": disabled");
            });
        }
        linkFlow(realm.flows());
    }

    private void linkFlow(AuthenticationManagementResource flows) {
        if (Fields.with(flows.getFlows(), AuthenticationFlowRepresentation::getAlias, LINK_FLOW)
                .isEmpty()) {
            var flow = new AuthenticationFlowRepresentation();
            flow.setAlias(LINK_FLOW);
            flow.setProviderId("basic-flow");
            flow.setTopLevel(true);
            flows.createFlow(flow).close();
            report.accept("flow " + LINK_FLOW);
        }
        AuthenticationExecutionInfoRepresentation form = passwordForm(flows).orElseGet(() -> {
            flows.addExecution(LINK_FLOW, Map.of("provider", PASSWORD_FORM));
            report.accept("flow " + LINK_FLOW + ": password form");
            return passwordForm(flows).orElseThrow();
        });
        if (!"REQUIRED".equals(form.getRequirement())) {
            form.setRequirement("REQUIRED");
            flows.updateExecutions(LINK_FLOW, form);
            report.accept("flow " + LINK_FLOW + ": password required");
        }
    }

    private static Optional<AuthenticationExecutionInfoRepresentation> passwordForm(
            AuthenticationManagementResource flows) {
        return Fields.with(
                flows.getExecutions(LINK_FLOW),
                AuthenticationExecutionInfoRepresentation::getProviderId,
                PASSWORD_FORM);
    }
}
