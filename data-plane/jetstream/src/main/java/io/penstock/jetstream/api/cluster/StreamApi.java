package io.penstock.jetstream.api.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.account.AccountQuotas;
import io.penstock.jetstream.api.catalog.ConsumerLimitChanges;
import io.penstock.jetstream.api.request.AccountPolicy;
import io.penstock.jetstream.api.request.DeletionProtection;
import io.penstock.jetstream.api.request.DryRun;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.cluster.hosting.GroupHosting;
import io.penstock.jetstream.cluster.membership.JoiningNodes;
import io.penstock.jetstream.cluster.membership.MembershipStatus;
import io.penstock.jetstream.cluster.membership.StatusExchange;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaRecord;
import io.penstock.jetstream.cluster.placement.GroupPlacer;
import io.penstock.jetstream.cluster.placement.PlacementCandidates;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.config.StreamConfigRules;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Requests of accounts in a cluster: those that concern the metadata are answered by its leader, those of a stream are
 * left to the stream's leader, and somebody tells when there is none. Owned by the loop.
 */
public final class StreamApi {
    private static final String CANCEL_TYPE = "stream_cancel_move_response";
    private static final String UPDATE_TYPE = "stream_update_response";

    /** Errors that another node may know better than to send wait so long. */
    static final long DELAY_NANOS = 500_000_000L;

    /** How soon a leader that may be deposed looks again. */
    private static final long UNSURE_NANOS = 50_000_000L;

    private final GroupHost host;
    private final MetaMachine machine;
    private final GroupHosting groups;
    private final StreamLists lists;
    private final MembershipStatus standing;
    private final PlacementCandidates nodes;
    private final GroupPlacer placing;
    private final JoiningNodes newcomers;

    /** Changes of an account's streams that wait for the one before them. */
    private final Map<String, ArrayDeque<Runnable>> waiting = new HashMap<>();

    /** The room that an account's change under way holds of its pooled limits. */
    private final Map<String, AccountQuotas.Hold> holds = new HashMap<>();

    public StreamApi(
            GroupHost host,
            MetaMachine machine,
            GroupHosting groups,
            StatusExchange board,
            MembershipStatus standing,
            PeerRpc peers,
            PlacementCandidates nodes,
            GroupPlacer placing) {
        this.host = host;
        this.machine = machine;
        this.groups = groups;
        this.lists = new StreamLists(host, machine, board, peers, nodes);
        this.standing = standing;
        this.nodes = nodes;
        this.placing = placing;
        this.newcomers = new JoiningNodes(
                machine, board, peers, host.loop(), host.options().serverName());
    }

    public boolean handle(ApiCall call, String[] tokens) throws InvalidJsonException {
        String area = tokens[2];
        String verb = tokens.length > 3 ? tokens[3] : "";
        return switch (area) {
            case "INFO" -> led(call, "account_info_response", () -> lists.info(call));
            case "STREAM" -> stream(call, tokens, verb);
            case "CONSUMER" -> named(call, ResponseTypes.of(tokens), token(tokens, deeper(verb) ? 5 : 4));
            // The system account's: to others it is as if there were no such requests.
            case "META", "SERVER", "ACCOUNT" -> true;
            default -> false;
        };
    }

    private static boolean deeper(String verb) {
        return verb.equals("DURABLE") || verb.equals("LEADER") || verb.equals("PEER");
    }

    private static String token(String[] tokens, int at) {
        return at < tokens.length ? Subjects.toUtf8(tokens[at]) : null;
    }

