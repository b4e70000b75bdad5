package io.penstock.controlplane.streams.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.protocol.jetstream.ProducerHeaders;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ImportPublisherTest {
    /** Stores every message, and loses the acknowledgements of the first calls from their second on. */
    private static final class TestingMessaging implements Messaging {
        final List<Integer> windows = new ArrayList<>();
        final List<String> stored = new ArrayList<>();
        int lossyCalls;

        @Override
        public void storeAll(String accountId, List<Outgoing> messages, Consumer<JsonNode> acknowledgements) {
            windows.add(messages.size());
            List<JsonNode> acks = messages.stream().map(this::append).toList();
            if (windows.size() <= lossyCalls) {
                acks.subList(0, Math.min(1, acks.size() - 1)).forEach(acknowledgements);
                throw ProblemException.of(ErrorCode.BROKER_TIMEOUT, "No answer.");
            }
            acks.forEach(acknowledgements);
        }

        private JsonNode append(Outgoing message) {
            List<String> sequence = message.headers().get(ProducerHeaders.SEQUENCE);
            if (sequence != null && Integer.parseInt(sequence.getFirst()) <= stored.size()) {
                return JsonNodeFactory.instance
                        .objectNode()
                        .put("duplicate", true)
                        .put("seq", 0);
            }
            stored.add(message.headers().get("N").getFirst());
            return JsonNodeFactory.instance.objectNode().put("seq", stored.size());
        }

        @Override
        public void publish(String accountId, Outgoing message) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<JsonNode> store(String accountId, Outgoing message) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Answer request(String accountId, Outgoing message, Duration timeout) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Feed subscribe(String accountId, String subject, Receiver receiver) {
            throw new UnsupportedOperationException();
        }
    }

    private final TestingMessaging broker = new TestingMessaging();

    private ImportPublisher publisher(int messages, int bytes, long maxPipelinedBytes) {
        List<Messaging.Outgoing> all = IntStream.range(0, messages)
                .mapToObj(n -> message("s", n, bytes))
                .toList();
        return new ImportPublisher(broker, "acct_a", all, maxPipelinedBytes);
    }

    private static Messaging.Outgoing message(String subject, int number, int bytes) {
        return new Messaging.Outgoing(subject, Map.of("N", List.of("s" + number)), new byte[bytes]);
    }

    @Test
    void noMessageWaitsForOneOfAnotherSubject() {
        var all = List.of(message("a", 0, 1), message("a", 1, 1), message("b", 2, 1), message("a", 3, 1));

        new ImportPublisher(broker, "acct_a", all, 65_535).run(() -> {});

        assertThat(broker.windows).containsExactly(2, 1, 1);
    }

    @Test
    void aWindowIsBoundedInMessagesAndBytes() {
        publisher(300, 1, 65_535).run(() -> {});
        publisher(40, 32 << 10, 65_535).run(() -> {});

        assertThat(broker.windows).containsExactly(256, 44, 32, 8);
    }

    @Test
    void lostAcknowledgementsStoreNothingTwiceAndCountNoDuplicates() {
        broker.lossyCalls = 1;
        ImportPublisher publisher = publisher(3, 1, 65_535);

        publisher.run(() -> {});

        assertThat(broker.stored).containsExactly("s0", "s1", "s2");
        assertThat(List.of(publisher.done(), publisher.duplicates())).containsExactly(3, 0);
    }

    @Test
    void afterThreeAttemptsTheRestOfTheWindowIsInDoubt() {
        broker.lossyCalls = 3;
        ImportPublisher publisher = publisher(10, 1, 65_535);

        assertThatThrownBy(() -> publisher.run(() -> {})).hasMessage("No answer.");
        assertThat(List.of(publisher.done(), publisher.inDoubt())).containsExactly(3, 7);
    }

    @Test
    void aMessageWithoutProducerHeadersIsNeverSentAgain() {
        broker.lossyCalls = 1;
        ImportPublisher publisher = publisher(3, 1, 0);

        assertThatThrownBy(() -> publisher.run(() -> {})).hasMessage("No answer.");
        assertThat(broker.stored).containsExactly("s0");
        assertThat(publisher.inDoubt()).isEqualTo(1);
    }
}
