package io.penstock.jetstream.sourcing;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.Cut;
import io.penstock.jetstream.state.CutRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.cut.Erasures;
import io.penstock.jetstream.state.cut.RemovalLog;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamFeature;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.text.StreamBirth;
import io.penstock.storage.StorageException;
import io.penstock.storage.StreamState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Tells the mirrors of the account what a stream has removed. A new feed begins with the deletions that the stream has
 * recorded and with the gaps in its store, so a mirror keeps no position in them. A feed lasts while its mirror asks, or
 * gets heartbeats that say that there is nothing to ask for. Owned by the loop.
 */
public final class RemovalFeeds implements StreamFeature {
    private static final int PAGE_BYTES = 64 << 10;
    private static final int FEED_BYTES = 400;
    private static final long MAX_IDLE_NANOS = 30_000_000_000L;
    private static final long SWEEP_NANOS = 1_000_000_000L;

    private final StreamLeader stream;
    private final StreamMachine machine;
    private final Map<String, Feed> byMirror = new HashMap<>();
    private GroupLoop.Timer timer;

    /** Whether the next sweep comes within {@link #SWEEP_NANOS}. */
    private boolean sweepsSoon;

    private boolean running;
    private long charged;

    private static final class Feed {
        final long id;
        final long since;
        final RemovalLog log;
        long confirmed;
        long usedAt;
        String consumer = "";

        /** On a standby: how many of its origin's erasures the mirror was told, and how many it has confirmed. */
        long toldOfOrigin;

        long confirmedOfOrigin;

        Feed(long id, long since, RemovalLog log) {
            this.id = id;
            this.since = since;
            this.log = log;
        }
    }

    public RemovalFeeds(StreamLeader stream) {
        this.stream = stream;
        this.machine = stream.machine();
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        reconfigured();
    }

    /** A promotion changes which gaps a feed leaves out. */
    @Override
    public void reconfigured() {
        List.copyOf(byMirror.keySet()).forEach(this::close);
        sweep();
    }

    @Override
    public void removed(long sequence, String subject) {
        sweepSoon();
    }

    @Override
    public void purged() {
        sweepSoon();
    }

    /** Answers a {@link RemovalRequest}. */
    public static LetterReply answer(StreamLeader stream, byte[] body) {
        RemovalFeeds feeds = stream.feature(RemovalFeeds.class);
        RemovalRequest request = RemovalRequest.decode(body);
        try {
            StreamState state = stream.machine().store().state();
            boolean copied = request.last() <= state.lastSequence()
                    && (request.identity().isEmpty() || request.identity().equals(stream.identity()));
            if (feeds != null && feeds.running && copied) {
                return LetterReply.ok(feeds.next(request, state).encode());
            }
        } catch (StorageException e) {
            // The store has reported the damage, and the mirror asks again.
        }
        return new LetterReply(
                LetterReply.Status.UNANSWERED, "stream " + stream.name() + " cannot tell its removals", new byte[0]);
    }

    private RemovalRequest.Answer next(RemovalRequest request, StreamState state) {
        Feed feed = byMirror.get(request.mirror());
        if (feed == null || feed.id != request.feed() || feed.log.overflown() || request.offset() < feed.confirmed) {
            close(request.mirror());
            feed = open(request, state);
            byMirror.put(request.mirror(), feed);
        } else if (request.offset() > feed.confirmed) {
            feed.log.confirm((int) (request.offset() - feed.confirmed));
            feed.confirmed = request.offset();
            feed.confirmedOfOrigin = feed.toldOfOrigin;
        }
        feed.usedAt = stream.group().loop().steady();
        nameConsumer(feed, request.consumer());
        sweepSoon();
        if (mustRecordDeletions()) {
            stream.write(CutRecord.recordDeletions(stream.id()), 0, Waiter.NOBODY);
        }
        boolean scanning = feed.log.length() >= PAGE_BYTES || feed.log.scan(machine.store());
        byte[] page = feed.log.page(PAGE_BYTES);
        if (page.length > 0 && page.length == feed.log.length()) {
            feed.toldOfOrigin = erasuresOfOrigin().count();
        }
        return new RemovalRequest.Answer(
                feed.id,
                feed.since,
                state.lastSequence(),
                request.followed(machine.config()),
                scanning || page.length < feed.log.length(),
                page);
    }

