package io.penstock.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.pollinterval.PollInterval;

/** The Java client with shorthands for JetStream. Request bodies are JSON with apostrophes for quotes. */
public record TestingClient(Connection nats) implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(90);

    /** Most conditions ask a server, so a long wait asks less often. */
    static final PollInterval BACKOFF = (count, _) -> Duration.ofMillis(Math.min(20L * count, 250));

    /** For reads that are polled, since a leader may be missing. */
    private static final Duration ATTEMPT = Duration.ofSeconds(2);

    private static final int IN_FLIGHT = 1_000;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Connects as a user whose password is its name. */
    public static TestingClient connect(TestingNodeProcess node, String user) throws IOException, InterruptedException {
        return new TestingClient(Nats.connect(new Options.Builder()
                .server("nats://127.0.0.1:" + node.port("nats"))
                .userInfo(user, user)
                .ignoreDiscoveredServers()
                .noReconnect()
                .connectionTimeout(PATIENCE)
                .errorListener(new ErrorListener() {})
                .build()));
    }

    public static ConditionFactory eventually() {
        return Awaitility.await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(BACKOFF);
    }

    /** The texts {@code first} to {@code last}, which {@link #publish} sends. */
    public static List<String> numbers(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(Integer::toString).toList();
    }

    public static String text(Message message) {
        return new String(message.getData(), UTF_8);
    }

    /** The answer to a request of the API; a missing node without one. */
    public JsonNode ask(String subject, String body) {
        return request("$JS.API." + subject, null, body, PATIENCE);
    }

    public JsonNode request(String subject, Headers headers, String body, Duration patience) {
        try {
            Message answer =
                    nats.request(subject, headers, body.replace('\'', '"').getBytes(UTF_8), patience);
            return answer == null ? JSON.missingNode() : JSON.readTree(answer.getData());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** As {@link #ask}, for a request that must succeed. */
    public JsonNode require(String subject, String body) {
        return succeeded(ask(subject, body));
    }

    private static JsonNode succeeded(JsonNode answer) {
        assertThat(answer.isObject() && !answer.has("error"))
                .as("success: %s", answer)
                .isTrue();
        return answer;
    }

    public void stream(String name, String settings) {
        require("STREAM.CREATE." + name, "{'name':'" + name + "'," + settings + "}");
    }

    /** The answer to creating or updating a durable consumer with explicit acknowledgements. */
    public JsonNode consumer(String stream, String name, String settings) {
        return ask("CONSUMER.CREATE." + stream + "." + name, consumerRequest(stream, name, settings));
    }

    public static String consumerRequest(String stream, String name, String settings) {
        return "{'stream_name':'%s','config':{'durable_name':'%s','ack_policy':'explicit',%s}}"
                .formatted(stream, name, settings);
    }

    /** A read that the caller polls; a missing node when no answer comes soon. */
    public JsonNode attempt(String subject) {
        return request("$JS.API." + subject, null, "", ATTEMPT);
    }

    /** Polls a read until its answer has this value. */
    public JsonNode await(String subject, String pointer, Object value) {
        JsonNode[] last = new JsonNode[1];
        eventually().untilAsserted(() -> {
            last[0] = attempt(subject);
            assertThat(last[0].at(pointer).asText())
                    .as("%s of %s", pointer, last[0])
                    .isEqualTo(value.toString());
        });
        return last[0];
    }

    /** The stream's info once it has exactly so many messages. */
    public JsonNode awaitMessages(String stream, long messages) {
        return await("STREAM.INFO." + stream, "/state/messages", messages);
    }

    /** Publishes the numbers {@code first} to {@code last}, each of which must be acknowledged. */
    public void publish(String subject, int first, int last) throws IOException {
        List<CompletableFuture<Message>> answers = new ArrayList<>();
        for (int number = first; number <= last; number++) {
            answers.add(
                    nats.requestWithTimeout(subject, Integer.toString(number).getBytes(UTF_8), PATIENCE));
            if (answers.size() == IN_FLIGHT || number == last) {
                for (CompletableFuture<Message> answer : answers) {
                    succeeded(JSON.readTree(answer.join().getData()));
                }
                answers.clear();
            }
        }
    }

    /** Waits until a stream has so many messages, and reads them. */
    public List<Message> read(String stream, int messages)
            throws IOException, JetStreamApiException, InterruptedException {
        awaitMessages(stream, messages);
        Subscription subscription = nats.jetStream()
                .subscribe(
                        ">",
                        PushSubscribeOptions.builder().stream(stream)
                                .ordered(true)
                                .build());
        List<Message> read = new ArrayList<>();
        while (read.size() < messages) {
            Message next = subscription.nextMessage(PATIENCE);
            assertThat(next).as("message %d of %s", read.size() + 1, stream).isNotNull();
            read.add(next);
        }
        subscription.unsubscribe();
        return read;
    }

    /** The payloads of {@link #read}. */
    public List<String> texts(String stream, int messages)
            throws IOException, JetStreamApiException, InterruptedException {
        return read(stream, messages).stream().map(TestingClient::text).toList();
    }

    @Override
    public void close() {
        try {
            nats.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
