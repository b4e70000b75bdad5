package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.delivery.connector.ConnectorRows;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.recovery.snapshot.SnapshotEntity.State;
import io.penstock.controlplane.recovery.snapshot.SnapshotResource.SnapshotRestore;
import io.penstock.controlplane.recovery.snapshot.SnapshotResource.SnapshotRestoreRequest;
import io.penstock.controlplane.recovery.snapshot.SnapshotResource.StreamSnapshot;
import io.penstock.controlplane.recovery.snapshot.SnapshotResource.StreamSnapshotCreate;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** The changes that a tenant asks for. Each only changes the row and queues the work. */
@ApplicationScoped
class Snapshots {
    /** Snapshots that a schedule took are counted apart. */
    static final int MAX_PER_ACCOUNT = 20;

    private final SnapshotRows rows;
    private final ConnectorRows connectors;
    private final JetStream jetStream;
    private final Regions regions;
    private final DueTasks tasks;
    private final Audit audit;
    private final Ids ids;
    private final Clock clock;
    private final long maxStreamBytes;

    Snapshots(
            SnapshotRows rows,
            ConnectorRows connectors,
            JetStream jetStream,
            Regions regions,
            DueTasks tasks,
            Audit audit,
            Ids ids,
            Clock clock,
            @ConfigProperty(name = "penstock.snapshots.max-stream-bytes", defaultValue = "5368709120")
                    long maxStreamBytes) {
        this.rows = rows;
        this.connectors = connectors;
        this.jetStream = jetStream;
        this.regions = regions;
        this.tasks = tasks;
        this.audit = audit;
        this.ids = ids;
        this.clock = clock;
        this.maxStreamBytes = maxStreamBytes;
    }

