package io.penstock.admin.realm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.support.AdminException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Keeps Penstock's clients as this release needs them. Addresses, mappers, scopes and roles that the operator added stay. */
final class Clients {
    private static final String LOGOUT_URIS = "post.logout.redirect.uris";
    private static final List<String> SET_ONCE = List.of(
            "name", "description", "webOrigins", "protocolMappers", "defaultClientScopes", "optionalClientScopes");

    private final AdminApi api;
    private final String realm;
    private final Consumer<String> report;

    Clients(AdminApi api, String realm, Consumer<String> report) {
        this.api = api;
        this.realm = realm;
        this.report = report;
    }

    Optional<ObjectNode> find(String clientId) {
        return Fields.with(api.get(realm + "/clients?clientId=" + clientId), "clientId", clientId);
    }

    /** Creates the client if it is missing. */
    ObjectNode present(JsonNode shipped) {
        String clientId = shipped.path("clientId").asText();
        return find(clientId).orElseGet(() -> {
            String id = api.post(realm + "/clients", shipped);
            report.accept("client " + clientId);
            return (ObjectNode) api.get(realm + "/clients/" + id);
        });
    }

    void update(ObjectNode present, ObjectNode shipped) {
        String name = "client " + present.path("clientId").asText();
        ObjectNode next = present.deepCopy();
        List<String> changed = Fields.merge(next, wanted(present, shipped));
        if (!changed.isEmpty()) {
            api.put(path(present), next.without(List.of("protocolMappers")));
            report.accept(name + ": " + String.join(", ", changed));
        }
        String mappers = path(present) + "/protocol-mappers/models";
        for (JsonNode mapper : shipped.path("protocolMappers")) {
            String mapperName = mapper.path("name").asText();
            Optional<ObjectNode> known = Fields.with(present.path("protocolMappers"), "name", mapperName);
            if (known.isEmpty()) {
                api.post(mappers, mapper);
            } else if (!Fields.merge(known.get(), mapper).isEmpty()) {
                api.put(mappers + "/" + known.get().path("id").asText(), known.get());
            } else {
                continue;
            }
            report.accept(name + ": mapper " + mapperName);
        }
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
    void giveScope(JsonNode client, String name) {
        if (Fields.texts(client.path("defaultClientScopes")).contains(name)) {
            return;
        }
        Fields.with(api.get(realm + "/client-scopes"), "name", name).ifPresent(scope -> {
            String id = scope.path("id").asText();
            // Keycloak silently keeps a scope optional that is assigned already.
            if (Fields.texts(client.path("optionalClientScopes")).contains(name)) {
                api.delete(path(client) + "/optional-client-scopes/" + id);
            }
            api.put(path(client) + "/default-client-scopes/" + id, null);
            report.accept("client " + client.path("clientId").asText() + ": scope " + name);
        });
    }

    /** Lets realm roles appear in the client's tokens. */
    void showRoles(JsonNode client, List<String> names) {
        String mappings = path(client) + "/scope-mappings/realm";
        grant(
                mappings,
                realm + "/roles/",
                names,
                "client " + client.path("clientId").asText());
    }

    /** Gives the client's service account roles of another client. */
    void giveRoles(JsonNode client, String owner, List<String> names) {
        JsonNode other = find(owner).orElseThrow(() -> new AdminException("the realm has no client " + owner));
        String user = api.get(path(client) + "/service-account-user").path("id").asText();
        grant(
                realm + "/users/" + user + "/role-mappings/clients/"
                        + other.path("id").asText(),
                path(other) + "/roles/",
                names,
                "client " + client.path("clientId").asText());
    }

    private void grant(String mappings, String roles, List<String> names, String whose) {
        List<String> missing = new ArrayList<>(names);
        missing.removeAll(api.get(mappings).findValuesAsText("name"));
        if (!missing.isEmpty()) {
            api.post(
                    mappings,
                    missing.stream().map(name -> api.get(roles + name)).toList());
            report.accept(whose + ": roles " + String.join(", ", missing));
        }
    }

    private String path(JsonNode client) {
        return realm + "/clients/" + client.path("id").asText();
    }
}
