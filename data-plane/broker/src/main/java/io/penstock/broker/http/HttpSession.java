package io.penstock.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.client.ClientConnection;
import io.penstock.broker.client.ClientInput;
import io.penstock.broker.transport.InputHandler;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Stands between the HTTP codec and a NATS client's connection, and takes one request at a time through login, call and
 * response. What it holds is charged as the connection's input. On the connection's loop.
 */
public final class HttpSession extends ChannelDuplexHandler implements InputHandler.Decoder, OutputReader.Sink {
    private static final Duration IDLE = Duration.ofSeconds(5);

    /** For a body to arrive, and for a response to be read. */
    private static final Duration TRANSFER = Duration.ofSeconds(30);

    /** Each connection leaves a listener on the socket's close. */
    private static final int MAX_CONNECTIONS_OF_SOCKET = 1000;

    /** A request passes the first four stages in this order, and can skip to IDLE or ENDED from any. */
    private enum Stage {
        IDLE,
        LOGGING_IN,
        RECEIVING,
        CALLING,
        /** No further request is taken. */
        ENDED
    }

    /** What a session needs of the listener that accepted its socket. */
    public interface Listener {
        /** Makes a connection on the socket. */
        ClientConnection newConnection();

        /** Whether the peer's certificate is pinned, or need not be. */
        boolean allowsCertificate(ConnectionInfo info);

        /** Says why a browser's page may not call, or returns null. */
        String originProblem(HttpHeaders headers);

        /** Takes the socket back, with the head of a WebSocket upgrade. */
        void upgrade(HttpRequest head);
    }

    private final Listener listener;
    private final InetAddress peer;
    private final OutputReader output = new OutputReader(this);
    private final HeadBound headBound = new HeadBound(this::headTooLarge);

    /** Each login has a connection of its own, so nothing that is meant for one caller can reach the next. */
    private ClientConnection connection;

    private Replies replies;
    private int connections;
    private ChannelHandlerContext own;
    private Stage stage = Stage.IDLE;
    private ScheduledFuture<?> timer;
    private boolean keepAlive;

    /** Whose login the connection has, or is getting. */
    private Caller caller;

    /** Null except while logging in and receiving. */
    private Request request;

    /** Null except while calling. */
    private Call call;

    private long unsentBytes;

    /** The text of the error with which the connection closes, or null. */
    private String lastWord;

    /** @param peer the other end of the socket, or what the PROXY protocol named */
    public HttpSession(Listener listener, InetAddress peer) {
        this.listener = listener;
        this.peer = peer;
    }

    /** Whether the first request of a socket is for these routes. A WebSocket may have any path. */
    public static boolean takes(HttpRequest request) {
        return request.uri().startsWith(Route.PREFIX) && !isWebSocket(request);
    }

    private static boolean isWebSocket(HttpRequest request) {
        return request.headers().containsValue(HttpHeaderNames.UPGRADE, "websocket", true);
    }

    /** Takes over a pipeline that ends in the HTTP codec, which has read the head of the first request. */
    public void start(ChannelPipeline pipeline, HttpRequest first) {
        pipeline.addBefore(pipeline.context(HttpServerCodec.class).name(), "head-bound", headBound);
        pipeline.addLast("session", this);
        if (open()) {
            stage = Stage.IDLE;
            guarded(() -> begin(first));
        }
    }

    /** Returns false if the node takes no connection, which the request has then been told. */
    private boolean open() {
        stage = Stage.RECEIVING;
        connections++;
        connection = listener.newConnection();
        replies = new Replies(connection);
        own.pipeline().addLast("client", new ClientInput(connection));
        connection.carryHttp();
        connection.input().setDecoder(this);
        connection.setFarewell(this::closed);
        if (!listener.allowsCertificate(connection.info())) {
            connection.close(ClosedReason.TLS_HANDSHAKE_FAILURE);
            return false;
        }
        return connection.context.clients().admit(connection);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        own = context;
    }

