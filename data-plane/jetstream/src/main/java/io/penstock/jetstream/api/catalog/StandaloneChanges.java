package io.penstock.jetstream.api.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.api.request.AuditEvents;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.DeleteCondition;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Trash;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.group.DeferredCleanup;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StoreFactory.StoredStream;

/**
 * Creates, changes and deletes streams on a node alone. The control loop checks a change against the account's other streams;
 * the loop of the stream's solo log proposes it and answers.
 */
final class StandaloneChanges {
    private static final String CREATE = "stream_create_response";
    private static final String UPDATE = "stream_update_response";
    private static final String DELETE = "stream_delete_response";

    private final GroupHosts hosts;
    private final JetStreamOptions options;
    private final StandaloneLimits limits;
    private final ChangeQueue queue;

    StandaloneChanges(GroupHosts hosts, StandaloneLimits limits, ChangeQueue queue) {
        this.hosts = hosts;
        this.options = hosts.control().options();
        this.limits = limits;
        this.queue = queue;
    }

    void create(ApiCall call, String name) throws InvalidJsonException {
        RequestBodies.StreamRequest request = StreamAdmission.readCreate(call, name);
        HostedAccount account = call.account();
        StreamChange.begin(queue, call, CREATE, change -> {
            StreamDirectory.Entry existing =
                    account.context().shared().directory().get(name);
            StreamConfig config = StreamAdmission.forCreate(call, existing == null ? null : existing.config(), request);
            if (config.numReplicas() > 1) {
                throw JsError.STREAM_REPLICAS_NOT_SUPPORTED.raise();
            }
            if (existing == null) {
                createNew(change, config);
            } else if (existing.config().equals(config)) {
                change.on(hosts.byIndex(existing.loop()), moved -> {
                    Responder.ok(moved, CREATE, created(moved, name));
                    change.end();
                });
            } else {
                throw JsError.STREAM_NAME_EXIST.raise();
            }
        });
    }

    private void createNew(StreamChange change, StreamConfig config) {
        HostedAccount account = change.call().account();
        String name = config.name();
        StandaloneLimits.checkNotOffline(account, name);
        StandaloneLimits.checkOverlap(account, config, ListRules.REQUEST);
        limits.checkLimits(account, config, null);
        byte[] body = new ByteWriter(512)
                .text(account.name())
                .block(JetStreamJson.write(config))
                .toBytes();
        withRoom(change, null, config, () -> {
            HostedGroup solo = hosts.groups().solo().choose(account.name(), name);
            change.on(
                    hosts.of(solo),
                    moved -> solo.context().propose(RecordType.STREAM_CREATE, 0, body, outcome(change, moved, () -> {
                        Responder.okWithoutEvent(moved, CREATE, created(moved, name));
                        moved.account().advisories().stream("CREATED", name, "create");
                    })));
        });
    }

    private static ObjectNode created(ApiCall call, String name) {
        ObjectNode fields = JetStreamJson.tree(Views.stream(Calls.stream(call, name), true, false, null, null));
        return fields.put("did_create", true);
    }

    void update(ApiCall call, String name) throws InvalidJsonException {
        RequestBodies.StreamRequest request = RequestBodies.update(call, name, options.strict());
        HostedAccount account = call.account();
        if (account.context().shared().directory().get(name) == null) {
            StreamAdmission.checkMissing(account, request);
        }
        StreamChange.begin(
                queue,
                call,
                UPDATE,
                change -> change.on(hostOf(call, name), moved -> {
                    StreamLeader stream = Calls.stream(moved, name);
                    StreamConfig before = stream.machine().config();
                    StreamConfig config = StreamAdmission.forUpdate(moved, before, request);
                    StandaloneLimits.checkOverlap(moved.account(), config, ListRules.REQUEST);
                    ConsumerLimitChanges.check(stream.machine(), config);
                    change.on(hosts.control(), back -> {
                        limits.checkLimits(account, config, before);
                        withRoom(
                                change,
                                before,
                                config,
                                () -> change.on(
                                        moved.account().host(), again -> propose(change, again, stream, config)));
                    });
                }));
    }

    private static void propose(StreamChange change, ApiCall call, StreamLeader stream, StreamConfig config) {
        StreamDirectory all = stream.account().shared().directory();
        stream.ledConsumers().beforeUpdate(config, all.entries().stream().map(StreamDirectory.Entry::config));
        DeferredCleanup.proposeUpdate(stream.group(), stream.machine(), config, 0, outcome(change, call, () -> {
            Responder.okWithoutEvent(call, UPDATE, JetStreamJson.tree(Views.stream(stream, true, false, null, null)));
            call.account().advisories().stream("UPDATED", config.name(), "modify");
        }));
    }

    void delete(ApiCall call, String name) {
        Trash.checkDeleteBody(call);
        HostedGroup solo = hosts.groups().solo().choose(call.account().name(), name);
        StoredStream unopened =
                solo == null ? null : solo.streams().unopened(call.account().name(), name);
        if (unopened != null) {
            Calls.expectEmpty(call);
            deleteUnopened(call, solo, unopened);
            return;
        }
        StreamChange.begin(
                queue,
                call,
                DELETE,
                change -> change.on(hostOf(call, name), moved -> {
                    // A stream that stopped may be deleted all the same.
                    StreamLeader stream = moved.account().stream(name);
                    if (stream == null) {
                        throw JsError.STREAM_NOT_FOUND.raise();
                    }
                    Trash.checkDelete(moved, stream.machine().config());
                    DeleteCondition.check(
                            moved,
                            stream.machine().config(),
                            GoTime.format(stream.machine().created()));
                    stream.group()
                            .propose(
                                    RecordType.STREAM_DELETE,
                                    stream.id(),
                                    StreamSet.deletionOf(stream.machine()),
                                    outcome(change, moved, () -> {
                                        Responder.successWithoutEvent(moved, DELETE);
                                        moved.account().advisories().stream("DELETED", name, "delete");
                                    }));
                }));
    }

    /** The stream's deletion protection cannot be read, so its files stay in quarantine. */
    private void deleteUnopened(ApiCall call, HostedGroup solo, StoredStream stream) {
        StreamChange.begin(
                queue,
                call,
                DELETE,
                change -> change.on(hosts.of(solo), moved -> {
                    solo.streams().abandon(stream);
                    var _ = solo.checkpoint()
                            .thenRun(() -> hosts.of(solo).execute(() -> {
                                change.end();
                                Responder.success(moved, DELETE);
                            }));
                }));
    }

    private GroupHost hostOf(ApiCall call, String name) {
        StreamDirectory.Entry entry =
                call.account().context().shared().directory().get(name);
        if (entry == null) {
            throw JsError.STREAM_NOT_FOUND.raise();
        }
        return hosts.byIndex(entry.loop());
    }

    private void withRoom(StreamChange change, StreamConfig before, StreamConfig config, Runnable next) {
        change.atEnd(limits.promise(change.call().account(), config, before));
        change.withRoom(before, config, next);
    }

    /** Ends the change at its record's outcome, and answers on the loop of {@code call}. The record has the audit event. */
    private static Waiter outcome(StreamChange change, ApiCall call, Runnable success) {
        Waiter waiter = new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                change.end();
                if (result instanceof ApplyResult.Refused refused) {
                    Responder.refused(call, change.type(), refused);
                } else {
                    success.run();
                }
            }

            @Override
            public void unknown(Throwable cause) {
                change.end();
            }
        };
        return AuditEvents.withStreamEvent(call, waiter);
    }
}
