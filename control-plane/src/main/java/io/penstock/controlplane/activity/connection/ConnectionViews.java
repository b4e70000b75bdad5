package io.penstock.controlplane.activity.connection;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.provisioning.credential.IssuanceEntity;
import io.penstock.controlplane.provisioning.credential.UserKeys;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.mqtt.MqttTopics;
import jakarta.annotation.Nullable;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Connections and their events as the API shows them. Pure. */
public final class ConnectionViews {
    /** The login of a client whose JWT the service issued. */
    public static final String ISSUED = "credential";

    private static final long NANOS_PER_MICRO = 1_000;

    private ConnectionViews() {}

    /** The ids are null for a key that the control plane did not issue. */
    @Schema(name = "ConnectionCredential")
    public record Credential(
            @Nullable @Doc(id = "usr") String userId,
            @Doc("The name in the JWT.") String userName,
            @Nullable @Doc(id = "iss") String issuanceId,
            String publicKey,

            @Doc("Whether the user is an MQTT device that still exists.")
            boolean isDevice) {}

    /** A client or a leaf link. */
    @Schema
    public record Connection(
            String id,

            @Doc(values = {"client", "websocket", "leaf", "mqtt"})
            String kind,

            Credential credential,

            @Doc(
                    value =
                            "Whether the JWT came from the service, was signed with your own key, or came from your auth callout.",
                    values = {"credential", "tenant_key", "callout"})
            String login,

            @Nullable @Doc(value = "The group whose key signed the JWT, if it is known.", id = "skg")
            String signingKeyGroupId,

            @Nullable @Doc("What the client or leaf server calls itself.")
            String name,

            @Nullable String language,
            @Nullable String version,
            String ip,
            int port,
            @Nullable @Doc("Null without TLS.") String tlsVersion,
            String node,
            @Nullable String cluster,
            Instant connectedAt,
            Instant lastActiveAt,

            @Nullable @Doc(value = "Round trip of the last ping; null before the first.", format = "duration-go")
            String rtt,

            long subscriptions,

            @Doc("Output that waits for the client to read.")
            long pendingBytes,

            @Doc(value = "Published by the client.", format = "uint64")
            String inMessages,

            long inBytes,

            @Doc(value = "Delivered to the client.", format = "uint64")
            String outMessages,

            long outBytes) {}

    /** One subscription of a connection. */
    @Schema(name = "ConnectionSubscription")
    public record Subscription(
            String subject,
            @Nullable String queue,
            @Doc(format = "uint64") String delivered) {}

    /** A consumer that a connection has pulled from. */
    @Schema(name = "ConnectionConsumer")
    public record Pulled(String stream, String consumer) {}

    /** A connection with what it listens to. */
    @Schema(name = "ConnectionDetail")
    public record Detail(
            Connection connection,
            @Doc("At most 500.") List<Subscription> subscriptions,

            @Doc(value = "The last 16 consumers that it began to pull from.")
            List<Pulled> consumers) {}

    /** A disconnect or refusal, and how often it happened to the same client. */
    @Schema(name = "ConnectionEvent")
    public record Event(
            String id,

            @Doc(values = {"login", "permission", "limit", "message", "slow_consumer", "disconnect"})
            String type,

            @Doc("The broker's words.") String reason,

            @Nullable @Doc("For an MQTT client, the subject in `reason` as a topic or filter.")
            String topic,

            @Nullable @Doc("Null unless `reason` names a whole subject.")
            RefusedOperation operation,

            @Doc(values = {"client", "websocket", "leaf", "mqtt"})
            String kind,

            Credential credential,

            @Doc(
                    value =
                            "Whether the JWT came from the service, was signed with your own key, or came from your auth callout.",
                    values = {"credential", "tenant_key", "callout"})
            String login,

            @Nullable @Doc(value = "The group whose key signed the JWT, if it is known.", id = "skg")
            String signingKeyGroupId,

            @Nullable String name,
            String ip,
            String node,

            @Doc("How often it happened to this credential, name and address on this node.")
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
                row.text("login"),
                groupId(row, owners),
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
        RefusedOperation operation = RefusedOperation.in(row.text("reason"));
        return new Event(
                row.text("id"),
                row.text("type").replace("leaf_", ""),
                row.text("reason"),
                row.text("kind").equals("mqtt") && operation != null ? topicOf(operation.subject()) : null,
                operation,
                row.text("kind"),
                credential(row, owners),
                row.text("login"),
                groupId(row, owners),
                present(row, "name"),
                row.text("ip"),
                row.from().node(),
                row.fields().path("count").asLong(),
                time(row, "first_at"),
                time(row, "last_at"));
    }

    private static String topicOf(String subject) {
        String withMqttWildcards =
                subject.replaceAll("(?<![^.])\\*(?![^.])", "+").replaceAll("(?<![^.])>$", "#");
        return MqttTopics.toTopic(Subjects.fromUtf8(withMqttWildcards));
    }

    private static Credential credential(NodeQuestions.Row row, UserKeys.Owners owners) {
        Optional<IssuanceEntity> issued = issuance(row, owners);
        return new Credential(
                issued.map(one -> one.userId).orElse(null),
                row.text("user_name"),
                issued.map(one -> one.id).orElse(null),
                row.text("user_key"),
                issued.isPresent() && owners.device(row.text("user_key")).isPresent());
    }

    /** A JWT that the tenant signed can name any key, so it never counts as an issued one. */
    public static Optional<IssuanceEntity> issuance(NodeQuestions.Row row, UserKeys.Owners owners) {
        return ISSUED.equals(row.text("login"))
                ? owners.of(row.text("user_key"), time(row, "connected_at"))
                : Optional.empty();
    }

    static String groupId(NodeQuestions.Row row, UserKeys.Owners owners) {
        return issuance(row, owners)
                .map(one -> one.groupId)
                .orElseGet(() -> owners.groupIds().get(row.text("issuer_key")));
    }

    public static Instant time(NodeQuestions.Row row, String field) {
        return Instant.parse(row.text(field));
    }

    private static String present(NodeQuestions.Row row, String field) {
        String text = row.fields().path(field).textValue();
        return text == null || text.isEmpty() ? null : text;
    }
}
