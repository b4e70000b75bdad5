package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.ConsumerCopy;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamState;
import java.util.Set;

/** Applies the records with which earlier releases copied a standby without cuts. They have no effect once it takes cuts or is promoted. */
public final class FailoverRecord {
    private static final int CONSUMER = 1;
    private static final int DELETE_CONSUMER = 2;
    private static final int REMOVE = 3;
    private static final int POSITIONS = 4;

    private FailoverRecord() {}

    static ApplyResult apply(StreamMachine stream, long now, ByteReader in) {
        if (!StreamRole.of(stream.config()).isStandby()
                || stream.features().standby().takesCuts()) {
            return ApplyResult.Status.ABSENT;
        }
        stream.messages().touched();
        switch (in.u8()) {
            case CONSUMER -> stream.consumerRecords().copy(ConsumerCopy.read(in), now, (int) in.varint());
            case DELETE_CONSUMER -> {
                String name = in.text();
                if (ConsumerCopy.waits(stream.config(), stream.consumer(name))) {
                    stream.consumerRecords().remove(name);
                }
            }
            case REMOVE -> {
                long below = in.varint();
                if (below > stream.store().state().firstSequence()) {
                    stream.purge(SubjectFilter.ALL, below, 0);
                }
                while (in.hasMore()) {
                    stream.remove(in.varint(), null, false);
                }
            }
            case POSITIONS -> {
                while (in.hasMore()) {
                    stream.features().positions().follow(SourcePosition.read(in));
                }
            }
            default -> throw new IllegalStateException("failover record of a newer version");
        }
        return ApplyResult.Status.DONE;
    }

    /** Follows a demotion, or an update or promotion of a standby. Returns the configuration that its messages obey. */
    static StreamConfig reconfigured(StreamMachine stream, StreamConfig before) {
        if (before.mirror() == null) {
            DemotedState.apply(stream, before);
        }
        if (stream.config().mirror() != null) {
            return before;
        }
        StreamConfig obeyed = stream.features().standby().takesCuts() ? CutRecord.promote(stream, before) : before;
        Set<String> sources = stream.sources().keySet();
        StreamState state = stream.store().state();
        stream.features().positions().reconfigured(sources, sources, state.firstSequence());
        long skipped = SkippedSequences.of(stream.config()).last();
        if (skipped > state.lastSequence()) {
            stream.store().skip(skipped, state.lastTimestampNanos());
        }
        return obeyed;
    }
}
