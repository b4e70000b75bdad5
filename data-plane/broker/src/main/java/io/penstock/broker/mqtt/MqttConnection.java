package io.penstock.broker.mqtt;

import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.client.ClientContext;
import io.penstock.broker.client.Publisher;
import io.penstock.broker.client.RateThrottle;
import io.penstock.broker.client.UserConnection;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.mqtt.port.Attach;
import io.penstock.broker.mqtt.port.Delivery;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.MqttSession;
import io.penstock.broker.mqtt.port.MqttSessions;
import io.penstock.broker.mqtt.port.SessionListener;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.mqtt.port.Will;
import io.penstock.broker.options.MqttOptions;
import io.penstock.broker.permission.DenyFilter;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.LoopLane;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.mqtt.MqttTopics;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One MQTT client from accept to close: CONNECT, its session, its will and its last packet. */
public final class MqttConnection extends UserConnection {
    /** The bound of SUBSCRIBE and UNSUBSCRIBE. */
    private static final int MAX_FILTERS_PACKET_BYTES = 256 * 1024;

    /** The bound of every other packet but PUBLISH. */
    private static final int MAX_CONTROL_PACKET_BYTES = 64 * 1024;

    /** Mosquitto's bridges announce their state on this subject, and have their will there. */
    private static final String BRIDGE_STATE = "$SYS.broker.connection.*.state";

    /** Room for the headers that the server adds, which count towards the node's payload limit on routes and leaf links. */
    private static final int OWN_HEADER_BYTES = 256;

    /** The heap that the codec and the session's parts take beyond that of a NATS connection. */
    private static final int CONNECTION_BYTES = 5 * 1024;

    private static final int CONNECT = MqttMessageType.CONNECT.value();
    private static final int PUBLISH = MqttMessageType.PUBLISH.value();
    private static final int SUBSCRIBE = MqttMessageType.SUBSCRIBE.value();
    private static final int UNSUBSCRIBE = MqttMessageType.UNSUBSCRIBE.value();
    private static final int DISCONNECT = MqttMessageType.DISCONNECT.value();

    /** A connection passes the stages in this order, and can close in any. */
    private enum Stage {
        NEW,
        CONNECTING,
        OPEN
    }

    private final MqttSessions sessions;
    private final PacketCodec codec = new PacketCodec();
    private final PublishPacket publish = new PublishPacket(codec);
    private final SessionEvents events = new SessionEvents(this);
    private final RateThrottle throttle;

    private Stage stage = Stage.NEW;
    private boolean version5;
    private String givenClientId = "";
    private int maxMessageBytes;
    private long expirySeconds;

    /** Held only while connecting. */
    private ConnectPacket connect;

    private MqttSession session;

    /** Set before the connection has subscriptions, so all lanes that deliver to it see it. */
    private OpenSession open;

    /** Null while there is no will to publish. */
    private String willSubject;

    /** The subject of a bridge's state if its user may not publish there, else null. */
    private byte[] ignoredSubject;

    public MqttConnection(
            ClientContext context, MqttSessions sessions, LoopLane lane, Channel channel, ConnectionInfo info) {
        super(context, lane, channel, info);
        this.sessions = sessions;
        this.throttle = new RateThrottle(this, context.clients(), publish, _ -> publish());
    }

    /** A bridge's default notification is no fault of its user, so it is acknowledged without counting as refused. */
    private void publish() {
        if (ignoredSubject == null
                || publish.qos == 2
                || publish.subject.length() != ignoredSubject.length
                || !publish.subject.startsWith(ignoredSubject)) {
            open.publishes.publish(publish);
            return;
        }
        publisher.count(publish.sentLength());
        if (publish.qos == 1) {
            byte[] answer = PacketCodec.success(MqttMessageType.PUBACK, publish.packetId);
            open.publishes.then(() -> send(answer));
        }
    }

    @Override
    public void start() {
        login.awaitConnect();
    }

    private MqttOptions options() {
        return context.options().mqtt();
    }

    private static int typeOf(byte firstByte) {
        return firstByte >> 4 & 0xF;
    }

