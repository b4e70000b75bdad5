package io.penstock.jetstream.api.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.consensus.NotProposedException;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.LimitErrors;
import io.penstock.jetstream.account.Restrictions;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.api.catalog.ChangeQueue;
import io.penstock.jetstream.api.catalog.ConsumerLimitChanges;
import io.penstock.jetstream.api.catalog.RegionChecks;
import io.penstock.jetstream.api.catalog.StreamAdmission;
import io.penstock.jetstream.api.catalog.StreamChange;
import io.penstock.jetstream.api.request.AuditEvents;
import io.penstock.jetstream.api.request.DeleteCondition;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Trash;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaRecord;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.jetstream.cluster.placement.GroupPlacer;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.BoundedWait;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * Creates, changes and deletes streams as the metadata leader. A create or an update is answered by the stream's leader,
 * once that has applied it. A deletion is answered once that leader has stopped serving. Owned by the control loop.
 */
public final class ClusterChanges {
    /** So many changes of one account may wait for their turn; its further requests stay in its request queue. */
    public static final int MAX_WAITING_CHANGES = 256;

    /** How long a large move waits for the balancer to measure the nodes. */
    private static final long MAX_MEASUREMENT_NANOS = 2_000_000_000L;

    static final String CREATE = "stream_create_response";
    static final String UPDATE = "stream_update_response";
    static final String DELETE = "stream_delete_response";
    static final String CANCEL_MOVE = "stream_cancel_move_response";

    private final GroupHosts hosts;
    private final MetaMachine machine;
    private final GroupPlacer placer;
    private final StreamLists lists;
    private final ChangeQueue queue;
    private final boolean strict;

    public ClusterChanges(
            GroupHosts hosts, MetaMachine machine, GroupPlacer placer, StreamLists lists, ChangeQueue queue) {
        this.hosts = hosts;
        this.machine = machine;
        this.placer = placer;
        this.lists = lists;
        this.queue = queue;
        this.strict = hosts.control().options().strict();
    }

    RestoreTarget restore(ApiCall call, StreamConfig asked) {
        return new RestoredInCluster(
                machine, placer, queue, lists, call.account(), asked, RequestBodies.restoreRules(call));
    }

    // --- create and update ----------------------------------------------------------------------------------------

    void create(ApiCall call, String name) throws InvalidJsonException {
        RequestBodies.StreamRequest request = StreamAdmission.readCreate(call, name);
        HostedAccount account = call.account();
        StreamChange.begin(queue, call, CREATE, change -> {
            StreamAssignment existing = machine.state().stream(account.name(), name);
            StreamConfig before = existing == null ? null : machine.state().desired(existing);
            StreamConfig config = StreamAdmission.forCreate(call, before, request);
            if (existing == null) {
                if (!admits(change, config, null)) {
                    return;
                }
                GroupPlacer.Found found = RegionChecks.placing(
                        account,
                        config,
                        placer::mostReplicas,
                        () -> placer.find(
                                account.name(),
                                account.context().isMetering()
                                        ? config.toBuilder().maxBytes(-1).build()
                                        : config));
                set(change, null, config, 0, found);
            } else if (!config.equals(before)) {
                throw JsError.STREAM_NAME_EXIST.raise();
            } else if (existing.target().isEmpty()) {
                set(change, before, config, existing.generation(), new GroupPlacer.Found(existing.group(), null));
            } else {
                showUnchanged(change, name);
            }
        });
    }

    /** The metadata knows only reservations, so a refusal for lack of room first counts what is left of the pool. */
    private boolean admits(StreamChange change, StreamConfig config, StreamConfig before) {
        HostedAccount account = change.call().account();
        try {
            MetadataChecks.check(machine, account, config, before, ListRules.REQUEST);
            return true;
        } catch (JsException refused) {
            int code = refused.error().errCode();
            JetStreamLimits limits = account.limits();
            boolean noRoom = code == JsError.STORAGE_RESOURCES_EXCEEDED.code()
                    || code == JsError.MEMORY_RESOURCES_EXCEEDED.code();
            QuotaKey key = noRoom ? QuotaKey.bytes(limits, config) : null;
            if (key == null || key.limit(limits) < 0 || config.reservedBytes() == 0) {
                throw refused;
            }
            account.quotas()
                    .count(
                            key,
                            count -> change.on(hosts.control(), _ -> {
                                long own = before == null
                                        ? 0
                                        : key.count(before, count.streams().getOrDefault(config.name(), 0L));
                                throw new JsException(LimitErrors.bytes(
                                        limits, config, key.count(config, 0), key.limit(limits) - count.used() + own));
                            }));
            return false;
        }
    }