    // The request.

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        headBound.decoded();
        try {
            if (message instanceof HttpRequest head) {
                guarded(() -> begin(head));
            }
            if (message instanceof HttpContent content && request != null && !request.isComplete()) {
                guarded(() -> {
                    request.add(content);
                    callIfReady();
                });
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private interface Work {
        void run() throws RequestException;
    }

    /** The rest of a refused request may still be on its way, so its connection closes. */
    private void guarded(Work work) {
        try {
            if (stage != Stage.ENDED && !connection.isClosing()) {
                work.run();
            }
        } catch (RequestException e) {
            fail(e.problem);
        }
    }

    private void begin(HttpRequest head) throws RequestException {
        if (stage != Stage.IDLE) {
            // A client that pipelines repeats the requests that a closed connection left unanswered.
            keepAlive = false;
            headBound.shut();
            return;
        }
        if (isWebSocket(head)) {
            // A proxy took this socket from its pool.
            stage = Stage.ENDED;
            cancelTimer();
            connection.leaveSocket();
            own.pipeline().remove(headBound).remove(this);
            listener.upgrade(head);
            return;
        }
        stage = Stage.RECEIVING;
        keepAlive = HttpUtil.isKeepAlive(head) && connections < MAX_CONNECTIONS_OF_SOCKET;
        Request.requireReadable(head);
        String origin = listener.originProblem(head.headers());
        if (origin != null) {
            throw ProblemCode.PERMISSION_DENIED.refuse("The page's origin is not allowed: " + origin + ".");
        }
        if (head.method().equals(HttpMethod.OPTIONS)) {
            // Nobody can keep a connection open without a login.
            keepAlive = false;
            respond(Responses.preflight(head));
            return;
        }
        request = new Request(head, connection.context.options().maxPayload());
        Caller next =
                Caller.of(head.headers(), peer, connection.context.options().webSocket());
        expireIn(TRANSFER);
        // A login that ends closes its connection, so one that is still there is valid.
        if (next.isSameAs(caller)) {
            receive();
        } else {
            logIn(next);
        }
    }

    private void logIn(Caller next) {
        if (caller != null) {
            connection.leaveSocket();
            if (!open()) {
                return;
            }
        }
        caller = next;
        stage = Stage.LOGGING_IN;
        ConnectionInfo info = connection.info();
        // Without the peer's certificates, verify_and_map cannot stand in for the token.
        connection.setInfo(new ConnectionInfo(
                info.id(),
                info.kind(),
                info.type(),
                next.address.getHostAddress(),
                info.remotePort(),
                info.nonce(),
                info.tls(),
                info.tlsVersion(),
                info.tlsCipher(),
                List.of(),
                null));
        feed(next.login());
    }

    @Override
    public void pong() {
        later(() -> {
            if (stage == Stage.LOGGING_IN) {
                receive();
            }
        });
    }

    /** At a user's bound, connections that do not answer give way to a new one. Only an idle one should. */
    @Override
    public void ping() {
        later(() -> {
            if (stage != Stage.IDLE || unsentBytes > 0) {
                feed(Call.wire("PONG\r\n"));
            }
        });
    }

    private void receive() throws RequestException {
        stage = Stage.RECEIVING;
        request.limitPayload(connection.login.maxPayload());
        if (request.expectsContinue() && !request.isComplete()) {
            var _ = own.writeAndFlush(Responses.proceed());
        }
        callIfReady();
    }

    // The call.

    private void callIfReady() throws RequestException {
        if (stage != Stage.RECEIVING || !request.isComplete()) {
            return;
        }
        call = request.call(connection.permissions()::canPublish);
        request = null;
        stage = Stage.CALLING;
        if (call instanceof AcksCall acks && acks.isEmpty()) {
            // A client that never reads could pile up these responses, which pass no queue.
            keepAlive &= own.channel().isWritable();
            take(acks.result());
            return;
        }
        expireIn(call.patience());
        feed(call.begin(replies.open(call)));
    }

    private void feed(ByteBuf operations) {
        own.fireChannelRead(operations);
        own.fireChannelReadComplete();
    }

    /** Output arrives during a flush, in which no input may be fed and the connection may not close. */
    private void later(Work work) {
        connection.lane.loop.execute(() -> guarded(work));
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        // An empty write marks the point up to which the socket has taken the output.
        if (!(message instanceof ByteBuf bytes) || !bytes.isReadable()) {
            var _ = context.write(message, promise);
            return;
        }
        try {
            output.read(bytes);
        } finally {
            bytes.release();
            promise.trySuccess();
        }
    }

    @Override
    public void message(Received message) {
        if (stage == Stage.CALLING && replies.isForCall(message)) {
            take(call.received(message));
        }
    }

    @Override
    public void error(String text) {
        if (connection.isClosing()) {
            lastWord = text;
            return;
        }
        replies.reset();
        if (stage == Stage.CALLING) {
            // Further errors of this call must not reach the next one.
            keepAlive = false;
            take(call.interrupted(Problem.ofError(text)));
        }
    }

    private void take(Step step) {
        switch (step) {
            case Step.Wait _ -> charge();
            case Step.Send send -> {
                Call asking = call;
                later(() -> {
                    if (call == asking) {
                        feed(send.operations());
                    }
                });
            }
            case Step.Answer answer -> respond(Responses.ok(answer.json()));
            case Problem problem -> respond(Responses.problem(problem, requestId()));
        }
    }

    /** It names the connection in the node's log and lists. */
    private String requestId() {
        return connection.context.node().identity().name() + "-" + connection.id();
    }

    // The response.

    private void fail(Problem problem) {
        keepAlive = false;
        if (call == null) {
            // Many clients write the whole body before they read, and would see only a broken pipe.
            connection.lingerLong();
        }
        take(call == null ? problem : call.interrupted(problem));
    }

    private void respond(FullHttpResponse response) {
        boolean stays = keepAlive
                && !connection.isClosing()
                && !connection.isSilenced()
                && !connection.context.node().isLameDuck();
        stage = stays ? Stage.IDLE : Stage.ENDED;
        request = null;
        call = null;
        replies.close();
        connection.context.options().webSocket().headers().forEach(response.headers()::set);
        if (stays) {
            response.headers().set("Connection", "keep-alive").set("Keep-Alive", "timeout=" + IDLE.toSeconds());
        } else {
            response.headers().set("Connection", "close");
            headBound.shut();
        }
        int size = response.content().capacity();
        unsentBytes += size;
        expireIn(TRANSFER);
        var _ = own.writeAndFlush(response).addListener(_ -> sent(size, stays));
        if (unsentBytes > 0) {
            charge();
        }
    }

    private void sent(int size, boolean stays) {
        unsentBytes -= size;
        charge();
        if (!stays) {
            connection.lane.loop.execute(() -> connection.close(ClosedReason.CLIENT_CLOSED));
        } else if (stage == Stage.IDLE && unsentBytes == 0) {
            expireIn(IDLE);
        }
    }

    // Bounds, and the end.

    private void charge() {
        connection.lane.loop.execute(connection.input()::settleMemory);
    }

    @Override
    public long backlog() {
        return unsentBytes + (request == null ? 0 : request.heldBytes()) + (call == null ? 0 : call.heldBytes());
    }

    /** The session passes on no input by itself while parsing is stopped. */
    @Override
    public void resume() {}

    private void headTooLarge() {
        if (stage == Stage.CALLING) {
            keepAlive = false;
        } else if (stage != Stage.ENDED) {
            fail(Request.HEAD_TOO_LARGE);
        }
    }

    private void expireIn(Duration time) {
        cancelTimer();
        if (!connection.isClosing()) {
            timer = connection.lane.loop.schedule(this::expired, time.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void expired() {
        switch (stage) {
            case IDLE, ENDED -> connection.close(ClosedReason.CLIENT_CLOSED);
            case LOGGING_IN -> fail(ProblemCode.UNAVAILABLE.because("The login took too long."));
            case RECEIVING ->
                fail(ProblemCode.INVALID_REQUEST.because(
                        "The body did not arrive within " + TRANSFER.toSeconds() + " s."));
            case CALLING -> fail(ProblemCode.BROKER_TIMEOUT.because(call.timeoutDetail()));
        }
    }

    /** The node closes the connection. Only a request that waits can be told why. */
    private void closed(ClosedReason reason) {
        if (stage != Stage.IDLE && stage != Stage.ENDED) {
            fail(Problem.ofClose(reason, lastWord));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        stage = Stage.ENDED;
        request = null;
        call = null;
        cancelTimer();
        context.fireChannelInactive();
    }
}
