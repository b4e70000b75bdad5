package io.penstock.controlplane.streams.mqtt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.MqttStorage;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.command.Answer;
import io.penstock.controlplane.clients.command.Change;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.account.AccountLimits;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.protocol.mqtt.MqttDeadLetters;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.web.Etags;
import io.penstock.support.web.Tagged;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.Pattern;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jboss.resteasy.reactive.RestResponse;

/** An account's MQTT figures and the settings of its queue. */
@Path("/v1")
@Tag("mqtt")
@Produces("application/json")
@RunOnVirtualThread
public class MqttResource {

    private static final long MIN_QUEUE_BYTES = 1024;

    private final AccountAccess access;
    private final AccountViews accounts;
    private final JetStream jetStream;
    private final Commands commands;

    MqttResource(AccountAccess access, AccountViews accounts, JetStream jetStream, Commands commands) {
        this.access = access;
        this.accounts = accounts;
        this.jetStream = jetStream;
        this.commands = commands;
    }

    @Schema
    public record MqttStatus(
            @Doc("False until a client connects or a setting is changed.")
            boolean started,

            long sessions,
            long connectedSessions,
            long sharedGroups,

            @Nullable @Doc("The limit of sessions and shared groups together. Null before first use.")
            Long maxSessions,

            long queuedMessages,
            long queuedBytes,
            long retainedMessages,
            long retainedBytes,
            long deadLetters,
            long deadLetterBytes,

            @Doc("The bound of the dead letters, which follows the account's limits.")
            long deadLetterMaxBytes,

            @Doc("The reasons that have occurred.") List<MqttDrops> dropped,
            long queueMaxBytes,

            @Doc("Whether `queue_max_bytes` follows the account's limits.")
            boolean queueSizeIsDefault,

            @Doc(values = {"old", "new"}) String queueDiscard,
            @Doc("Of the settings.") String etag)
            implements Tagged {}

    @Schema(input = true, description = "Merge patch. Null restores a default.")
    public record MqttPatch(
            @Nullable
            @Doc(
                    "Size of the queue of QoS 1 and 2 messages; by default half of the account's storage, up to 256 MiB. Only stored bytes count against the account.")
            @Min(value = MIN_QUEUE_BYTES, message = "at least 1024 bytes")
            Long queueMaxBytes,

            @Nullable
            @Doc(
                    value = "A full queue trims the largest backlog (`old`, the default) or refuses publishes (`new`).",
                    values = {"old", "new"})
            @Pattern(regexp = "old|new", message = "old or new")
            String queueDiscard) {}

    record QueueSettings(long queueMaxBytes, boolean queueSizeIsDefault, String queueDiscard) {

        /** The defaults under the account's present limits. A missing queue is assumed to get three replicas. */
        static QueueSettings defaults(StreamInfo queue, AccountLimits account) {
            int replicas = queue.config().path("num_replicas").asInt(MqttStreams.MAX_DEFAULT_REPLICAS);
            boolean tiered = account.tiers() != null;
            AccountLimits.JetStream limits = tiered
                    ? account.tiers()
                            .getOrDefault("R" + replicas, account.tiers().get("R1"))
                    : account.jetstream();
            long bytes = limits == null
                    ? MqttStreams.DEFAULT_QUEUE_BYTES
                    : MqttStreams.defaultQueueBytes(
                            limits.storageBytes(), limits.storageMaxStreamBytes(), tiered ? 1 : replicas);
            return new QueueSettings(bytes, true, "old");
        }

        static QueueSettings of(StreamInfo queue, AccountLimits account) {
            String defaultSize =
                    queue.metadata().path(MqttStreams.DEFAULT_SIZE_KEY).asText();
            return queue.json().isMissingNode()
                    ? defaults(queue, account)
                    : new QueueSettings(
                            queue.maxBytes(),
                            queue.config().path("max_bytes").asText().equals(defaultSize),
                            queue.config().path("discard").asText());
        }

        QueueSettings patched(ObjectNode raw, MqttPatch patch, QueueSettings defaults) {
            // The broker lowers a default size only once the queued messages fit, so a repeated null must not.
            long defaultBytes = queueSizeIsDefault ? queueMaxBytes : defaults.queueMaxBytes;
            return new QueueSettings(
                    raw.has("queue_max_bytes")
                            ? Objects.requireNonNullElse(patch.queueMaxBytes(), defaultBytes)
                            : queueMaxBytes,
                    raw.has("queue_max_bytes") ? patch.queueMaxBytes() == null : queueSizeIsDefault,
                    raw.has("queue_discard")
                            ? Objects.requireNonNullElse(patch.queueDiscard(), defaults.queueDiscard)
                            : queueDiscard);
        }

        String etag() {
            return Etags.ofContent(
                    (queueSizeIsDefault ? "default" : Long.toString(queueMaxBytes)) + " " + queueDiscard);
        }
    }