    private void set(
            StreamChange change, StreamConfig before, StreamConfig config, long generation, GroupPlacer.Found found) {
        ApiCall call = change.call();
        MetaRecord set = new MetaRecord.StreamSet(
                call.account().name(),
                config.name(),
                generation,
                JetStreamJson.write(config),
                found.group(),
                request(call, true));
        List<MetaRecord> records = found.made() == null ? List.of(set) : List.of(found.made(), set);
        change.withRoom(before, config, () -> propose(change, records, () -> {}));
    }

    void update(ApiCall call, String name) throws InvalidJsonException {
        RequestBodies.StreamRequest request = RequestBodies.update(call, name, strict);
        if (machine.state().stream(call.account().name(), name) == null) {
            StreamAdmission.checkMissing(call.account(), request);
        }
        existing(call, name);
        update(call, name, request);
    }

    private void update(ApiCall call, String name, RequestBodies.StreamRequest request) {
        StreamChange.begin(queue, call, UPDATE, change -> {
            StreamAssignment existing = existing(call, name);
            StreamConfig before = machine.state().desired(existing);
            StreamConfig config = StreamAdmission.forUpdate(call, before, request);
            Restrictions.checkMove(call.account().context(), config, before);
            if (!admits(change, config, before)) {
                return;
            }
            LongConsumer place = bytes -> {
                if (!existing.equals(machine.state().stream(existing.account(), name))) {
                    change.end();
                    update(call, name, request);
                } else if (!existing.target().isEmpty() && config.equals(before)) {
                    showUnchanged(change, name);
                } else {
                    GroupPlacer.Found found = RegionChecks.placing(
                            call.account(), config, placer::mostReplicas, () -> placer.target(existing, config, bytes));
                    List<MetaRecord> records = found.records(existing, config, request(call, false));
                    // The tenant pays for a move that it asks for. The balancer's and the operator's are free.
                    boolean copies = !found.group().isEmpty()
                            && !found.group().equals(existing.target())
                            && isPlacedAnew(config, before);
                    Runnable meter = () -> call.account().context().countWrite(copies ? bytes : 0);
                    // When a move has begun or ended meanwhile, the update is worked out anew.
                    change.withRoom(
                            before, config, () -> propose(change, records, meter, () -> update(call, name, request)));
                }
            };
            boolean mayMove = isPlacedAnew(config, before)
                    || (existing.target().isEmpty() && !placer.mayStay(existing.group(), config));
            Runnable next = mayMove ? () -> measure(change, config, place) : () -> place.accept(0);
            checkFiles(change, existing, () -> checkConsumers(change, config, next));
        });
    }

    private static boolean isPlacedAnew(StreamConfig config, StreamConfig before) {
        return config.numReplicas() != before.numReplicas() || !Objects.equals(config.placement(), before.placement());
    }

    /** Refuses a change of a stream whose only replica has lost its files, before the metadata records it. */
    private void checkFiles(StreamChange change, StreamAssignment stream, Runnable next) {
        lists.isMissing(
                stream,
                missing -> change.on(hosts.control(), _ -> {
                    if (missing) {
                        throw JsError.STREAM_OFFLINE.raise();
                    }
                    next.run();
                }));
    }

    /** Finds the bytes that a move copies to each node. If they are many, the nodes' room is measured too. */
    private void measure(StreamChange change, StreamConfig config, LongConsumer next) {
        lists.gather(change.call().account().name(), List.of(config.name()), found -> {
            JsonNode info = found.get(config.name());
            long all = info == null ? 0 : info.at("/state/bytes").asLong();
            long allowance = ArchivePolicy.of(config).whileArriving().localBytes();
            long bytes = allowance == 0 ? all : Math.min(all, allowance);
            CompletableFuture<Void> measured = new CompletableFuture<>();
            var _ = measured.thenRun(() -> change.on(hosts.control(), _ -> next.accept(bytes)));
            if (placer.room().isTight(bytes)) {
                placer.room().afterMeasurement(() -> measured.complete(null));
                hosts.control().loop().schedule(MAX_MEASUREMENT_NANOS, () -> measured.complete(null));
            } else {
                measured.complete(null);
            }
        });
    }