    /** Checks a packet's type and size before its body is read. */
    void checkHeader(byte firstByte, int size) {
        int type = typeOf(firstByte);
        PacketException.require(
                (type == CONNECT) == (stage == Stage.NEW), "CONNECT must be the first packet, and come only once");
        if (type == PUBLISH) {
            // The exact check follows once the topic's length is known.
            checkSize(size - 2 * MqttTopics.MAX_TOPIC_BYTES);
            return;
        }
        int most = type == SUBSCRIBE || type == UNSUBSCRIBE ? MAX_FILTERS_PACKET_BYTES : MAX_CONTROL_PACKET_BYTES;
        if (size > most) {
            throw new PacketException(Reason.PACKET_TOO_LARGE, "this packet can have at most " + most + " bytes");
        }
    }

    private void checkSize(int size) {
        if (size > maxMessageBytes) {
            if (session != null) {
                session.count(Loss.PUBLISH_LIMIT);
            }
            throw new PacketException(
                    Reason.PACKET_TOO_LARGE, "a message can have at most " + maxMessageBytes + " bytes");
        }
    }

    private void checkQos(int qos) {
        if (qos == 2 && options().rejectQos2Publish()) {
            throw new PacketException(Reason.QOS_NOT_SUPPORTED, "this server is configured to reject QoS 2");
        }
    }

    /** Handles a whole packet, whose fixed header ends at {@code body}. */
    void receive(byte[] bytes, int start, int body, int end) {
        int type = typeOf(bytes[start]);
        if (type == PUBLISH) {
            publish.read(bytes, start, body, end, version5);
            lane.spend((publish.payload.offset() - body) / 32);
            checkSize(publish.contentLength());
            checkQos(publish.qos);
            throttle.publish(publish.subject.bytes());
            return;
        }
        lane.spend(end - start);
        if (type == CONNECT) {
            stage = Stage.CONNECTING;
            connect = codec.decodeConnect(bytes, start, body, end);
            version5 = connect.terms().version5();
            givenClientId = connect.terms().clientId();
            keepAlive().greeted();
            login.authenticate(connect.login());
        } else if (type == DISCONNECT) {
            PacketException.require(version5 || body == end, "DISCONNECT has no body in MQTT 3.1.1");
            disconnect((MqttReasonCodeAndPropertiesVariableHeader)
                    codec.decode(bytes, start, end).variableHeader());
        } else {
            open.receive(codec.decode(bytes, start, end));
        }
    }

    @Override
    protected void loggedIn() {
        if (isClosing()) {
            return;
        }
        if (!memory.tryCharge(CONNECTION_BYTES)) {
            close(ClosedReason.SUBSCRIPTION_MEMORY_EXCEEDED);
            return;
        }
        try {
            ClientIds.requireUnreserved(this, connect.terms().clientId());
            Will will = connect.will() == null ? null : authorize(connect.will());
            willSubject = will == null ? null : will.message().subject();
            expirySeconds = capped(connect.expirySeconds());
            if (expirySeconds > 0) {
                ClientIds.requireLastingOwner(identity());
            }
            int window = Math.min(
                    Delivery.LAST_SESSION_ID,
                    Math.min(connect.terms().receiveMaximum(), options().maxAckPending()));
            Attach request = new Attach(
                    clientId(),
                    connect.cleanStart(),
                    expirySeconds,
                    window,
                    will,
                    userKey(),
                    ClientIds.userName(identity()));
            session = sessions.attach(account().name(), request, new Listener(pauseInput(), window));
        } catch (PacketException e) {
            fail(e.refusal());
        }
    }

    @Override
    protected String sessionId() {
        return givenClientId;
    }

    private String clientId() {
        return ClientIds.of(identity(), connect.terms().clientId());
    }

    /** An auth callout's users have no lasting key, and a tenant can sign a JWT with a device's key. */
    private String userKey() {
        return identity().issuerKey() == null
                        || identity().grant() != null
                        || identity().tenantSigned()
                ? ""
                : identity().user();
    }

    private long capped(long seconds) {
        return Math.min(seconds, Math.max(1, options().maxSessionExpiry().toSeconds()));
    }

