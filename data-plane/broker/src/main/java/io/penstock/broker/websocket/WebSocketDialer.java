package io.penstock.broker.websocket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.client.AccountConnection;
import io.penstock.broker.context.NodeState;
import io.penstock.broker.leaf.LeafRemote;
import io.penstock.broker.leaf.LeafUrl;
import io.penstock.broker.leafnode.WebSocketUpgrader;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Asks a hub that this node has dialled for a WebSocket. */
public final class WebSocketDialer implements WebSocketUpgrader {
    private final NodeState node;
    private final SecureRandom keys = new SecureRandom();

    public WebSocketDialer(NodeState node) {
        this.node = node;
    }

    @Override
    public void upgrade(
            Channel channel,
            LeafUrl url,
            LeafRemote remote,
            Supplier<AccountConnection> link,
            Consumer<String> onFailure) {
        byte[] random = new byte[WebSocketUpgrade.KEY_BYTES];
        keys.nextBytes(random);
        String key = Base64.getEncoder().encodeToString(random);
        String path =
                url.path().endsWith(WebSocketUpgrade.LEAF_PATH) ? url.path() : url.path() + WebSocketUpgrade.LEAF_PATH;
        FullHttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, path);
        request.headers()
                .set("Host", url.address().hostPort())
                .set("Upgrade", "websocket")
                .set("Connection", "Upgrade")
                .set("Sec-WebSocket-Key", key)
                .set("Sec-WebSocket-Version", "13");
        if (remote.has(LeafRemote.Flag.WS_COMPRESSION)) {
            request.headers().set("Sec-WebSocket-Extensions", WebSocketPipeline.DEFLATE_TERMS);
        }
        if (remote.has(LeafRemote.Flag.WS_NO_MASKING)) {
            request.headers().set(WebSocketPipeline.NO_MASKING, "true");
        }
        Answer answer = new Answer(key, link, onFailure);
        channel.pipeline().addLast(new HttpClientCodec(), answer);
        answer.timer = channel.eventLoop()
                .schedule(
                        () -> answer.fail(channel, "no answer"),
                        remote.firstInfoTimeout().toMillis(),
                        TimeUnit.MILLISECONDS);
        var _ = channel.writeAndFlush(request);
    }

    private final class Answer extends SimpleChannelInboundHandler<HttpObject> {
        private final String key;
        private final Supplier<AccountConnection> link;
        private final Consumer<String> onFailure;
        private ScheduledFuture<?> timer;

        /** Null until the hub has agreed. */
        private HttpHeaders agreed;

        Answer(String key, Supplier<AccountConnection> link, Consumer<String> onFailure) {
            this.key = key;
            this.link = link;
            this.onFailure = onFailure;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (message instanceof HttpResponse response) {
                if (response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)
                        && WebSocketUpgrade.accept(key)
                                .equals(response.headers().get(HttpHeaderNames.SEC_WEBSOCKET_ACCEPT))) {
                    agreed = response.headers();
                } else {
                    fail(
                            context.channel(),
                            "the answer was " + response.status().code());
                }
            }
            if (message instanceof LastHttpContent && agreed != null) {
                begin(context.pipeline());
            }
        }

        private void begin(ChannelPipeline pipeline) {
            timer.cancel(false);
            pipeline.remove(this);
            HttpClientCodec http = pipeline.get(HttpClientCodec.class);
            http.removeOutboundHandler();
            boolean masked = !"true".equals(agreed.get(WebSocketPipeline.NO_MASKING));
            WebSocketPipeline.install(
                    link.get(),
                    node,
                    WebSocketPipeline.MAX_FRAME,
                    masked ? WebSocketPipeline.Masking.OUTBOUND : WebSocketPipeline.Masking.NONE,
                    WebSocketUpgrade.offersCompression(agreed));
            // Last: the hub's INFO may have come with its answer.
            pipeline.remove(http);
        }

        void fail(Channel channel, String why) {
            timer.cancel(false);
            onFailure.accept("WebSocket handshake: " + why);
            var _ = channel.close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            fail(context.channel(), cause.toString());
        }
    }
}
