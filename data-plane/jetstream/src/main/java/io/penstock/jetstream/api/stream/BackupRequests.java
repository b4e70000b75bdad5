package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.AuditEvents;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.api.JsApi;
import io.penstock.jetstream.api.catalog.AccountPolicy;
import io.penstock.jetstream.api.catalog.RestoredAlone;
import io.penstock.jetstream.api.catalog.StreamChanges;
import io.penstock.jetstream.api.consumer.ConsumerTiers;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.backup.Restores;
import io.penstock.jetstream.backup.Sessions;
import io.penstock.jetstream.backup.SnapshotRequest;
import io.penstock.jetstream.backup.Snapshots;
import io.penstock.jetstream.config.ConsumerConfigRules;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.ClusterApi;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;

/** Requests that take a backup of a stream, and that bring a stream back from one. */
public final class BackupRequests {
    private static final String SNAPSHOT = "stream_snapshot_response";
    private static final String RESTORE = "stream_restore_response";
    private static final String RESTORED = "stream_create_response";

    /** What frames add to an archive that does not get smaller. */
    private static final long SLACK = 1 << 20;

    /** The body of a request to restore; the state is the archive's matter. */
    record Restore(
            @JsonProperty("config") StreamConfig config,
            @JsonProperty("state") JsonNode state) {}

    private final JetStreamOptions options;
    private final StreamChanges changes;
    private final Snapshots snapshots;
    private final Restores restores;

    public BackupRequests(JetStreamOptions options, StreamChanges changes) {
        this.options = options;
        this.changes = changes;
        Sessions sessions = new Sessions();
        snapshots = new Snapshots(sessions);
        restores = new Restores(sessions);
    }

    public void snapshot(ApiCall call, String name) throws InvalidJsonException {
        if (JsApi.isBlank(call.body())) {
            throw JsError.BAD_REQUEST.raise();
        }
        StreamLeader stream = JsApi.stream(call, name);
        SnapshotRequest request = JetStreamJson.read(call.body(), SnapshotRequest.class, options.strict());
        String route = request.deliverSubject() == null ? "" : Subjects.fromUtf8(request.deliverSubject());
        boolean reserved = route.startsWith("$JS.") || route.startsWith("$SYS.");
        if (reserved || !Subjects.isValidLiteral(route)) {
            throw JsError.SNAPSHOT_DELIVER_SUBJECT_INVALID.raise();
        }
        snapshots.begin(
                call,
                stream,
                request,
                (frozen, consumers) -> Views.state(frozen.state(), consumers, null, null),
                state -> {
                    ObjectNode fields = JetStreamJson.object();
                    fields.set("config", JetStreamJson.tree(stream.machine().config()));
                    fields.set("state", JetStreamJson.tree(state));
                    Responder.ok(call, SNAPSHOT, fields);
                });
    }

    public void restore(ApiCall call, String name) throws InvalidJsonException {
        if (JsApi.isBlank(call.body())) {
            throw JsError.BAD_REQUEST.raise();
        }
        Restore request = JetStreamJson.read(call.body(), Restore.class, options.strict());
        StreamConfig given = request.config() == null ? StreamConfig.builder().build() : request.config();
        if (given.name().isEmpty()) {
            given = given.toBuilder().name(name).build();
        }
        if (!given.name().equals(name)) {
            throw JsError.STREAM_MISMATCH.raise();
        }
        given = AccountPolicy.create(call.account(), null, given);
        ClusterApi cluster = call.account().host().clusterApi();
        RestoreTarget target = cluster == null
                ? new RestoredAlone(options, changes, call.account(), given)
                : cluster.restore(call, given);
        restores.begin(
                call,
                target,
                terms(call.account(), target.config()),
                subject -> Responder.ok(call, RESTORE, JetStreamJson.object().put("deliver_subject", subject)),
                (last, info, error) -> restored(last, name, info, error));
    }

    private static void restored(ApiCall call, String name, ObjectNode info, ApiError error) {
        AuditEvents.restored(call, name, error);
        if (error != null) {
            Responder.error(call, RESTORED, error);
        } else {
            Responder.ok(call, RESTORED, info);
        }
    }

    private Restores.Terms terms(HostedAccount account, StreamConfig config) {
        JetStreamLimits limits = Resources.limits(account, config.numReplicas());
        long most = config.storage() == StorageType.MEMORY ? limits.memoryBytes() : limits.storageBytes();
        ConsumerConfigRules rules = new ConsumerConfigRules(options, limits, config, false);
        return new Restores.Terms(
                rules::check, new ConsumerTiers(options, account, config).mostInAll(), most < 0 ? -1 : most + SLACK);
    }
}
