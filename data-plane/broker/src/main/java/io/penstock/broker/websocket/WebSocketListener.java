package io.penstock.broker.websocket;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.NetUtil;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.client.AccountConnection;
import io.penstock.broker.client.ClientConnection;
import io.penstock.broker.client.ClientContext;
import io.penstock.broker.client.ClientInput;
import io.penstock.broker.client.CookieCredentials;
import io.penstock.broker.client.ProxyStart;
import io.penstock.broker.client.TlsStart;
import io.penstock.broker.client.UserConnection;
import io.penstock.broker.http.HttpSession;
import io.penstock.broker.leafnode.Leaves;
import io.penstock.broker.mqtt.MqttListener;
import io.penstock.broker.options.ProxyProtocol;
import io.penstock.broker.options.WebSocketOptions;
import io.penstock.broker.transport.ChannelSettings;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.TlsContexts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes WebSocket connections of clients and leaf nodes, and HTTP clients, into the broker. On the connections' loops. */
public final class WebSocketListener {
    private static final Logger LOG = LoggerFactory.getLogger(WebSocketListener.class);
    private final ClientContext shared;
    private final Leaves leaves;
    private final MqttListener mqtt;

    /** @param mqtt null on a node that takes no MQTT connections */
    public WebSocketListener(ClientContext shared, Leaves leaves, MqttListener mqtt) {
        this.mqtt = mqtt;
        this.leaves = leaves;
        this.shared = shared;
    }

    public void accept(Channel channel, LoopLane lane) {
        ChannelSettings.apply(channel, lane);
        WebSocketOptions options = shared.options().webSocket();
        ChannelPipeline pipeline = channel.pipeline();
        TlsContexts tls = shared.access().webSocketTls();
        if (tls != null) {
            pipeline.addFirst("tls", tls.handler());
        }
        pipeline.addLast("http", new HttpServerCodec(WebSocketUpgrade.MAX_REQUEST, WebSocketUpgrade.MAX_REQUEST, 8192));
        InetSocketAddress peer = (InetSocketAddress) channel.remoteAddress();
        Upgrade upgrade = awaitRequest(channel, new Upgrade(lane, options, tls, peer));
        if (shared.options().proxyProtocol().appliesTo(ProxyProtocol.Listener.WEBSOCKET, peer.getAddress())) {
            ProxyStart.begin(channel, source -> upgrade.peer = source, () -> {
                var _ = channel.close();
            });
        }
    }

    private static Upgrade awaitRequest(Channel channel, Upgrade upgrade) {
        channel.pipeline().addLast("upgrade", upgrade);
        var _ = upgrade.lane.loop.schedule(
                () -> {
                    if (!upgrade.done) {
                        var _ = channel.close();
                    }
                },
                upgrade.options.handshakeTimeout().toMillis(),
                TimeUnit.MILLISECONDS);
        return upgrade;
    }

    /** Waits for the request, answers it, and makes room for the protocol. */
    private final class Upgrade extends SimpleChannelInboundHandler<HttpObject> {
        private final LoopLane lane;
        private final WebSocketOptions options;
        private final TlsContexts tls;
        private InetSocketAddress peer;
        private HttpRequest request;
        private InetAddress client;
        private boolean done;

        private Upgrade(LoopLane lane, WebSocketOptions options, TlsContexts tls, InetSocketAddress peer) {
            this.lane = lane;
            this.options = options;
            this.tls = tls;
            this.peer = peer;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (message instanceof HttpRequest head && !done && HttpSession.takes(head)) {
                done = true;
                beginHttp(context.channel(), head);
            } else if (message instanceof HttpRequest head && !done) {
                request = head;
                WebSocketUpgrade.Refusal refusal = check();
                if (refusal != null) {
                    refuse(context, refusal);
                }
            }
            if (message instanceof LastHttpContent && !done) {
                done = true;
                upgrade(context);
            }
        }

