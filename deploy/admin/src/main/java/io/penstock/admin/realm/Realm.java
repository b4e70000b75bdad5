package io.penstock.admin.realm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.keycloak.admin.client.Keycloak;
import org.keycloak.admin.client.resource.RealmResource;
import org.keycloak.admin.client.resource.RolesResource;
import org.keycloak.representations.idm.ClientRepresentation;
import org.keycloak.representations.idm.RealmRepresentation;
import org.keycloak.representations.idm.RoleRepresentation;
import org.keycloak.representations.idm.UserRepresentation;

/**
 * One run of {@code realm apply}. It compares before it writes, so a second run changes nothing and an interrupted one can be repeated.
 * Policies and lifetimes are set only when the realm is created; afterwards they are the operator's.
 */
final class Realm {
    private static final String CONSOLE = "penstock-console";

    private final AdminApi api;
    private final Definition definition;
    private final RealmRepresentation shipped;
    private final Consumer<String> out;
    private int changes;

    Realm(AdminApi api, Definition definition, Consumer<String> out) {
        this.api = api;
        this.definition = definition;
        this.shipped = Fields.typed(definition.realm(), RealmRepresentation.class);
        this.out = out;
    }

    void apply(BooleanSupplier themeInstalled) {
        api.call(keycloak -> apply(keycloak, themeInstalled.getAsBoolean()));
        out.accept("The realm " + definition.name() + (changes == 0 ? " was" : " is now") + " up to date.");
    }

    private void apply(Keycloak keycloak, boolean themeInstalled) {
        RealmResource realm = keycloak.realm(definition.name());
        RealmRepresentation settings = Refusal.ifFound(realm::toRepresentation).orElseGet(() -> {
            keycloak.realms().create(shipped);
            changed("realm " + definition.name());
            // A token lacks the rights for a realm that was made after it.
            keycloak.tokenManager().grantToken();
            return realm.toRepresentation();
        });
        Clients clients = new Clients(realm, this::changed);
        Map<String, ClientRepresentation> present = new LinkedHashMap<>();
        shipped.getClients().forEach(client -> present.put(client.getClientId(), clients.present(client)));
        brand(
                realm,
                Fields.tree(settings),
                themeInstalled,
                Objects.toString(present.get(CONSOLE).getRootUrl(), ""));
        roles(realm.roles(), clients, present);
        allowSignsInNames();
        shipped.getClients().forEach(client -> clients.update(present.get(client.getClientId()), client));
        clients.giveScope(present.get(AdminApi.CONTROL_PLANE), AdminApi.SCOPE);
        new Brokering(realm, this::changed).apply(clients);
    }

    private void brand(RealmResource realm, ObjectNode settings, boolean themeInstalled, String formerUrl) {
        List<String> fields = Fields.merge(
                settings,
                Branding.wanted(settings, definition.realm(), themeInstalled, formerUrl, definition.publicUrl()));
        if (!fields.isEmpty()) {
            realm.update(Fields.typed(settings, RealmRepresentation.class));
            changed("realm " + definition.name() + ": " + String.join(", ", fields));
        }
        if (!themeInstalled && settings.path("loginTheme").asText("").isEmpty()) {
            out.accept("Note: Keycloak lacks the theme " + Branding.THEME + ", so it shows its own pages.");
        }
    }

    /** Earlier releases' realms refuse a name such as "Ada (Ops)". The whole name is kept in {@code firstName}. */
    private void allowSignsInNames() {
        AdminApi.Document document = api.document(definition.path() + "/users/profile");
        JsonNode profile = document.read();
        for (JsonNode attribute : profile.path("attributes")) {
            if ("firstName".equals(attribute.path("name").asText())
                    && attribute.path("validations") instanceof ObjectNode rules
                    && rules.remove("person-name-prohibited-characters") != null) {
                document.replace(profile);
                changed("user profile: brackets and signs in names");
            }
        }
    }

    private void roles(RolesResource roles, Clients clients, Map<String, ClientRepresentation> present) {
        for (RoleRepresentation role : shipped.getRoles().getRealm()) {
            if (Refusal.ifFound(roles.get(role.getName())::toRepresentation).isEmpty()) {
                roles.create(role);
                changed("role " + role.getName());
            }
        }
        shipped.getScopeMappings()
                .forEach(mapping -> clients.showRoles(present.get(mapping.getClient()), mapping.getRoles()));
        for (UserRepresentation user : shipped.getUsers()) {
            ClientRepresentation client = present.get(user.getServiceAccountClientId());
            user.getClientRoles().forEach((owner, names) -> clients.giveRoles(client, owner, names));
        }
    }

    private void changed(String what) {
        changes++;
        out.accept("Applied: " + what);
    }
}