    /** Applies mappings and permissions. Returns null if the client may connect, but without its will. */
    private Will authorize(Will will) {
        MqttMessage given = will.message();
        if (Subjects.matches(BRIDGE_STATE, given.subject()) && !permissions().canPublish(given.subject())) {
            ignoredSubject = given.subject().getBytes(StandardCharsets.ISO_8859_1);
            return null;
        }
        checkQos(will.qos());
        checkSize(given.payload().length
                + given.headers().length
                - PublishHeaders.plain(will.qos(), will.retain()).length);
        Envelope message = publisher.open();
        try {
            message.setSubject(given.subject());
            message.setReply(MessageProperties.of(given.headers()).responseSubject());
            Publisher.Verdict verdict = publisher.admit(message);
            String subject = message.subject();
            // The server publishes the will, and must not lend its own rights to an API request.
            if (verdict == Publisher.Verdict.DENIED || subject.startsWith("$JS.") || subject.startsWith("$SYS.REQ.")) {
                Refusal refusal = Refusal.denied(permissions(), "publish a will", subject, message.reply());
                throw new PacketException(refusal.reason(), refusal.text());
            }
            return verdict == Publisher.Verdict.ROUTE
                    ? new Will(
                            new MqttMessage(subject, given.headers(), given.payload()),
                            will.qos(),
                            will.retain(),
                            will.delaySeconds(),
                            will.expirySeconds())
                    : null;
        } finally {
            publisher.end(message);
        }
    }

    private final class Listener implements SessionListener {
        private final ReadPause pause;
        private final int window;

        Listener(ReadPause pause, int window) {
            this.pause = pause;
            this.window = window;
        }

        @Override
        public void attached(boolean present, long queueId, List<TopicSubscription> stored) {
            events.execute(() -> {
                open = new OpenSession(
                        new AttachedClient(
                                MqttConnection.this,
                                connect.terms().withClientId(clientId()),
                                codec,
                                session,
                                queueId,
                                events,
                                MqttConnection.this::fail),
                        window);
                stage = Stage.OPEN;
                send(codec.connack(0, present, connackProperties()));
                // CONNACK must be in the queue before another lane can deliver.
                outbox(lane).passFrom(0);
                open.requests.restore(stored);
                keepAlive().expectInputEvery(TimeUnit.MILLISECONDS.toNanos(1500L * connect.keepAliveSeconds()));
                connect = null;
                pause.resume();
            });
        }

        @Override
        public void deliver(Delivery delivery) {
            events.execute(() -> open.stored.deliver(delivery));
        }

        @Override
        public void release(int packetId) {
            events.execute(() -> open.stored.release(packetId));
        }

        @Override
        public void ended(Failure failure, String reason) {
            events.execute(() -> fail(new Refusal(Reason.of(failure), reason)));
        }
    }

    private MqttProperties connackProperties() {
        MqttProperties properties = new MqttProperties();
        properties.add(new IntegerProperty(MqttProperties.RECEIVE_MAXIMUM, Publishes.MAX_UNANSWERED));
        properties.add(new IntegerProperty(MqttProperties.TOPIC_ALIAS_MAXIMUM, PublishPacket.MAX_ALIASES));
        // A tiny payload limit must not keep a client from subscribing.
        properties.add(new IntegerProperty(
                MqttProperties.MAXIMUM_PACKET_SIZE, Math.max(maxMessageBytes, MqttTopics.MAX_TOPIC_BYTES)));
        if (expirySeconds != connect.expirySeconds()) {
            properties.add(new IntegerProperty(MqttProperties.SESSION_EXPIRY_INTERVAL, (int) expirySeconds));
        }
        if (connect.assignedId()) {
            properties.add(new StringProperty(
                    MqttProperties.ASSIGNED_CLIENT_IDENTIFIER, connect.terms().clientId()));
        }
        if (options().rejectQos2Publish()) {
            properties.add(new IntegerProperty(MqttProperties.MAXIMUM_QOS, 1));
        }
        return properties;
    }