    private boolean stream(ApiCall call, String[] tokens, String verb) throws InvalidJsonException {
        String name = token(tokens, 4);
        return switch (verb) {
            case "CREATE" -> led(call, "stream_create_response", () -> create(call, name));
            case "UPDATE" -> led(call, UPDATE_TYPE, () -> update(call, name));
            case "DELETE" -> led(call, "stream_delete_response", () -> delete(call, name));
            case "NAMES" -> led(call, "stream_names_response", () -> lists.names(call));
            case "LIST" -> list(call);
            // The metadata's leader brings it in, by what a node alone does.
            case "RESTORE" -> !machine.leading() && led(call, "stream_restore_response", () -> {});
            case "CANCEL_MOVE" -> led(call, CANCEL_TYPE, () -> cancelMove(call, name));
            case "PEER" -> {
                boolean known = "REMOVE".equals(name) || "EVACUATE".equals(name);
                String target = token(tokens, 5);
                String type = ResponseTypes.of(tokens);
                yield !known || led(call, type, () -> removePeer(call, type, target));
            }
            case "LEADER" -> named(call, "stream_leader_stepdown_response", token(tokens, 5));
            case "MSG" -> {
                String type = "DELETE".equals(name) ? "stream_msg_delete_response" : "stream_msg_get_response";
                yield named(call, type, token(tokens, 5));
            }
            default -> named(call, "stream_" + verb.toLowerCase(Locale.ROOT) + "_response", name);
        };
    }

    // --- who answers ----------------------------------------------------------------------------------------------

    /** A request that the metadata's leader answers. */
    private interface Answer {
        void run() throws InvalidJsonException;
    }

    private boolean led(ApiCall call, String type, Answer answer) throws InvalidJsonException {
        if (machine.leading() && !machine.ledAt(call.heard())) {
            return true;
        } else if (machine.leading() && (!machine.sure() || awaitsNodes(type))) {
            // Another may lead already; it answers then. Or placement is about to know more nodes.
            host.loop().schedule(UNSURE_NANOS, () -> ledNow(call, type, answer));
        } else if (machine.leading()) {
            try {
                answer.run();
            } catch (JsException e) {
                Responder.error(call, type, e.error());
            }
        } else {
            complainWithoutLeader(call, type);
        }
        return true;
    }

    /** Clients take an answer to INFO as the sign that streams can be made, so it waits as a creation does. */
    private boolean awaitsNodes(String type) {
        return (type.equals("account_info_response") || type.equals("stream_create_response")) && newcomers.expected();
    }

    /** Who takes a stale list gets it from every node's own metadata while nobody leads that. */
    private boolean list(ApiCall call) throws InvalidJsonException {
        if (StreamLists.takesStale(call) && standing.leaderless()) {
            lists.list(call);
            return true;
        }
        return led(call, "stream_list_response", () -> lists.list(call));
    }

    private void ledNow(ApiCall call, String type, Answer answer) {
        if (call.account().client() == null) {
            return;
        }
        try {
            led(call, type, answer);
        } catch (InvalidJsonException e) {
            Responder.error(call, type, JsError.INVALID_JSON.of(e.getMessage()));
        }
        host.soon();
    }

    /** Nobody leads the metadata: every node says so, unless somebody turns up who does. */
    private boolean complainWithoutLeader(ApiCall call, String type) {
        if (standing.leaderless()) {
            later(call, type, JsError.CLUSTER_NOT_AVAIL.of(), standing::leaderless);
            return true;
        }
        return false;
    }

    /** A request that the stream's leader answers; true when it is not up to this node. */
    private boolean named(ApiCall call, String type, String name) {
        if (name == null) {
            return false;
        }
        if (call.account().stream(name) != null) {
            return false;
        }
        StreamAssignment stream = machine.state().stream(call.account().name(), name);
        if (stream != null && groupLeaderless(stream)) {
            later(call, () -> groupLeaderless(stream), () -> {
                if (!InfoWithoutQuorum.answer(call, type, stream)) {
                    Responder.error(call, type, JsError.CLUSTER_NOT_AVAIL.of());
                }
            });
            return true;
        }
        if (complainWithoutLeader(call, type)) {
            return true;
        }
        if (stream == null) {
            if (machine.sure()) {
                Responder.error(call, type, JsError.STREAM_NOT_FOUND.of());
            } else if (machine.leading()) {
                later(
                        call,
                        type,
                        JsError.STREAM_NOT_FOUND.of(),
                        () -> machine.sure()
                                && machine.state().stream(call.account().name(), name) == null);
            }
            return true;
        }
        if (machine.leading() && offline(stream)) {
            later(call, type, JsError.STREAM_OFFLINE.of(), () -> offline(stream));
        }
        return true;
    }

