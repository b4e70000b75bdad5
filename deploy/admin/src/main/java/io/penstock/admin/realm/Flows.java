package io.penstock.admin.realm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.support.Json;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Builds authentication flows. A flow in use is never edited: a changed one is built under a new name and then takes the old one's
 * place, so no sign-in runs through half a flow.
 */
final class Flows {
    private static final String MANAGED = "Managed by penstock-admin. Revision ";

    private final AdminApi api;
    private final String path;
    private final JsonNode definitions;
    private final JsonNode before;
    private final Consumer<String> report;

    record Flow(String id, String alias) {}

    Flows(AdminApi api, Definition definition, Consumer<String> report) {
        this.api = api;
        this.path = definition.path() + "/authentication";
        this.definitions = definition.signIn().path("flows");
        this.before = api.get(path + "/flows");
        this.report = report;
    }

    /** @param inUse the id or alias of the flow that has this place now */
    Flow current(String name, String inUse) {
        JsonNode steps = definitions.path(name);
        String description = MANAGED + UUID.nameUUIDFromBytes(Json.bytes(steps));
        return find(inUse)
                .filter(flow -> description.equals(flow.path("description").asText()))
                .map(flow ->
                        new Flow(flow.path("id").asText(), flow.path("alias").asText()))
                .orElseGet(() -> {
                    String alias = name + "-" + UUID.randomUUID().toString().substring(0, 6);
                    String id = create(alias, description, true);
                    fill(id, alias, steps);
                    report.accept("flow " + alias);
                    return new Flow(id, alias);
                });
    }

    boolean isOperators(String id) {
        return find(id).filter(flow -> !isManaged(flow)).isPresent();
    }

    /** Removes the flows of earlier releases and of runs that were interrupted. */
    void removeAllBut(Collection<String> ids) {
        for (JsonNode flow : before) {
            if (isManaged(flow) && !ids.contains(flow.path("id").asText())) {
                api.delete(path + "/flows/" + flow.path("id").asText());
                report.accept("flow " + flow.path("alias").asText() + " removed");
            }
        }
    }

    private Optional<ObjectNode> find(String idOrAlias) {
        return Fields.with(before, "id", idOrAlias).or(() -> Fields.with(before, "alias", idOrAlias));
    }

    /** A copy that the operator made under another name keeps the description. */
    private static boolean isManaged(JsonNode flow) {
        return flow.path("description").asText().startsWith(MANAGED)
                && flow.path("alias").asText().matches("penstock-[a-z-]+-[0-9a-f]{6}");
    }

    private String create(String alias, String description, boolean top) {
        return api.post(
                path + "/flows",
                Map.of("alias", alias, "description", description, "providerId", "basic-flow", "topLevel", top));
    }

    private void fill(String flow, String topAlias, JsonNode steps) {
        int priority = 0;
        for (JsonNode step : steps) {
            priority += 10;
            ObjectNode execution = Json.object()
                    .put("parentFlow", flow)
                    .put("priority", priority)
                    .put("requirement", step.path("requirement").asText());
            if (step.has("flow")) {
                String inner = create(topAlias + " " + step.path("flow").asText(), "", false);
                api.post(path + "/executions", execution.put("flowId", inner).put("authenticatorFlow", true));
                fill(inner, topAlias, step.path("steps"));
            } else {
                execution.set("authenticator", step.path("authenticator"));
                configure(api.post(path + "/executions", execution), topAlias, step);
            }
        }
    }

    private void configure(String execution, String topAlias, JsonNode step) {
        if (!step.has("config")) {
            return;
        }
        ObjectNode body = Json.object().put("alias", topAlias + " " + execution);
        ObjectNode config = body.putObject("config");
        step.path("config")
                .properties()
                .forEach(field ->
                        config.put(field.getKey(), field.getValue().asText().replace("${FLOW}", topAlias)));
        api.post(path + "/executions/" + execution + "/config", body);
    }
}
