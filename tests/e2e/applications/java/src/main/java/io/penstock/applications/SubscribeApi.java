package io.penstock.applications;

import static io.penstock.applications.Steps.LETTERS;
import static io.penstock.applications.Steps.WAIT;
import static io.penstock.applications.Steps.acknowledge;
import static io.penstock.applications.Steps.read;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamReader;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.PushSubscribeOptions;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** An application on core messaging and the older {@code JetStream.subscribe} of jnats. */
public final class SubscribeApi {
    private SubscribeApi() {}

    public static void main(String[] args) throws Exception {
        Connection connection = Steps.connect();
        try {
            run(connection);
        } finally {
            connection.close();
        }
    }

    private static void run(Connection connection) throws Exception {
        connection
                .createDispatcher(message -> connection.publish(message.getReplyTo(), message.getData()))
                .subscribe("echo", "echoes");
        read(
                "request",
                letter ->
                        connection.request("echo", letter.getBytes(UTF_8)).get().getData());

        Steps.declareStreams(connection);
        JetStream js = connection.jetStream();
        JetStreamSubscription events = js.subscribe(
                "events", PushSubscribeOptions.builder().ordered(true).build());
        Steps.publish(connection);
        read("ordered, on interest", _ -> events.nextMessage(WAIT).getData());

        JetStreamSubscription push = js.subscribe("orders");
        acknowledge("push", () -> push.nextMessage(WAIT));
        JetStreamSubscription group = js.subscribe(
                "orders",
                "group",
                PushSubscribeOptions.builder().durable("group").build());
        acknowledge("group", () -> group.nextMessage(WAIT));
        BlockingQueue<Message> inbox = new LinkedBlockingQueue<>();
        js.subscribe("orders", connection.createDispatcher(), inbox::add, false);
        acknowledge("dispatcher", inbox::take);

        int batch = LETTERS.size();
        acknowledge(
                "fetch",
                js.subscribe("jobs", durable("fetch")).fetch(batch, WAIT).iterator()::next);
        var iterator = js.subscribe("orders", durable("iterate")).iterate(batch, WAIT);
        acknowledge("iterate", () -> iterator.hasNext() ? iterator.next() : null);
        JetStreamReader reader = js.subscribe("orders", durable("reader")).reader(batch, 1);
        acknowledge("reader", () -> reader.nextMessage(WAIT));
        JetStreamSubscription pull = js.subscribe("orders", durable("pull"));
        pull.pullNoWait(batch);
        acknowledge("pullNoWait", () -> pull.nextMessage(WAIT));

        Buckets.use(connection);
    }

    private static PullSubscribeOptions durable(String name) {
        return PullSubscribeOptions.builder().durable(name).build();
    }
}
