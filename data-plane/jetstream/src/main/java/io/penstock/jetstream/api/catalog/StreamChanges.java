package io.penstock.jetstream.api.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.AccountQuotas;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.account.Restrictions;
import io.penstock.jetstream.api.JsApi;
import io.penstock.jetstream.api.request.DryRun;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.api.stream.Immediate;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.config.StreamConfigRules;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.state.ByteWriter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.function.Consumer;

/** Requests that create, change, empty and remove streams. */
public final class StreamChanges {
    private final JetStreamOptions options;

    public StreamChanges(JetStreamOptions options) {
        this.options = options;
    }

    // --- create and update ----------------------------------------------------------------------------------------

    public void create(ApiCall call, String name) throws InvalidJsonException {
        RequestBodies.StreamRequest request = RequestBodies.stream(call, name, options.strict());
        HostedAccount account = call.account();
        StreamConfig given = request.config();
        if (given.sealed()) {
            throw JsError.STREAM_INVALID_CONFIG.raise("stream configuration for create can not be sealed");
        }
        change(call, "stream_create_response", engine -> {
            StreamLeader existing = account.stream(name);
            StreamConfig wanted = AccountPolicy.create(
                    account, existing == null ? null : existing.machine().config(), given);
            StreamConfig config = rules(account, wanted, request.pedantic()).check(wanted);
            if (config.numReplicas() > 1) {
                throw JsError.STREAM_REPLICAS_NOT_SUPPORTED.raise();
            }
            if (existing != null) {
                if (!existing.machine().config().equals(config)) {
                    throw JsError.STREAM_NAME_EXIST.raise();
                }
                engine.host().configured();
                created(call, name);
                return;
            }
            checkOverlap(account, name, config);
            checkLimits(account, config, null);
            ByteWriter body = new ByteWriter(512).text(account.name()).block(JetStreamJson.write(config));
            Waiter waiter = outcome(call, "stream_create_response", result -> {
                created(call, name);
                account.advisories().stream("CREATED", name, "create");
            });
            withRoom(
                    call,
                    null,
                    config,
                    waiter,
                    held -> engine.propose(RecordType.STREAM_CREATE, 0, body.toBytes(), held));
        });
    }

    private static void created(ApiCall call, String name) {
        ObjectNode fields = JetStreamJson.tree(Views.stream(JsApi.stream(call, name), true, false, null, null));
        Responder.ok(call, "stream_create_response", fields.put("did_create", true));
    }

    public void update(ApiCall call, String name) throws InvalidJsonException {
        RequestBodies.StreamRequest request = RequestBodies.update(call, name, options.strict());
        HostedAccount account = call.account();
        JsApi.stream(call, name);
        change(call, "stream_update_response", engine -> {
            StreamLeader stream = JsApi.stream(call, name);
            StreamConfig before = stream.machine().config();
            StreamConfig wanted = AccountPolicy.update(call, before, request.config());
            StreamConfig config = rules(account, wanted, request.pedantic()).checkUpdate(before, wanted);
            checkOverlap(account, name, config);
            ConsumerLimitChanges.check(stream.machine(), config);
            checkLimits(account, config, before);
            ByteWriter body = new ByteWriter(512).block(JetStreamJson.write(config));
            Waiter waiter = outcome(call, "stream_update_response", result -> {
                Responder.ok(
                        call,
                        "stream_update_response",
                        JetStreamJson.tree(Views.stream(stream, true, false, null, null)));
                account.advisories().stream("UPDATED", name, "modify");
            });
            withRoom(
                    call,
                    before,
                    config,
                    waiter,
                    held -> engine.propose(RecordType.STREAM_UPDATE, stream.id(), body.toBytes(), held));
        });
    }

    /**
     * Proposes a change once the account's pooled limits have room for it, unless it is a dry run.
     *
     * @param before null for a new stream
     */
    private static void withRoom(
            ApiCall call, StreamConfig before, StreamConfig config, Waiter waiter, Consumer<Waiter> propose) {
        HostedAccount account = call.account();
        String type = before == null ? "stream_create_response" : "stream_update_response";
        Consumer<AccountQuotas.Hold> granted = hold -> {
            if (DryRun.answered(call, type, config)) {
                hold.release();
                account.host().configured();
            } else {
                propose.accept(hold.until(waiter));
            }
        };
        Consumer<ApiError> refused = error -> {
            account.host().configured();
            Responder.error(call, type, error);
        };
        if (before == null) {
            account.quotas().addStream(config, 0, 0, granted, refused);
        } else {
            account.quotas().changeStream(before, config, granted, refused);
        }
    }

    StreamConfigRules rules(HostedAccount account, StreamConfig config, boolean pedantic) {
        JetStreamLimits limits = Resources.limits(account, Math.max(1, config.numReplicas()));
        if (limits == null) {
            throw JsError.NO_LIMITS.raise();
        }
        return new StreamConfigRules(options, limits, pedantic);
    }

    static void checkOverlap(HostedAccount account, String name, StreamConfig config) {
        for (StreamLeader other : account.streams()) {
            if (other.machine().config().name().equals(name)) {
                continue;
            }
            for (String theirs : other.machine().config().subjects()) {
                for (String ours : config.subjects()) {
                    if (Subjects.overlap(Subjects.fromUtf8(theirs), Subjects.fromUtf8(ours))) {
                        throw JsError.STREAM_SUBJECT_OVERLAP.raise();
                    }
                }
            }
        }
    }

