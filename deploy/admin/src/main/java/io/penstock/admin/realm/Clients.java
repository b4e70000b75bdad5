package io.penstock.admin.realm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.support.AdminException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.keycloak.admin.client.resource.ClientResource;
import org.keycloak.admin.client.resource.ProtocolMappersResource;
import org.keycloak.admin.client.resource.RealmResource;
import org.keycloak.admin.client.resource.RoleScopeResource;
import org.keycloak.admin.client.resource.RolesResource;
import org.keycloak.representations.idm.ClientRepresentation;
import org.keycloak.representations.idm.ClientScopeRepresentation;
import org.keycloak.representations.idm.ProtocolMapperRepresentation;

/** Keeps Penstock's clients as this release needs them. Addresses, mappers, scopes and roles that the operator added stay. */
final class Clients {
    private static final String LOGOUT_URIS = "post.logout.redirect.uris";
    private static final List<String> SET_ONCE = List.of(
            "name", "description", "webOrigins", "protocolMappers", "defaultClientScopes", "optionalClientScopes");

    private final RealmResource realm;
    private final Consumer<String> report;

    Clients(RealmResource realm, Consumer<String> report) {
        this.realm = realm;
        this.report = report;
    }

    Optional<ClientRepresentation> find(String clientId) {
        return Fields.with(realm.clients().findByClientId(clientId), ClientRepresentation::getClientId, clientId);
    }

    /** Creates the client if it is missing. */
    ClientRepresentation present(ClientRepresentation shipped) {
        return find(shipped.getClientId()).orElseGet(() -> {
            realm.clients().create(shipped).close();
            report.accept("client " + shipped.getClientId());
            return find(shipped.getClientId()).orElseThrow();
        });
    }

    void update(ClientRepresentation present, ClientRepresentation shipped) {
        ObjectNode next = Fields.tree(present).without("protocolMappers");
        List<String> changed = Fields.merge(next, wanted(next, Fields.tree(shipped)));
        if (!changed.isEmpty()) {
            resource(present).update(Fields.typed(next, ClientRepresentation.class));
            changed(present, String.join(", ", changed));
        }
        Stream.ofNullable(shipped.getProtocolMappers())
                .flatMap(List::stream)
                .forEach(mapper -> update(present, mapper));
    }

    private void update(ClientRepresentation client, ProtocolMapperRepresentation shipped) {
        ProtocolMappersResource mappers = resource(client).getProtocolMappers();
        Optional<ObjectNode> known = Fields.with(
                        client.getProtocolMappers(), ProtocolMapperRepresentation::getName, shipped.getName())
                .map(Fields::tree);
        if (known.isEmpty()) {
            mappers.createMapper(shipped).close();
        } else if (!Fields.merge(known.get(), Fields.tree(shipped)).isEmpty()) {
            ProtocolMapperRepresentation next = Fields.typed(known.get(), ProtocolMapperRepresentation.class);
            mappers.update(next.getId(), next);
        } else {
            return;
        }
        changed(client, "mapper " + shipped.getName());
    }

    /** The shipped fields, with the present addresses except those of a former public URL. */
    static ObjectNode wanted(JsonNode present, ObjectNode shipped) {
        ObjectNode wanted = shipped.deepCopy().without(SET_ONCE);
        if (!shipped.has("rootUrl")) {
            return wanted;
        }
        String from = present.path("rootUrl").asText();
        String to = shipped.path("rootUrl").asText();
        ArrayNode redirects = wanted.putArray("redirectUris");
        moved(
                        Fields.texts(present.path("redirectUris")),
                        shipped.at("/redirectUris/0").asText(),
                        from,
                        to)
                .forEach(redirects::add);
        List<String> logouts = Arrays.asList(
                present.path("attributes").path(LOGOUT_URIS).asText().split("##", -1));
        String logout = shipped.path("attributes").path(LOGOUT_URIS).asText();
        wanted.withObjectProperty("attributes").put(LOGOUT_URIS, String.join("##", moved(logouts, logout, from, to)));
        return wanted;
    }

    private static Set<String> moved(List<String> present, String own, String from, String to) {
        String former = from + own.substring(to.length());
        Set<String> all = new LinkedHashSet<>(present);
        all.removeIf(uri -> uri.isEmpty() || (uri.equals(former) && !uri.equals(own)));
        all.add(own);
        return all;
    }

    /** Makes a scope of the realm a default scope of the client. Does nothing if the realm lacks that scope. */
    void giveScope(ClientRepresentation client, String name) {
        if (Fields.with(client.getDefaultClientScopes(), scope -> scope, name).isPresent()) {
            return;
        }
        Fields.with(realm.clientScopes().findAll(), ClientScopeRepresentation::getName, name)
                .ifPresent(scope -> {
                    // Keycloak silently keeps a scope optional that is assigned already.
                    if (Fields.with(client.getOptionalClientScopes(), optional -> optional, name)
                            .isPresent()) {
                        resource(client).removeOptionalClientScope(scope.getId());
                    }
                    resource(client).addDefaultClientScope(scope.getId());
                    changed(client, "scope " + name);
                });
    }

    /** Lets realm roles appear in the client's tokens. */
    void showRoles(ClientRepresentation client, Collection<String> names) {
        grant(client, resource(client).getScopeMappings().realmLevel(), realm.roles(), names);
    }

    /** Gives the client's service account roles of another client. */
    void giveRoles(ClientRepresentation client, String owner, List<String> names) {
        ClientRepresentation other =
                find(owner).orElseThrow(() -> new AdminException("the realm has no client " + owner));
        String user = resource(client).getServiceAccountUser().getId();
        grant(
                client,
                realm.users().get(user).roles().clientLevel(other.getId()),
                resource(other).roles(),
                names);
    }

    private void grant(
            ClientRepresentation client, RoleScopeResource granted, RolesResource roles, Collection<String> names) {
        List<String> missing = new ArrayList<>(names);
        granted.listAll().forEach(role -> missing.remove(role.getName()));
        if (!missing.isEmpty()) {
            granted.add(missing.stream()
                    .map(name -> roles.get(name).toRepresentation())
                    .toList());
            changed(client, "roles " + String.join(", ", missing));
        }
    }

    private ClientResource resource(ClientRepresentation client) {
        return realm.clients().get(client.getId());
    }

    private void changed(ClientRepresentation client, String what) {
        report.accept("client " + client.getClientId() + ": " + what);
    }
}
