package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.annotation.JsonValue;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.streams.stream.StreamKind;
import jakarta.annotation.Nullable;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * What a finding or an alert is about.
 *
 * @param stream of a stream, a bucket or a consumer; else null
 * @param id of a connector, an edge site or a credential's issuance; else null
 */
@Schema(name = "FindingTarget", description = "What a finding or an alert is about.")
public record Target(
        Type type,
        String name,

        @Nullable @Doc("Of a stream, a bucket or a consumer.")
        String stream,

        @Nullable @Doc("Of an edge site or a credential's issuance. With the type `account`, of a connector.")
        String id) {
    public enum Type {
        ACCOUNT,
        STREAM,
        KV_BUCKET,
        OBJECT_BUCKET,
        CONSUMER,
        EDGE_SITE,
        CREDENTIAL;

        @JsonValue
        public String code() {
            return Codes.of(this);
        }
    }

    public static Target account() {
        return new Target(Type.ACCOUNT, "account", null, null);
    }

    public static Target ofStream(String stream) {
        StreamKind kind = StreamKind.of(stream);
        Type type = switch (kind) {
            case STREAM -> Type.STREAM;
            case KV_BUCKET -> Type.KV_BUCKET;
            case OBJECT_BUCKET -> Type.OBJECT_BUCKET;
        };
        return new Target(type, kind.name(stream), stream, null);
    }

    /** In the API, a connector is a target of the type {@code account} that has an id. */
    public static Target ofConnector(String id, String name) {
        return new Target(Type.ACCOUNT, name, null, id);
    }

    public static Target ofConsumer(String stream, String consumer) {
        return new Target(Type.CONSUMER, consumer, stream, null);
    }

    /** Tells the target from the account's others, also after a rename. */
    public String key() {
        return type.code() + " " + (id != null ? id : stream + " " + name);
    }

    /** Whether this is the object with that id, or the consumer of that connector. */
    boolean belongsTo(String objectId) {
        return objectId.equals(id) || isConsumer(ConnectorNames.consumer(objectId));
    }

    boolean isConsumer(String consumer) {
        return type == Type.CONSUMER && name.equals(consumer);
    }

    public String words() {
        return switch (type) {
            case ACCOUNT -> id == null ? "the account" : "connector " + name;
            case STREAM -> "stream " + name;
            case KV_BUCKET, OBJECT_BUCKET -> "bucket " + name;
            case CONSUMER -> "consumer " + name + " of " + stream;
            case EDGE_SITE -> "edge site " + name;
            case CREDENTIAL -> "credential " + name;
        };
    }

    /** The target's page in the console, below its account's. */
    public String consolePath() {
        return switch (type) {
            case ACCOUNT -> id == null ? "" : "/connectors/" + id;
            case STREAM -> "/streams/" + segment(name);
            case KV_BUCKET -> "/kv/" + segment(name);
            case OBJECT_BUCKET -> "/objects/" + segment(name);
            case CONSUMER -> "/streams/" + segment(stream) + "/consumers/" + segment(name);
            case EDGE_SITE -> "/edge-sites/" + id;
            case CREDENTIAL -> "/credentials";
        };
    }

    private static String segment(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Whether the sample shows the state of this stream or consumer, or proves that it is gone. */
    public boolean isKnownIn(SampleIndex sample) {
        if (stream == null) {
            return true;
        }
        Optional<StreamSample> found = sample.stream(stream);
        if (found.isEmpty()) {
            return sample.sample().streamsComplete();
        }
        return found.get().hasState()
                && (type != Type.CONSUMER
                        || found.get().consumersComplete()
                        || sample.consumer(stream, name).isPresent());
    }
}
