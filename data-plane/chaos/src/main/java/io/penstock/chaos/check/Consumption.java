package io.penstock.chaos.check;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What the workers of one consumer saw and said. The consumer has no filter. Times are on the rig's steady clock.
 *
 * @param deliveries those of one pull in the order in which they came
 * @param replies in the order of their times
 */
public record Consumption(
        String consumer, Duration ackWait, int maxAckPending, List<Delivery> deliveries, List<Reply> replies) {
    /**
     * A message that came. It was handed out after {@code pulled} and before {@code received}, however long it was on its
     * way: checks rest on that alone.
     *
     * @param count the how-manyth delivery of the message it says it is
     * @param pull number of the pull request that it answers
     * @param pulled just before that request was sent
     */
    public record Delivery(Entry entry, int count, long consumerSequence, long pull, long pulled, long received) {
        long sequence() {
            return entry.sequence();
        }
    }

    /** What became of a message at a worker. */
    public record Reply(Kind kind, long sequence, long time) {}

    /** Kinds of replies. */
    public enum Kind {
        /** A refusal is about to be sent. */
        NAK,
        /** An acknowledgement is about to be sent. */
        ACK,
        /** The answer to an acknowledgement has come. */
        ACK_ANSWERED
    }

    /** For each sequence, when it first had a reply of this kind. */
    public Map<Long, Long> first(Kind kind) {
        return replies.stream()
                .filter(reply -> reply.kind() == kind)
                .collect(Collectors.toMap(Reply::sequence, Reply::time, Math::min));
    }
}