        private void beginHttp(Channel channel, HttpRequest head) {
            channel.pipeline().remove(this);
            client = peer.getAddress();
            new HttpSession(new ForHttp(channel), client).start(channel.pipeline(), head);
        }

        private final class ForHttp implements HttpSession.Listener {
            private final Channel channel;

            ForHttp(Channel channel) {
                this.channel = channel;
            }

            @Override
            public ClientConnection newConnection() {
                String nonce = shared.access().newNonce();
                return new ClientConnection(
                        shared, lane, channel, describe(channel.pipeline(), ConnectionType.WEBSOCKET, nonce, null));
            }

            @Override
            public boolean allowsCertificate(ConnectionInfo info) {
                return tls == null || shared.access().webSocketTls().isPinned(info.peerCertificates());
            }

            @Override
            public String originProblem(HttpHeaders headers) {
                return WebSocketUpgrade.originProblem(headers, options, tls != null);
            }

            @Override
            public void upgrade(HttpRequest head) {
                TlsContexts current = shared.access().webSocketTls();
                awaitRequest(channel, new Upgrade(lane, shared.options().webSocket(), current, peer));
                channel.pipeline().context(HttpServerCodec.class).fireChannelRead(head);
            }
        }

        private WebSocketUpgrade.Refusal check() {
            WebSocketUpgrade.Refusal refusal = WebSocketUpgrade.check(request, options, tls != null);
            if (refusal != null) {
                return refusal;
            }
            if (WebSocketUpgrade.isForLeaf(request) && shared.options().leaves().listener() == null) {
                return new WebSocketUpgrade.Refusal(
                        HttpResponseStatus.NOT_FOUND, "leaf node connections need a leafnodes port");
            }
            if (mqtt == null && WebSocketUpgrade.isForMqtt(request)) {
                return new WebSocketUpgrade.Refusal(HttpResponseStatus.NOT_FOUND, "MQTT connections need an mqtt port");
            }
            client = options.trustedProxies()
                    .client(peer.getAddress(), request.headers().getAll(WebSocketUpgrade.FORWARDED_FOR));
            return client != null
                    ? null
                    : new WebSocketUpgrade.Refusal(
                            HttpResponseStatus.BAD_REQUEST, "X-Forwarded-For of a trusted proxy is no IP address");
        }

        private void refuse(ChannelHandlerContext context, WebSocketUpgrade.Refusal refusal) {
            done = true;
            LOG.error("{} - websocket handshake error: {}", NetUtil.toSocketAddressString(peer), refusal.text());
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    refusal.status(),
                    Unpooled.copiedBuffer(refusal.status().reasonPhrase() + "\n", StandardCharsets.UTF_8));
            response.headers()
                    .set("Sec-Websocket-Version", "13")
                    .set("Content-Type", "text/plain; charset=utf-8")
                    .set("Content-Length", response.content().readableBytes())
                    .set("Connection", "close");
            context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }

