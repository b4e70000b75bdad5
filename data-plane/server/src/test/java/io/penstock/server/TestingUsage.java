package io.penstock.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StreamInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Reads the usage stream, and adds it up as billing does: the last values of each boot and account. */
public final class TestingUsage implements AutoCloseable {
    /** For reads that are polled: while a leader is missing, nobody answers. */
    private static final JetStreamOptions ATTEMPT =
            JetStreamOptions.builder().requestTimeout(Duration.ofSeconds(5)).build();

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Connection connection;
    private final List<JsonNode> reports = new ArrayList<>();
    private long read;

    /** @param user a user of the metering account */
    public TestingUsage(Options.Builder user) throws IOException, InterruptedException {
        connection = Nats.connect(user.build());
    }

    /** A client whose password is its name. */
    public static Options.Builder client(String url, String user) {
        return new Options.Builder()
                .server(url)
                .userInfo(user, user)
                .connectionTimeout(TestingProcessCluster.PATIENCE)
                .errorListener(new ErrorListener() {});
    }

    public static Options.Builder client(TestingNodeProcess node, String user) throws IOException {
        return client("nats://127.0.0.1:" + node.port("nats"), user);
    }

    /** Repeats until nothing is thrown: a stream may be missing or without a leader. */
    public static void eventually(ThrowingRunnable check) {
        Awaitility.await()
                .atMost(TestingProcessCluster.PATIENCE)
                .pollInSameThread()
                .untilAsserted(() -> {
                    try {
                        check.run();
                    } catch (IOException | JetStreamApiException e) {
                        throw new AssertionError(e);
                    }
                });
    }

    public JetStreamManagement streams() throws IOException {
        return connection.jetStreamManagement(ATTEMPT);
    }

    public StreamInfo info() throws IOException, JetStreamApiException {
        return streams().getStreamInfo("USAGE");
    }

    /** All reports so far. */
    public List<JsonNode> reports() throws IOException, JetStreamApiException {
        long last = info().getStreamState().getLastSequence();
        while (read < last) {
            MessageInfo message = streams().getMessage("USAGE", read + 1);
            JsonNode report = JSON.readTree(message.getData());
            String boot = report.get("boot").asText();
            assertThat(message.getSubject()).isEqualTo("usage." + boot);
            assertThat(message.getHeaders().getFirst("Nats-Msg-Id")).isEqualTo(boot + "-" + report.get("seq"));
            reports.add(report);
            read++;
        }
        return List.copyOf(reports);
    }

    /** The last line of an account for each boot and each restart of its counters. */
    public List<JsonNode> latest(String account) throws IOException, JetStreamApiException {
        Map<String, JsonNode> lines = new HashMap<>();
        for (JsonNode report : reports()) {
            for (JsonNode line : report.get("accounts")) {
                if (line.get("account").asText().equals(account)) {
                    lines.put(report.get("boot") + " " + line.get("since"), line);
                }
            }
        }
        return List.copyOf(lines.values());
    }

    public long total(String account, String field) throws IOException, JetStreamApiException {
        return latest(account).stream()
                .mapToLong(line -> line.path(field).asLong())
                .sum();
    }

    public void await(String account, String field, long expected) {
        eventually(() -> assertThat(total(account, field)).as(field).isEqualTo(expected));
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
