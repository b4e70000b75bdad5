package io.penstock.admin.realm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.support.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One run of {@code realm apply}. It compares before it writes, so a second run changes nothing and an interrupted one can be repeated.
 * Policies and lifetimes are set only when the realm is created; afterwards they are the operator's.
 */
final class Realm {
    private static final String CONSOLE = "penstock-console";

    private final AdminApi api;
    private final Definition definition;
    private final ObjectNode shipped;
    private final String path;
    private final Consumer<String> out;
    private int changes;

    Realm(AdminApi api, Definition definition, Consumer<String> out) {
        this.api = api;
        this.definition = definition;
        this.shipped = definition.realm();
        this.path = definition.path();
        this.out = out;
    }

    void apply(boolean themeInstalled) {
        ObjectNode realm = (ObjectNode) api.find(path).orElseGet(this::create);
        Clients clients = new Clients(api, path, this::changed);
        Map<String, ObjectNode> present = new LinkedHashMap<>();
        shipped.path("clients")
                .forEach(client -> present.put(client.path("clientId").asText(), clients.present(client)));
        ObjectNode console = present.get(CONSOLE);
        brand(realm, themeInstalled, console.path("rootUrl").asText());
        roles(clients, present);
        requiredActions();
        clients.offerScope(console, definition.signIn().path("clientScope"));

        Flows flows = new Flows(api, definition, this::changed);
        List<String> inUse = new ArrayList<>(provider(flows));
        browserFlow(flows, realm, console).ifPresent(id -> {
            inUse.add(id);
            Fields.with(shipped.path("clients"), "clientId", CONSOLE)
                    .orElseThrow()
                    .putObject("authenticationFlowBindingOverrides")
                    .put("browser", id);
        });
        for (JsonNode client : shipped.path("clients")) {
            clients.update(present.get(client.path("clientId").asText()), (ObjectNode) client);
        }
        flows.removeAllBut(inUse);
        out.accept("The realm " + definition.name() + (changes == 0 ? " was" : " is now") + " up to date.");
    }

    private JsonNode create() {
        api.post("/realms", shipped);
        changed("realm " + definition.name());
        return api.get(path);
    }

    private void brand(ObjectNode realm, boolean themeInstalled, String formerUrl) {
        List<String> fields =
                Fields.merge(realm, Branding.wanted(realm, shipped, themeInstalled, formerUrl, definition.publicUrl()));
        if (!fields.isEmpty()) {
            api.put(path, realm);
            changed("realm " + definition.name() + ": " + String.join(", ", fields));
        }
        if (!themeInstalled && realm.path("loginTheme").asText("").isEmpty()) {
            out.accept("Note: Keycloak lacks the theme " + Branding.THEME + ", so it shows its own pages.");
        }
    }

    private void roles(Clients clients, Map<String, ObjectNode> present) {
        for (JsonNode role : shipped.at("/roles/realm")) {
            String name = role.path("name").asText();
            if (api.find(path + "/roles/" + name).isEmpty()) {
                api.post(path + "/roles", role);
                changed("role " + name);
            }
        }
        for (JsonNode mapping : shipped.path("scopeMappings")) {
            clients.showRoles(present.get(mapping.path("client").asText()), Fields.texts(mapping.path("roles")));
        }
        for (JsonNode user : shipped.path("users")) {
            JsonNode client = present.get(user.path("serviceAccountClientId").asText());
            user.path("clientRoles")
                    .properties()
                    .forEach(roles -> clients.giveRoles(client, roles.getKey(), Fields.texts(roles.getValue())));
        }
    }

    /** Enables the actions that Penstock needs. Whether everybody must take them is the operator's choice. */
    private void requiredActions() {
        String actions = path + "/authentication/required-actions";
        JsonNode registered = api.get(actions);
        for (JsonNode action : shipped.path("requiredActions")) {
            if (!action.path("enabled").asBoolean()) {
                continue;
            }
            String alias = action.path("alias").asText();
            ObjectNode known = Fields.with(registered, "alias", alias).orElseGet(() -> {
                api.post(
                        path + "/authentication/register-required-action",
                        Map.of("providerId", alias, "name", action.path("name").asText()));
                changed("required action " + alias);
                return (ObjectNode) api.get(actions + "/" + alias);
            });
            List<String> fields = Fields.merge(known, ((ObjectNode) action.deepCopy()).retain("enabled", "config"));
            if (!fields.isEmpty()) {
                api.put(actions + "/" + alias, known);
                changed("required action " + alias + ": " + String.join(", ", fields));
            }
        }
    }

    /** The one provider through which all organisations' single sign-on arrives. Returns the ids of its flows. */
    private List<String> provider(Flows flows) {
        ObjectNode wanted = (ObjectNode) definition.signIn().path("identityProvider");
        String alias = wanted.path("alias").asText();
        String providers = path + "/identity-provider/instances";
        Optional<JsonNode> found = api.find(providers + "/" + alias);
        ObjectNode known = (ObjectNode) found.orElseGet(Json::object);
        Flows.Flow first = flows.current(
                "penstock-first-sso", known.path("firstBrokerLoginFlowAlias").asText());
        Flows.Flow after = flows.current(
                "penstock-after-sso", known.path("postBrokerLoginFlowAlias").asText());
        wanted.put("firstBrokerLoginFlowAlias", first.alias()).put("postBrokerLoginFlowAlias", after.alias());
        if (found.isEmpty()) {
            api.post(providers, wanted);
            changed("identity provider " + alias);
        } else {
            // Keycloak never shows the secret.
            wanted.withObjectProperty("config").remove("clientSecret");
            List<String> fields = Fields.merge(known, wanted);
            if (!fields.isEmpty()) {
                api.put(providers + "/" + alias, known);
                changed("identity provider " + alias + ": " + String.join(", ", fields));
            }
        }
        return List.of(first.id(), after.id());
    }

    /** Empty if the operator has a flow of their own, which ours would silently replace. */
    private Optional<String> browserFlow(Flows flows, JsonNode realm, JsonNode console) {
        String bound = console.at("/authenticationFlowBindingOverrides/browser").asText();
        boolean own =
                bound.isEmpty() ? !"browser".equals(realm.path("browserFlow").asText()) : flows.isOperators(bound);
        if (own) {
            out.accept(
                    "Note: the console signs in through a flow of your own, which stays. Organisations that require a"
                            + " second factor need the steps in docs/operations/identity.md#your-own-flow.");
            return Optional.empty();
        }
        return Optional.of(flows.current("penstock-browser", bound).id());
    }

    private void changed(String what) {
        changes++;
        out.accept("Applied: " + what);
    }
}
