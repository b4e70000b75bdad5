package io.penstock.jetstream.failover;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.state.FailoverRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.state.source.SourcePositions;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.storage.StreamState;
import java.util.List;

/**
 * Copies as 0.4.0 did, for a standby that cannot take cuts. The mirror's link brings the messages, and each round here
 * brings consumers, removals and source positions. Owned by the loop.
 */
final class OlderOrigin {
    private static final String UNKNOWN_JOBS =
            "consumers are not copied, because the mirror has jobs that its present origin"
                    + " may never have had: promote the mirror, or save those jobs and create it again";

    private final StreamLeader stream;
    private final StreamMachine machine;
    private final ConsumerCopier consumers;
    private final Removals removals;

    /** The origin's leader whose source positions the mirror has. */
    private long knownLeader;

    private long copiedAt;
    private boolean behind;

    OlderOrigin(StreamLeader stream) {
        this.stream = stream;
        this.machine = stream.machine();
        this.consumers = new ConsumerCopier(stream);
        this.removals = new Removals(stream);
    }

    void describe(ObjectNode info) {
        consumers.describe(info);
    }

    long copiedAt() {
        return copiedAt;
    }

    /** Whether the link had yet to bring messages that the origin had in the last round. */
    boolean isBehind() {
        return behind;
    }

    /** Whether a cut of this origin would remove only messages that the origin itself has removed. */
    boolean allowsCuts(OriginState origin) {
        StreamState own = machine.store().state();
        String mirrored = machine.features().positions().of(Source.MIRROR_KEY).identity();
        return origin.last() >= own.lastSequence()
                && (mirrored.isEmpty() || mirrored.equals(origin.identity()))
                && (own.messages() == 0 || (origin.first() > 0 && own.firstSequence() >= removals.knownFrom(origin)));
    }

    void copy(Round round) {
        round.ask(
                FailoverService.state(knownLeader, round.start().lastSequence()),
                answer -> follow(round, OriginState.read(answer)));
    }

    private void follow(Round current, OriginState origin) {
        long last = current.start().lastSequence();
        SourcePositions own = machine.features().positions();
        String mirrored = own.of(Source.MIRROR_KEY).identity();
        if (origin.last() < last || !(mirrored.isEmpty() || mirrored.equals(origin.identity()))) {
            current.fail("the origin is not the stream that the mirror has copied");
            return;
        }
        if (removals.hasUnknownJobs(origin)) {
            // A promotion removes the jobs below the copied positions, so those stay where they are.
            removals.follow(current, origin, () -> current.fail(UNKNOWN_JOBS));
            return;
        }
        long began = stream.group().loop().now();
        Countdown all = new Countdown(() -> {
            knownLeader = origin.positions().stream().allMatch(p -> p.storedAt() <= last) ? origin.leader() : 0;
            copiedAt = began;
            behind = origin.last() > machine.store().state().lastSequence() && origin.first() <= origin.last();
            removals.follow(current, origin, () -> current.end(null));
        });
        // Later positions come with the headers of the mirrored messages.
        List<SourcePosition> positions = origin.positions().stream()
                .filter(p -> !p.key().equals(Source.MIRROR_KEY)
                        && p.storedAt() <= last
                        && p.storedAt() > own.of(p.key()).storedAt())
                .toList();
        if (!positions.isEmpty()) {
            stream.write(FailoverRecord.positions(stream.id(), positions), 0, current.required(all.part()));
        }
        consumers.copy(current, origin, all.part());
        all.start();
    }
}
