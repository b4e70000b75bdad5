package io.penstock.consensus.raft.rpc;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.Message;
import io.penstock.consensus.link.PeerLinks;

/** Sends the engine's answer to a request back over the link. */
public final class Replies implements RpcContext {
    /** For requests of this node to itself. */
    public static final Replies NOBODY = new Replies(null);

    private final PeerLinks.Request request;

    /** Whether answers to appends say that they must not count. */
    private final boolean learns;

    public Replies(PeerLinks.Request request) {
        this(request, false);
    }

    private Replies(PeerLinks.Request request, boolean learns) {
        this.request = request;
        this.learns = learns;
    }

    /** The answers of a replica that may have forgotten votes. */
    public Replies learning() {
        return new Replies(request, true);
    }

    @Override
    public void sendResponse(Object response) {
        if (request == null) {
            return;
        }
        request.replyUrgent(
                learns && response instanceof AppendEntriesResponse append
                        ? Rpc.encodeLearned(append)
                        : Rpc.encode((Message) response));
    }

    /** SOFAJRaft's handlers return null when they answer later. */
    public void sendIfAny(Message response) {
        if (response != null) {
            sendResponse(response);
        }
    }

    public void sendError(RaftError error, String message) {
        sendResponse(ErrorResponse.newBuilder()
                .setErrorCode(error.getNumber())
                .setErrorMsg(message)
                .build());
    }

    @Override
    public Connection getConnection() {
        return null;
    }

    @Override
    public String getRemoteAddress() {
        return request == null ? "" : request.peer();
    }
}
