package io.penstock.jetstream.api.cluster;

import io.penstock.jetstream.api.catalog.RegionChecks;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.StreamCatalog;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * The streams of a cluster, as its metadata has them. The metadata leader answers requests that list or change streams;
 * a request about one stream is left to that stream's leader. Owned by the control loop.
 */
public final class ClusterCatalog implements StreamCatalog {
    private final MetaMachine machine;
    private final LeaderRouting routing;
    private final StreamLists lists;
    private final AccountInfo info;
    private final ClusterChanges changes;
    private final RequestTakeover takeover;
    private final MetadataReads reads;

    public ClusterCatalog(
            MetaMachine machine,
            LeaderRouting routing,
            StreamLists lists,
            AccountInfo info,
            ClusterChanges changes,
            RequestTakeover takeover,
            MetadataReads reads) {
        this.machine = machine;
        this.routing = routing;
        this.lists = lists;
        this.info = info;
        this.changes = changes;
        this.takeover = takeover;
        this.reads = reads;
    }

    @Override
    public boolean handle(ApiCall call, String[] tokens) throws InvalidJsonException {
        String verb = tokens.length > 3 ? tokens[3] : "";
        return switch (tokens[2]) {
            // Clients take an answer to INFO as the sign that streams can be made, so it waits as a creation does.
            case "INFO" -> routing.asMetaLeaderWithAllNodes(call, AccountInfo.TYPE, () -> info.answer(call));
            case "STREAM" -> stream(call, tokens, verb);
            case "CONSUMER" ->
                routing.toStreamLeader(call, ResponseTypes.of(tokens), token(tokens, deeper(verb) ? 5 : 4));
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
            case "CREATE" ->
                routing.asMetaLeaderWithAllNodes(call, ClusterChanges.CREATE, () -> changes.create(call, name));
            case "UPDATE" -> routing.asMetaLeader(call, ClusterChanges.UPDATE, () -> changes.update(call, name));
            case "DELETE" -> routing.asMetaLeader(call, ClusterChanges.DELETE, () -> changes.delete(call, name));
            case "PROMOTE", "DEMOTE" ->
                routing.asMetaLeader(call, ClusterChanges.UPDATE, () -> {
                    throw RegionChecks.noPromotion();
                });
            case "CANCEL_MOVE" ->
                routing.asMetaLeader(call, ClusterChanges.CANCEL_MOVE, () -> changes.cancelMove(call, name));
            case "NAMES" -> routing.asMetaLeader(call, "stream_names_response", () -> lists.names(call));
            case "LIST" -> list(call);
            // The metadata leader restores with the handler of a node alone.
            case "RESTORE" -> !machine.leading() && routing.asMetaLeader(call, "stream_restore_response", () -> {});
            case "PEER" -> {
                boolean known = "REMOVE".equals(name) || "EVACUATE".equals(name);
                String type = ResponseTypes.of(tokens);
                yield !known
                        || routing.asMetaLeader(call, type, () -> changes.removePeer(call, type, token(tokens, 5)));
            }
            case "LEADER" -> routing.toStreamLeader(call, "stream_leader_stepdown_response", token(tokens, 5));
            case "SCHEMAS" -> routing.toStreamLeader(call, ResponseTypes.STREAM_SCHEMAS, token(tokens, 5));
            case "MSG" -> {
                String type = "DELETE".equals(name) ? "stream_msg_delete_response" : "stream_msg_get_response";
                yield routing.toStreamLeader(call, type, token(tokens, 5));
            }
            default -> routing.toStreamLeader(call, "stream_" + verb.toLowerCase(Locale.ROOT) + "_response", name);
        };
    }

    /** While the metadata has no leader, every node gives its own list to a client that takes a stale one. */
    private boolean list(ApiCall call) throws InvalidJsonException {
        if (StreamLists.takesStale(call) && routing.leaderless()) {
            lists.list(call);
            return true;
        }
        return routing.asMetaLeader(call, "stream_list_response", () -> lists.list(call));
    }

    @Override
    public RestoreTarget restore(ApiCall call, StreamConfig asked) {
        return changes.restore(call, asked);
    }

    @Override
    public void catchUp(Consumer<Boolean> done) {
        reads.catchUp(done);
    }

    @Override
    public StreamConfig streamFor(String account, String subject) {
        String name = machine.overlapping(account, subject, "");
        StreamAssignment stream = name == null ? null : machine.state().stream(account, name);
        return stream == null ? null : stream.config();
    }

    @Override
    public boolean leads() {
        return machine.leading();
    }

    @Override
    public void heard(ApiCall call) {
        // A client may reuse its inbox, and the earlier request must not pass for this one.
        takeover.forget(call);
    }

    @Override
    public void skipped(ApiCall call) {
        takeover.skip(call);
    }
}
