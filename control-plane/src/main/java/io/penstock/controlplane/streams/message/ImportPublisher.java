package io.penstock.controlplane.streams.message;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.NUID;
import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.broker.Messaging.Outgoing;
import io.penstock.protocol.jetstream.ProducerHeaders;
import io.penstock.support.problem.ProblemException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Publishes the messages of one import, a window at a time. With {@link ProducerHeaders} the stream stores nothing behind a message that
 * it has refused or missed, and nothing twice when a window is sent again. Not thread-safe.
 */
final class ImportPublisher {
    private static final int WINDOW_MESSAGES = 256;
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int PRODUCER_HEADER_BYTES = 160;
    private static final int ATTEMPTS = 3;
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofSeconds(1);

    private final Messaging messaging;
    private final String account;
    private final List<Outgoing> messages;
    private final long maxPipelinedBytes;
    private final String producer = "import-" + NUID.nextGlobal();

    private int done;
    private int duplicates;

    /** The messages below this index were sent at least once without an answer. */
    private int unanswered;

    /** @param maxPipelinedBytes a message that would be larger with the producer's headers goes alone and without them */
    ImportPublisher(Messaging messaging, String account, List<Outgoing> messages, long maxPipelinedBytes) {
        this.messaging = messaging;
        this.account = account;
        this.messages = messages;
        this.maxPipelinedBytes = maxPipelinedBytes;
    }

    /** Throws at the first message that is not acknowledged. {@code admit} runs once before each message, and may wait or throw. */
    void run(Runnable admit) {
        while (done < messages.size()) {
            boolean pipelined = isPipelined(done);
            int end = pipelined ? windowEnd() : done + 1;
            IntStream.range(done, end).forEach(_ -> admit.run());
            send(end, pipelined);
        }
    }

    /** How many messages are acknowledged. */
    int done() {
        return done;
    }

    int duplicates() {
        return duplicates;
    }

    /** How many of the following messages may be stored as well. */
    int inDoubt() {
        return Math.max(0, unanswered - done);
    }

    /** A window has one subject: a stream in another account or at an edge would refuse a message behind one that it does not take. */
    private int windowEnd() {
        String subject = messages.get(done).subject();
        int end = done;
        int limit = Math.min(messages.size(), done + WINDOW_MESSAGES);
        for (long bytes = 0; end < limit && bytes < WINDOW_BYTES && isPipelined(end); end++) {
            if (!messages.get(end).subject().equals(subject)) {
                break;
            }
            bytes += size(messages.get(end));
        }
        return end;
    }

    private boolean isPipelined(int index) {
        return size(messages.get(index)) + PRODUCER_HEADER_BYTES <= maxPipelinedBytes;
    }

    private static long size(Outgoing message) {
        long bytes = message.payload().length;
        for (Map.Entry<String, List<String>> header : message.headers().entrySet()) {
            for (String value : header.getValue()) {
                bytes += (header.getKey() + ":" + value + "\r\n").getBytes(StandardCharsets.UTF_8).length;
            }
        }
        return bytes;
    }

    private void send(int end, boolean pipelined) {
        for (int attempt = 1; done < end; attempt++) {
            List<Outgoing> window = IntStream.range(done, end)
                    .mapToObj(index -> pipelined ? numbered(index) : messages.get(index))
                    .toList();
            try {
                messaging.storeAll(account, window, this::acknowledged);
            } catch (ProblemException failure) {
                if (failure.code().status() < 500) {
                    throw failure;
                }
                unanswered = end;
                if (!pipelined || attempt == ATTEMPTS) {
                    throw failure;
                }
                LockSupport.parkNanos(BETWEEN_ATTEMPTS.toNanos());
            }
        }
    }

    /** The first message of a window waits for no other, because those before it are acknowledged. */
    private Outgoing numbered(int index) {
        Outgoing message = messages.get(index);
        Map<String, List<String>> headers = new LinkedHashMap<>(message.headers());
        headers.put(ProducerHeaders.PRODUCER, List.of(producer));
        headers.put(ProducerHeaders.SEQUENCE, List.of(Integer.toString(index + 1)));
        headers.put(ProducerHeaders.PREVIOUS, List.of(Integer.toString(index == done ? 0 : index)));
        return new Outgoing(message.subject(), headers, message.payload());
    }

    /** A duplicate without a sequence was stored by an earlier attempt. */
    private void acknowledged(JsonNode ack) {
        if (ack.path("duplicate").asBoolean() && ack.path("seq").asLong() > 0) {
            duplicates++;
        }
        done++;
    }
}