    /** How many of its origin's erasures each mirror of a standby has applied. The origin keeps the others. */
    public static Map<String, Long> confirmedOfOrigin(StreamLeader standby) {
        RemovalFeeds feeds = standby.feature(RemovalFeeds.class);
        if (feeds == null || feeds.byMirror.isEmpty()) {
            return Map.of();
        }
        long all = feeds.erasuresOfOrigin().count();
        Map<String, Long> byName = new TreeMap<>();
        feeds.byMirror.forEach((mirror, feed) ->
                byName.put(mirror, feed.log.isEmpty() && !feed.log.overflown() ? all : feed.confirmedOfOrigin));
        return byName;
    }

    /** Those of a standby's last cut. Other streams have none. */
    private Erasures erasuresOfOrigin() {
        Erasures erasures = new Erasures();
        byte[] encoded = machine.features().standby().dormant(StateKind.ERASURES.name());
        if (encoded != null) {
            erasures.decode(new ByteReader(encoded));
        }
        return erasures;
    }

    private boolean mustRecordDeletions() {
        return !machine.features().deletions().exists()
                && !StreamRole.of(machine.config()).isStandby();
    }

    private void nameConsumer(Feed feed, String consumer) {
        Cut.removalsOf(machine).addToHeartbeats(feed.consumer, null);
        feed.consumer = consumer;
        if (!consumer.isEmpty()) {
            Cut.removalsOf(machine).addToHeartbeats(consumer, () -> heartbeat(feed));
        }
    }

    private String heartbeat(Feed feed) {
        if (!feed.log.isEmpty() || feed.log.mustScan() || feed.log.overflown() || mustRecordDeletions()) {
            return "";
        }
        feed.usedAt = stream.group().loop().steady();
        return new QuietOrigin(feed.id, machine.features().schedules().digest(0)).lines();
    }

    private Feed open(RemovalRequest request, StreamState state) {
        RemovalLog log = Cut.removalsOf(machine)
                .openForMirror(request.mirror(), request.content(), state.lastSequence(), unproven(machine));
        erasuresOfOrigin().replay(log);
        machine.features().deletions().replay(0, log);
        long since = machine.isVolatile()
                ? stream.identitySince()
                : Long.parseLong(StreamBirth.of(machine.config().metadata(), machine.created()));
        return new Feed(
                stream.group().random().nextLong() | 1,
                state.messages() == 0 ? since : Math.min(since, state.firstTimestampNanos()),
                log);
    }

    /** A mirror may have the messages that were lost to damage or left behind by a failover. */
    static NavigableMap<Long, Long> unproven(StreamMachine machine) {
        NavigableMap<Long, Long> ranges = machine.lost().ranges();
        for (SkippedSequences skipped : SkippedSequences.all(machine.config())) {
            var before = ranges.floorEntry(skipped.first());
            if (before == null || before.getValue() < skipped.last()) {
                ranges.subMap(skipped.first(), skipped.last() + 1).clear();
                ranges.put(skipped.first(), skipped.last());
            }
        }
        return ranges;
    }

    private void close(String mirror) {
        Feed feed = byMirror.remove(mirror);
        if (feed != null) {
            nameConsumer(feed, "");
            Cut.removalsOf(machine).close(feed.log);
        }
    }

    private void sweepSoon() {
        if (!sweepsSoon && !byMirror.isEmpty()) {
            scheduleSweep(SWEEP_NANOS);
        }
    }

    private void scheduleSweep(long nanos) {
        if (timer != null) {
            timer.cancel();
        }
        timer = byMirror.isEmpty() ? null : stream.group().loop().schedule(nanos, this::sweep);
        sweepsSoon = timer != null && nanos <= SWEEP_NANOS;
    }

    /** Drops the feeds that nobody uses, and charges the others. */
    private void sweep() {
        GroupLoop loop = stream.group().loop();
        long bytes = 0;
        for (String mirror : List.copyOf(byMirror.keySet())) {
            Feed feed = byMirror.get(mirror);
            if (loop.steady() - feed.usedAt > MAX_IDLE_NANOS) {
                close(mirror);
            } else {
                bytes += FEED_BYTES + feed.log.memoryBytes();
            }
        }
        if (bytes != charged) {
            stream.account().shared().memory().charge(bytes - charged);
            charged = bytes;
        }
        scheduleSweep(MAX_IDLE_NANOS);
    }
}