    /** Checks new consumer limits on the loop of this node's replica, if it has one; goes on on the control loop. */
    private void checkConsumers(StreamChange change, StreamConfig config, Runnable next) {
        int loop = change.call().account().context().shared().directory().loopOf(config.name());
        if (config.consumerLimits() == null || loop == StreamDirectory.NOWHERE) {
            next.run();
            return;
        }
        change.on(hosts.byIndex(loop), moved -> {
            StreamMachine stream = moved.account().machine(config.name());
            if (stream != null) {
                ConsumerLimitChanges.check(stream, config);
            }
            change.on(hosts.control(), back -> next.run());
        });
    }

    /** Answers a change that changes nothing of a moving stream: a new version would begin its copy anew. */
    private void showUnchanged(StreamChange change, String name) {
        ApiCall call = change.call();
        lists.gather(call.account().name(), List.of(name), found -> {
            if (found.get(name) instanceof ObjectNode info) {
                Responder.ok(call, change.type(), info);
            }
        });
        change.end();
    }

    private static StreamAssignment.Request request(ApiCall call, boolean create) {
        return new StreamAssignment.Request(create, call.subject(), call.reply(), call.body(), call.origin());
    }

    // --- delete and move ------------------------------------------------------------------------------------------

    void delete(ApiCall call, String name) {
        Trash.checkDeleteBody(call);
        StreamChange.begin(queue, call, DELETE, change -> {
            StreamAssignment stream = existing(call, name);
            StreamConfig config = machine.state().desired(stream);
            Trash.checkDelete(call, config);
            if (DeleteCondition.holds(call, config, GoTime.format(stream.created()))) {
                deleteUnlessCutOff(change, stream);
                return;
            }
            // A restored or adopted stream is older than its assignment, and its info shows its own time.
            lists.gather(
                    stream.account(),
                    List.of(name),
                    found -> change.on(hosts.control(), _ -> {
                        if (!found.containsKey(name)) {
                            throw JsError.CLUSTER_NOT_AVAIL.raise();
                        }
                        DeleteCondition.check(
                                call, config, found.get(name).path("created").asText());
                        deleteUnlessCutOff(change, stream);
                    }));
        });
    }

    private void deleteUnlessCutOff(StreamChange change, StreamAssignment stream) {
        lists.findCutOff(
                stream,
                nodes -> change.on(hosts.control(), _ -> {
                    if (!nodes.isEmpty()) {
                        throw JsError.STREAM_OFFLINE_REASON.raise(String.join(" and ", nodes)
                                + (nodes.size() == 1 ? " is" : " are")
                                + " unreachable and may still serve the stream; delete it once a node is back, or the"
                                + " operator has removed that node");
                    }
                    commitDelete(change, stream);
                }));
    }

    private void commitDelete(StreamChange change, StreamAssignment stream) {
        byte[] event = machine.state().supports(ClusterFeature.SAFE_DEFAULTS)
                ? AuditEvents.ofDeletion(change.call(), stream.stream())
                : null;
        MetaRecord deleted =
                new MetaRecord.StreamDeleted(stream.account(), stream.stream(), stream.generation(), event);
        commit(change, List.of(deleted), () -> finishDelete(change, stream, event != null), () -> refuse(change));
    }

    /** The account's next change waits, so that the old leader takes no publish for a new stream of the same name. */
    private void finishDelete(StreamChange change, StreamAssignment stream, boolean audited) {
        // A replicated stream's leader loses its lease if it is cut off. A stream's only node has none.
        String only = SoloNames.node(stream.group());
        Runnable success = () -> answerDelete(change.call(), stream, null, audited);
        Runnable answer = only == null ? new BoundedWait(hosts.control().loop(), success) : success;
        lists.awaitUnserved(stream, unserved -> {
            change.end();
            if (unserved || only == null) {
                answer.run();
            } else {
                ApiError open = OwnError.UNCONFIRMED.of("the stream is deleted, but " + only
                        + " has not confirmed that and may serve it until it is back");
                answerDelete(change.call(), stream, open, audited);
            }
        });
    }

    /** @param unconfirmed the answer in place of success, or null */
    private static void answerDelete(ApiCall call, StreamAssignment stream, ApiError unconfirmed, boolean audited) {
        if (!audited && !call.isPart()) {
            AuditEvents.answered(call, null);
        }
        if (unconfirmed == null) {
            Responder.successWithoutEvent(call, DELETE);
        } else {
            Responder.errorWithoutEvent(call, DELETE, unconfirmed);
        }
        call.account().advisories().stream("DELETED", stream.stream(), "delete");
    }

