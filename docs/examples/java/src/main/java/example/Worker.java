package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.AuthHandler;
import io.nats.client.Connection;
import io.nats.client.ConsumeOptions;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.time.Duration;

/** Processes tasks until it is stopped, and acknowledges each one after its work is done. */
public final class Worker {
    private Worker() {}

    public static void main(String[] args) throws Exception {
        AuthHandler credentials = Nats.credentials(System.getenv("NATS_CREDS"));
        // The first signature loads the crypto library, which can outlast the login timeout on a busy machine.
        credentials.sign(new byte[0]);
        Connection connection = Nats.connect(Options.builder()
                .server(System.getenv("NATS_URL"))
                .authHandler(credentials)
                .connectionTimeout(Duration.ofSeconds(10))
                .maxReconnects(-1)
                .build());
        try {
            // The ack wait also runs for buffered messages, so the buffer is small.
            ConsumeOptions options =
                    ConsumeOptions.builder().batchSize(10).expiresIn(5000).build();
            connection.getConsumerContext("TASKS", "workers").consume(options, Worker::handle);
            Thread.currentThread().join();
        } finally {
            connection.close();
        }
    }

    private static void handle(Message message) {
        String task = new String(message.getData(), UTF_8);
        try {
            work(task);
            message.ack();
        } catch (NumberFormatException e) {
            System.err.println("invalid " + task + ": " + e);
            message.term();
        } catch (RuntimeException e) {
            System.err.println("failed " + task + ": " + e);
            message.nakWithDelay(Duration.ofSeconds(1));
        }
    }

    /** Must be safe to repeat: a task whose acknowledgement is lost is delivered again. */
    private static void work(String task) {
        System.out.println("processed " + Long.parseLong(task));
    }
}
