package io.penstock.localstack.clients;

import io.nats.client.AuthHandler;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.api.ConsumerConfiguration;
import java.util.concurrent.TimeUnit;

/** The Java twin of tests/e2e/clients/go/worker. */
public final class Worker {
    private Worker() {}

    public static void main(String[] args) throws Exception {
        AuthHandler credentials = Nats.credentials(args[1]);
        // The first signature loads the crypto library, which can outlast the login timeout on a busy machine.
        credentials.sign(new byte[0]);
        Connection connection = Nats.connect(args[0], credentials);
        ConsumerConfiguration config = ConsumerConfiguration.builder()
                .durable(args[2])
                .filterSubject("jobs." + args[2])
                .build();
        connection.jetStreamManagement().createConsumer("JOBS", config);
        connection.jetStreamManagement().updateConsumer("JOBS", config);
        connection.jetStreamManagement().addOrUpdateConsumer("JOBS", config);
        connection.getConsumerContext("JOBS", args[2]).consume(message -> {
            System.out.println("delivery " + message.metaData().deliveredCount());
            TimeUnit.MILLISECONDS.sleep(Long.parseLong(args[3]));
            if (args[4].equals("nak")) {
                message.nak();
            } else {
                message.ack();
            }
        });
        System.out.println("ready");
        Thread.currentThread().join();
    }
}