    void removePeer(ApiCall call, String type, String name) throws InvalidJsonException {
        RequestBodies.Peer request = RequestBodies.peer(call, strict);
        String group = existing(call, name).group();
        String peer = SystemApi.node(machine.state(), request.peer(), request.peerId());
        if (peer == null || !machine.state().replicas(group).contains(peer)) {
            throw JsError.CLUSTER_PEER_NOT_MEMBER.raise();
        }
        StreamChange.begin(
                queue,
                call,
                type,
                change -> measure(change, existing(call, name).config(), bytes -> moveAway(change, name, peer, bytes)));
    }

    private void moveAway(StreamChange change, String name, String peer, long bytes) {
        ApiCall call = change.call();
        StreamAssignment stream = existing(call, name);
        if (!stream.target().isEmpty()) {
            throw JsError.STREAM_MOVE_IN_PROGRESS.raise();
        }
        GroupPlacer.Found found;
        try {
            found = placer.elsewhere(stream, stream.config(), peer, bytes);
        } catch (JsException e) {
            throw e.error().errCode() == JsError.CLUSTER_NO_PEERS.code() ? JsError.PEER_REMAP.raise() : e;
        }
        propose(change, found.records(stream, stream.config(), null), () -> Responder.success(call, change.type()));
    }

    void cancelMove(ApiCall call, String name) {
        StreamChange.begin(queue, call, CANCEL_MOVE, change -> {
            StreamAssignment stream = existing(call, name);
            if (stream.target().isEmpty()) {
                throw JsError.STREAM_RECONFIGURE_NOT_IN_PROGRESS.raise();
            }
            // The other fields of the update stay, so its max_bytes must fit the present replicas.
            StreamConfig desired = machine.state().desired(stream);
            MetadataChecks.check(machine, call.account(), stream.config(), desired, ListRules.REQUEST);
            if (stream.config().numReplicas() != desired.numReplicas()
                    || !Objects.equals(stream.config().placement(), desired.placement())) {
                placer.checkStay(stream);
            }
            checkPool(
                    change,
                    stream.config(),
                    desired,
                    () -> propose(
                            change,
                            GroupPlacer.Found.STAYS.records(stream, stream.config(), null),
                            () -> Responder.success(call, CANCEL_MOVE),
                            () -> cancelMove(call, name)));
        });
    }

    /** The pool counts both ends of a move. If the present one reserves more, the pool must be within its limit. */
    private void checkPool(StreamChange change, StreamConfig present, StreamConfig desired, Runnable next) {
        HostedAccount account = change.call().account();
        JetStreamLimits limits = account.limits();
        QuotaKey key = QuotaKey.bytes(limits, present);
        long limit = key.limit(limits);
        long wanted = key.count(present, 0);
        if (limit < 0 || wanted <= key.count(desired, 0)) {
            next.run();
            return;
        }
        account.quotas()
                .count(
                        key,
                        count -> change.on(hosts.control(), _ -> {
                            if (count.used() > limit) {
                                long left = limit - count.used() + wanted;
                                throw new JsException(LimitErrors.bytes(limits, present, wanted, left));
                            }
                            next.run();
                        }));
    }

    // --- the log --------------------------------------------------------------------------------------------------

    private StreamAssignment existing(ApiCall call, String name) {
        return MetadataChecks.existing(machine.state(), call.account().name(), name);
    }

    private void propose(StreamChange change, List<MetaRecord> records, Runnable accepted) {
        propose(change, records, accepted, () -> refuse(change));
    }

    private static void refuse(StreamChange change) {
        Responder.error(change.call(), change.type(), JsError.CLUSTER_NOT_AVAIL.of());
    }

    /** @param overtaken runs when the metadata changed so that the records did not fit */
    private void propose(StreamChange change, List<MetaRecord> records, Runnable accepted, Runnable overtaken) {
        Runnable end = () -> {
            change.end();
            accepted.run();
        };
        commit(change, records, end, overtaken);
    }

    /** As {@code propose}, but {@code accepted} must end the change. */
    private void commit(StreamChange change, List<MetaRecord> records, Runnable accepted, Runnable overtaken) {
        machine.propose(records, new MetaMachine.Outcome() {
            @Override
            public void applied(boolean fits) {
                if (fits) {
                    accepted.run();
                } else {
                    change.end();
                    overtaken.run();
                }
            }

            @Override
            public void failed(Throwable cause) {
                change.end();
                // After any other failure the outcome is unknown, so there is no answer.
                if (cause instanceof NotProposedException) {
                    change.call().skip();
                }
            }
        });
    }
}
