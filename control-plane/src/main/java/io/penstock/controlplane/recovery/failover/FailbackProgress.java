package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** What one run of a {@link FailbackTask} passes to the next. */
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
final class FailbackProgress {
    private static final Duration AFTER_REFUSAL = Duration.ofSeconds(2);
    /** The longest wait is 68 minutes. */
    private static final int MAX_DOUBLINGS = 11;

    /** Attempts to promote, each of which has paused the live stream. */
    private int promotions;

    /** The side stream has all that it must keep below this sequence, while its state is {@link #sideState}. */
    private long comparedBelow;

    private String sideState = "";

    /** The side stream has so many of the uncopied jobs, counted in the broker's order. */
    private long keptJobs;

    /**
     * Goes on comparing the superseded stream with its side stream. Equal counts would prove nothing, because messages
     * expire in the superseded one. Throws 409 if the side stream lacks a message.
     *
     * @return false if the time ran out first
     */
    boolean compare(FailbackPlan plan, StreamInfo side, FailbackPlan.Messages messages, BooleanSupplier hasTime) {
        if (!isAbout(side)) {
            sideState = stateOf(side);
            comparedBelow = plan.keptFrom();
            keptJobs = 0;
        }
        boolean gapless = side.messages() == side.lastSeq() - side.firstSeq() + 1;
        do {
            Optional<JsonNode> own = messages.get(plan.stream(), FailbackPlan.next(comparedBelow));
            if (own.isEmpty()) {
                return true;
            }
            long sequence = own.get().path("seq").asLong();
            if (!FailbackPlan.isIn(plan.side(), own.get(), messages)) {
                throw ProblemException.of(
                        ErrorCode.STATE_CONFLICT,
                        plan.side() + " has lost message " + sequence
                                + " to a purge, a deletion or a limit. Fail back again.");
            }
            comparedBelow = Math.max(sequence, gapless ? side.lastSeq() : 0) + 1;
        } while (hasTime.getAsBoolean());
        return false;
    }

    /** Whether the side stream is unchanged since the comparison began. */
    boolean isAbout(StreamInfo side) {
        return sideState.equals(stateOf(side));
    }

    private static String stateOf(StreamInfo side) {
        return side.created().asText() + "/" + side.lastSeq() + "/" + side.messages();
    }

    long keptJobs() {
        return keptJobs;
    }

    void countJob() {
        keptJobs++;
    }

    void countPromotion() {
        promotions++;
    }

    boolean hasTriedPromotion() {
        return promotions > 0;
    }

    Duration waitAfterRefusal() {
        return AFTER_REFUSAL.multipliedBy(1L << Math.clamp(promotions - 1L, 0, MAX_DOUBLINGS));
    }
}
