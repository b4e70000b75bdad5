package io.penstock.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.StreamInfo;
import io.penstock.chaos.check.Entry;
import io.penstock.chaos.host.Api;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Reads streams back through whichever node leads them. */
public final class Stored {
    private static final int NO_MESSAGE = 10037;
    private static final Duration STEP = Duration.ofSeconds(5);
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** A node that has just started answers slowly on a busy machine. Nothing is asked twice: a lost request is a finding. */
    private static final JetStreamOptions PATIENT =
            JetStreamOptions.builder().requestTimeout(Duration.ofSeconds(10)).build();

    /** Requests in flight. */
    private static final int AT_ONCE = 100;

    private Stored() {}

    /** All messages. */
    public static List<Entry> read(Connection connection, String stream)
            throws IOException, JetStreamApiException, InterruptedException {
        List<Entry> entries = new ArrayList<>();
        StreamInfo info = connection.jetStreamManagement(PATIENT).getStreamInfo(stream);
        long last = info.getStreamState().getLastSequence();
        if (info.getStreamState().getMsgCount() == 0) {
            return entries;
        }
        JetStreamSubscription subscription = connection
                .jetStream(PATIENT)
                .subscribe(
                        ">",
                        PushSubscribeOptions.builder().stream(stream)
                                .ordered(true)
                                .build());
        long until = System.nanoTime() + LIMIT.toNanos();
        while (System.nanoTime() < until) {
            Message message = subscription.nextMessage(STEP);
            if (message == null) {
                continue;
            }
            long sequence = message.metaData().streamSequence();
            entries.add(entry(message));
            if (sequence >= last || message.metaData().pendingCount() == 0) {
                break;
            }
        }
        subscription.unsubscribe();
        return entries;
    }

    /** Those of these messages that are there. For streams whose retention a consumer would disturb. */
    static List<Entry> get(Connection connection, String stream, List<Long> sequences)
            throws IOException, InterruptedException {
        List<Entry> entries = new ArrayList<>();
        for (int from = 0; from < sequences.size(); from += AT_ONCE) {
            List<CompletableFuture<Message>> answers = new ArrayList<>();
            for (long sequence : sequences.subList(from, Math.min(sequences.size(), from + AT_ONCE))) {
                byte[] request = ("{\"seq\":" + sequence + "}").getBytes(StandardCharsets.UTF_8);
                answers.add(connection.requestWithTimeout(
                        "$JS.API.STREAM.MSG.GET." + stream, request, PATIENT.getRequestTimeout()));
            }
            for (CompletableFuture<Message> answer : answers) {
                try {
                    found(Api.parse(Api.text(answer.get()))).ifPresent(entries::add);
                } catch (ExecutionException | CancellationException e) {
                    throw new IOException("no answer to a request for a message of " + stream, e);
                }
            }
        }
        return entries;
    }

    /** The message in an answer to MSG.GET; empty when the answer is that there is none. */
    static Optional<Entry> found(JsonNode answer) throws IOException {
        if (answer.at("/error/err_code").asInt() == NO_MESSAGE) {
            return Optional.empty();
        }
        JsonNode message = answer.path("message");
        if (message.isMissingNode()) {
            throw new IOException("a request for a message was answered with " + answer);
        }
        return Optional.of(new Entry(
                message.path("seq").asLong(),
                message.path("subject").asText(),
                decoded(message.path("hdrs")),
                decoded(message.path("data"))));
    }

    private static String decoded(JsonNode base64) {
        return new String(Base64.getDecoder().decode(base64.asText()), StandardCharsets.UTF_8);
    }

    /** What a consumer delivered. */
    static Entry entry(Message message) {
        String headers =
                message.hasHeaders() ? new String(message.getHeaders().getSerialized(), StandardCharsets.UTF_8) : "";
        return new Entry(message.metaData().streamSequence(), message.getSubject(), headers, Api.text(message));
    }
}
