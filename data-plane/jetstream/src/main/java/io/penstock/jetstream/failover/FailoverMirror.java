package io.penstock.jetstream.failover;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.state.FailoverRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.state.source.SourcePositions;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamFeature;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;

/** The leader of a failover mirror: it starts a {@link Round} each second, until the mirror is promoted. Owned by the loop. */
public final class FailoverMirror implements StreamFeature {
    private static final long PERIOD_NANOS = 1_000_000_000L;
    private static final String UNKNOWN_JOBS =
            "consumers are not copied, because the mirror has jobs that its present origin"
                    + " may never have had: promote the mirror, or save those jobs and create it again";

    private final StreamLeader stream;
    private final StreamMachine machine;
    private final LetterCalls calls;
    private final ConsumerCopier consumers;
    private final Removals removals;

    /** Null while it is stopped. */
    private GroupLoop.Timer timer;

    /** Null between rounds. */
    private Round round;

    /** The origin's leader whose source positions the mirror has. */
    private long knownLeader;

    private long copiedAt;
    private String error;

    public FailoverMirror(StreamLeader stream) {
        this.stream = stream;
        this.machine = stream.machine();
        this.calls = new LetterCalls(stream.account());
        this.consumers = new ConsumerCopier(stream);
        this.removals = new Removals(stream);
    }

    @Override
    public void start() {
        reconfigured();
    }

    @Override
    public void reconfigured() {
        StreamConfig config = machine.config();
        if (!StreamRole.of(config).isStandby() || config.sealed() || MetadataFlag.SUSPENDED.isSet(config)) {
            stop();
        } else if (timer == null) {
            timer = stream.group().loop().schedule(0, this::tick);
        }
    }

    @Override
    public void stop() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        cancelRound();
        calls.close();
    }

    private void cancelRound() {
        if (round != null) {
            round.cancel();
            round = null;
        }
    }

    /** Fills the object {@code failover} of the stream's info. */
    public void describe(ObjectNode info) {
        consumers.describe(info);
        if (copiedAt > 0) {
            info.put("copied_at", GoTime.format(copiedAt));
        }
        if (error != null) {
            info.put("error", error);
        }
    }

    public StandbyStatus status() {
        long last = machine.store().state().lastSequence();
        return new StandbyStatus(false, 0, last, last, 0, 0, false, error == null ? "" : error, null);
    }

    private void tick() {
        timer = stream.group().loop().schedule(PERIOD_NANOS, this::tick);
        if (round == null && stream.group().sure() && stream.group().supports(ClusterFeature.FAILOVER)) {
            copyNow(() -> {});
        }
    }

    /** Starts a round in place of the present one. */
    void copyNow(Runnable done) {
        cancelRound();
        if (timer == null) {
            done.run();
            return;
        }
        round = new Round(stream, calls, failure -> {
            round = null;
            error = failure;
            done.run();
        });
        round.ask(
                FailoverService.state(knownLeader, round.start().lastSequence()),
                answer -> follow(round, OriginState.read(answer)));
    }

    private void follow(Round current, OriginState origin) {
        long last = current.start().lastSequence();
        SourcePositions own = machine.features().positions();
        String mirrored = own.of(Source.MIRROR_KEY).identity();
        if (origin.last() < last || !(mirrored.isEmpty() || mirrored.equals(origin.identity()))) {
            current.end("the origin is not the stream that the mirror has copied");
            return;
        }
        if (removals.hasUnknownJobs(origin)) {
            // A promotion removes the jobs below the copied positions, so those stay where they are.
            removals.follow(current, origin, () -> current.end(UNKNOWN_JOBS));
            return;
        }
        long began = stream.group().loop().now();
        Countdown all = new Countdown(() -> {
            knownLeader = origin.positions().stream().allMatch(p -> p.storedAt() <= last) ? origin.leader() : 0;
            copiedAt = began;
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
