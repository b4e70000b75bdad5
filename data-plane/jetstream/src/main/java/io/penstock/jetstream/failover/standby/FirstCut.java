package io.penstock.jetstream.failover.standby;

import io.penstock.jetstream.failover.wire.OriginState;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.state.source.SourcePositions;
import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;

/**
 * Decides whether a standby may begin to take cuts. A standby has messages before its first cut if it was a plain mirror,
 * or if release 0.4.0 made it.
 */
final class FirstCut {
    private FirstCut() {}

    /** Whether a cut of this origin would remove only messages that the origin itself has removed. */
    static boolean isSafe(StreamMachine standby, OriginState origin) {
        StreamState own = standby.store().state();
        String mirrored = standby.features().positions().of(Source.MIRROR_KEY).identity();
        return origin.last() >= own.lastSequence()
                && (mirrored.isEmpty() || mirrored.equals(origin.identity()))
                && (own.messages() == 0 || (origin.first() > 0 && own.firstSequence() >= knownFrom(standby, origin)));
    }

    /** Below this sequence, a message that the origin lacks may be one that it never had. */
    private static long knownFrom(StreamMachine standby, OriginState origin) {
        StreamStore store = standby.store();
        SourcePosition former = standby.features().positions().of(SourcePositions.FORMER_ORIGIN);
        // The creation times cover an origin that was replaced before the mirror became a standby.
        long byTime = origin.created() > standby.created() ? store.sequenceAt(origin.created()) : 0;
        SkippedSequences skipped = origin.skipped();
        boolean aheadOfPromoted =
                !skipped.isEmpty() && store.nextSequence(SubjectFilter.ALL, skipped.first(), skipped.last()) != 0;
        return Math.max(
                former.identity().isEmpty() ? byTime : former.storedAt() + 1, aheadOfPromoted ? skipped.last() + 1 : 0);
    }
}