    /** Answers after a while, when it is still so: somebody may turn up who knows better. */
    private void later(ApiCall call, String type, ApiError error, BooleanSupplier still) {
        later(call, still, () -> Responder.error(call, type, error));
    }

    private void later(ApiCall call, BooleanSupplier still, Runnable answer) {
        host.loop().schedule(DELAY_NANOS, () -> {
            if (still.getAsBoolean() && call.account().client() != null) {
                answer.run();
                host.soon();
            }
        });
    }

    private boolean offline(StreamAssignment stream) {
        String solo = GroupPlacer.soloNode(stream.group());
        if (solo != null) {
            return !nodes.online(solo);
        }
        GroupEntry group = machine.state().group(stream.group());
        return group != null && group.target().stream().noneMatch(nodes::online);
    }

    /** Whether this node has a replica of the stream and knows nobody who leads it. */
    private boolean groupLeaderless(StreamAssignment stream) {
        RaftGroup log = groups.log(stream.group());
        return log != null && log.leader().isEmpty() && standing.settled();
    }

    // --- changes --------------------------------------------------------------------------------------------------

    /** Runs a change when those before it, of the same account, are done. It must call {@link #done}. */
    private void change(ApiCall call, String type, Runnable body) {
        String account = call.account().name();
        serially(account, () -> {
            try {
                body.run();
            } catch (JsException e) {
                Responder.error(call, type, e.error());
                host.soon();
                done(account);
            }
        });
    }

    /** Runs a change when those before it, of the same account, are done. It must call {@link #done}. */
    public void serially(String account, Runnable change) {
        ArrayDeque<Runnable> queue = waiting.get(account);
        if (queue == null) {
            waiting.put(account, new ArrayDeque<>());
            change.run();
        } else {
            queue.add(change);
        }
    }

    public void done(String account) {
        AccountQuotas.Hold hold = holds.remove(account);
        if (hold != null) {
            hold.release();
        }
        ArrayDeque<Runnable> queue = waiting.get(account);
        Runnable next = queue.poll();
        if (next == null) {
            waiting.remove(account);
        } else {
            host.loop().execute(next);
        }
    }

    /**
     * Goes on with a change once the account's pooled limits have room for it, unless it is a dry run.
     *
     * @param before null for a new stream
     */
    private void withRoom(ApiCall call, String type, StreamConfig before, StreamConfig config, Runnable change) {
        String account = call.account().name();
        Consumer<AccountQuotas.Hold> granted = hold -> {
            holds.put(account, hold);
            if (!endsDryRun(call, type, config)) {
                change.run();
            }
        };
        Consumer<ApiError> refused = error -> {
            Responder.error(call, type, error);
            host.soon();
            done(account);
        };
        if (before == null) {
            call.account().quotas().addStream(config, 0, 0, granted, refused);
        } else {
            call.account().quotas().changeStream(before, config, granted, refused);
        }
    }

    private void propose(ApiCall call, String type, List<MetaRecord> records, Runnable accepted) {
        propose(call, records, accepted, () -> Responder.error(call, type, JsError.CLUSTER_NOT_AVAIL.of()));
    }

    private void propose(ApiCall call, List<MetaRecord> records, Runnable accepted, Runnable overtaken) {
        String account = call.account().name();
        machine.propose(records, new MetaMachine.Outcome() {
            @Override
            public void applied(boolean fits) {
                (fits ? accepted : overtaken).run();
                host.soon();
                done(account);
            }

            @Override
            public void failed(Throwable cause) {
                // Nobody knows whether it came about: no answer.
                done(account);
            }
        });
    }

