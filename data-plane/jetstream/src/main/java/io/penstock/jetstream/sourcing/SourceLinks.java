package io.penstock.jetstream.sourcing;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamFeature;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** The mirror or the sources of one stream on its leader. They share one timer and the bounds on what they hold. Owned by the loop. */
public final class SourceLinks implements StreamFeature {
    static final long TICK_NANOS = 250_000_000L;

    /** So many links ask their origin in one tick, which keeps the turn short and the API's queue from overflowing. */
    private static final int CONNECTS_PER_TICK = 250;

    private final StreamLeader stream;
    private final BufferBudget budget;
    private final WriteWindow window = new WriteWindow();
    private final MirrorReads reads;
    private final StoppedMirror stopped;
    private final Map<String, SourceLink> links = new LinkedHashMap<>();

    /** The links that wait for their turn to connect. */
    private final Set<SourceLink> connecting = new LinkedHashSet<>();

    /** The subjects that delete the consumers of the present configuration. */
    private Set<String> deletions = Set.of();

    /** Null unless a link copies a mirror's origin in the account. */
    private MirrorRemovals removals;

    /** Null when {@link #removals} is. */
    private MirrorSchedules schedules;

    private GroupLoop.Timer timer;

    /** Whether the links have yet to hear that messages were removed. */
    private boolean roomMade;

    /** Whether a failover mirror has taken over the sources, with their consumers. */
    private boolean failedOver;

    public SourceLinks(StreamLeader stream) {
        this.stream = stream;
        this.budget = new BufferBudget(stream.account());
        this.reads = new MirrorReads(stream);
        this.stopped = new StoppedMirror(stream);
    }

    @Override
    public void start() {
        reconfigured();
    }

    @Override
    public void stop() {
        links.values().forEach(SourceLink::close);
        links.clear();
        connecting.clear();
        followRemovals();
        reads.stop();
        stopped.close();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    @Override
    public void reconfigured() {
        Map<String, Source> sources = stream.machine().sources();
        Map<String, Integer> byName = new HashMap<>();
        sources.values().forEach(source -> byName.merge(source.config().name(), 1, Integer::sum));
        StreamConfig config = stream.machine().config();
        failedOver = stream.account().role(config).yields();
        ConsumerRequest.Target target = new ConsumerRequest.Target(
                Failover.firstName(config),
                stream.account().name(),
                stream.group().options().domain());
        boolean copies = Stall.ofConfig(config) == null && !failedOver && feed() == null;
        Map<String, SourceLink> before = new LinkedHashMap<>(links);
        Set<String> obsolete = new TreeSet<>(deletions);
        deletions = new TreeSet<>();
        links.clear();
        for (Source source : sources.values()) {
            ConsumerRequest requests = new ConsumerRequest(
                    source, target, byName.get(source.config().name()) > 1);
            // A mirror that becomes a standby deletes its consumer, which would keep finished jobs.
            if (requests.deleteSubject() != null && !StreamRole.of(config).isStandby()) {
                deletions.add(requests.deleteSubject());
            }
            SourceLink link = before.get(source.key());
            boolean same = link != null
                    && link.source().config().equals(source.config())
                    && Objects.equals(link.requests().deleteSubject(), requests.deleteSubject());
            if (copies) {
                links.put(
                        source.key(),
                        same ? before.remove(source.key()) : new SourceLink(stream, source, requests, budget, window));
            }
        }
        before.values().forEach(SourceLink::close);
        Map<String, EarlierCopies> earlier =
                EarlierCopies.byOrigin(stream.machine().features().positions().all(), sources);
        links.forEach((key, link) -> link.reconfigured(earlier.getOrDefault(Source.originOf(key), EarlierCopies.NONE)));
        followRemovals();
        // New consumers come first, so that an interest stream keeps its messages for them.
        links.values().stream().filter(SourceLink::wantsToConnect).forEach(connecting::add);
        obsolete.removeAll(deletions);
        // Making very many links has filled this turn, so they connect from the next tick on.
        if (links.size() <= CONNECTS_PER_TICK || !obsolete.isEmpty()) {
            connect();
        }
        obsolete.forEach(this::deleteConsumer);
        purged();
        if (links.isEmpty() && feed() == null) {
            stop();
        } else if (timer == null) {
            timer = stream.group().loop().schedule(TICK_NANOS, this::tick);
        }
    }

    private void followRemovals() {
        if (removals != null) {
            removals.close();
            schedules.close();
        }
        SourceLink link = links.get(Source.MIRROR_KEY);
        removals = link == null || link.source().config().external() != null ? null : new MirrorRemovals(stream, link);
        schedules = removals == null ? null : new MirrorSchedules(stream, link);
    }

    @Override
    public void regionsChanged() {
        if (failedOver != stream.account().role(stream.machine().config()).yields()) {
            reconfigured();
        }
    }

    private void tick() {
        timer = stream.group().loop().schedule(TICK_NANOS, this::tick);
        for (SourceLink link : links.values()) {
            if (link.tick()) {
                connecting.add(link);
            }
        }
        connect();
        if (removals != null) {
            removals.tick();
            schedules.tick();
        }
        reads.update();
        stopped.tick(peekMirror());
    }

    private void connect() {
        // Without the lease another node may lead, and a request would take the consumer away from it.
        for (int left = CONNECTS_PER_TICK;
                left > 0 && !connecting.isEmpty() && stream.group().sure();
                left--) {
            SourceLink link = connecting.iterator().next();
            connecting.remove(link);
            if (link.wantsToConnect()) {
                link.connect();
            }
        }
    }

    @Override
    public void removed(long sequence, String subject) {
        purged();
    }

    @Override
    public void purged() {
        if (!roomMade && stream.machine().config().discard() == DiscardPolicy.NEW) {
            roomMade = true;
            stream.group().loop().execute(() -> {
                roomMade = false;
                links.values().forEach(SourceLink::roomMade);
            });
        }
    }

    @Override
    public void deleted() {
        deleteConsumers();
    }

    /** Deletes the durable consumers that the links may have on their origins. */
    public void deleteConsumers() {
        deletions.forEach(this::deleteConsumer);
    }

    /** A single attempt, as in nats-server. An origin with limits retention only forgets the copy. */
    private void deleteConsumer(String subject) {
        if (failedOver) {
            return;
        }
        stream.account().request(subject, "$JSC.R." + Handshake.token(stream), Headers.NONE, Headers.NONE);
    }

    /** Null while the source is not at work. */
    Progress progress(String key) {
        SourceLink link = links.get(key);
        if (link != null) {
            return link.progress();
        }
        return feed() == null ? null : feed().progress();
    }

    /** Null unless a feed replaces the mirror's link. */
    MirrorFeed feed() {
        return StreamLookup.copies(stream.machine().config()) ? stream.feature(MirrorFeed.class) : null;
    }

    /** Null unless a mirror is at work. */
    Progress peekMirror() {
        SourceLink link = links.get(Source.MIRROR_KEY);
        return link == null ? progress(Source.MIRROR_KEY) : link.peek();
    }
}
