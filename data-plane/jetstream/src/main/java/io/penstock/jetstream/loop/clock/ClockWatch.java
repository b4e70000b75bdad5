package io.penstock.jetstream.loop.clock;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.jetstream.loop.clock.NodeClock.Reading;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Compares a {@link NodeClock} with the wall clocks of the node and its peers once a second. Owned by the control loop. */
public final class ClockWatch {
    private static final String CHANNEL = "clock";
    private static final long ROUND_NANOS = 1_000_000_000L;

    /** The pause between rounds until the clock is confirmed. */
    private static final long EARLY_ROUND_NANOS = 50_000_000L;

    private static final long MAX_START_WAIT_NANOS = 3_000_000_000L;

    /** A reading is off by at most half its round trip, so a slower one is dropped. */
    private static final Duration MAX_ROUND_TRIP = Duration.ofSeconds(1);

    /** Time, wall clock, and whether the time is confirmed. */
    private static final int ANSWER_BYTES = 2 * Long.BYTES + 1;

    private final NodeClock clock;
    private final GroupLoop loop;
    private final PeerLinks links;
    private final BooleanSupplier onlyVoter;
    private long started;

    /** When the node last had no peer to ask. It serves nothing then, so the wait of writes counts from here. */
    private long unlinkedAt;

    /**
     * Makes the clock wait for its peers. Call it before any group is opened.
     *
     * @param onlyVoter whether this node leads the metadata without another voter, and so serves without a link
     */
    public ClockWatch(NodeClock clock, GroupLoop loop, PeerLinks links, BooleanSupplier onlyVoter) {
        this.clock = clock;
        this.loop = loop;
        this.links = links;
        this.onlyVoter = onlyVoter;
        clock.awaitPeers();
        links.serve(CHANNEL, request -> request.replyUrgent(answer(clock)));
    }

    /** Watches the clock of a node outside a cluster. Any thread. */
    public static void startAlone(NodeClock clock, GroupLoop loop) {
        var _ = loop.schedule(ROUND_NANOS, () -> {
            clock.compare(List.of(), true);
            startAlone(clock, loop);
        });
    }

    /** Begins the rounds, once peers can link with this node. Any thread. */
    public void start() {
        loop.execute(() -> {
            started = clock.steady();
            unlinkedAt = started;
            round();
        });
    }

    private static byte[] answer(NodeClock clock) {
        // Read first: the time is set before it is confirmed.
        boolean confirmed = clock.confirmed();
        return ByteBuffer.allocate(ANSWER_BYTES)
                .putLong(clock.now())
                .putLong(clock.steady() + clock.wallOffset())
                .put((byte) (confirmed ? 1 : 0))
                .array();
    }

    private void round() {
        List<CompletableFuture<Reading>> asked = new ArrayList<>();
        for (String peer : links.peers()) {
            if (links.up(peer)) {
                asked.add(ask(peer));
            }
        }
        var _ = CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenRunAsync(() -> finish(asked), loop);
    }

    /** Completes with null when the peer gives no answer in time. */
    private CompletableFuture<Reading> ask(String peer) {
        long sent = clock.steady();
        return links.requestUrgent(peer, CHANNEL, new byte[0], MAX_ROUND_TRIP)
                .handle((answer, _) -> {
                    long trip = clock.steady() - sent;
                    if (answer == null || answer.length < ANSWER_BYTES || trip > MAX_ROUND_TRIP.toNanos()) {
                        return null;
                    }
                    long read = sent + trip / 2;
                    ByteBuffer in = ByteBuffer.wrap(answer);
                    return new Reading(in.getLong() - read, in.getLong() - read, in.get() != 0);
                })
                .toCompletableFuture();
    }

    private void finish(List<CompletableFuture<Reading>> asked) {
        List<Reading> readings = asked.stream()
                .map(CompletableFuture::join)
                .filter(Objects::nonNull)
                .toList();
        long now = clock.steady();
        clock.compare(readings, now - started >= MAX_START_WAIT_NANOS && asked.isEmpty() && hasNobodyToAsk());
        if (asked.isEmpty()) {
            unlinkedAt = now;
        } else if (now - unlinkedAt >= MAX_START_WAIT_NANOS) {
            clock.stopWaiting();
        }
        var _ = loop.schedule(clock.confirmed() ? ROUND_NANOS : EARLY_ROUND_NANOS, this::round);
    }

    /** True in a cluster of one node, but not while all peers are away. */
    private boolean hasNobodyToAsk() {
        return links.peers().stream().noneMatch(links::up) && onlyVoter.getAsBoolean();
    }
}
