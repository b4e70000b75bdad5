package io.penstock.jetstream.consumer.delivery;

import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.schedule.Schedule;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.MessageView;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoredMessage;
import java.util.function.Supplier;

/**
 * The schedules that one consumer passes over, because it would take them for the job itself, and how many lie ahead of it.
 *
 * <p>A mirror gets every schedule. In a work queue or interest stream nobody else gets any. In a limits stream, a consumer
 * passes over those whose firings it will get, unless it only reads: it has neither acks nor a durable name. Owned by the
 * loop.
 */
final class HiddenSchedules {
    private static final long COMPLETE = Long.MAX_VALUE;

    /** What reading a schedule's target costs of an allowance. */
    private static final int READ_UNITS = 8;

    private final StreamMachine stream;
    private final ScheduleIndex index;

    /** The configuration that {@link #count} is for; null before it has begun. */
    private StreamConfig countedUnder;

    private long countedTo;
    private long count;

    HiddenSchedules(StreamMachine stream) {
        this.stream = stream;
        this.index = stream.features().schedules();
    }

    void forget() {
        countedUnder = null;
    }

    long count() {
        return count;
    }

    @SuppressWarnings("ReferenceEquality") // Every update brings a new object.
    private boolean hasBegun() {
        return countedUnder == stream.config();
    }

    boolean isComplete() {
        return hasBegun() && countedTo == COMPLETE;
    }

    /** Counts on as far as the allowance goes; answers whether the count is complete. */
    boolean advance(ConsumerState consumer, Allowance allowance) {
        if (!hasBegun()) {
            countedUnder = stream.config();
            count = 0;
            boolean any = stream.config().allowMsgSchedules() && wouldRun(consumer.config());
            countedTo = any ? consumer.deliveredStream() : COMPLETE;
        }
        while (countedTo != COMPLETE && (allowance.remains() || index.isEmpty())) {
            long sequence = index.firstFrom(countedTo + 1);
            countedTo = sequence == 0 ? COMPLETE : sequence;
            if (sequence > 0 && matches(consumer, sequence)) {
                allowance.spend(needsTarget(consumer) ? READ_UNITS : 0);
                count += hides(consumer, () -> headersOf(sequence)) ? 1 : 0;
            }
            allowance.spend(sequence == 0 ? 0 : 1);
        }
        return countedTo == COMPLETE;
    }

    /** Follows a message that has become a schedule (1), or is still held and about to end as one (-1). */
    void changed(ConsumerState consumer, long sequence, int change) {
        if (isCounted(sequence)
                && sequence <= countedTo
                && sequence > consumer.deliveredStream()
                && wouldRun(consumer.config())
                && matches(consumer, sequence)
                && hides(consumer, () -> headersOf(sequence))) {
            count += change;
        }
    }

    /** Whether the consumer passes over its next message, which then counts no more. */
    boolean passesOver(ConsumerState consumer, MessageView message) {
        if (!isHidden(consumer, message)) {
            return false;
        }
        count -= isCounted(message.sequence()) ? 1 : 0;
        return true;
    }

    boolean isHidden(ConsumerState consumer, MessageView message) {
        StreamConfig config = stream.config();
        if (!(config.allowMsgSchedules() || config.mirror() != null) || !wouldRun(consumer.config())) {
            return false;
        }
        // A mirror's schedules are not counted, and it may keep those that have fired.
        return (isCounted(message.sequence()) || hasPattern(message)) && hides(consumer, message::headers);
    }

    /** Whether the consumer will pass over the waiting schedule at this sequence, which its filter matches. */
    boolean hides(ConsumerState consumer, long sequence) {
        return isCounted(sequence) && wouldRun(consumer.config()) && hides(consumer, () -> headersOf(sequence));
    }

    /** A standby's index changes without events, so a mirror's schedules count as pending until they are passed. */
    private boolean isCounted(long sequence) {
        return !index.isEmpty() && stream.config().allowMsgSchedules() && index.contains(sequence);
    }

    private boolean matches(ConsumerState consumer, long sequence) {
        if (consumer.filter().isAll()) {
            return consumer.needs(sequence);
        }
        String subject = stream.store().subjectOf(sequence);
        return subject != null && consumer.filter().matches(subject) && consumer.needs(sequence);
    }

    private static boolean hasPattern(MessageView message) {
        String pattern = Headers.value(message.headers(), Schedule.PATTERN);
        return pattern != null && !pattern.isEmpty();
    }

    private boolean wouldRun(ConsumerConfig consumer) {
        if (!ConsumerRules.counts(consumer) || consumer.ackPolicy() == AckPolicy.FLOW_CONTROL) {
            // A source's copy would be an ordinary message to the consumers of its stream.
            return consumer.metadata().containsKey(ConsumerRules.SOURCE_KEY);
        }
        return stream.config().retention() != RetentionPolicy.LIMITS
                || consumer.ackPolicy() != AckPolicy.NONE
                || !consumer.durableName().isEmpty();
    }

    private boolean needsTarget(ConsumerState consumer) {
        return stream.config().retention() == RetentionPolicy.LIMITS
                && !consumer.filter().isAll();
    }

    private boolean hides(ConsumerState consumer, Supplier<byte[]> headers) {
        if (!needsTarget(consumer)) {
            return true;
        }
        String target = Headers.value(headers.get(), Schedule.TARGET);
        return target != null && consumer.filter().matches(stream.storedSubject(target));
    }

    private byte[] headersOf(long sequence) {
        try {
            StoredMessage message = stream.store().load(sequence);
            return message == null ? Headers.NONE : message.headers();
        } catch (StorageException e) {
            // Only the leader reads this, so it must not fail the record that is being applied.
            return Headers.NONE;
        }
    }
}
