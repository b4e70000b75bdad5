package io.penstock.broker.client;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.transport.InputHandler;
import io.penstock.protocol.ProtocolParser;

/** The end of a client's pipeline. */
public final class ClientInput extends InputHandler {

    /** Enough for the line of a message that follows a large one, beyond the subjects of that one. */
    private static final int LINE_SLACK = 96;

    private final ClientConnection connection;
    private final ProtocolParser parser;

    public ClientInput(ClientConnection connection) {
        super(connection);
        this.connection = connection;
        this.parser = connection.session.parser();
        parser.setSource(connection.lane.readBuffer());
    }

    @Override
    protected int parse(byte[] bytes, int from, int to) {
        return parser.parse(bytes, from, to);
    }

    @Override
    protected void setStopped(boolean stopped) {
        if (stopped) {
            parser.stop();
        } else {
            parser.resume();
        }
    }

    @Override
    protected void trim() {
        if (connection.isClosing()) {
            parser.discard();
        } else {
            parser.trim();
        }
    }

    /** After a large message another is likely, of which only the line has to be copied. */
    @Override
    protected int window() {
        return parser.nextLineHint() > 0 ? parser.nextLineHint() + LINE_SLACK : WINDOW;
    }

    @Override
    protected long partialBytes() {
        return (long) parser.bufferedBytes() + connection.session.heldBytes();
    }

    @Override
    protected long announcedBytes() {
        return (long) parser.announcedBytes() + connection.session.heldBytes();
    }

    // Under TLS 1.3 close_notify ends one direction only, and clients wait for ours before they close the socket.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslCloseCompletionEvent closed && closed.isSuccess()) {
            afterInput(() -> connection.close(ClosedReason.CLIENT_CLOSED));
        }
        super.userEventTriggered(context, event);
    }

    @Override
    protected void report(Throwable cause) {
        connection.log("connection failed: {}", cause.toString());
    }
}
