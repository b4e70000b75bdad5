package io.penstock.controlplane.streams.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.clients.broker.Configs;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.ManagedFields;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.BucketFields;
import io.penstock.controlplane.streams.stream.Buckets;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;

/** A key-value bucket as a stream, by the conventions that all clients keep. Pure. */
public final class KvForm implements Buckets.Form {
    public static final KvForm KV = new KvForm();

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final int MOST_HISTORY = 64;

    private KvForm() {}

    @Override
    public StreamKind kind() {
        return StreamKind.KV_BUCKET;
    }

    @Override
    public ConfigCodec codec() {
        return Configs.KV_BUCKET;
    }

    @Override
    public ManagedFields managed() {
        return Configs.KV_MANAGED;
    }

    @Override
    public ObjectNode stream(String name, ObjectNode settings) {
        ObjectNode out = NODES.objectNode();
        out.put("name", kind().stream(name));
        out.put("max_msgs_per_subject", 1);
        out.put("discard", "new");
        out.put("allow_rollup_hdrs", true);
        out.put("deny_delete", true);
        out.put("allow_direct", true);
        out.put("duplicate_window", 120_000_000_000L);
        BucketFields.toStream(settings, out);
        own(name, settings, out);
        if (settings.hasNonNull("mirror")) {
            // The name of an origin in another account may belong to another bucket in this one.
            out.put("mirror_direct", !settings.get("mirror").hasNonNull("external"));
        } else {
            out.putArray("subjects").add("$KV." + name + ".>");
        }
        return out;
    }

    @Override
    public ObjectNode patch(JsonNode current, ObjectNode settings) {
        ObjectNode out = NODES.objectNode();
        BucketFields.toStream(settings, out);
        String name = kind().name(current.path("name").asText());
        if (settings.hasNonNull("mirror")
                && !origin(settings.get("mirror")).path("name").equals(current.at("/mirror/name"))) {
            throw ProblemException.invalidField(
                    ErrorCode.IMMUTABLE_FIELD, "mirror", "immutable", "a mirror can be ended (null), not changed");
        }
        own(name, settings, out);
        if (settings.has("mirror") && settings.get("mirror").isNull() && current.hasNonNull("mirror")) {
            if (current.path("metadata").has(FailoverMetadata.ENABLED)) {
                throw ProblemException.of(
                        ErrorCode.STATE_CONFLICT,
                        "This is a failover mirror. Promote it with actions/promote of the stream "
                                + kind().stream(name) + ".");
            }
            if (!keyPrefix(current).equals(prefix(name))) {
                throw ProblemException.of(
                        ErrorCode.STATE_CONFLICT,
                        "This mirror stores its keys under its origin's name, so clients would find none after a promotion. Make a bucket that has the origin in sources, and remove that source when it has caught up.");
            }
            out.putArray("subjects").add("$KV." + name + ".>");
        }
        return out;
    }

    /** What stands before a key in the subjects that the stream stores. A mirror keeps those of its origin. */
    static String keyPrefix(JsonNode config) {
        String origin = config.at("/mirror/name").asText();
        boolean renames = config.at("/mirror/subject_transforms")
                .valueStream()
                .anyMatch(one -> !one.path("dest").asText().isEmpty());
        boolean noted = config.path("metadata").has(FailoverMetadata.BUCKET_STREAM);
        String stream = StreamKind.KV_BUCKET.holds(origin) && !renames && !noted
                ? origin
                : FailoverMetadata.bucketStream(config);
        return prefix(StreamKind.KV_BUCKET.name(stream));
    }

    private static String prefix(String bucket) {
        return "$KV." + bucket + ".";
    }

    /** The transform that stores the keys of a filter in the bucket {@code to}. */
    private static ObjectNode renaming(String filter, String from, String to) {
        String[] tokens = filter.substring(prefix(from).length()).split("\\.", -1);
        int wildcards = 0;
        for (int i = 0; i < tokens.length; i++) {
            if (tokens[i].equals("*")) {
                tokens[i] = "{{wildcard(" + ++wildcards + ")}}";
            }
        }
        return NODES.objectNode().put("src", filter).put("dest", prefix(to) + String.join(".", tokens));
    }

