package io.penstock.controlplane.tenants.group;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.claims.PresetMarks;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.tenants.group.ScopeTemplate.SubjectPermission;
import io.penstock.protocol.ClosedSubjects;
import jakarta.inject.Singleton;
import java.util.List;

/** Turns a group's template into the one account-service signs: `$SYS` closed, durations in seconds, every field there. */
@Singleton
public class GroupScopes {
    private final ObjectMapper json;
    private final Regions regions;

    GroupScopes(ObjectMapper json, Regions regions) {
        this.json = json;
        this.regions = regions;
    }

    /** The template with the subjects of its presets, as the broker gets them. */
    public ScopeTemplate compiled(ScopeTemplate template) {
        return template.compiled(regions.domain());
    }

    /** Default permissions of an account, closed like a template. */
    public ObjectNode permissions(PermissionSet given) {
        ObjectNode whole = forBroker(given.asTemplate());
        ObjectNode out = json.createObjectNode();
        for (String field : List.of("publish", "subscribe", "responses")) {
            if (whole.has(field)) {
                out.set(field, whole.get(field));
            }
        }
        return out;
    }

    public ObjectNode forBroker(ScopeTemplate given) {
        ScopeTemplate template = compiled(given);
        ObjectNode out = json.createObjectNode();
        ObjectNode publish = permission(template.publish(), true);
        if (template.connections() > 0) {
            publish.withArrayProperty("deny").add(PresetMarks.connections(template.connections()));
        }
        out.set("publish", publish);
        out.set("subscribe", permission(template.subscribe(), false));
        if (template.responses() != null) {
            out.putObject("responses")
                    .put("max", template.responses().max())
                    .put(
                            "ttl_seconds",
                            Durations.parse(template.responses().ttl()).toSeconds());
        }
        out.put("subscriptions", template.subscriptions());
        out.put("data", template.dataBytes());
        out.put("payload_bytes", template.payloadBytes());
        out.set("connection_types", strings(template.connectionTypes()));
        out.set("source_cidrs", strings(template.sourceCidrs()));
        out.putArray("times");
        out.put("time_zone", "");
        out.put("bearer", template.bearer());
        return out;
    }

    private ObjectNode permission(SubjectPermission given, boolean publish) {
        ObjectNode out = json.createObjectNode();
        ArrayNode allow = strings(given.allow());
        ArrayNode deny = strings(given.deny());
        (publish ? ClosedSubjects.PUBLISH : ClosedSubjects.SUBSCRIBE).forEach(deny::add);
        if (publish && !allow.isEmpty() && !given.allow().contains(ScopeTemplate.OWN_INFO)) {
            allow.add(ScopeTemplate.OWN_INFO);
        }
        out.set("allow", allow);
        out.set("deny", deny);
        return out;
    }

    private ArrayNode strings(List<String> values) {
        ArrayNode out = json.createArrayNode();
        values.forEach(out::add);
        return out;
    }
}
