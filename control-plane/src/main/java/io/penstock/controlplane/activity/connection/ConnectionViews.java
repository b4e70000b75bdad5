package io.penstock.controlplane.activity.connection;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.provisioning.credential.IssuanceEntity;
import io.penstock.controlplane.provisioning.credential.UserKeys;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Connections and their events as the API shows them. Pure. */
public final class ConnectionViews {
    private static final long NANOS_PER_MICRO = 1_000;

    private ConnectionViews() {}

    /** The ids are null for a key that the control plane did not issue. */
    public record Credential(String userId, String userName, String issuanceId, String publicKey) {}

    /** A client or a leaf link. */
    public record Connection(
            String id,
            String kind,
            Credential credential,
            String name,
            String language,
            String version,
            String ip,
            int port,
            String tlsVersion,
            String node,
            String cluster,
            Instant connectedAt,
            Instant lastActiveAt,
            String rtt,
            long subscriptions,
            long pendingBytes,
            String inMessages,
            long inBytes,
            String outMessages,
            long outBytes) {}

    /** One subscription of a connection. */
    public record Subscription(String subject, String queue, String delivered) {}

    /** A consumer that a connection has pulled from. */
    public record Pulled(String stream, String consumer) {}

    /** A connection with what it listens to. */
    public record Detail(Connection connection, List<Subscription> subscriptions, List<Pulled> consumers) {}

    /** A disconnect or refusal, and how often it happened to the same client. */
    public record Event(
            String id,
            String type,
            String reason,
            String kind,
            Credential credential,
            String name,
            String ip,
            String node,
            long count,
            Instant firstAt,
            Instant lastAt) {}

    public static Connection connection(NodeQuestions.Row row, UserKeys.Owners owners) {
        JsonNode fields = row.fields();
        long rtt = fields.path("rtt_nanos").asLong();
        return new Connection(
                row.text("id"),
                row.text("kind"),
                credential(row, owners),
                present(row, "name"),
                present(row, "language"),
                present(row, "version"),
                row.text("ip"),
                fields.path("port").asInt(),
                present(row, "tls_version"),
                row.from().node(),
                row.from().cluster().isEmpty() ? null : row.from().cluster(),
                time(row, "connected_at"),
                time(row, "last_active_at"),
                rtt == 0 ? null : Durations.format(Math.ceilDiv(rtt, NANOS_PER_MICRO) * NANOS_PER_MICRO),
                fields.path("subscriptions").asLong(),
                fields.path("pending_bytes").asLong(),
                row.text("in_messages"),
                fields.path("in_bytes").asLong(),
                row.text("out_messages"),
                fields.path("out_bytes").asLong());
    }

    static Detail detail(NodeQuestions.Row row, UserKeys.Owners owners) {
        List<Subscription> subscriptions = row.fields()
                .path("subscription_list")
                .valueStream()
                .map(sub -> new Subscription(
                        sub.path("subject").asText(),
                        sub.path("queue").textValue(),
                        sub.path("delivered").asText()))
                .toList();
        List<Pulled> consumers = row.fields()
                .path("consumers")
                .valueStream()
                .map(name -> name.asText().split("\\.", -1))
                .filter(names -> names.length == 2)
                .map(names -> new Pulled(names[0], names[1]))
                .toList();
        return new Detail(connection(row, owners), subscriptions, consumers);
    }

    public static Event event(NodeQuestions.Row row, UserKeys.Owners owners) {
        return new Event(
                row.text("id"),
                row.text("type").replace("leaf_", ""),
                row.text("reason"),
                row.text("kind"),
                credential(row, owners),
                present(row, "name"),
                row.text("ip"),
                row.from().node(),
                row.fields().path("count").asLong(),
                time(row, "first_at"),
                time(row, "last_at"));
    }

    private static Credential credential(NodeQuestions.Row row, UserKeys.Owners owners) {
        Optional<IssuanceEntity> issued = owners.of(row.text("user_key"), time(row, "connected_at"));
        return new Credential(
                issued.map(one -> one.userId).orElse(null),
                row.text("user_name"),
                issued.map(one -> one.id).orElse(null),
                row.text("user_key"));
    }

    public static Instant time(NodeQuestions.Row row, String field) {
        return Instant.parse(row.text(field));
    }

    private static String present(NodeQuestions.Row row, String field) {
        String text = row.fields().path(field).textValue();
        return text == null || text.isEmpty() ? null : text;
    }
}
