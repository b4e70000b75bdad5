package io.penstock.broker.websocket;

import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketExtensionData;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketExtensionFilter;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketExtensionFilterProvider;
import io.netty.handler.codec.http.websocketx.extensions.WebSocketServerExtension;
import io.netty.handler.codec.http.websocketx.extensions.compression.PerMessageDeflateServerExtensionHandshaker;
import io.penstock.broker.client.AccountConnection;
import io.penstock.broker.context.NodeState;
import java.util.Map;

/** Puts WebSocket frames between a socket and its protocol. */
final class WebSocketPipeline {
    static final String DEFLATE_TERMS = "permessage-deflate; server_no_context_takeover; client_no_context_takeover";
    static final String NO_MASKING = "Nats-No-Masking";
    static final int MAX_FRAME = 64 * 1024 * 1024;

    private static final String DEFLATE = "permessage-deflate";

    /** Smaller messages are not worth compressing. */
    private static final int COMPRESSED_FROM = 65;

    private WebSocketPipeline() {}

    /** Which side masks its frames. */
    enum Masking {
        /** Neither. */
        NONE,
        /** The other side, which dialled. */
        INBOUND,
        /** This side, which dialled. */
        OUTBOUND
    }

    /** Adds the handlers in front of the connection's input; on its loop. */
    static void install(
            AccountConnection connection, NodeState node, int maxFrame, Masking masking, boolean compressed) {
        ChannelPipeline pipeline = connection.channel().pipeline();
        String input = pipeline.context(connection.input()).name();
        pipeline.addBefore(input, "ws-encoder", new WebSocket13FrameEncoder(masking == Masking.OUTBOUND));
        if (compressed) {
            pipeline.addBefore(input, "ws-deflate", deflate().newExtensionEncoder());
        }
        WebSocketFraming framing =
                new WebSocketFraming(connection, node, maxFrame, masking == Masking.INBOUND, compressed);
        pipeline.addBefore(input, "framing", framing);
        connection.input().setDecoder(framing);
        connection.setFarewell(framing::writeClose);
    }

    private static WebSocketServerExtension deflate() {
        WebSocketExtensionFilterProvider filters = new WebSocketExtensionFilterProvider() {
            @Override
            public WebSocketExtensionFilter encoderFilter() {
                return frame -> frame.content().readableBytes() < COMPRESSED_FROM;
            }

            @Override
            public WebSocketExtensionFilter decoderFilter() {
                return WebSocketExtensionFilter.NEVER_SKIP;
            }
        };
        return new PerMessageDeflateServerExtensionHandshaker(6, false, 15, true, true, 15, 8, filters, MAX_FRAME)
                .handshakeExtension(new WebSocketExtensionData(
                        DEFLATE, Map.of("server_no_context_takeover", "", "client_no_context_takeover", "")));
    }
}
