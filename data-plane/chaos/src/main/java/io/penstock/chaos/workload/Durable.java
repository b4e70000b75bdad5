package io.penstock.chaos.workload;

import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.penstock.chaos.check.ConsumerSample;
import io.penstock.chaos.check.Consumption;
import io.penstock.chaos.check.Consumption.Delivery;
import io.penstock.chaos.check.Consumption.Reply;
import io.penstock.chaos.check.PendingCheck;
import io.penstock.chaos.check.RedeliveryCheck;
import io.penstock.chaos.check.Violations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A durable consumer that workers pull from together, and all that they saw and said. Thread-safe. */
final class Durable {
    private static final Duration ACK_WAIT = Duration.ofSeconds(5);
    private static final Map<String, String> HOLD = Map.of("penstock.hold", "8s", "penstock.nak_delay", "50ms 200ms");

    private final String stream;
    private final String name;
    private final int maxAckPending;
    private final boolean holds;
    private final Operations acks;
    private final List<Delivery> deliveries = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();
    private final Set<Long> acknowledged = new HashSet<>();

    /** @param attempts how often an acknowledgement is sent that is not answered */
    Durable(String stream, String name, int maxAckPending, int attempts) {
        this(stream, name, maxAckPending, attempts, false);
    }

    Durable(String stream, String name, int maxAckPending, int attempts, boolean holds) {
        this.holds = holds;
        this.stream = stream;
        this.name = name;
        this.maxAckPending = maxAckPending;
        this.acks = new Operations("acknowledgements", attempts);
    }

    String name() {
        return name;
    }

    boolean holds() {
        return holds;
    }

    String pullSubject() {
        return "$JS.API.CONSUMER.MSG.NEXT." + stream + "." + name;
    }

    ConsumerConfiguration configuration() {
        return ConsumerConfiguration.builder()
                .durable(name)
                .ackPolicy(AckPolicy.Explicit)
                .ackWait(ACK_WAIT)
                .metadata(holds ? HOLD : null)
                .maxAckPending(maxAckPending)
                .build();
    }

    Operations acks() {
        return acks;
    }

    synchronized void delivered(Message message, long pull, long pulled) {
        deliveries.add(new Delivery(
                Stored.entry(message),
                (int) message.metaData().deliveredCount(),
                message.metaData().consumerSequence(),
                pull,
                pulled,
                System.nanoTime()));
    }

    synchronized void replied(Consumption.Kind kind, Message message) {
        long sequence = message.metaData().streamSequence();
        replies.add(new Reply(kind, sequence, System.nanoTime()));
        if (kind == Consumption.Kind.ACK_ANSWERED) {
            acknowledged.add(sequence);
        }
    }

    /** Messages whose acknowledgement was answered. */
    synchronized int acknowledged() {
        return acknowledged.size();
    }

    synchronized Consumption consumption() {
        // A held message returns early whenever its connection breaks.
        return new Consumption(
                name, holds ? Duration.ZERO : ACK_WAIT, maxAckPending, List.copyOf(deliveries), List.copyOf(replies));
    }

    /** What holds whether it is drained or not. */
    void check(List<ConsumerSample> samples, Violations violations) {
        Consumption seen = consumption();
        RedeliveryCheck.check(seen, violations);
        PendingCheck.check(seen, samples, violations);
    }
}
