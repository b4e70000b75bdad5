package io.penstock.jetstream.sourcing;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.state.Cut;
import io.penstock.jetstream.state.DeleteRecord;
import io.penstock.jetstream.state.cut.Erasures;
import io.penstock.jetstream.state.cut.RemovalLogs;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Decides on a stream's leader which {@link Erasures} it may forget, and whether it has room for another. On the loop. */
public final class ErasureAdmission {
    private ErasureAdmission() {}

    /** @throws JsException when the stream could not remember the erasure for a mirror that is far behind */
    public static DeleteRecord admit(StreamLeader stream, long sequence, boolean erase) {
        if (!erase || !stream.group().supports(ClusterFeature.SAFE_DEFAULTS)) {
            return new DeleteRecord(sequence, erase);
        }
        Erasures erasures = stream.machine().features().erasures();
        // Forgetting many at once spares most erasures the search for the mirrors.
        if (erasures.count() - erasures.forgotten() < 2 * Erasures.MIN_KEPT) {
            return new DeleteRecord(sequence, true, 0);
        }
        RemovalLogs logs = Cut.removalsOf(stream.machine());
        StreamLookup streams = new StreamLookup(stream.group(), stream.account());
        StreamConfig config = stream.machine().config();
        // A standby remembers only the erasures that its origin does, so its mirrors count too.
        List<String> names = Stream.concat(
                        Failover.names(config).stream(),
                        standbysOf(config, streams).filter(standby -> !logs.hasStopped(standby)))
                .toList();
        String slowest = streams.all()
                .filter(other -> !other.name().equals(stream.name()))
                // A successor gets its origin's erasures at the failback.
                .filter(other ->
                        followsErasures(other, names) || Failover.names(other).contains(stream.name()))
                .map(StreamConfig::name)
                .min(Comparator.comparingLong(logs::confirmedErasures))
                .orElse(null);
        long confirmed = slowest == null ? erasures.count() : logs.confirmedErasures(slowest);
        if (erasures.count() - Math.max(confirmed, erasures.forgotten()) >= Erasures.MAX_UNCONFIRMED) {
            throw JsError.STREAM_MSG_DELETE_FAILED.raise("mirror " + slowest + " is " + Erasures.MAX_UNCONFIRMED
                    + " erasures behind; let it catch up, delete it for good, or delete the message with no_erase");
        }
        return new DeleteRecord(sequence, true, confirmed);
    }

    private static Stream<String> standbysOf(StreamConfig origin, StreamLookup streams) {
        List<String> names = Failover.names(origin);
        return streams.all()
                .filter(other -> StreamRole.of(other).isStandby() && followsErasures(other, names))
                .map(StreamConfig::name);
    }

    /** A replaced origin counts, because it returns as a standby. */
    private static boolean followsErasures(StreamConfig other, List<String> origins) {
        if (other.mirror() == null) {
            return origins.contains(other.name());
        }
        return other.mirror().external() == null
                && origins.contains(other.mirror().name())
                && !other.sealed()
                && (MirrorRemovals.mayDelete(other) || StreamRole.of(other).isStandby());
    }
}
