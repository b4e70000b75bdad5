package io.penstock.controlplane.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.controlplane.problem.ErrorCode;
import io.penstock.controlplane.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** {@link Messaging} over the account's management connection. Thread-safe. */
@ApplicationScoped
class NatsMessaging implements Messaging {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** The broker does not count a queue group with this prefix as interest in a consumer's deliveries. */
    private static final String TAIL_QUEUE_PREFIX = "_penstock_tail_";

    /** What may wait for a receiver, or for the caller of a request. */
    private static final long MAX_PENDING_BYTES = 8 << 20;

    private static final long MAX_PENDING_MESSAGES = 32_768;
    private static final byte[] NOTHING = {};

    private final NatsBroker broker;
    private final ObjectMapper json;
    private final Clock clock;

    NatsMessaging(NatsBroker broker, ObjectMapper json, Clock clock) {
        this.broker = broker;
        this.json = json;
        this.clock = clock;
    }

    private interface Sending<T> {
        T send(Connection connection, Headers headers) throws InterruptedException, TimeoutException;
    }

    @Override
    public void publish(String accountId, Outgoing message) {
        sending(accountId, message, (connection, headers) -> {
            connection.publish(message.subject(), headers, message.payload());
            connection.flush(PATIENCE);
            return null;
        });
    }

    @Override
    public Optional<JsonNode> store(String accountId, Outgoing message) {
        // A service on the same subject may reply before the stream does.
        Answer answer = ask(accountId, message, PATIENCE, reply -> isAcknowledgement(parse(reply.getData())));
        return switch (answer) {
            case Answer.NoResponders() -> Optional.empty();
            case Answer.TimedOut() -> throw unanswered();
            case Answer.Replied(RawMessage reply) -> {
                JsonNode ack = parse(reply.payload());
                if (ack.hasNonNull("error")) {
                    throw BrokerErrors.problem(ack.get("error"));
                }
                yield Optional.of(ack);
            }
        };
    }

    @Override
    public Answer request(String accountId, Outgoing message, Duration timeout) {
        return ask(accountId, message, timeout, reply -> true);
    }

    private Answer ask(String accountId, Outgoing message, Duration timeout, Predicate<Message> wanted) {
        return sending(accountId, message, (connection, headers) -> {
            // The tenant's clients may not publish to the connection's own inboxes.
            Subscription inbox = connection.subscribe("_INBOX." + NUID.nextGlobal());
            inbox.setPendingLimits(MAX_PENDING_MESSAGES, MAX_PENDING_BYTES);
            try {
                connection.publish(message.subject(), inbox.getSubject(), headers, message.payload());
                return await(inbox, System.nanoTime() + timeout.toNanos(), wanted);
            } finally {
                if (inbox.isActive()) {
                    inbox.unsubscribe();
                }
            }
        });
    }

    private Answer await(Subscription inbox, long deadline, Predicate<Message> wanted) throws InterruptedException {
        for (long left = deadline - System.nanoTime(); left > 0; left = deadline - System.nanoTime()) {
            Message reply = inbox.nextMessage(Duration.ofNanos(left));
            if (reply != null && reply.isStatusMessage() && reply.getStatus().getCode() == 503) {
                return new Answer.NoResponders();
            }
            if (reply != null && wanted.test(reply)) {
                return new Answer.Replied(raw(reply));
            }
        }
        return new Answer.TimedOut();
    }

    private <T> T sending(String accountId, Outgoing message, Sending<T> sending) {
        try {
            Headers headers = new Headers();
            message.headers().forEach((name, values) -> headers.add(name, values));
            long size = message.payload().length + (headers.isEmpty() ? 0L : headers.serializedLength());
            try (SharedConnection shared = broker.connectionFor(accountId, size)) {
                return sending.send(shared.connection(), headers);
            }
        } catch (IllegalArgumentException unsendable) {
            throw ProblemException.of(
                    ErrorCode.BROKER_REJECTED, "This cannot be sent to the broker: " + unsendable.getMessage() + ".");
        } catch (TimeoutException late) {
            throw unanswered();
        } catch (IllegalStateException closed) {
            throw NatsBroker.lost();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw NatsBroker.lost();
        }
    }

    @Override
    public Feed subscribe(String accountId, String subject, Receiver receiver) {
        try (SharedConnection shared = new SharedConnection(broker.connectApart(accountId))) {
            Dispatcher dispatcher = shared.connection()
                    .createDispatcher(message -> receiver.receive(
                            message.getSubject(),
                            message.getReplyTo(),
                            message.consumeByteCount(),
                            () -> raw(message)));
            dispatcher.setPendingLimits(MAX_PENDING_MESSAGES, MAX_PENDING_BYTES);
            dispatcher.subscribe(subject, TAIL_QUEUE_PREFIX + NUID.nextGlobal());
            shared.connection().flush(PATIENCE);
            // A refused subscription does not close the connection; it would look like a silent subject.
            String refusal = shared.connection().getLastError();
            if (refusal != null && !refusal.isEmpty()) {
                throw ProblemException.of(ErrorCode.UNAVAILABLE, "The broker refused the subscription: " + refusal);
            }
            return new NatsFeed(shared.share(), dispatcher);
        } catch (TimeoutException | IllegalStateException closed) {
            throw NatsBroker.lost();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw NatsBroker.lost();
        }
    }

    private record NatsFeed(SharedConnection shared, Dispatcher dispatcher) implements Feed {
        @Override
        public boolean isBroken() {
            return dispatcher.getDroppedCount() > 0 || shared.connection().getStatus() != Connection.Status.CONNECTED;
        }

        @Override
        public void close() {
            shared.close();
        }
    }

    private RawMessage raw(Message message) {
        byte[] headers = message.hasHeaders() ? message.getHeaders().getSerialized() : NOTHING;
        byte[] payload = message.getData() == null ? NOTHING : message.getData();
        return new RawMessage(0, clock.instant(), message.getSubject(), headers, payload);
    }

    private JsonNode parse(byte[] reply) {
        try {
            return json.readTree(reply == null ? NOTHING : reply);
        } catch (IOException notJson) {
            return MissingNode.getInstance();
        }
    }

    private static boolean isAcknowledgement(JsonNode reply) {
        return (reply.has("stream") && reply.has("seq")) || reply.path("error").has("err_code");
    }

    private static ProblemException unanswered() {
        return ProblemException.of(
                ErrorCode.BROKER_TIMEOUT,
                "The broker did not confirm the message within " + PATIENCE.toSeconds()
                        + " s. It may have been published.");
    }
}