        private void upgrade(ChannelHandlerContext context) {
            HttpHeaders headers = request.headers();
            boolean compressed = options.compression() && WebSocketUpgrade.offersCompression(headers);
            boolean masked = !"true".equals(headers.get(WebSocketPipeline.NO_MASKING));
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1, HttpResponseStatus.SWITCHING_PROTOCOLS, Unpooled.EMPTY_BUFFER);
            response.headers()
                    .set("Upgrade", "websocket")
                    .set("Connection", "Upgrade")
                    .set(
                            "Sec-WebSocket-Accept",
                            WebSocketUpgrade.accept(headers.get(HttpHeaderNames.SEC_WEBSOCKET_KEY)));
            if (compressed) {
                response.headers().set("Sec-WebSocket-Extensions", WebSocketPipeline.DEFLATE_TERMS);
            }
            if (WebSocketUpgrade.offersMqtt(headers)) {
                response.headers().set("Sec-WebSocket-Protocol", WebSocketUpgrade.MQTT_PROTOCOL);
            }
            if (!masked) {
                response.headers().set(WebSocketPipeline.NO_MASKING, "true");
            }
            options.headers().forEach((name, value) -> response.headers().set(name, value));
            var _ = context.writeAndFlush(response);
            begin(context.channel(), headers, masked, compressed);
        }

        private void begin(Channel channel, HttpHeaders headers, boolean masked, boolean compressed) {
            ChannelPipeline pipeline = channel.pipeline();
            boolean leaf = WebSocketUpgrade.isForLeaf(request);
            boolean forMqtt = WebSocketUpgrade.isForMqtt(request);
            // The scheduled time-out keeps this handler, and with it the request, for a while.
            request = null;
            pipeline.remove(this);
            HttpServerCodec http = pipeline.get(HttpServerCodec.class);
            http.removeOutboundHandler();
            boolean browser = headers.get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/");
            Consumer<AccountConnection> framing = connection -> {
                WebSocketPipeline.install(
                        connection,
                        shared.node(),
                        browser ? WebSocketFraming.BROWSER_FRAME : WebSocketPipeline.MAX_FRAME,
                        masked ? WebSocketPipeline.Masking.INBOUND : WebSocketPipeline.Masking.NONE,
                        compressed);
                if (tls != null && !tls.isPinned(connection.info().peerCertificates())) {
                    TlsStart.logNotPinned(connection);
                    connection.close(ClosedReason.TLS_HANDSHAKE_FAILURE);
                }
            };
            if (leaf) {
                leaves.acceptWebSocket(channel, lane, new InetSocketAddress(client, peer.getPort()), framing);
            } else {
                beginClient(forMqtt ? openMqtt(channel) : openNats(channel), headers, framing);
            }
            // Last: what the codec has read beyond the request goes to the handlers that stand behind it now.
            pipeline.remove(http);
        }

        private UserConnection openNats(Channel channel) {
            ConnectionInfo info = describe(
                    channel.pipeline(),
                    ConnectionType.WEBSOCKET,
                    shared.access().newNonce(),
                    options.noAuthUser());
            ClientConnection connection = new ClientConnection(shared, lane, channel, info);
            channel.pipeline().addLast("client", new ClientInput(connection));
            return connection;
        }

        private UserConnection openMqtt(Channel channel) {
            String noAuthUser = shared.options().mqtt().noAuthUser();
            return mqtt.open(channel, lane, describe(channel.pipeline(), ConnectionType.MQTT_WS, null, noAuthUser));
        }

        private void beginClient(UserConnection connection, HttpHeaders headers, Consumer<AccountConnection> framing) {
            if (client.equals(peer.getAddress())) {
                connection.setForwardedFor(WebSocketUpgrade.claimedAddress(headers));
            }
            Map<String, String> cookies = WebSocketUpgrade.cookies(headers);
            connection.setCookies(new CookieCredentials(
                    cookie(cookies, options.jwtCookie()),
                    cookie(cookies, options.userCookie()),
                    cookie(cookies, options.passCookie()),
                    cookie(cookies, options.tokenCookie())));
            framing.accept(connection);
            if (!connection.isClosed() && shared.clients().admit(connection)) {
                connection.start();
            }
        }

        private ConnectionInfo describe(
                ChannelPipeline pipeline, ConnectionType type, String nonce, String noAuthUser) {
            ConnectionInfo info = new ConnectionInfo(
                    shared.node().nextId(),
                    ConnectionKind.CLIENT,
                    type,
                    client.getHostAddress(),
                    peer.getPort(),
                    nonce,
                    false,
                    null,
                    null,
                    List.of(),
                    noAuthUser);
            return tls == null
                    ? info
                    : TlsStart.encrypted(
                            info, pipeline.get(SslHandler.class).engine().getSession());
        }

        private static String cookie(Map<String, String> cookies, String name) {
            return name == null ? null : cookies.get(name);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
                TlsStart.logFailure(NetUtil.toSocketAddressString(peer), handshake.cause());
            }
            context.fireUserEventTriggered(event);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
