package io.penstock.localstack.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.api.ConsumerConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Publishes jobs and works them off, as {@code go/failover} does. Arguments: URLs, credentials file or "", stream. */
public final class Failover {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private Failover() {}

    private static void confirm(Message job, String id) {
        try {
            job.ackSync(Duration.ofSeconds(5));
            System.out.println("done " + id);
        } catch (TimeoutException | InterruptedException _) {
            // The job comes again.
        }
    }

    public static void main(String[] args) throws Exception {
        String stream = args[2];
        String subject = stream + ".java";
        Connection connection = Nats.connect(Options.builder()
                .servers(args[0].split(","))
                .noRandomize()
                .authHandler(args[1].isEmpty() ? null : Nats.credentials(args[1]))
                .connectionTimeout(Duration.ofSeconds(10))
                .build());
        connection
                .getStreamContext(stream)
                .createOrUpdateConsumer(ConsumerConfiguration.builder()
                        .durable("java")
                        .filterSubject(subject)
                        .build())
                .consume(job -> {
                    String id = new String(job.getData(), UTF_8).strip();
                    System.out.println("got " + id);
                    Thread.startVirtualThread(() -> confirm(job, id));
                });
        JetStream jetStream = connection.jetStream();
        for (int n = 1; ; LockSupport.parkNanos(INTERVAL.toNanos())) {
            String id = "java-" + n;
            PublishOptions options = PublishOptions.builder()
                    .messageId(id)
                    .expectedStream(stream)
                    .build();
            try {
                long seq =
                        jetStream.publish(subject, id.getBytes(UTF_8), options).getSeqno();
                System.out.println("stored " + id + " " + seq);
                n++;
            } catch (IOException | JetStreamApiException repeated) {
                System.err.println(repeated);
            }
        }
    }
}
