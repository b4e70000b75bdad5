package io.penstock.admin.realm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
        allowSignsInNames();
        for (JsonNode client : shipped.path("clients")) {
            clients.update(present.get(client.path("clientId").asText()), (ObjectNode) client);
        }
        clients.giveScope(present.get(AdminApi.CONTROL_PLANE), AdminApi.SCOPE);
        new Brokering(api, path, this::changed).apply(clients);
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

    /** Earlier releases' realms refuse a name such as "Ada (Ops)". The whole name is kept in {@code firstName}. */
    private void allowSignsInNames() {
        JsonNode profile = api.get(path + "/users/profile");
        for (JsonNode attribute : profile.path("attributes")) {
            if ("firstName".equals(attribute.path("name").asText())
                    && attribute.path("validations") instanceof ObjectNode rules
                    && rules.remove("person-name-prohibited-characters") != null) {
                api.put(path + "/users/profile", profile);
                changed("user profile: brackets and signs in names");
            }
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

    private void changed(String what) {
        changes++;
        out.accept("Applied: " + what);
    }
}
