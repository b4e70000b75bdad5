package io.penstock.controlplane.clients.broker;

import static io.penstock.protocol.text.WorkerSettings.MANAGED_FIELDS_KEY;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.text.WorkerSettings;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The fields that an application's declaration leaves alone: a list in the API, and a metadata key in the broker. Pure. */
public final class ManagedFields {
    static final String FIELD = "managed_fields";

    private final Set<String> manageable;

    /** The fields that have another name in the broker. */
    private final Map<String, String> brokerNames;

    ManagedFields(Set<String> manageable, Map<String, String> brokerNames) {
        this.brokerNames = brokerNames;
        this.manageable = new TreeSet<>(manageable);
    }

    /**
     * A copy of {@code config} that manages the fields which the request lists. A request without a list adds the fields
     * that it names.
     */
    public ObjectNode apply(JsonNode config, JsonNode request) {
        MetadataFlag.refuseKey(request, MANAGED_FIELDS_KEY, FIELD);
        Set<String> stored = of(config);
        Set<String> fields = new TreeSet<>();
        if (request.has(FIELD)) {
            request.get(FIELD).forEach(name -> fields.add(checked(name.asText(), stored)));
        } else {
            fields.addAll(stored);
            manageable.stream().filter(request::has).forEach(fields::add);
        }
        ObjectNode out = config.<ObjectNode>deepCopy().without(FIELD);
        if (!fields.equals(stored)) {
            String names = fields.stream().map(this::brokerName).collect(Collectors.joining(" "));
            out.withObjectProperty("metadata").put(MANAGED_FIELDS_KEY, names);
        }
        return out;
    }

    /** A copy of {@code config} that also manages this field. */
    public ObjectNode add(ObjectNode config, String field) {
        return apply(config, config.objectNode().putNull(field));
    }

    private String checked(String typed, Set<String> stored) {
        String name = typed.strip().toLowerCase(Locale.ROOT);
        if (!manageable.contains(name) && !stored.contains(name)) {
            throw ProblemException.invalid(
                    FIELD, "\"" + typed + "\" cannot be managed; choose from " + String.join(", ", manageable));
        }
        return name;
    }

    /** Puts the key back after a patch has cleared the metadata. The broker treats an update without it as a declaration. */
    public static ObjectNode keep(JsonNode before, ObjectNode after) {
        JsonNode names = before.path("metadata").get(MANAGED_FIELDS_KEY);
        if (names != null) {
            after.withObjectProperty("metadata").set(MANAGED_FIELDS_KEY, names);
        }
        return after;
    }

    /** A copy of the broker's configuration without the key. */
    public static ObjectNode without(JsonNode config) {
        ObjectNode out = config.deepCopy();
        MetadataFlag.remove(out, MANAGED_FIELDS_KEY);
        return out;
    }

    /** A copy of the broker's configuration with the list as a field. */
    ObjectNode asField(JsonNode config) {
        return listInto(without(config), config);
    }

    /** Adds the list of the broker's configuration to {@code out}. */
    public ObjectNode listInto(ObjectNode out, JsonNode config) {
        ArrayNode list = out.putArray(FIELD);
        of(config).forEach(list::add);
        return out;
    }

    /** Whether a change releases a field. Both configurations are in the API's form. */
    static boolean releases(JsonNode before, JsonNode after) {
        List<JsonNode> kept = after.path(FIELD).valueStream().toList();
        return !before.path(FIELD).valueStream().allMatch(kept::contains);
    }

    private Set<String> of(JsonNode config) {
        return WorkerSettings.managedFields(
                        config.path("metadata").path(MANAGED_FIELDS_KEY).asText())
                .stream()
                .map(this::apiName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private String apiName(String name) {
        return Stream.concat(brokerNames.keySet().stream(), Stream.of(name.replace(ConsumerMetadata.PREFIX, "")))
                .filter(field -> brokerName(field).equals(name))
                .findFirst()
                .orElse(name);
    }

    private String brokerName(String field) {
        String key = ConsumerMetadata.PREFIX + field;
        return ConsumerMetadata.FIELDS.contains(field) || ArchiveSetting.isKey(key)
                ? key
                : brokerNames.getOrDefault(field, field);
    }
}
