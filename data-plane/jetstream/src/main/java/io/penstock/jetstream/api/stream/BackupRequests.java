package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Management;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.api.consumer.ConsumerTiers;
import io.penstock.jetstream.api.consumer.SourcingConsumers;
import io.penstock.jetstream.api.request.AccountPolicy;
import io.penstock.jetstream.api.request.AuditEvents;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.backup.Restores;
import io.penstock.jetstream.backup.Sessions;
import io.penstock.jetstream.backup.SnapshotRequest;
import io.penstock.jetstream.backup.Snapshots;
import io.penstock.jetstream.config.ConsumerConfigRules;
import io.penstock.jetstream.config.DeadLetterRights;
import io.penstock.jetstream.config.DeliverRights;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.consumer.context.CopyHolds;
import io.penstock.jetstream.consumer.context.RepublishTail;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.index.LayoutBound;
import io.penstock.jetstream.stream.Republisher;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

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

    private final Snapshots snapshots;
    private final Restores restores;

    public BackupRequests(JetStreamOptions options, Sessions sessions) {
        this.options = options;

        snapshots = new Snapshots(sessions);
        restores = new Restores(sessions);
    }

    public void snapshot(ApiCall call, String name) throws InvalidJsonException {
        if (Calls.isBlank(call.body())) {
            throw JsError.BAD_REQUEST.raise();
        }
        StreamLeader stream = Calls.stream(call, name);
        SnapshotRequest request = JetStreamJson.read(call.body(), SnapshotRequest.class, options.strict());
        if (request.hold() != null) {
            hold(call, stream, request.hold());
            return;
        }
        String route = request.deliverSubject() == null ? "" : Subjects.fromUtf8(request.deliverSubject());
        boolean reserved = Management.isApi(route) || (Management.isInbox(route) && !call.trusted());
        if (reserved || !Subjects.isValidLiteral(route)) {
            throw JsError.SNAPSHOT_DELIVER_SUBJECT_INVALID.raise();
        }
        if (stream.account().isManaged()) {
            DeliverRights.check(
                    call.origin(),
                    call.account().name(),
                    name,
                    request.deliverSubject(),
                    JsError.SNAPSHOT_DELIVER_SUBJECT_INVALID);
        }
        snapshots.begin(
                call.origin(),
                call.trusted(),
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

    private static void hold(ApiCall call, StreamLeader stream, SnapshotRequest.Hold hold) {
        Calls.expectManagement(call);
        CopyHolds holds = stream.ledConsumers().holds();
        GroupLoop loop = stream.group().loop();
        String id = String.valueOf(hold.id());
        long nanos = TimeUnit.SECONDS.toNanos(hold.seconds());
        boolean held = holds.set(id, loop.steady(), nanos, hold.deadLetters(), hold.sourced());
        if (hold.republished() && nanos > 0) {
            Republisher republisher = stream.feature(Republisher.class);
            long confirmed = republisher == null ? 0 : republisher.confirmed();
            RepublishTail tail = holds.tail(id, () -> new RepublishTail(stream.account(), stream.machine(), confirmed));
            if (hold.imported()) {
                tail.reachImporters();
            }
            if (hold.feedersCopied()) {
                tail.feedersCopied();
            }
            // A copier that dies must not leave the tail's memory taken.
            var _ = loop.schedule(nanos, () -> holds.expire(loop.steady()));
        }
        Responder.ok(call, SNAPSHOT, JetStreamJson.object().put("held", held));
    }

    public void restore(ApiCall call, String name) throws InvalidJsonException {
        if (Calls.isBlank(call.body())) {
            throw JsError.BAD_REQUEST.raise();
        }
        Restore request = JetStreamJson.read(
                call.body(),
                Restore.class,
                options.strict(),
                RequestBodies.restoreRules(call).maxBytes());
        StreamConfig given = request.config() == null ? StreamConfig.builder().build() : request.config();
        if (given.name().isEmpty()) {
            given = given.toBuilder().name(name).build();
        }
        if (!given.name().equals(name)) {
            throw JsError.STREAM_MISMATCH.raise();
        }
        GroupHosts hosts = call.account().host().hosts();
        RestoreTarget target = hosts.catalog().restore(call, AccountPolicy.restore(call, given));
        HostedGroup solo = hosts.groups().solo().choose(call.account().name(), name);
        restores.begin(
                new Restores.Request(
                        call.account().context(), solo.context(), call.body(), call.origin(), call.trusted()),
                target,
                terms(call, target.config()),
                subject -> Responder.ok(
                        call, RESTORE, JetStreamJson.object().put("deliver_subject", Subjects.toUtf8(subject))),
                (subject, reply, info, error) -> restored(lastChunk(call, subject, reply), name, target, info, error));
    }

    /** The last chunk of an archive as a request, which the outcome answers. */
    private static ApiCall lastChunk(ApiCall call, String subject, String reply) {
        long now = call.account().host().loop().steady();
        return new ApiCall(call.account(), subject, reply, Headers.NONE, Headers.NONE, call.origin(), now);
    }

    private static void restored(ApiCall call, String name, RestoreTarget target, ObjectNode info, ApiError error) {
        if (error != null) {
            AuditEvents.notRestored(call, name, error);
            Responder.error(call, RESTORED, error);
        } else {
            AuditEvents.restored(call, name, target::replicate, () -> Responder.ok(call, RESTORED, info));
        }
    }

    private Restores.Terms terms(ApiCall call, StreamConfig config) throws InvalidJsonException {
        HostedAccount account = call.account();
        JetStreamLimits limits = Resources.limits(account.context(), config.numReplicas());
        long most = config.storage() == StorageType.MEMORY ? limits.memoryBytes() : limits.storageBytes();
        ConsumerConfigRules rules = new ConsumerConfigRules(options, account.limits(), limits, config, false);
        int limit = new ConsumerTiers(options, account, config).mostInAll();
        RestoredReaders readers = RestoredReaders.of(call);
        ListRules lists = RequestBodies.restoreRules(call);
        AtomicInteger uncounted = new AtomicInteger();
        AtomicInteger ofReaders = new AtomicInteger();
        LayoutBound layouts = lists.layoutsOfConsumers();
        UnaryOperator<ConsumerConfig> check = given -> {
            if (JetStreamJson.write(given).length > lists.maxBytes()) {
                throw JsError.CONSUMER_CREATE.raise(
                        "configuration is too large, maximum allowed is " + lists.maxBytes() + " bytes");
            }
            ConsumerConfig consumer = rules.check(given, null, lists);
            if (layouts.admit(Set.of(), ConsumerState.filterOf(consumer).patterns()) == null) {
                throw JsError.CONSUMER_CREATE.raise(layouts.refusal());
            }
            DeadLetterRights.checkSubject(call.origin(), account.name(), consumer);
            if (!ConsumerRules.counts(consumer)) {
                SourcingConsumers.checkPlace(
                        (ConsumerRules.isReaders(consumer) ? ofReaders : uncounted).getAndIncrement(), limit);
            }
            return consumer;
        };
        boolean spills = options.archive() != null && ArchivePolicy.of(config).enabled();
        long archived = spills ? Resources.archiveRoom(account.context()) : 0;
        boolean unlimited = most < 0 || archived > Long.MAX_VALUE - SLACK - most;
        return new Restores.Terms(
                given -> readers.restored(given, account.name(), options.domain())
                        .map(check),
                limit,
                unlimited ? -1 : most + archived + SLACK,
                spills);
    }
}
