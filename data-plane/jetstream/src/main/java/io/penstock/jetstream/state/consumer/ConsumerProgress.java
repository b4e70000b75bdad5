package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.AckPolicy;
import java.util.List;

/**
 * How far a consumer has come, as a backup carries it.
 *
 * @param deliveredConsumer consumer sequence of the last delivery
 * @param deliveredStream stream sequence of the last first delivery
 * @param floorConsumer consumer sequence up to which all is acknowledged
 * @param floorStream stream sequence up to which all is acknowledged
 * @param pending what waits for an acknowledgement, sequences rise
 * @param exhausted what was given up but is still in the stream
 * @param initial what deliver policy last_per_subject began with and where it went on; empty for the others
 * @param dead the dead letters that wait, oldest first
 * @param redriven keys rise; they are delivered anew
 */
public record ConsumerProgress(
        long deliveredConsumer,
        long deliveredStream,
        long floorConsumer,
        long floorStream,
        List<Pending> pending,
        List<Long> exhausted,
        List<Long> initial,
        List<DeadLetter> dead,
        List<RedrivenMessage> redriven) {
    /** The progress of a consumer without dead letters. */
    public ConsumerProgress(
            long deliveredConsumer,
            long deliveredStream,
            long floorConsumer,
            long floorStream,
            List<Pending> pending,
            List<Long> exhausted,
            List<Long> initial) {
        this(
                deliveredConsumer,
                deliveredStream,
                floorConsumer,
                floorStream,
                pending,
                exhausted,
                initial,
                List.of(),
                List.of());
    }

    /**
     * A message that waits.
     *
     * @param sequence in the stream
     * @param consumerSequence of its first delivery
     * @param deliveries how often it was delivered; 0 when it is waiting behind its key
     * @param deliveredAt when it was delivered last, nanoseconds since the epoch
     */
    public record Pending(long sequence, long consumerSequence, int deliveries, long deliveredAt) {}

    /**
     * Nothing behind the end of the stream, and nothing that contradicts itself.
     *
     * @throws IllegalArgumentException when something does
     */
    public ConsumerProgress within(long lastSequence, AckPolicy acks) {
        long delivered = Math.min(deliveredStream, lastSequence);
        long floor = Math.min(floorStream, lastSequence);
        if (deliveredConsumer < 0 || delivered < 0 || floorConsumer < 0 || floor < 0) {
            throw new IllegalArgumentException("a sequence is below 0");
        }
        if (floor > delivered || floorConsumer > deliveredConsumer) {
            throw new IllegalArgumentException("the ack floor is above what was delivered");
        }
        List<Pending> kept = acks == AckPolicy.NONE
                ? List.of()
                : pending.stream().filter(p -> p.sequence() <= delivered).toList();
        long before = 0;
        long consumerBefore = 0;
        for (Pending p : kept) {
            // A message that was waiting shares its consumer sequence with the next delivery.
            boolean rises = p.sequence() > before && p.consumerSequence() >= Math.max(1, consumerBefore);
            long newest = p.deliveries() == 0 ? deliveredConsumer + 1 : deliveredConsumer;
            if (!rises || p.consumerSequence() > newest || p.deliveries() < 0 || p.deliveredAt() < 0) {
                throw new IllegalArgumentException("pending message " + p.sequence() + " does not fit");
            }
            before = p.sequence();
            consumerBefore = p.consumerSequence();
        }
        return new ConsumerProgress(
                deliveredConsumer,
                delivered,
                floorConsumer,
                floor,
                kept,
                within(exhausted, delivered),
                initial,
                dead,
                checkedRedriven());
    }

    private List<RedrivenMessage> checkedRedriven() {
        long before = RedrivenMessage.FIRST_KEY;
        for (RedrivenMessage message : redriven) {
            if (message.key() <= before || message.sequence() <= 0 || !Subjects.isValidLiteral(message.subject())) {
                throw new IllegalArgumentException("redriven message " + message.sequence() + " does not fit");
            }
            before = message.key();
        }
        if (redriven.size() > RedrivenMessage.MOST_MESSAGES) {
            throw new IllegalArgumentException("more than " + RedrivenMessage.MOST_MESSAGES + " messages are redriven");
        }
        return redriven;
    }

    private static List<Long> within(List<Long> sequences, long last) {
        return sequences.stream().filter(s -> s > 0 && s <= last).toList();
    }
}