    StreamConfigRules rules(HostedAccount account, StreamConfig config, boolean pedantic) {
        return new StreamConfigRules(
                host.options(), AccountUsageView.limits(account, Math.max(1, config.numReplicas())), pedantic);
    }

    private static StreamAssignment.Request request(ApiCall call, boolean create) {
        return new StreamAssignment.Request(create, call.subject(), call.reply(), call.body(), call.origin());
    }

    private void create(ApiCall call, String name) throws InvalidJsonException {
        HostedAccount account = call.account();
        RequestBodies.StreamRequest asked =
                RequestBodies.stream(call, name, host.options().strict());
        if (asked.config().sealed()) {
            throw JsError.STREAM_INVALID_CONFIG.raise("stream configuration for create can not be sealed");
        }
        change(call, "stream_create_response", () -> {
            StreamAssignment existing = machine.state().stream(account.name(), name);
            StreamConfig before = existing == null ? null : machine.state().desired(existing);
            StreamConfig wanted = AccountPolicy.create(account, before, asked.config());
            StreamConfig config = rules(account, wanted, asked.pedantic()).check(wanted);
            List<MetaRecord> records = new ArrayList<>();
            String group;
            if (existing != null) {
                if (!config.equals(before)) {
                    throw JsError.STREAM_NAME_EXIST.raise();
                }
                if (!existing.target().isEmpty()) {
                    showUnchanged(call, "stream_create_response", name);
                    return;
                }
                group = existing.group();
            } else {
                overlap(account.name(), config);
                new AccountUsageView(machine.state()).check(account, config, null);
                GroupPlacer.Found found = placing.find(
                        account.context().isMetering()
                                ? config.toBuilder().maxBytes(-1).build()
                                : config);
                group = found.group();
                if (found.made() != null) {
                    records.add(found.made());
                }
            }
            records.add(new MetaRecord.StreamSet(
                    account.name(),
                    name,
                    existing == null ? 0 : existing.generation(),
                    JetStreamJson.write(config),
                    group,
                    request(call, true)));
            // The leader of the stream answers.
            Runnable create = () -> propose(call, "stream_create_response", records, () -> {});
            withRoom(call, "stream_create_response", before, config, create);
        });
    }

    /** Where a stream of this configuration comes to live out of a backup. */
    public RestoreTarget restore(ApiCall call, StreamConfig asked) {
        return new RestoredInCluster(host, machine, placing, this, lists, call.account(), asked);
    }

    /** Refuses a configuration whose subjects are another stream's. */
    public void overlap(String account, StreamConfig config) {
        for (String subject : config.subjects()) {
            if (machine.state().overlaps(account, subject, config.name())) {
                throw JsError.STREAM_SUBJECT_OVERLAP.raise();
            }
        }
    }

    private StreamAssignment existing(String account, String name) {
        StreamAssignment existing = machine.state().stream(account, name);
        if (existing == null) {
            throw JsError.STREAM_NOT_FOUND.raise();
        }
        return existing;
    }

    private void update(ApiCall call, String name) throws InvalidJsonException {
        HostedAccount account = call.account();
        RequestBodies.StreamRequest asked =
                RequestBodies.update(call, name, host.options().strict());
        existing(account.name(), name);
        update(call, name, asked);
    }

    private void update(ApiCall call, String name, RequestBodies.StreamRequest asked) {
        HostedAccount account = call.account();
        change(call, UPDATE_TYPE, () -> {
            StreamAssignment existing = existing(account.name(), name);
            StreamConfig before = machine.state().desired(existing);
            StreamConfig wanted = AccountPolicy.update(call, before, asked.config());
            StreamConfig config = rules(account, wanted, asked.pedantic()).checkUpdate(before, wanted);
            overlap(account.name(), config);
            new AccountUsageView(machine.state()).check(account, config, before);
            if (account.machine(name) != null) {
                ConsumerLimitChanges.check(account.machine(name), config);
            }
            if (!existing.target().isEmpty() && config.equals(before)) {
                showUnchanged(call, UPDATE_TYPE, name);
                return;
            }
            List<MetaRecord> records =
                    changing(existing, config, placing.target(existing, config), request(call, false));
            // The leader of the stream answers. When a move has begun or ended meanwhile, it is worked out anew.
            Runnable update = () -> propose(call, records, () -> {}, () -> update(call, name, asked));
            withRoom(call, UPDATE_TYPE, before, config, update);
        });
    }

