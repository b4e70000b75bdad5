package io.penstock.jetstream.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.broker.mqtt.port.Acknowledgement;
import io.penstock.broker.mqtt.port.Attach;
import io.penstock.broker.mqtt.port.Delivery;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.MqttSession;
import io.penstock.broker.mqtt.port.MqttSessions;
import io.penstock.broker.mqtt.port.Queued;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.SessionListener;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.mqtt.port.Will;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** An MQTT client with a persistent session, which keeps its side of QoS 1 and 2 across connections to the port. */
final class TestingDevice {
    private static final int WINDOW = 4;
    private static final long EXPIRY_SECONDS = 86_400;

    final String name;

    /** The payloads that reached the application, and those that it published: {@code <name>-q<qos>-<number>}. */
    final List<String> received = new ArrayList<>();

    final List<String> published = new ArrayList<>();

    /** The wills of accepted connections that were lost or taken over. */
    final List<String> owedWills = new ArrayList<>();

    final List<String> violations = new ArrayList<>();

    private final List<TopicSubscription> subscriptions;
    private final Map<Integer, Outgoing> outgoing = new LinkedHashMap<>();
    private final Set<Integer> awaitingRelease = new HashSet<>();
    private final Map<String, String> messageIds = new HashMap<>();
    private Connection connection;
    private int connections;
    private boolean subscribed;

    private record Outgoing(String payload, int qos, boolean recorded) {}

    TestingDevice(String name, String... filters) {
        this.name = name;
        this.subscriptions = Arrays.stream(filters)
                .map(filter -> new TopicSubscription(filter, 2, false, false, 0))
                .toList();
    }

    private MqttMessage message(String payload, int qos) {
        return new MqttMessage("t." + name, TestingSimNode.headers(MqttHeaders.QOS, "" + qos), payload.getBytes(UTF_8));
    }

    /** Leaves any earlier connection open, so that this one takes it over. */
    void connect(MqttSessions node) {
        abandon();
        connection = new Connection(node, name + "-will-" + ++connections);
        Will will = new Will(message(connection.will, 2), 2, false, 0, -1);
        connection.session = node.attach("A", new Attach(name, false, EXPIRY_SECONDS, WINDOW, will), connection);
    }

    /** Forgets the connection without telling its node. */
    void abandon() {
        if (connection != null && connection.accepted) {
            owedWills.add(connection.will);
        }
        connection = null;
    }

    void drop() {
        if (connection != null) {
            connection.close();
        }
    }

    /** Breaks the connection after this many more packets. */
    void dropAfter(int packets) {
        if (connection != null) {
            connection.packetsLeft = packets;
        }
    }

    /** Null while it has no connection. */
    MqttSessions node() {
        return connection == null ? null : connection.node;
    }

    String will() {
        return connection.will;
    }

    boolean isIdle() {
        return connection != null
                && connection.accepted
                && subscribed
                && outgoing.isEmpty()
                && awaitingRelease.isEmpty();
    }

    /** Takes the lowest free packet id, so that ids are reused at once. */
    void publish(int qos) {
        int packetId = 1;
        while (outgoing.containsKey(packetId)) {
            packetId++;
        }
        published.add(name + "-q" + qos + "-" + published.size());
        outgoing.put(packetId, new Outgoing(published.getLast(), qos, false));
        if (connection != null && connection.accepted) {
            connection.send(packetId);
        }
    }

    private void require(boolean condition, String violation) {
        if (!condition) {
            violations.add(name + ": " + violation);
        }
    }

    private final class Connection implements SessionListener {
        private final MqttSessions node;
        private final String will;
        private final Set<Integer> deliveredIds = new HashSet<>();
        private MqttSession session;
        private boolean accepted;
        private boolean closed;
        private int packetsLeft = Integer.MAX_VALUE;

        Connection(MqttSessions node, String will) {
            this.node = node;
            this.will = will;
        }

        void close() {
            if (connection == this) {
                abandon();
            }
            if (!closed) {
                closed = true;
                session.detach(true, EXPIRY_SECONDS);
            }
        }

        /** Whether the next packet gets through. */
        private boolean passes() {
            if (packetsLeft-- == 0) {
                close();
            }
            return connection == this;
        }

        private <T> Consumer<Result<T>> onSuccess(Consumer<T> next) {
            return result -> {
                if (!(result instanceof Result.Done<T> done)) {
                    close();
                } else if (passes()) {
                    next.accept(done.value());
                }
            };
        }

        @Override
        public void attached(boolean present, long queueId, List<TopicSubscription> resumed) {
            if (!passes()) {
                return;
            }
            accepted = true;
            if (subscribed) {
                require(present && resumed.size() == subscriptions.size(), "the session was lost");
            } else {
                session.subscribe(subscriptions, onSuccess(_ -> subscribed = true));
            }
            outgoing.keySet().forEach(this::send);
        }

        void send(int packetId) {
            Outgoing next = outgoing.get(packetId);
            if (next.recorded) {
                session.release(packetId, onSuccess(_ -> outgoing.remove(packetId)));
                return;
            }
            Consumer<Result<Queued>> answer = onSuccess(_ -> acknowledged(packetId, next));
            session.publish(message(next.payload, next.qos), next.qos, packetId, result -> {
                if (next.qos == 2 && result instanceof Result.Done<Queued>(Queued queued)) {
                    String first = messageIds.computeIfAbsent(next.payload, _ -> queued.messageId());
                    require(first.equals(queued.messageId()), next.payload + " got a second message id");
                }
                answer.accept(result);
            });
        }

        private void acknowledged(int packetId, Outgoing sent) {
            if (sent.qos == 1) {
                outgoing.remove(packetId);
            } else {
                outgoing.put(packetId, new Outgoing(sent.payload, 2, true));
                if (passes()) {
                    send(packetId);
                }
            }
        }

        @Override
        public void deliver(Delivery delivery) {
            if (!passes()) {
                return;
            }
            String payload = new String(delivery.message().payload(), UTF_8);
            require(
                    delivery.sharedFilter() != null || deliveredIds.add(delivery.packetId()),
                    payload + " was resent on an open connection");
            if (delivery.qos() == 1 || awaitingRelease.add(delivery.packetId())) {
                received.add(payload);
            }
            require(awaitingRelease.size() <= WINDOW, "the window was exceeded");
            if (passes()) {
                session.acknowledge(
                        delivery.packetId(), delivery.qos() == 1 ? Acknowledgement.PUBACK : Acknowledgement.PUBREC);
            }
        }

        @Override
        public void release(int packetId) {
            if (passes()) {
                awaitingRelease.remove(packetId);
            }
            if (passes()) {
                session.acknowledge(packetId, Acknowledgement.PUBCOMP);
            }
        }

        @Override
        public void ended(Failure failure, String reason) {
            close();
        }
    }
}
