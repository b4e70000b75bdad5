package io.penstock.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.mqtt.port.Acknowledgement;
import io.penstock.broker.mqtt.port.Attach;
import io.penstock.broker.mqtt.port.Delivery;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.MqttSession;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.RetainedPage;
import io.penstock.broker.mqtt.port.SessionListener;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.mqtt.port.UserName;
import io.penstock.broker.mqtt.port.Will;
import io.penstock.broker.options.MqttOptions;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.node.mqtt.NodeSessions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A connection of account A at the session port, in virtual time. It acknowledges each delivery at once. */
public final class TestingAttachment implements SessionListener {
    public final MqttSession session;
    public final List<String> received = new ArrayList<>();
    public String ended;
    public boolean acknowledges = true;

    private final LongConsumer passTime;
    private boolean attached;

    public TestingAttachment(GroupHosts hosts, LongConsumer passTime, String clientId) {
        this(hosts, passTime, clientId, null);
    }

    public TestingAttachment(GroupHosts hosts, LongConsumer passTime, String clientId, Will will) {
        this(hosts, passTime, new Attach(clientId, false, 3_600, 16, will, "U" + clientId, UserName.UNKNOWN));
    }

    public TestingAttachment(GroupHosts hosts, LongConsumer passTime, Attach request) {
        this.passTime = passTime;
        this.session = new NodeSessions(hosts, () -> MqttOptions.plain("", 0), _ -> -1).attach("A", request, this);
        await(() -> attached || ended != null);
    }

    public static MqttMessage message(String subject, String payload) {
        return new MqttMessage(subject, TestingSimNode.headers("Nmqtt-Pub", "1"), payload.getBytes(UTF_8));
    }

    public void await(BooleanSupplier condition) {
        for (int i = 0; i < 3_000 && !condition.getAsBoolean(); i++) {
            passTime.accept(10_000_000);
        }
        assertThat(condition.getAsBoolean()).as("ended: %s", ended).isTrue();
    }

    public <T> Result<T> result(Consumer<Consumer<Result<T>>> request) {
        List<Result<T>> results = new ArrayList<>();
        request.accept(results::add);
        await(() -> !results.isEmpty());
        return results.getFirst();
    }

    public void subscribe(String filter) {
        List<TopicSubscription> wanted = List.of(new TopicSubscription(filter, 1, false, false, 0));
        assertThat(subscribe(wanted)).isInstanceOf(Result.Done.class);
    }

    public Result<Long> subscribe(List<TopicSubscription> wanted) {
        return result(done -> session.subscribe(wanted, done));
    }

    public Result<Void> retain(MqttMessage message) {
        return result(done -> session.retain(message, done));
    }

    /** Reads all pages, as {@code subject=payload}. */
    public List<String> retained(String pattern) {
        List<String> found = new ArrayList<>();
        for (RetainedPage.Cursor next = RetainedPage.Cursor.START; next != null; ) {
            RetainedPage.Cursor from = next;
            Result<RetainedPage> result = result(done -> session.readRetained(pattern, from, done));
            RetainedPage page = ((Result.Done<RetainedPage>) result).value();
            page.messages().forEach(one -> found.add(one.subject() + "=" + new String(one.payload(), UTF_8)));
            next = page.next();
        }
        return found;
    }

    @Override
    public void attached(boolean present, long queueId, List<TopicSubscription> subscriptions) {
        attached = true;
    }

    @Override
    public void deliver(Delivery delivery) {
        received.add(new String(delivery.message().payload(), UTF_8));
        if (acknowledges) {
            session.acknowledge(delivery.packetId(), Acknowledgement.PUBACK);
        }
    }

    @Override
    public void release(int packetId) {
        throw new AssertionError("PUBREL at QoS 1");
    }

    @Override
    public void ended(Failure failure, String reason) {
        ended = failure + ": " + reason;
    }
}