    private boolean endsDryRun(ApiCall call, String type, StreamConfig config) {
        if (!DryRun.answered(call, type, config)) {
            return false;
        }
        host.soon();
        done(call.account().name());
        return true;
    }

    /** Ends a change that changes nothing of a stream that is on its way: a new version would begin its copy anew. */
    private void showUnchanged(ApiCall call, String type, String name) {
        lists.gather(call.account().name(), List.of(name), found -> {
            if (found.get(name) instanceof ObjectNode info) {
                Responder.ok(call, type, info);
                host.soon();
            }
        });
        done(call.account().name());
    }

    private void delete(ApiCall call, String name) {
        RequestBodies.expectEmpty(call);
        HostedAccount account = call.account();
        change(call, "stream_delete_response", () -> {
            StreamAssignment existing = existing(account.name(), name);
            DeletionProtection.checkDelete(call, machine.state().desired(existing));
            propose(
                    call,
                    "stream_delete_response",
                    List.of(new MetaRecord.StreamDeleted(account.name(), name, existing.generation())),
                    () -> {
                        Responder.success(call, "stream_delete_response");
                        account.advisories().stream("DELETED", name, "delete");
                    });
        });
    }

    /** The records that send a stream to another group, or let it stay after all. */
    public static List<MetaRecord> moving(StreamAssignment stream, StreamConfig config, GroupPlacer.Found found) {
        return changing(stream, config, found, null);
    }

    private static List<MetaRecord> changing(
            StreamAssignment stream, StreamConfig config, GroupPlacer.Found found, StreamAssignment.Request request) {
        MetaRecord change = new MetaRecord.StreamChanged(
                stream.account(),
                stream.stream(),
                stream.generation(),
                found.group(),
                JetStreamJson.write(config),
                stream.version(),
                request);
        return found.made() == null ? List.of(change) : List.of(found.made(), change);
    }

    private void removePeer(ApiCall call, String type, String name) throws InvalidJsonException {
        RequestBodies.Peer asked = RequestBodies.peer(call, host.options().strict());
        StreamAssignment stream = existing(call.account().name(), name);
        String peer = SystemApi.node(machine.state(), asked.peer(), asked.peerId());
        if (peer == null || !machine.state().replicas(stream.group()).contains(peer)) {
            throw JsError.CLUSTER_PEER_NOT_MEMBER.raise();
        }
        change(call, type, () -> {
            StreamAssignment now = existing(call.account().name(), name);
            if (!now.target().isEmpty()) {
                throw JsError.STREAM_MOVE_IN_PROGRESS.raise();
            }
            GroupPlacer.Found found;
            try {
                found = placing.elsewhere(now, now.config(), peer);
            } catch (JsException e) {
                throw JsError.PEER_REMAP.raise();
            }
            propose(call, type, moving(now, now.config(), found), () -> Responder.success(call, type));
        });
    }

    private void cancelMove(ApiCall call, String name) {
        change(call, CANCEL_TYPE, () -> {
            StreamAssignment stream = existing(call.account().name(), name);
            if (stream.target().isEmpty()) {
                throw JsError.STREAM_RECONFIGURE_NOT_IN_PROGRESS.raise();
            }
            propose(
                    call,
                    moving(stream, stream.config(), GroupPlacer.Found.STAYS),
                    () -> Responder.success(call, CANCEL_TYPE),
                    () -> cancelMove(call, name));
        });
    }
}
