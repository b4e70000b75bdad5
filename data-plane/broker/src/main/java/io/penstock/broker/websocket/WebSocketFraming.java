package io.penstock.broker.websocket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.util.ReferenceCountUtil;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.client.AccountConnection;
import io.penstock.broker.context.NodeState;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.InputHandler;
import io.penstock.broker.transport.Lane;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.zip.DataFormatException;

/**
 * Between the socket and the protocol: inbound frames of any kind and size become a stream of bytes, outbound bytes become
 * binary frames. On the connection's loop.
 */
public final class WebSocketFraming extends ChannelDuplexHandler implements WebSocketReader.Sink, InputHandler.Decoder {
    /** Browsers get small frames, so that none of them has to gather a large one. */
    static final int BROWSER_FRAME = 4096;

    private static final int PAYLOADS_PER_MESSAGE = 8;
    private static final long MAX_INFLATED = 64L << 20;

    /** What a client may send compressed before its login is judged, besides one message. */
    private static final int LOGIN_BYTES = 128 * 1024;

    /** Compressed bytes that are read at once; they may grow a thousandfold. */
    private static final int COMPRESSED_STEP = 512;

    private final AccountConnection connection;
    private final NodeState node;
    private final int maxFrame;
    private final WebSocketReader reader;
    private final boolean mayCompress;

    /** Frames that may be compressed and wait while parsing is stopped, so that they do not wait inflated. */
    private final ArrayDeque<ByteBuf> backlog = new ArrayDeque<>(1);

    private long backlogBytes;
    private ChannelHandlerContext own;

    /** Null until the client sends a compressed message. */
    private MessageInflater inflater;

    /** Decompressed bytes of the current message; before the login, of all messages together. */
    private long inflated;

    /** The payload of the last ping that is not answered yet, or null. */
    private byte[] unanswered;

    /** The close frame, once the client's own frames have decided it; 0 until then. */
    private int closeStatus;

    private String closeText;

