package io.penstock.applications;

import static io.penstock.applications.Steps.LETTERS;
import static io.penstock.applications.Steps.WAIT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.StreamContext;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatcher;
import io.nats.client.api.OrderedConsumerConfiguration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;

/** Prints what a consumer, an ordered consumer and a bucket's watcher receive, until each has the last letter. */
public final class Idle {
    private static final CountDownLatch FINISHED = new CountDownLatch(3);

    private Idle() {}

    @SuppressWarnings("try") // Nothing interrupts close().
    public static void main(String[] args) throws Exception {
        try (Connection connection = Steps.connect()) {
            StreamContext orders = connection.getStreamContext("orders");
            orders.createOrUpdateConsumer(
                            ConsumerConfiguration.builder().durable("java").build())
                    .consume(message -> {
                        try {
                            message.ackSync(WAIT);
                        } catch (TimeoutException e) {
                            throw new IllegalStateException(e);
                        }
                        receive("consume", message.getData());
                    });
            orders.createOrderedConsumer(new OrderedConsumerConfiguration())
                    .consume(message -> receive("ordered", message.getData()));
            connection.keyValue("settings").watchAll(new KeyValueWatcher() {
                @Override
                public void watch(KeyValueEntry entry) {
                    receive("watch", entry.getValue());
                }

                @Override
                public void endOfData() {}
            });
            FINISHED.await();
        }
    }

    private static void receive(String way, byte[] data) {
        String letter = new String(data, UTF_8);
        System.out.println(way + ": " + letter);
        if (letter.equals(LETTERS.getLast())) {
            FINISHED.countDown();
        }
    }
}
