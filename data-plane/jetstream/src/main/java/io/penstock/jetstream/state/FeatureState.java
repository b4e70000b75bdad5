package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.ProducerSequences;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.jetstream.state.source.SourcePositions;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.function.Consumer;

/**
 * The state that only some streams have. Checkpoints and moves carry it only while there is any, so that all other
 * streams keep the bytes and digests of the release before.
 */
public record FeatureState(SourcePositions positions, ScheduleIndex schedules, ProducerSequences producers) {
    FeatureState() {
        this(new SourcePositions(), new ScheduleIndex(), new ProducerSequences());
    }

    boolean isEmpty() {
        return positions.isEmpty() && schedules.isEmpty() && producers.isEmpty();
    }

    /** The present state, to be encoded later by any thread. */
    Consumer<ByteWriter> freeze() {
        return positions.freeze().andThen(schedules.copy()::encode).andThen(producers.freeze());
    }

    void decode(ByteReader in) {
        positions.decode(in);
        schedules.decode(in);
        producers.decode(in);
    }

    long digest(long sum) {
        return producers.digest(schedules.digest(positions.digest(sum)));
    }

    long memoryBytes() {
        return positions.memoryBytes() + schedules.memoryBytes() + producers.memoryBytes();
    }
}
