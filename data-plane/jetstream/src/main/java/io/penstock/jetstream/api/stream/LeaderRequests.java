package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.jetstream.api.consumer.ConsumerRequests;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.ClusterViews;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.Placement;
import java.util.List;

/**
 * Requests to let another replica lead. Streams of one placement group have one leader, and a consumer is led
 * where its stream is: all of them move together.
 */
public final class LeaderRequests {
    /** The body of a request; absent, the replica that ranks first takes over. */
    record StepDown(@JsonProperty("placement") Placement placement) {}

    private final JetStreamOptions options;
    private final StepDowns stepDowns = new StepDowns();

    public LeaderRequests(JetStreamOptions options) {
        this.options = options;
    }

    public void stream(ApiCall call, String name) throws InvalidJsonException {
        stepDown(call, Calls.stream(call, name), "stream_leader_stepdown_response");
    }

    public void consumer(ApiCall call, String stream, String name) throws InvalidJsonException {
        StreamLeader owner = Calls.stream(call, stream);
        ConsumerRequests.consumer(owner, name);
        stepDown(call, owner, "consumer_leader_stepdown_response");
    }

    /** A consumer lies where its stream does, so it cannot leave a node alone. */
    public void consumerPeer(ApiCall call, String stream, String name) throws InvalidJsonException {
        StreamLeader owner = Calls.stream(call, stream);
        ConsumerRequests.consumer(owner, name);
        RequestBodies.Peer asked = RequestBodies.peer(call, options.strict());
        GroupContext group = owner.group();
        if (!group.clustered()) {
            throw JsError.CLUSTER_REQUIRED.raise();
        }
        List<String> nodes = group.log() instanceof RaftGroup raft
                ? raft.replicas().stream().map(Replica::node).toList()
                : List.of(options.serverName());
        boolean there = nodes.stream()
                .anyMatch(n -> n.equals(asked.peer())
                        || ClusterViews.shortName(n).equals(asked.peer())
                        || ClusterViews.shortName(n).equals(asked.peerId()));
        throw (there ? JsError.PEER_REMAP : JsError.CLUSTER_PEER_NOT_MEMBER).raise();
    }

    private void stepDown(ApiCall call, StreamLeader stream, String type) throws InvalidJsonException {
        StepDown request = Calls.optional(call, StepDown.class, options.strict());
        ListRules.checkTags(request.placement());
        GroupContext group = stream.group();
        if (!group.clustered()) {
            throw JsError.CLUSTER_REQUIRED.raise();
        }
        if (!group.replicated() || !(group.log() instanceof RaftGroup raft)) {
            // A stream with one replica is led where it is.
            Responder.success(call, type);
            return;
        }
        stepDowns
                .ask(
                        call.account(),
                        call.account().host().group(group.name()),
                        raft,
                        preferred(request.placement(), group, raft))
                .whenComplete((done, failure) -> {
                    if (failure == null) {
                        Responder.success(call, type);
                    } else {
                        Responder.error(call, type, JsError.CLUSTER_NOT_LEADER.of());
                    }
                    call.account().host().soon();
                });
    }

    /** Who is to lead; empty when it does not matter. */
    private String preferred(Placement placement, GroupContext group, RaftGroup raft) {
        if (placement == null) {
            return "";
        }
        String preferred = placement.preferred();
        String server = "preferred server \"" + preferred + "\" ";
        if (!preferred.isEmpty()) {
            if (preferred.equals(options.serverName())) {
                throw JsError.CLUSTER_NO_PEERS.raise(server + "is already leader");
            }
            if (raft.replicas().stream().noneMatch(r -> r.node().equals(preferred))) {
                throw JsError.CLUSTER_NO_PEERS.raise(server + "not known");
            }
            if (raft.replicas().stream().anyMatch(r -> r.node().equals(preferred) && r.avoided())) {
                throw JsError.CLUSTER_NO_PEERS.raise(
                        server + "may not lead yet: it is or was sick, or is short of disk");
            }
        }
        boolean elsewhere =
                !placement.cluster().isEmpty() && !placement.cluster().equals(options.clusterName());
        if (preferred.isEmpty() && placement.tags().isEmpty() && !elsewhere) {
            return "";
        }
        return raft.replicas().stream()
                .filter(r -> r.canTakeOver() && !elsewhere)
                .map(Replica::node)
                .filter(n -> preferred.isEmpty() || n.equals(preferred))
                .filter(n -> tagged(group.assignments().tags(n), placement.tags()))
                .findFirst()
                .orElseThrow(() -> JsError.CLUSTER_NO_PEERS.raise(
                        preferred.isEmpty()
                                ? "no replacement peer connected"
                                : server + "has no replica that could lead"));
    }

    private static boolean tagged(List<String> tags, List<String> wanted) {
        return wanted.stream().allMatch(w -> tags.stream().anyMatch(w::equalsIgnoreCase));
    }
}
