package io.penstock.jetstream.failover.standby;

import io.penstock.jetstream.failover.wire.CutAnswer;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.DeadLetterState;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.jetstream.state.cut.CutHead;
import io.penstock.jetstream.state.cut.StandbyState;
import java.util.List;

/**
 * Recognises an origin that was rolled back without losing a message; {@code Provenance} finds lost messages. A cut
 * without an id is not compared, because it may come from another stream. Pure.
 */
final class Rollbacks {
    static final String REASON = "the origin has gone back to an earlier state";

    private Rollbacks() {}

    /** Whether a new leader of the origin began without a consumer that was created before the standby's last cut. */
    static boolean hasLostConsumers(StandbyState standby, CutAnswer.Offer offer) {
        return offer.origin().identity().equals(standby.origin())
                && offer.origin().term().leader() != standby.term().leader()
                && offer.nextConsumerAtStart() > 0
                && offer.nextConsumerAtStart() < standby.nextConsumer();
    }

    /**
     * Whether a cut with all consumers, such as a new leader's first, brings back a message or job that was gone at the
     * standby's last cut.
     *
     * @param newMessages how many messages the cut has behind {@code askedLast}
     */
    static boolean undoesWork(
            StreamMachine standby, CutHead head, long newMessages, long askedLast, List<ConsumerState> consumers) {
        CutHead before = standby.features().standby().cut();
        // Any sequence that an abandoned cut has staged may hold a message.
        long addedAtMost = newMessages + Math.max(0, askedLast - before.last());
        return before.id() != 0
                && (head.messages() > before.messages() + addedAtMost
                        || consumers.stream().anyMatch(consumer -> isOlder(standby, consumer)));
    }

    private static boolean isOlder(StreamMachine standby, ConsumerState consumer) {
        ConsumerState copy = standby.consumer(consumer.name());
        boolean exactCopy = copy != null
                && copy.origin() != null
                && copy.created() == consumer.created()
                && !standby.features().standby().missingConsumers().containsKey(consumer.name());
        // A consumer in memory may lose its progress with its leader. A reset raises the epoch.
        if (!exactCopy || consumer.config().memStorage() || consumer.epoch() > copy.epoch()) {
            return false;
        }
        return consumer.epoch() < copy.epoch()
                || consumer.deliveredConsumer() < copy.deliveredConsumer()
                || consumer.deliveredStream() < copy.deliveredStream()
                || hasLostLetters(consumer.deadLetters(), copy.deadLetters())
                || hasFinishedJobs(consumer, copy);
    }

    private static boolean hasLostLetters(DeadLetterState letters, DeadLetterState copied) {
        return copied != null
                && (letters == null
                        || letters.lastNumber() < copied.lastNumber()
                        || letters.lastKey() < copied.lastKey());
    }

    private static boolean hasFinishedJobs(ConsumerState consumer, ConsumerState copy) {
        for (PendingSet.Entry entry = consumer.pending().first(); entry != null; entry = entry.next()) {
            long key = entry.streamSequence();
            boolean finished = consumer.redriven(key) == null
                    ? key <= copy.deliveredStream() && !copy.needs(key)
                    : copy.deadLetters() != null && key <= copy.deadLetters().lastKey() && copy.redriven(key) == null;
            if (finished) {
                return true;
            }
        }
        return false;
    }
}
