package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Message;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.OwnError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Publishes a bounded window of messages into the connector's stream, and returns the answers in publishing order. It
 * counts rejected messages; the caller counts the others. Owned by the connector's thread.
 *
 * @param <T> identifies a message to the caller
 */
public final class StreamWriter<T> implements AutoCloseable {
    private static final Set<Integer> PERMANENT_ERRORS = Set.of(
            JsError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.code(),
            JsError.STREAM_HEADER_EXCEEDS_MAXIMUM.code(),
            OwnError.SCHEMA_VIOLATION.code(),
            OwnError.SCHEMA_UNKNOWN_ID.code(),
            OwnError.SCHEMA_TOO_COSTLY.code());

    private final ConnectorContext context;
    private final BrokerClient broker;
    private final StreamDetails stream;
    private final LinkedHashMap<Long, Publish<T>> window = new LinkedHashMap<>();
    private long windowBytes;
    private long nextId;
    private long lastActivity;

    /** Set until the stream is known to take the next subject. */
    private boolean checkSubject = true;

    /** The last parsed answer for a newly stored message. Most answers differ from it only in the sequence. */
    private byte[] usualAnswer;

    private record Refusal(String description, boolean permanent) {}

    private static final class Publish<T> {
        final InboundMessage message;
        final T token;
        Outcome<T> outcome;
        ConnectorException failure;

        Publish(InboundMessage message, T token) {
            this.message = message;
            this.token = token;
        }

        boolean isAnswered() {
            return outcome != null || failure != null;
        }
    }

    private StreamWriter(ConnectorContext context, BrokerClient broker, StreamDetails stream) {
        this.context = context;
        this.broker = broker;
        this.stream = stream;
        broker.expectStream(stream.name());
    }

    public static <T> StreamWriter<T> open(ConnectorContext context) throws InterruptedException {
        BrokerClient broker = new BrokerClient(context.nats());
        return new StreamWriter<>(context, broker, StreamDetails.fetch(broker, context.definition().stream()));
    }

    /** The stream as it was when this writer opened. */
    public StreamDetails stream() {
        return stream;
    }

    /** Asks the broker about the stream that has the name now. */
    public StreamDetails currentStream() throws InterruptedException {
        return StreamDetails.fetch(broker, stream.name());
    }

    /** The headers of the subject's last message, if the stream has one. */
    public Optional<List<Header>> lastHeaders(String subject) throws InterruptedException {
        JsonNode answer = broker.tryCall(
                "STREAM.MSG.GET." + stream.name(),
                ConnectorJson.MAPPER
                        .createObjectNode()
                        .put("last_by_subj", subject)
                        .toString());
        if (answer.at("/error/err_code").asInt() == JsError.NO_MESSAGE_FOUND.code()) {
            return Optional.empty();
        }
        String encoded = BrokerClient.requireSuccess(answer).at("/message/hdrs").asText();
        return Optional.of(Header.parse(new String(Base64.getDecoder().decode(encoded), ISO_8859_1)));
    }

    /** Whether the message came from this stream, so that storing it would close a loop. */
    public boolean isLoop(InboundMessage message) {
        return message.isEchoOf(stream.identity());
    }

    public boolean isIdle() {
        return window.isEmpty();
    }

    public boolean hasRoom(InboundMessage message) {
        return isIdle()
                || (window.size() < BrokerClient.MAX_IN_FLIGHT_MESSAGES
                        && windowBytes + message.size() <= BrokerClient.MAX_IN_FLIGHT_BYTES);
    }

    /** Sends a message for which there is room. After an exception the window is empty. */
    public void publish(InboundMessage message, T token) throws InterruptedException {
        if (!hasRoom(message)) {
            throw new IllegalStateException("the window is full");
        }
        if (isIdle()) {
            if (checkSubject) {
                currentStream().requireSubject(message.subject());
                checkSubject = false;
            }
            lastActivity = System.nanoTime();
        }
        Publish<T> publish = new Publish<>(message, token);
        long id = nextId++;
        window.put(id, publish);
        windowBytes += message.size();
        HeaderBlock headers = message.headers();
        if (isTooLarge(message, headers)) {
            publish.outcome = new Outcome.Rejected<>(
                    token,
                    message,
                    "with its headers it exceeds the account's limit of " + broker.maxPayload() + " bytes");
            return;
        }
        try {
            broker.send(message.subject(), id, headers, message.payload());
        } catch (ConnectorException failure) {
            throw abandonWindow(failure);
        }
    }

    /**
     * Returns the next answers, waiting at most {@code wait} for the first.
     *
     * @throws ConnectorException if the stream is unavailable or full. The window is then empty, and its messages may or may not be stored.
     */
    public List<Outcome<T>> poll(Duration wait) throws InterruptedException {
        long now = System.nanoTime();
        List<Outcome<T>> outcomes = new ArrayList<>();
        while (!isIdle()) {
            Publish<T> first = window.firstEntry().getValue();
            if (first.outcome != null) {
                window.pollFirstEntry();
                windowBytes -= first.message.size();
                outcomes.add(first.outcome);
            } else if (first.failure != null || !receive(outcomes.isEmpty() ? now + wait.toNanos() : now)) {
                break;
            }
        }
        if (!outcomes.isEmpty()) {
            lastActivity = System.nanoTime();
        } else if (!isIdle() && window.firstEntry().getValue().failure != null) {
            throw abandonWindow(window.firstEntry().getValue().failure);
        } else if (!isIdle() && now - lastActivity > BrokerClient.MAX_REPLY_WAIT.toNanos()) {
            throw abandonWindow(BrokerClient.unavailable());
        }
        return outcomes;
    }