    void requireSmallEnough(StreamAccess.Found stream) {
        long bytes = stream.info().bytes();
        if (bytes > maxStreamBytes) {
            throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "The stream has " + bytes + " bytes, and a snapshot takes at most " + maxStreamBytes
                                    + ". Use nats backup stream, or a mirror.")
                    .param("limit", maxStreamBytes);
        }
    }

    DryRun planRestore(Scope scope, SnapshotEntity row, String name) {
        long consumers = row.consumersKeptFor(
                row.readers(name, MissingNode.getInstance(), connectors.idsOf(scope, row.accountId, name)));
        Map<String, Object> affected = Map.of("messages", Long.toString(row.messages), "consumers", consumers);
        return row.connectorIds == null && consumers > 0
                ? DryRun.action(
                        affected,
                        "The count may include consumers of connectors, mirrors and sources that are left out.")
                : DryRun.action(affected);
    }

    /** Null where the service has one region. */
    String regionOf(StreamAccess.Found stream) {
        return regions.several() ? stream.info().region().orElse(null) : null;
    }

    /** A bucket's consumers are mostly the watches of connected clients, so they are left out by default. */
    static boolean withConsumers(String stream, Boolean asked) {
        return asked == null ? StreamKind.of(stream) == StreamKind.STREAM : asked;
    }

    Outcome<StreamSnapshot> create(Scope scope, StreamAccess.Found stream, StreamSnapshotCreate form) {
        requireSmallEnough(stream);
        rows.lockOrganization(scope);
        if (rows.of(scope, stream.account()).stream()
                        .filter(row -> !row.scheduled)
                        .count()
                >= MAX_PER_ACCOUNT) {
            throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "An account keeps at most " + MAX_PER_ACCOUNT
                                    + " snapshots besides the scheduled ones. Delete one first.")
                    .param("limit", MAX_PER_ACCOUNT);
        }
        SnapshotEntity row = draft(scope, stream.account(), stream.name());
        row.region = regionOf(stream);
        row.description = Objects.requireNonNullElse(form.description(), "");
        row.withConsumers = withConsumers(row.stream, form.includeConsumers());
        row.messages = stream.info().messages();
        row.streamBytes = stream.info().bytes();
        start(scope, row);
        return Outcome.of(view(row));
    }

    /** A row that is not stored yet. */
    SnapshotEntity draft(Scope scope, String account, String stream) {
        SnapshotEntity row = new SnapshotEntity();
        row.id = ids.next("snap");
        row.orgId = scope.orgId();
        row.accountId = account;
        row.stream = stream;
        row.description = "";
        row.config = JsonNodeFactory.instance.objectNode().put("name", stream).toString();
        row.createdAt = clock.instant();
        return row;
    }

    void start(Scope scope, SnapshotEntity draft) {
        queue(scope, draft, State.CREATING);
        rows.add(draft);
        audit.success(scope, "snapshot.created", draft.path(), Map.of("stream", draft.stream));
    }

    /** Stores a snapshot that could not even start, so that the tenant sees why. */
    void refuse(Scope scope, SnapshotEntity draft, String reason) {
        draft.state = State.FAILED;
        draft.error = reason;
        rows.add(draft);
        audit.failure(scope, "snapshot.created", draft.path(), Map.of("stream", draft.stream, "reason", reason));
    }

    Outcome<StreamSnapshot> delete(Scope scope, SnapshotEntity row) {
        if (row.state == State.RESTORING) {
            throw restoring();
        }
        StreamSnapshot before = view(row);
        queue(scope, row, State.DELETING);
        audit.success(scope, "snapshot.deleted", row.path(), Map.of("stream", row.stream));
        return Outcome.deleted(before);
    }

    /** Has the broker check name, subjects and limits now, so that most refusals answer the request. Call outside a transaction. */
    ObjectNode checkedConfig(SnapshotEntity row, SnapshotRestoreRequest form) {
        RestoreForm.requireRoom(form.maxBytes(), row.streamBytes);
        ObjectNode taken = SnapshotEntity.parse(row.config);
        ObjectNode config = RestoreForm.config(row.id, taken, form);
        if (JetStream.ifThere(() -> jetStream.streamAsKnown(row.accountId, form.name()))
                .isPresent()) {
            throw ProblemException.of(
                    ErrorCode.ALREADY_EXISTS,
                    StreamKind.of(form.name()) != StreamKind.STREAM
                            ? "The bucket exists, or is deleted and can still be restored. Take a snapshot of it and"
                                    + " delete it for good first, or restore this snapshot beside it as a plain stream."
                            : "The name is taken, perhaps by a deleted stream that can still be restored. Choose another one.");
        }
        try {
            check(row, config);
        } catch (ProblemException refused) {
            boolean required = Integer.valueOf(NatsSnapshotStorage.MAX_BYTES_REQUIRED)
                    .equals(refused.params().get("err_code"));
            if (!required || config.has("max_bytes")) {
                throw refused;
            }
            check(row, config.put("max_bytes", taken.path("max_bytes").asLong()));
        }
        return config;
    }

    private void check(SnapshotEntity row, ObjectNode config) {
        // Only a restore may make a stream that is sealed from the start.
        var _ = (row.region == null ? jetStream : jetStream.in(row.region))
                .check(
                        row.accountId,
                        "CREATE." + config.path("name").asText(),
                        config.deepCopy().without("sealed"));
    }

    Outcome<StreamSnapshot> restore(Scope scope, SnapshotEntity row, ObjectNode config) {
        requireReady(row);
        row.restoreConfig = config.toString();
        row.restoredBytes = 0;
        row.error = null;
        queue(scope, row, State.RESTORING);
        return Outcome.of(view(row))
                .audited(
                        "snapshot.restored",
                        row.path(),
                        Map.of("stream", row.stream, "name", config.path("name").asText()));
    }

    private void queue(Scope scope, SnapshotEntity row, State state) {
        row.state = state;
        row.attempts = 0;
        tasks.add(scope, SnapshotJobs.KIND, row.id, row.accountId, clock.instant());
    }

    static void requireReady(SnapshotEntity row) {
        if (row.state == State.RESTORING) {
            throw restoring();
        }
        if (row.state != State.READY) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "Only a snapshot that is ready can be restored.");
        }
    }

    private static ProblemException restoring() {
        return ProblemException.of(
                ErrorCode.OPERATION_IN_PROGRESS, "The snapshot is being restored. Try again when that has ended.");
    }

    static StreamSnapshot view(SnapshotEntity row) {
        SnapshotRestore restore = row.restoreConfig == null
                ? null
                : new SnapshotRestore(
                        SnapshotEntity.parse(row.restoreConfig).path("name").asText(),
                        row.state == State.RESTORING ? "running" : row.error == null ? "done" : "failed",
                        row.error,
                        row.restoredBytes);
        String state =
                (row.state == State.RESTORING ? State.READY : row.state).name().toLowerCase(Locale.ROOT);
        return new StreamSnapshot(
                row.id,
                row.accountId,
                row.stream,
                row.description,
                row.withConsumers,
                row.scheduled,
                state,
                row.state == State.FAILED ? row.error : null,
                Long.toString(row.messages),
                row.consumers,
                row.streamBytes,
                row.storedBytes,
                restore,
                row.createdAt,
                row.takenAt,
                Etags.ofContent(row.id + state + row.storedBytes + restore));
    }
}