    private static void own(String name, ObjectNode settings, ObjectNode out) {
        if (settings.has("history")) {
            long history = settings.get("history").isNull()
                    ? 1
                    : settings.get("history").asLong();
            if (history > MOST_HISTORY) {
                throw ProblemException.invalid("history", "range", "from 1 to " + MOST_HISTORY);
            }
            out.put("max_msgs_per_subject", history);
        }
        if (settings.has("max_value_size")) {
            out.put("max_msg_size", settings.get("max_value_size").asLong(-1));
        }
        if (settings.has("limit_marker_ttl")) {
            long ttl = settings.get("limit_marker_ttl").asLong();
            out.put("subject_delete_marker_ttl", ttl);
            if (ttl > 0) {
                out.put("allow_msg_ttl", true);
            }
        }
        if (settings.has("republish")) {
            out.set("republish", settings.get("republish"));
        }
        if (settings.has("mirror")) {
            out.set("mirror", settings.get("mirror").isNull() ? NODES.nullNode() : origin(settings.get("mirror")));
        }
        if (settings.has("sources")) {
            ArrayNode sources = out.putArray("sources");
            settings.get("sources").forEach(source -> sources.add(source(source, name)));
        }
    }

    /** The stream of the bucket a body names. */
    private static ObjectNode origin(JsonNode given) {
        if (!given.isObject()) {
            throw ProblemException.invalidField(
                    ErrorCode.INVALID_REQUEST, "sources", "type", "each source is an object with a name");
        }
        ObjectNode out = given.deepCopy();
        String name = given.path("name").asText();
        String bucket = StreamKind.KV_BUCKET.holds(name) ? StreamKind.KV_BUCKET.name(name) : name;
        String filter = given.path("filter_subject").asText("");
        if (!filter.isEmpty() && !filter.startsWith(prefix(bucket))) {
            throw ProblemException.invalid("filter_subject", "within", "write it as " + prefix(bucket) + "<keys>");
        }
        out.put("name", StreamKind.KV_BUCKET.stream(bucket));
        return out;
    }

    /** Keys of the other bucket become keys of this one, unless the body says how. */
    private static ObjectNode source(JsonNode given, String name) {
        ObjectNode out = origin(given);
        if (out.path("subject_transforms").isEmpty()) {
            String from = StreamKind.KV_BUCKET.name(out.path("name").asText());
            String filter = out.path("filter_subject").asText("");
            out.remove("filter_subject");
            out.putArray("subject_transforms")
                    .add(renaming(filter.isEmpty() ? prefix(from) + ">" : filter, from, name));
        }
        return out;
    }

    @Override
    public ObjectNode settings(JsonNode config) {
        ObjectNode out = BucketFields.ofStream(config);
        String name = kind().name(config.path("name").asText());
        out.put("history", Math.max(1, config.path("max_msgs_per_subject").asLong()));
        out.put("max_value_size", config.path("max_msg_size").asLong(-1));
        out.put("limit_marker_ttl", config.path("subject_delete_marker_ttl").asLong());
        out.set("mirror", config.hasNonNull("mirror") ? named(config.get("mirror")) : NODES.nullNode());
        ArrayNode sources = out.putArray("sources");
        config.path("sources").forEach(source -> sources.add(bucket(source, name)));
        out.set("republish", BucketFields.orNull(config, "republish"));
        return out;
    }

    /** With the name of the origin's bucket in the place of its stream's. */
    private static ObjectNode named(JsonNode source) {
        String stream = source.path("name").asText();
        ObjectNode out = source.deepCopy();
        return StreamKind.KV_BUCKET.holds(stream) ? out.put("name", StreamKind.KV_BUCKET.name(stream)) : out;
    }

    private static ObjectNode bucket(JsonNode source, String name) {
        ObjectNode out = named(source);
        String stream = source.path("name").asText();
        if (StreamKind.KV_BUCKET.holds(stream)) {
            String from = StreamKind.KV_BUCKET.name(stream);
            JsonNode transforms = out.path("subject_transforms");
            String filter = transforms.at("/0/src").asText();
            boolean own = transforms.size() == 1
                    && filter.startsWith(prefix(from))
                    && transforms.path(0).equals(renaming(filter, from, name));
            if (own) {
                out.remove("subject_transforms");
                if (!filter.equals(prefix(from) + ">")) {
                    out.put("filter_subject", filter);
                }
            }
        }
        return out;
    }

    @Override
    public void describe(StreamInfo info, ObjectNode shown) {
        shown.put("values", info.messages());
    }
}