    /**
     * Follows {@code on_error} for a message that the stream refused, or throws to stall the connector.
     *
     * @param position names the message in its source
     * @param staysInSource whether the source keeps the message, so that a dead letter may leave out a large payload
     * @return true if the message is now a dead letter, and false if the tenant has skipped it
     */
    public boolean reject(InboundMessage message, String reason, String position, boolean staysInSource)
            throws InterruptedException {
        String problem = "A message for " + message.subject() + " cannot be stored: " + reason + ".";
        if (context.definition().onError() == Definition.OnError.DEAD_LETTER) {
            HeaderBlock headers = message.deadLetterHeaders(stream.name(), reason, position, /* whole= */ true);
            Optional<Refusal> refusal = isTooLarge(message, headers)
                    ? Optional.of(new Refusal("it is too large", true))
                    : storeDeadLetter(headers, message.payload());
            if (staysInSource && refusal.filter(Refusal::permanent).isPresent()) {
                refusal = storeDeadLetter(
                        message.deadLetterHeaders(stream.name(), reason, position, /* whole= */ false), new byte[0]);
            }
            if (refusal.isEmpty()) {
                context.progress().deadLettered(1);
                return true;
            }
            problem += " Its dead letter was refused: " + refusal.get().description() + ".";
        }
        if (!context.progress().takeSkip(position)) {
            throw ConnectorException.stallAt(position, Cause.MESSAGE, problem);
        }
        context.progress().skipped(1);
        return false;
    }

    private Optional<Refusal> storeDeadLetter(HeaderBlock headers, byte[] payload) throws InterruptedException {
        String subject = context.definition().deadLetterSubject();
        JsonNode answer = BrokerClient.json(broker.request(subject, headers, payload));
        return answer.has("stream") && !answer.has("error")
                ? Optional.empty()
                : Optional.of(new Refusal(
                        answer.at("/error/description").asText("no stream takes " + subject),
                        PERMANENT_ERRORS.contains(answer.at("/error/err_code").asInt())));
    }

    private boolean isTooLarge(InboundMessage message, HeaderBlock headers) {
        long limit = broker.maxPayload();
        return limit > 0 && message.payload().length + (long) headers.serializedLength() > limit;
    }

    private boolean receive(long deadline) throws InterruptedException {
        Message reply = broker.next(deadline);
        Publish<T> publish = reply == null ? null : window.get(broker.requestId(reply));
        if (publish != null && !publish.isAnswered()) {
            recordAnswer(publish, reply);
        }
        return reply != null;
    }

    /** Ignores replies that are not a stream's, because a core subscriber may answer too. */
    private void recordAnswer(Publish<T> publish, Message reply) {
        byte[] body = reply.getData();
        if (usualAnswer != null
                && Arrays.equals(body, 0, sequenceStart(body), usualAnswer, 0, sequenceStart(usualAnswer))) {
            publish.outcome = new Outcome.Stored<>(publish.token, false);
            return;
        }
        JsonNode answer = BrokerClient.json(reply);
        JsonNode error = answer.path("error");
        int code = error.path("err_code").asInt();
        if (!BrokerClient.status(reply).isEmpty()) {
            publish.failure = ConnectorException.retry(
                    Cause.STREAM,
                    "The stream " + stream.name() + " is unavailable, or does not take the subject "
                            + publish.message.subject() + ".");
        } else if (error.isMissingNode() && answer.path("stream").asText().equals(stream.name())) {
            publish.outcome =
                    new Outcome.Stored<>(publish.token, answer.path("duplicate").asBoolean());
            usualAnswer = answer.has("duplicate") ? usualAnswer : body;
        } else if (answer.has("seq")
                && !answer.path("stream").asText(stream.name()).equals(stream.name())) {
            checkSubject = true;
            publish.failure = ConnectorException.stall(
                    Cause.STREAM,
                    "The stream " + answer.path("stream").asText() + " now takes the subject "
                            + publish.message.subject() + ".");
        } else if (code == OwnError.PRODUCER_OUT_OF_ORDER.code()) {
            publish.outcome = new Outcome.OutOfOrder<>(publish.token, publish.message);
        } else if (PERMANENT_ERRORS.contains(code)) {
            publish.outcome = new Outcome.Rejected<>(
                    publish.token, publish.message, error.path("description").asText());
        } else if (error.has("code")) {
            publish.failure = BrokerClient.refusal(error);
        }
    }

    /** The index of the digits before an answer's closing brace. */
    private static int sequenceStart(byte[] answer) {
        int at = Math.max(0, answer.length - 1);
        while (at > 0 && answer[at - 1] >= '0' && answer[at - 1] <= '9') {
            at--;
        }
        return at;
    }

    private ConnectorException abandonWindow(ConnectorException failure) {
        window.clear();
        windowBytes = 0;
        return failure;
    }

    @Override
    public void close() {
        broker.close();
    }
}
