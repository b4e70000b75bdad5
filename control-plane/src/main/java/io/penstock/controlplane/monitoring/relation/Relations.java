package io.penstock.controlplane.monitoring.relation;

import com.fasterxml.jackson.annotation.JsonValue;
import io.penstock.controlplane.activity.sample.Health;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import jakarta.annotation.Nullable;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** An account's streams and their neighbours, as a graph. */
@Schema
public record Relations(
        @Doc("Those that need a look come first, the worst at the top.")
        List<RelationNode> nodes,

        List<RelationEdge> edges,

        @Nullable @Doc("The time of the sample that has the consumers' figures. Null before the first one.")
        Instant sampledAt,

        @Doc("Kinds that are left out because the caller may not read them.")
        List<NodeKind> hidden,

        @Doc("Kinds of which some may be missing, because of a bound or an outage.")
        List<NodeKind> incomplete) {

    public enum NodeKind {
        STREAM,
        KV_BUCKET,
        OBJECT_BUCKET,
        EXTERNAL_STREAM,
        CONSUMER,
        CONNECTOR,
        DEVICE,
        DEVICE_GROUP,
        SCHEMA,
        SNAPSHOT_SCHEDULE;

        @JsonValue
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public enum EdgeKind {
        MIRROR,
        SOURCE,
        CONNECTOR,
        DEVICE,
        CONSUMER,
        DEAD_LETTERS,
        SCHEMA,
        SNAPSHOTS,
        REPUBLISH;

        @JsonValue
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Schema
    public record RelationNode(
            @Doc("Unique in the answer. That of a connector or device is its id in the API.")
            String id,

            NodeKind kind,
            String name,

            @Nullable @Doc("The stream that it is, or belongs to.")
            String stream,

            @Nullable @Doc("A stream's region, a connector's type, a schedule's interval or an external API prefix.")
            String detail,

            @Nullable @Doc("A stream that was not found has the reason `missing`.")
            Health health,

            @Nullable @Doc("Messages that a stream stores, per second.")
            Double rate) {}

    @Schema(description = "Points the way that messages go. Unknown figures are null.")
    public record RelationEdge(
            String from,
            String to,
            EdgeKind kind,

            @Doc("Up to 4 of the subjects or MQTT topics concerned.")
            List<String> subjects,

            @Nullable @Doc("Messages per second.") Double rate,
            @Nullable @Doc(format = "uint64") String lagMessages,
            @Nullable Double lagSeconds) {
        private static final int MAX_SUBJECTS = 4;

        public RelationEdge {
            subjects = subjects.stream().distinct().limit(MAX_SUBJECTS).toList();
        }

        static RelationEdge unmeasured(String from, String to, EdgeKind kind, List<String> subjects) {
            return new RelationEdge(from, to, kind, subjects, null, null, null);
        }
    }
}
