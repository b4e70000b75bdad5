package io.penstock.applications;

import static io.penstock.applications.Steps.LETTERS;
import static io.penstock.applications.Steps.WAIT;
import static io.penstock.applications.Steps.acknowledge;
import static io.penstock.applications.Steps.read;

import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.IterableConsumer;
import io.nats.client.Message;
import io.nats.client.StreamContext;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.OrderedConsumerConfiguration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** An application on the stream and consumer contexts of jnats. */
public final class SimplifiedApi {
    private SimplifiedApi() {}

    public static void main(String[] args) throws Exception {
        Connection connection = Steps.connect();
        try {
            run(connection);
        } finally {
            connection.close();
        }
    }

    static void run(Connection connection) throws Exception {
        Steps.declareStreams(connection);
        IterableConsumer events = connection
                .getStreamContext("events")
                .createOrderedConsumer(new OrderedConsumerConfiguration())
                .iterate();
        Steps.publish(connection);
        read("ordered, on interest", _ -> events.nextMessage(WAIT).getData());

        acknowledge("next", durable(connection.getStreamContext("jobs"), "next")::next);
        StreamContext orders = connection.getStreamContext("orders");
        acknowledge("fetchMessages", durable(orders, "fetch").fetchMessages(LETTERS.size())::nextMessage);
        acknowledge("fetchBytes", durable(orders, "bytes").fetchBytes(1 << 20)::nextMessage);
        IterableConsumer iterable = durable(orders, "iterate").iterate();
        acknowledge("iterate", () -> iterable.nextMessage(WAIT));
        BlockingQueue<Message> inbox = new LinkedBlockingQueue<>();
        durable(orders, "consume").consume(inbox::add);
        acknowledge("consume", inbox::take);

        Buckets.use(connection);
    }

    private static ConsumerContext durable(StreamContext stream, String name) throws Exception {
        return stream.createOrUpdateConsumer(
                ConsumerConfiguration.builder().durable(name).build());
    }
}
