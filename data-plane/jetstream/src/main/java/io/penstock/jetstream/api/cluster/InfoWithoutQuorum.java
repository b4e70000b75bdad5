package io.penstock.jetstream.api.cluster;

import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.stream.StreamRequests;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JsError;
import java.util.List;

/**
 * STREAM.INFO of a stream whose group cannot elect a leader. As with nats-server a replica that is left answers, without
 * naming a leader, so that whoever asks sees which nodes are missing. The state is what was applied here and may be old.
 * Called on the loop.
 */
public final class InfoWithoutQuorum {
    private static final String TYPE = "stream_info_response";

    private InfoWithoutQuorum() {}

    /**
     * Answers from this node's replica.
     *
     * @param type of the response the request asks for
     * @return false when the request is another, there is no replica here, or a leader is or can be elected
     */
    public static boolean answer(ApiCall call, String type, StreamAssignment assignment) {
        HostedGroup hosted = call.account().host().group(assignment.group());
        if (!type.equals(TYPE) || hosted == null || !lacksQuorum(hosted.context()) || Calls.levelTooHigh(call)) {
            return false;
        }
        StreamMachine stream = hosted.streams().byGeneration(assignment.generation());
        if (stream == null
                || stream.phase() == Phase.IMPORTING
                || hosted.streams().repairing(stream.id())) {
            return false;
        }
        try {
            Requests.StreamInfoRequest request = Calls.optional(
                    call,
                    Requests.StreamInfoRequest.class,
                    hosted.context().options().strict());
            StreamRequests.info(call, request, hosted.context(), stream);
        } catch (InvalidJsonException e) {
            Responder.error(call, TYPE, JsError.INVALID_JSON.of(e.getMessage()));
        }
        return true;
    }

    private static boolean lacksQuorum(GroupContext hosted) {
        if (hosted.isStopped()
                || hosted.assignments().expelled()
                || !(hosted.log() instanceof RaftGroup group)
                || !group.leader().isEmpty()) {
            return false;
        }
        List<Replica> voters = group.replicas().stream().filter(Replica::voter).toList();
        return !voters.isEmpty()
                && voters.stream().filter(voter -> !voter.offline()).count() <= voters.size() / 2;
    }
}
