package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.consensus.raft.rpc.AppendLane;
import io.penstock.consensus.raft.rpc.Replies;
import io.penstock.consensus.raft.rpc.Rpc;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the requests of other nodes to the engines. It runs on the links' thread, which carries all groups' heartbeats,
 * so whatever may wait goes to a thread of its group.
 */
public final class RequestDispatcher implements PeerLinks.Handler {
    private static final Logger LOG = LoggerFactory.getLogger(RequestDispatcher.class);

    /** The open groups by name; null for others. */
    private final Function<String, GroupEndpoint> groups;

    private final Predicate<String> admitted;

    public RequestDispatcher(Function<String, GroupEndpoint> groups, Predicate<String> admitted) {
        this.admitted = admitted;
        this.groups = groups;
    }

    @Override
    public void handle(PeerLinks.Request request) {
        Message message;
        try {
            message = Rpc.decode(request.payload());
        } catch (InvalidProtocolBufferException e) {
            LOG.error("a request of {} cannot be read", request.peer(), e);
            request.fail("cannot be read: " + e.getMessage());
            return;
        }
        Replies replies = new Replies(request);
        if (!admitted.test(request.peer())) {
            replies.sendError(RaftError.EBUSY, "this node has not compared its store with " + request.peer() + " yet");
            return;
        }
        switch (message) {
            case AppendEntriesRequest append ->
                fromLeader(request.peer(), append.getGroupId(), append.getTerm(), message, replies);
            case InstallSnapshotRequest install ->
                fromLeader(request.peer(), install.getGroupId(), install.getTerm(), message, replies);
            default -> dispatch(message, replies);
        }
    }

    private void fromLeader(String peer, String groupId, long term, Message message, Replies replies) {
        GroupEndpoint group = groups.apply(EngineHandle.groupOf(groupId));
        if (group == null || group.engine() == null || group.leaderCheck().passed(peer, term)) {
            dispatch(message, replies);
        } else {
            group.leaderCheck()
                    .after(
                            peer,
                            term,
                            () -> dispatch(message, replies),
                            () -> replies.sendError(RaftError.EBUSY, "the leader has not been checked yet"));
        }
    }

    private void dispatch(Message message, Replies replies) {
        switch (message) {
            case AppendEntriesRequest append ->
                deliver(append.getGroupId(), replies, (group, engine) -> group.append(engine, append, replies));
            case RequestVoteRequest vote ->
                queue(vote.getGroupId(), replies, (group, engine) -> group.vote(engine, vote, replies));
            case TimeoutNowRequest now ->
                queue(now.getGroupId(), replies, (group, engine) -> group.timeoutNow(engine, now, replies));
            case ReadIndexRequest read ->
                queue(read.getGroupId(), replies, (group, engine) -> read(engine, read, replies));
            case InstallSnapshotRequest install ->
                Thread.ofVirtual()
                        .name("raft-install")
                        .start(() -> deliver(
                                install.getGroupId(),
                                replies,
                                (group, engine) -> install(group, engine, install, replies)));
            default ->
                replies.sendError(
                        RaftError.EINVAL, "no request: " + message.getClass().getSimpleName());
        }
    }

    /** Keeps the order of requests: a leader that offers its role asks afterwards what became of the offer. */
    private void queue(String groupId, Replies replies, BiConsumer<GroupEndpoint, AppendLane.Engine> action) {
        deliver(groupId, replies, (group, _) -> group.blocking().execute(() -> deliver(groupId, replies, action)));
    }

    /** Runs the action on the group and its engine, or tells the sender that there is none. */
    private void deliver(String groupId, Replies replies, BiConsumer<GroupEndpoint, AppendLane.Engine> action) {
        GroupEndpoint group = groups.apply(EngineHandle.groupOf(groupId));
        AppendLane.Engine engine = group == null ? null : group.engine();
        if (engine == null) {
            replies.sendError(RaftError.ENOENT, "group " + groupId + " is not open here");
        } else {
            action.accept(group, engine);
        }
    }

    private static void install(
            GroupEndpoint group, AppendLane.Engine engine, InstallSnapshotRequest install, Replies replies) {
        if (group.hasCommitted(engine, install)) {
            replies.sendResponse(InstallSnapshotResponse.newBuilder()
                    .setTerm(install.getTerm())
                    .setSuccess(true)
                    .build());
            return;
        }
        if (group.waitsForRoom()) {
            replies.sendError(RaftError.EBUSY, "the disk of this node has no room for a snapshot");
            return;
        }
        try {
            replies.sendIfAny(engine.handleInstallSnapshot(
                    install, new RpcRequestClosure(replies, InstallSnapshotResponse.getDefaultInstance())));
        } catch (NullPointerException e) {
            // JRaft throws this for a repeated request while it loads that snapshot. The load then answers the request.
            if (!"curCopier".equals(e.getMessage())) {
                throw e;
            }
        }
    }

    private static void read(NodeImpl engine, ReadIndexRequest read, Replies replies) {
        engine.handleReadIndexRequest(read, new RpcResponseClosureAdapter<ReadIndexResponse>() {
            @Override
            public void run(Status status) {
                replies.sendResponse(
                        getResponse() != null
                                ? getResponse()
                                : RaftRpcFactory.DEFAULT.newResponse(ReadIndexResponse.getDefaultInstance(), status));
            }
        });
    }
}
