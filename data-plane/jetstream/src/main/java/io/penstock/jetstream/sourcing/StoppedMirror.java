package io.penstock.jetstream.sourcing;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.sourcing.RemovalRequest.Answer;
import io.penstock.jetstream.sourcing.RemovalRequest.Scope;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.StreamConfig;

/**
 * Tells an origin that was made again or restored not to keep erasures for a mirror or standby that cannot follow it. The origin
 * would otherwise refuse erasures in the end. Owned by the loop.
 */
final class StoppedMirror {
    /** The origin drops a feed after 30 s without a request. */
    private static final int PAUSE_TICKS = 20;

    private final StreamLeader stream;
    private final LetterCalls calls;
    private long feed;
    private int pauseTicks;

    StoppedMirror(StreamLeader stream) {
        this.stream = stream;
        this.calls = new LetterCalls(stream.account());
    }

    /** @param mirror null if the stream is no mirror at work */
    void tick(Progress mirror) {
        StreamConfig config = stream.machine().config();
        if (mirror == null
                || !mirror.originRecreated()
                || config.mirror().external() != null
                || !stream.group().supports(ClusterFeature.SAFE_DEFAULTS)
                || --pauseTicks > 0) {
            return;
        }
        pauseTicks = PAUSE_TICKS;
        calls.ask(
                stream.account().remote().formerNames().resolve(config.mirror().name()),
                new RemovalRequest(stream.name(), "", 0, feed, 0, Scope.NONE, false, false, "", config).encode(),
                reply -> feed = reply.isOk() ? Answer.decode(reply.body()).feed() : 0);
    }

    void close() {
        calls.close();
    }
}
