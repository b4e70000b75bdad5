package io.penstock.jetstream.failover.origin;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.failover.wire.CutPage;
import io.penstock.jetstream.failover.wire.CutRequest;
import io.penstock.jetstream.failover.wire.Provenance;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.CutRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.RedrivenJobs;
import io.penstock.jetstream.state.cut.Epochs;
import io.penstock.jetstream.stream.StreamFeature;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The {@link CutFeed}s of a stream's leader. Most streams have none. Owned by the loop. */
public final class CutFeeds implements StreamFeature {
    public static final int MAX_STANDBYS = 64;

    /** A feed that is not asked for so long is dropped, with the files that its cut keeps. */
    private static final long MAX_IDLE_NANOS = 120_000_000_000L;

    private static final long SWEEP_NANOS = 5_000_000_000L;

    private final StreamLeader stream;
    private final Map<String, CutFeed> byStandby = new LinkedHashMap<>();
    private GroupLoop.Timer timer;
    private boolean running;
    private long lastAtStart;
    private int nextConsumerAtStart;

    /** Null until it is needed. */
    private Provenance.Leader leader;

    public CutFeeds(StreamLeader stream) {
        this.stream = stream;
    }

    @Override
    public void start() {
        running = true;
        lastAtStart = stream.machine().store().state().lastSequence();
        nextConsumerAtStart = stream.machine().consumerTable().nextId();
        leader = null;
        if (stream.machine().features().epochs().exists()) {
            beginEpoch();
        }
    }

    private Provenance.Leader leader() {
        if (leader == null) {
            leader = new Provenance.Leader(CutRequest.newId(stream), lastAtStart, nextConsumerAtStart);
        }
        return leader;
    }

    private void beginEpoch() {
        StreamMachine machine = stream.machine();
        long key = Math.max(machine.features().epochs().keyAtStart(), RedrivenJobs.lastKey(machine.consumers()));
        Epochs.Epoch epoch = new Epochs.Epoch(leader().id(), new Epochs.Position(lastAtStart, key));
        stream.write(CutRecord.epoch(stream.id(), epoch), 0, Waiter.NOBODY);
    }

    /** A stream that lives only in this process cannot be rolled back. */
    private boolean needsFirstEpoch() {
        return !stream.machine().features().epochs().exists()
                && !stream.machine().isVolatile();
    }

    @Override
    public void stop() {
        running = false;
        byStandby.values().forEach(CutFeed::close);
        byStandby.clear();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    @Override
    public void stored(long sequence, String subject) {
        byStandby.forEach((_, feed) -> feed.wake());
    }

    public void ask(CutRequest request, Consumer<LetterReply> reply) {
        CutFeed feed = byStandby.get(request.standby());
        if (!running || (feed == null && byStandby.size() >= MAX_STANDBYS)) {
            String why = running ? " has " + MAX_STANDBYS + " other failover mirrors" : " is not served";
            reply.accept(LetterReply.refused("stream " + stream.name() + why));
            return;
        }
        if (feed == null || !feed.continues(request)) {
            if (feed != null) {
                feed.close();
            }
            feed = new CutFeed(stream, leader(), request);
            byStandby.put(request.standby(), feed);
        }
        if (needsFirstEpoch()) {
            beginEpoch();
        }
        feed.ask(request, reply);
        if (timer == null) {
            sweep();
        }
    }

    public void page(String standby, long cut, int number, long bytes, long pages, Consumer<LetterReply> reply) {
        CutFeed feed = byStandby.get(standby);
        if (feed == null
                || !feed.page(
                        cut,
                        number,
                        Math.clamp(bytes, 1, CutPage.MAX_BYTES),
                        Math.clamp(pages, 1, CutPage.MAX_PAGES),
                        reply)) {
            reply.accept(LetterReply.refused("stream " + stream.name() + " has ended the cut"));
        }
    }

    private void sweep() {
        for (Iterator<CutFeed> feeds = byStandby.values().iterator(); feeds.hasNext(); ) {
            CutFeed feed = feeds.next();
            if (feed.idleNanos() > MAX_IDLE_NANOS) {
                feed.close();
                feeds.remove();
            } else {
                feed.charge();
            }
        }
        timer = byStandby.isEmpty() ? null : stream.group().loop().schedule(SWEEP_NANOS, this::sweep);
    }
}