    private void disconnect(MqttReasonCodeAndPropertiesVariableHeader header) {
        long expiry = PacketCodec.number(header.properties(), MqttProperties.SESSION_EXPIRY_INTERVAL, expirySeconds);
        PacketException.require(
                expirySeconds > 0 || expiry == 0, "a session expiry of 0 cannot be raised at DISCONNECT");
        expirySeconds = capped(expiry);
        if (header.reasonCode() == 0) {
            if (willSubject != null && !open.publishes.isIdle()) {
                // The client may reconnect before the detach, and that takeover would publish the will.
                session.dropWill();
            }
            willSubject = null;
        }
        var _ = pauseInput();
        afterPublishes(() -> close(ClosedReason.CLIENT_CLOSED));
    }

    void afterPublishes(Runnable task) {
        if (stage == Stage.OPEN && !isClosing()) {
            open.publishes.then(task);
        } else {
            task.run();
        }
    }

    /** Closes the connection with a reason code, and reports the cause to its account. */
    void fail(Refusal refusal) {
        if (isClosing()) {
            return;
        }
        log("closing: {}", refusal.text());
        if (isConnected() && refusal.reason() != Reason.TAKEN_OVER) {
            refuse(refusal.reason().closedReason().text() + ": " + refusal.text());
        }
        closeOnLoop(refusal.reason().closedReason(), lastPacket(refusal));
    }

    private byte[] lastPacket(Refusal refusal) {
        return switch (stage) {
            case NEW -> null;
            case CONNECTING -> codec.refuseConnect(refusal);
            case OPEN -> codec.disconnect(refusal);
        };
    }

    @Override
    protected byte[] lastWord(ClosedReason reason, String error) {
        return reason == ClosedReason.CLIENT_CLOSED
                ? null
                : lastPacket(new Refusal(Reason.of(reason), error == null ? reason.text() : error));
    }

    @Override
    protected byte[] explain(ClosedReason reason) {
        return lastWord(reason, null);
    }

    @Override
    protected byte[] errorLine(String text) {
        return null;
    }

    @Override
    protected void stopping(ClosedReason reason) {
        if (open != null) {
            open.publishes.close();
        }
        if (session != null) {
            boolean permitted = Reason.of(reason) != Reason.NOT_AUTHORIZED
                    && !isSilenced()
                    && !account().restriction().stopsPublishing();
            session.detach(stage == Stage.OPEN && willSubject != null && permitted, expirySeconds);
        }
    }

    @Override
    protected void permissionsChanged() {
        if (willSubject != null && !permissions().canPublish(willSubject)) {
            willSubject = null;
            session.dropWill();
        }
        if (open != null) {
            open.permissionsChanged();
        }
    }

    @Override
    protected void limitsChanged(boolean announce) {
        long ofLinks = context.options().maxPayload();
        maxMessageBytes = (int) Math.min(login.maxPayload(), ofLinks - Math.min(OWN_HEADER_BYTES, ofLinks / 2));
    }

    @Override
    protected RateThrottle throttle() {
        return throttle;
    }

    /** A session's queue knows no aliases, and MQTT clients have no inbox by default. */
    @Override
    public boolean canSubscribe(String pattern, String queue) {
        return super.canSubscribe(pattern, queue) && !permissions().needsAlias(pattern, queue);
    }

    @Override
    protected DenyFilter denyFilter(String pattern, String queue) {
        return LiveDeliveries.filter(pattern, super.denyFilter(pattern, queue));
    }

    @Override
    public boolean echoes() {
        return true;
    }

    @Override
    public void deliver(Lane from, Envelope message, SubscriptionTarget.Client subscription, Slice subject) {
        open.live.deliver(from, message, subscription, subject);
    }

    /** The memory that is charged as the connection's input, besides an incomplete packet. */
    long heldBytes() {
        long will = connect == null || connect.will() == null
                ? 0
                : connect.will().message().size();
        return will + throttle.heldBytes() + publish.aliasBytes() + (open == null ? 0 : open.heldBytes());
    }

    void trim() {
        if (throttle.heldBytes() == 0) {
            publish.clear();
        }
    }
}