    /** @param maxFrame payload bytes of one outbound frame */
    WebSocketFraming(AccountConnection connection, NodeState node, int maxFrame, boolean masked, boolean compressed) {
        this.connection = connection;
        this.node = node;
        this.mayCompress = compressed;
        this.maxFrame = maxFrame;
        this.reader = new WebSocketReader(this, masked, compressed);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        own = context;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (inflater != null) {
            inflater.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (message instanceof ByteBuf bytes && !connection.isClosing()) {
                if (backlog.isEmpty()) {
                    read(bytes);
                }
                if (bytes.isReadable() && !connection.isClosing() && !reader.hasEnded()) {
                    backlogBytes += bytes.readableBytes();
                    backlog.add(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(bytes)));
                }
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void read(ByteBuf bytes) {
        if (!mayCompress) {
            reader.read(bytes);
            return;
        }
        int end = bytes.writerIndex();
        while (bytes.readerIndex() < end && !connection.input().isStopped() && !reader.hasEnded()) {
            reader.read(bytes.writerIndex(Math.min(end, bytes.readerIndex() + COMPRESSED_STEP)));
            bytes.writerIndex(end);
            connection.lane.spend(Lane.WORK_BETWEEN_CHECKS);
        }
    }

    @Override
    public long backlog() {
        return backlogBytes;
    }

    @Override
    public void resume() {
        while (!backlog.isEmpty() && !connection.input().isStopped() && !reader.hasEnded()) {
            ByteBuf first = backlog.peek();
            read(first);
            if (!first.isReadable()) {
                backlogBytes -= backlog.poll().capacity();
            }
        }
    }

    @Override
    public void data(ByteBuf bytes, boolean compressed, boolean last) {
        if (!compressed) {
            pass(bytes);
            return;
        }
        if (inflater == null) {
            inflater = new MessageInflater(this::passInflated);
        }
        try {
            inflater.inflate(bytes, last);
        } catch (DataFormatException e) {
            connection.log("a compressed message cannot be read: {}", e.getMessage());
            end(ClosedReason.READ_ERROR);
        }
        if (last && connection.isConnected()) {
            inflated = 0;
        }
    }

    private boolean passInflated(ByteBuf bytes) {
        inflated += bytes.readableBytes();
        long payload = node.options().maxPayload();
        // A server puts all that waits into one message.
        long batch = connection.kind() == ConnectionKind.LEAF ? MAX_INFLATED : PAYLOADS_PER_MESSAGE * payload;
        long most = connection.isConnected() ? batch : payload + LOGIN_BYTES;
        if (inflated > Math.min(most, MAX_INFLATED)) {
            reader.stop();
            connection.close(ClosedReason.MAX_PAYLOAD_EXCEEDED, ErrorText.PAYLOAD);
            return false;
        }
        return pass(bytes);
    }

    /** Whether the connection is still open afterwards. */
    private boolean pass(ByteBuf bytes) {
        if (bytes.isReadable()) {
            own.fireChannelRead(bytes.retain());
        }
        if (connection.isClosing()) {
            reader.stop();
        }
        return !connection.isClosing();
    }

    // RFC 6455 lets us answer only the last ping, so a client that does not read makes no answers pile up.
    @Override
    public void ping(byte[] payload) {
        unanswered = payload;
        answerPing();
    }

    private void answerPing() {
        if (unanswered != null && own.channel().isWritable() && !connection.isClosing()) {
            PongWebSocketFrame pong = new PongWebSocketFrame(Unpooled.wrappedBuffer(unanswered));
            unanswered = null;
            var _ = own.writeAndFlush(pong, own.voidPromise());
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        answerPing();
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void close(int status, String reason) {
        closeStatus = status;
        closeText = reason;
        connection.input().afterInput(() -> connection.close(ClosedReason.CLIENT_CLOSED));
    }

    @Override
    public void violation(String text) {
        connection.log("WebSocket protocol error: {}", text);
        closeStatus = WebSocketReader.PROTOCOL_ERROR;
        closeText = text;
        end(ClosedReason.PROTOCOL_VIOLATION);
    }

    private void end(ClosedReason reason) {
        reader.stop();
        connection.input().afterInput(() -> connection.close(reason));
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBuf bytes) || !bytes.isReadable()) {
            var _ = context.write(message, promise);
            return;
        }
        while (bytes.readableBytes() > maxFrame) {
            var _ = context.write(new BinaryWebSocketFrame(bytes.readRetainedSlice(maxFrame)), context.voidPromise());
        }
        var _ = context.write(new BinaryWebSocketFrame(bytes), promise);
    }

    /** The last frame. */
    void writeClose(ClosedReason reason) {
        CloseWebSocketFrame frame;
        if (closeStatus == WebSocketReader.NO_STATUS) {
            frame = new CloseWebSocketFrame();
        } else {
            // Written by hand because the frame's own constructor refuses status 1015.
            ByteBuf payload = Unpooled.buffer().writeShort(closeStatus == 0 ? closeCode(reason) : closeStatus);
            payload.writeCharSequence(closeStatus == 0 ? reason.text() : closeText, StandardCharsets.UTF_8);
            frame = new CloseWebSocketFrame(true, 0, payload);
        }
        var _ = own.write(frame, own.voidPromise());
    }

    private static int closeCode(ClosedReason reason) {
        return switch (reason) {
            case CLIENT_CLOSED -> 1000;
            case AUTHENTICATION_TIMEOUT,
                    AUTHENTICATION_FAILURE,
                    AUTHENTICATION_EXPIRED,
                    REVOKED,
                    SLOW_CONSUMER_PENDING_BYTES,
                    SLOW_CONSUMER_WRITE_DEADLINE,
                    SLOW_CONSUMER_NODE_MEMORY,
                    SUBSCRIPTION_MEMORY_EXCEEDED,
                    INPUT_MEMORY_EXCEEDED,
                    MAX_ACCOUNT_CONNECTIONS_EXCEEDED,
                    MAX_USER_CONNECTIONS_EXCEEDED,
                    MAX_CONNECTIONS_EXCEEDED,
                    MAX_SUBSCRIPTIONS_EXCEEDED,
                    MAX_CONTROL_LINE_EXCEEDED,
                    MISSING_ACCOUNT -> 1008;
            case TLS_HANDSHAKE_FAILURE -> 1015;
            case PARSE_ERROR, PROTOCOL_VIOLATION, BAD_CLIENT_PROTOCOL_VERSION -> 1002;
            case MAX_PAYLOAD_EXCEEDED -> 1009;
            case WRITE_ERROR, READ_ERROR, STALE_CONNECTION, SERVER_SHUTDOWN -> 1001;
            default -> 1011;
        };
    }
}
