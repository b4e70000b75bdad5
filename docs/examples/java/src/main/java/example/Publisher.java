package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.AuthHandler;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.api.PublishAck;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.Instant;

/** Stores each line of standard input as a task, once, and retries if it must. */
public final class Publisher {
    /** Retries must end within the stream's duplicate window, which is two minutes by default. */
    private static final Duration MAX_RETRY_TIME = Duration.ofMinutes(1);

    private Publisher() {}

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
            JetStream js = connection.jetStream();
            BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String task = lines.readLine(); task != null; task = lines.readLine()) {
                PublishAck ack = publish(js, task);
                System.out.println("stored " + task + " at sequence " + ack.getSeqno());
            }
        } finally {
            connection.close();
        }
    }

    private static PublishAck publish(JetStream js, String task)
            throws IOException, JetStreamApiException, InterruptedException {
        Instant deadline = Instant.now().plus(MAX_RETRY_TIME);
        // Every attempt has the same id, so the stream drops repeats.
        PublishOptions options = PublishOptions.builder()
                .messageId("task-" + task)
                .streamTimeout(Duration.ofSeconds(2))
                .build();
        while (true) {
            try {
                return js.publish("tasks.new", task.getBytes(UTF_8), options);
            } catch (IOException | JetStreamApiException e) {
                if (isFinal(e) || Instant.now().isAfter(deadline)) {
                    throw e;
                }
                System.err.println("retrying " + task + ": " + e.getMessage());
                Thread.sleep(500); // tidy: allowed, a pause between attempts
            }
        }
    }

    private static boolean isFinal(Exception failure) {
        return failure instanceof JetStreamApiException e && e.getErrorCode() < 500 && e.getErrorCode() != 429;
    }
}
