package io.penstock.broker.client;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.transport.InputHandler;
import io.penstock.protocol.ProtocolParser;

/** The end of a client's pipeline. */
public final class ClientInput extends InputHandler {
    private final ClientConnection connection;
    private final ProtocolParser parser;

    /** Whether the client has announced that it sends no more. */
    private boolean peerClosed;

    public ClientInput(ClientConnection connection) {
        super(connection);
        this.connection = connection;
        this.parser = connection.session.parser();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        super.handlerAdded(context);
        connection.setInput(this);
    }

    @Override
    public int parse(byte[] bytes, int from, int to) {
        return parser.parse(bytes, from, to);
    }

    @Override
    public void trim() {
        parser.trim();
    }

    /** Reads on after the parser was resumed. */
    void readDeferred() {
        byte[] bytes = takeDeferred();
        if (bytes.length > 0) {
            parseDeferred(bytes);
        }
        if (peerClosed) {
            peerClosed();
        }
    }

    private void parseDeferred(byte[] bytes) {
        connection.lane.beginBurst(connection);
        int parsed = parser.parse(bytes, 0, bytes.length);
        if (parsed < bytes.length && !connection.isClosed()) {
            defer(bytes, parsed, bytes.length);
        }
        connection.lane.endBurst();
    }

    // Under TLS 1.3 close_notify ends one direction only, and clients wait for ours before they close the socket.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslCloseCompletionEvent closed && closed.isSuccess()) {
            peerClosed();
        }
        context.fireUserEventTriggered(event);
    }

    /** Closes the connection as soon as everything that the client sent before is processed. */
    public void peerClosed() {
        peerClosed = true;
        if (!hasDeferred()) {
            connection.close(ClosedReason.CLIENT_CLOSED);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connection.log("connection failed: {}", cause.toString());
        connection.lost(
                cause instanceof DecoderException ? ClosedReason.TLS_HANDSHAKE_FAILURE : ClosedReason.READ_ERROR);
        var _ = context.close();
    }
}