    /** @param before null for a new stream */
    void checkLimits(HostedAccount account, StreamConfig config, StreamConfig before) {
        Restrictions.checkStream(account, config, before);
        boolean isNew = before == null;
        long had = isNew ? 0 : Math.max(0, before.maxBytes());
        JetStreamLimits limits = Resources.limits(account, config.numReplicas());
        if (limits == null) {
            throw JsError.NO_LIMITS.raise();
        }
        if (isNew && limits.streams() > 0 && account.streams().size() >= limits.streams()) {
            throw JsError.MAXIMUM_STREAMS_LIMIT.raise();
        }
        if (config.maxConsumers() > 0 && limits.consumers() > 0 && config.maxConsumers() > limits.consumers()) {
            throw JsError.MAXIMUM_CONSUMERS_LIMIT.raise();
        }
        boolean memory = config.storage() == StorageType.MEMORY;
        long added = config.maxBytes() > 0 ? Math.max(0, config.maxBytes() - had) : isNew ? 1 : 0;
        Resources.Usage used = Resources.usage(account);
        Resources.Usage server = Resources.total(account.host());
        long accountMax = memory ? limits.memoryBytes() : limits.storageBytes();
        long serverMax = memory ? options.maxMemory() : options.maxStorage();
        long accountReserved = memory ? used.reservedMemory() : used.reservedStorage();
        long serverReserved = memory ? server.reservedMemory() : server.reservedStorage();
        if (added == 0) {
            // More may be stored than limits of today allow: what asks for no more is let through.
            return;
        }
        if ((accountMax >= 0 && added > accountMax - accountReserved)
                || (serverMax >= 0 && added > serverMax - serverReserved && !account.isMetering())) {
            throw memory ? JsError.MEMORY_RESOURCES_EXCEEDED.raise() : JsError.STORAGE_RESOURCES_EXCEEDED.raise();
        }
    }

    /** Runs a change when those before it are done; a refusal ends it. */
    private static void change(ApiCall call, String type, Consumer<HostedGroup> body) {
        GroupHost host = call.account().host();
        host.configure(() -> {
            try {
                body.accept(host.engine(GroupHost.SOLO));
            } catch (JsException e) {
                host.configured();
                Responder.error(call, type, e.error());
            }
        });
    }

    private static Waiter outcome(ApiCall call, String type, Consumer<Object> success) {
        GroupHost host = call.account().host();
        return new Waiter() {
            @Override
            public void applied(Object result) {
                host.configured();
                if (result instanceof StreamSet.Refused refused) {
                    Responder.refused(call, type, refused);
                } else {
                    success.accept(result);
                }
            }

            @Override
            public void unknown(Throwable cause) {
                host.configured();
            }
        };
    }

    // --- delete and purge -----------------------------------------------------------------------------------------

    public void delete(ApiCall call, String name) {
        JsApi.expectEmpty(call);
        HostedAccount account = call.account();
        change(call, "stream_delete_response", engine -> {
            // A stream that stopped may be deleted all the same.
            StreamLeader stream = account.stream(name);
            if (stream == null) {
                throw JsError.STREAM_NOT_FOUND.raise();
            }
            DeletionProtection.checkDelete(call, stream.machine().config());
            engine.propose(
                    RecordType.STREAM_DELETE,
                    stream.id(),
                    new byte[0],
                    outcome(call, "stream_delete_response", result -> {
                        Responder.success(call, "stream_delete_response");
                        account.advisories().stream("DELETED", name, "delete");
                    }));
        });
    }

    public void purge(ApiCall call, String name) throws InvalidJsonException {
        Requests.Purge request = JsApi.optional(call, Requests.Purge.class, options.strict());
        if (request.seq() > 0 && request.keep() > 0) {
            throw JsError.BAD_REQUEST.raise();
        }
        StreamLeader stream = JsApi.stream(call, name);
        if (stream.machine().config().sealed()) {
            throw JsError.STREAM_SEALED.raise();
        }
        if (stream.machine().config().denyPurge()) {
            throw JsError.STREAM_PURGE_FAILED.raise("stream purge not permitted");
        }
        ByteWriter body = new ByteWriter(64);
        if (request.filter() == null || request.filter().isEmpty()) {
            body.varint(0);
        } else {
            body.varint(1).latin(Subjects.fromUtf8(request.filter()));
        }
        body.varint(request.seq()).varint(request.keep());
        Immediate.propose(
                stream,
                RecordType.PURGE,
                body.toBytes(),
                () -> stream.machine()
                        .purge(
                                request.filter() == null || request.filter().isEmpty()
                                        ? io.penstock.protocol.SubjectFilter.ALL
                                        : io.penstock.protocol.SubjectFilter.of(Subjects.fromUtf8(request.filter())),
                                request.seq(),
                                request.keep()),
                result -> {
                    if (result instanceof StreamSet.Refused refused) {
                        Responder.refused(call, "stream_purge_response", refused);
                    } else {
                        Responder.ok(
                                call,
                                "stream_purge_response",
                                JetStreamJson.object().put("success", true).put("purged", (Long) result));
                    }
                });
    }
}