    @GET
    @Path("/accounts/{account}/mqtt")
    @Requires(Permission.STREAMS_READ)
    @Endpoint(id = "getMqtt", summary = "Read the MQTT figures and queue settings")
    public RestResponse<MqttStatus> get(@PathParam("account") String account) {
        return Etags.ok(status(new MqttStorage(jetStream, account), requireAccess(account)));
    }

    @PATCH
    @Path("/accounts/{account}/mqtt")
    @Requires(Permission.STREAMS_WRITE)
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateMqtt", summary = "Change the MQTT queue's settings", dryRun = true)
    public RestResponse<MqttStatus> update(
            @PathParam("account") String account, @HeaderParam("If-Match") String ifMatch, Body<MqttPatch> body) {
        MqttPatch patch = body.read();
        AccountLimits limits = requireAccess(account);
        MqttStorage storage = new MqttStorage(jetStream, account);
        StreamInfo queue = info(storage, MqttStreams.QUEUE);
        QueueSettings before = QueueSettings.of(queue, limits);
        Etags.check(ifMatch, before.etag());
        QueueSettings after = before.patched(body.object(), patch, QueueSettings.defaults(queue, limits));
        Long maxBytes = body.object().has("queue_max_bytes") ? after.queueMaxBytes() : null;
        Change<?> change = after.equals(before)
                ? commands.action(() -> {})
                : commands.of(() -> storage.configureQueue(maxBytes, after.queueSizeIsDefault(), after.queueDiscard()))
                        .audited(account, "mqtt.updated", path(account), Map.of("patch", body.object()));
        return change.plan(() -> plan(queue, before, after)).answer(_ -> Answer.of(200, status(storage, limits)));
    }

    @DELETE
    @Path("/accounts/{account}/mqtt")
    @Requires(Permission.STREAMS_WRITE)
    @Endpoint(
            id = "deleteMqttData",
            summary = "Delete all MQTT sessions, queued and retained messages, dead letters, and the queue's settings",
            description =
                    "This cannot be undone. Devices keep their passwords, and the next connection starts afresh in the home region.",
            dryRun = true,
            parameters = "IfMatchRequired")
    public RestResponse<Object> delete(@PathParam("account") String account, @HeaderParam("If-Match") String ifMatch) {
        AccountLimits limits = requireAccess(account);
        MqttStorage storage = new MqttStorage(jetStream, account);
        MqttStatus status = status(storage, limits);
        Etags.require(ifMatch, status.etag());
        Map<String, Object> affected = Map.of(
                "consumers",
                status.sessions(),
                "messages",
                Long.toString(status.queuedMessages() + status.retainedMessages() + status.deadLetters()));
        return commands.action(storage::delete)
                .audited(account, "mqtt.deleted", path(account), affected)
                .plan(() -> DryRun.action(affected))
                .noContent();
    }

    static String path(String account) {
        return "/v1/accounts/" + account + "/mqtt";
    }

    private AccountLimits requireAccess(String account) {
        return access.require(account, (_, row) -> accounts.limits(row));
    }

    private static Outcome<QueueSettings> plan(StreamInfo queue, QueueSettings before, QueueSettings after) {
        Outcome<QueueSettings> outcome = Outcome.changed(before, after);
        long excess = queue.bytes() - after.queueMaxBytes();
        return excess > 0 && after.queueDiscard().equals("old")
                ? outcome.affecting(Map.of("bytes", excess))
                        .warning("The sessions that hold most lose their oldest messages.")
                : outcome;
    }

    private static MqttStatus status(MqttStorage storage, AccountLimits limits) {
        StreamInfo queue = info(storage, MqttStreams.QUEUE);
        JsonNode counts = storage.counts();
        StreamInfo letters = info(storage, MqttStreams.DEAD_LETTERS);
        QueueSettings settings = QueueSettings.of(queue, limits);
        return new MqttStatus(
                !queue.json().isMissingNode(),
                counts.path("sessions").asLong(),
                counts.path("connected").asLong(),
                counts.path("shared_groups").asLong(),
                counts.has("max_sessions") ? counts.get("max_sessions").asLong() : null,
                queue.messages(),
                queue.bytes(),
                counts.at("/retained/messages").asLong(),
                counts.at("/retained/bytes").asLong(),
                letters.messages(),
                letters.bytes(),
                MqttDeadLetters.maxBytes(QueueSettings.defaults(queue, limits).queueMaxBytes()),
                MqttDrops.of(counts).stream().filter(drops -> drops.count() > 0).toList(),
                settings.queueMaxBytes(),
                settings.queueSizeIsDefault(),
                settings.queueDiscard(),
                settings.etag());
    }

    private static StreamInfo info(MqttStorage storage, String stream) {
        return storage.info(stream).orElse(StreamInfo.NONE);
    }
}
