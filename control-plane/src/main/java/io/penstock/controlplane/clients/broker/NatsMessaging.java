package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.NUID;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.egress.RawHeaders;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** {@link Messaging} over the account's management connection. Thread-safe. */
@ApplicationScoped
class NatsMessaging implements Messaging {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** The broker does not count a queue group with this prefix as interest in a consumer's deliveries. */
    private static final String TAIL_QUEUE_PREFIX = "_penstock_tail_";

    /** What may wait for a receiver. */
    private static final long MAX_PENDING_BYTES = 8 << 20;

    private static final long MAX_PENDING_MESSAGES = 32_768;

    private final NatsBroker broker;
    private final ObjectMapper json;
    private final Clock clock;

    NatsMessaging(NatsBroker broker, ObjectMapper json, Clock clock) {
        this.broker = broker;
        this.json = json;
        this.clock = clock;
    }

    private interface Work<T> {
        T run() throws InterruptedException, TimeoutException;
    }

    @Override
    public void publish(String accountId, Outgoing message) {
        explained(() -> {
            Headers headers = headers(message);
            try (SharedConnection shared = broker.connectionFor(accountId, headers, message.payload())) {
                shared.connection().publish(message.subject(), headers, message.payload());
                shared.flush(PATIENCE);
                return null;
            }
        });
    }

    /** The reply subject is a management inbox, so only the broker can answer. */
    @Override
    public Optional<JsonNode> store(String accountId, Outgoing message) {
        return explained(() -> {
                    Headers headers = headers(message);
                    try (SharedConnection shared = broker.connectionFor(accountId, headers, message.payload())) {
                        return NatsBroker.ask(shared, message.subject(), headers, message.payload());
                    }
                })
                .map(reply -> acknowledgement(reply.data()));
    }

    @Override
    public void storeAll(String accountId, List<Outgoing> messages, Consumer<JsonNode> acknowledgements) {
        explained(() -> {
            Outgoing largest = messages.stream()
                    .max(Comparator.comparingInt(one -> headers(one).serializedLength() + one.payload().length))
                    .orElseThrow();
            try (SharedConnection shared = broker.connectionFor(accountId, headers(largest), largest.payload())) {
                List<Supplier<Optional<Broker.Reply>>> replies = messages.stream()
                        .map(one -> NatsBroker.askAhead(shared, one.subject(), headers(one), one.payload()))
                        .toList();
                for (Supplier<Optional<Broker.Reply>> next : replies) {
                    Broker.Reply reply = next.get()
                            .orElseThrow(() -> ProblemException.of(ErrorCode.UNAVAILABLE, "The stream has no leader."));
                    acknowledgements.accept(acknowledgement(reply.data()));
                }
                return null;
            }
        });
    }

    @Override
    public Answer request(String accountId, Outgoing message, Duration timeout) {
        return explained(() -> {
            try (SharedConnection own = new SharedConnection(broker.connectApart(accountId))) {
                Headers headers = headers(message);
                NatsBroker.requireFits(own.connection(), headers, message.payload());
                // The tenant's clients may not publish to the connection's own inboxes.
                Subscription inbox = own.connection().subscribe("_INBOX." + NUID.nextGlobal());
                inbox.setPendingLimits(1, 0);
                long began = System.nanoTime();
                own.connection().publish(message.subject(), inbox.getSubject(), headers, message.payload());
                Message first = inbox.nextMessage(timeout);
                Duration elapsed = Duration.ofNanos(System.nanoTime() - began);
                if (first == null) {
                    return new Answer.TimedOut(elapsed);
                }
                RawMessage reply = raw(first);
                boolean nobody = reply.payload().length == 0
                        && new String(reply.headers(), StandardCharsets.ISO_8859_1).startsWith("NATS/1.0 503");
                return nobody ? new Answer.NoResponders(elapsed) : new Answer.Replied(elapsed, reply);
            }
        });
    }

    private static Headers headers(Outgoing message) {
        return new Utf8Headers(message.headers());
    }

    private static <T> T explained(Work<T> work) {
        try {
            return work.run();
        } catch (IllegalArgumentException unsendable) {
            throw ProblemException.of(
                    ErrorCode.BROKER_REJECTED, "This cannot be sent to the broker: " + unsendable.getMessage() + ".");
        } catch (TimeoutException late) {
            throw ProblemException.of(
                    ErrorCode.BROKER_TIMEOUT, "The broker did not answer within " + PATIENCE.toSeconds() + " s.");
        } catch (IllegalStateException closed) {
            throw NatsBroker.lost();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw NatsBroker.lost();
        }
    }

    @Override
    public Feed subscribe(String accountId, String subject, Receiver receiver) {
        return explained(() -> open(accountId, subject, receiver));
    }

    private Feed open(String accountId, String subject, Receiver receiver)
            throws InterruptedException, TimeoutException {
        try (SharedConnection shared = new SharedConnection(broker.connectApart(accountId))) {
            Dispatcher dispatcher = shared.connection()
                    .createDispatcher(message -> receiver.receive(
                            message.getSubject(),
                            RawHeaders.reply(message.getReplyTo()),
                            message.getData().length,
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
        byte[] whole = message.getData();
        int headers = RawHeaders.headerBytes(message.getReplyTo());
        return new RawMessage(
                0,
                clock.instant(),
                message.getSubject(),
                Arrays.copyOf(whole, headers),
                Arrays.copyOfRange(whole, headers, whole.length));
    }

    private JsonNode acknowledgement(byte[] reply) {
        JsonNode ack;
        try {
            ack = json.readTree(reply);
        } catch (IOException malformed) {
            throw ProblemException.of(ErrorCode.BROKER_ERROR, "The broker's answer cannot be read.");
        }
        if (ack.hasNonNull("error")) {
            throw BrokerErrors.problem(ack.get("error"));
        }
        return ack;
    }
}
