package io.penstock.jetstream.account;

import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.config.Supersession;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.PatternSet;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What this node knows of one account's streams in other regions. The control loop writes it; any thread reads. */
public final class RemoteStreams {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteStreams.class);

    /** Of every account that has nothing in other regions. It stays empty. */
    static final RemoteStreams NONE = new RemoteStreams("", true);

    /** Of every account that does not span regions, and so has no superseded streams. It stays empty. */
    static final RemoteStreams LOCAL = new RemoteStreams("", false);

    /** The most replicas that a stream can have. */
    public static final int MAX_TIER = 5;

    private final String account;
    private final FormerNames formerNames;

    /** Each list is sorted by region. */
    private final ConcurrentSkipListMap<String, List<RemoteStream>> byName = new ConcurrentSkipListMap<>();

    /** The fields from here to {@link #standings} are guarded by this. */
    private final Map<String, RegionStreams> regions = new TreeMap<>();

    /** Streams that other regions are about to create or change. */
    private final List<RemoteStream> claims = new ArrayList<>();

    /** Promoted streams, and claims of promotions, by {@link Promotion#root}. */
    private final Map<String, List<RemoteStream>> promoted = new HashMap<>();

    /** By name, the streams that wait for news of other regions, with each reason. */
    private final Map<String, Map<Object, Standing.Doubt>> awaited = new HashMap<>();
    /** Of the streams led here, those that are not clear. */
    private final Map<String, Standing> standings = new HashMap<>();

    /** Streams led here that have shared their name since they were first led here. */
    private final Set<String> shared = ConcurrentHashMap.newKeySet();

    /** The sum over the regions, by tier. */
    private volatile List<Resources.Usage> usage = Collections.nCopies(MAX_TIER + 1, Resources.Usage.NONE);

    private final AtomicLong changes = new AtomicLong();

    RemoteStreams(String account) {
        this(account, true);
    }

    private RemoteStreams(String account, boolean spansRegions) {
        this.account = account;
        this.formerNames = new FormerNames(spansRegions);
    }

    private boolean staysEmpty() {
        return this == NONE || this == LOCAL;
    }

    // --- what other regions tell ----------------------------------------------------------------------------------

    /** Counts the changes that may affect a {@link #standing}. */
    public long changes() {
        return changes.get();
    }

    /** Replaces a region's stream of this name, or with null removes it. */
    public synchronized void set(String region, String name, StreamConfig config) {
        changes.incrementAndGet();
        StreamConfig before = region(region).set(name, config);
        formerNames.set(region, name, config);
        trackPromotion(region, before, config);
        List<RemoteStream> named = new ArrayList<>(1);
        regions.forEach((each, streams) -> {
            if (streams.get(name) != null) {
                named.add(new RemoteStream(each, streams.get(name)));
            }
        });
        byName.compute(name, (_, _) -> named.isEmpty() ? null : List.copyOf(named));
        sum();
    }

    /** Replaces a claim of a region; either side may be null. */
    public synchronized void claim(String region, StreamConfig before, StreamConfig config) {
        changes.incrementAndGet();
        if (before != null) {
            claims.remove(new RemoteStream(region, before));
        }
        if (config != null) {
            claims.add(new RemoteStream(region, config));
        }
        trackPromotion(region, before, config);
    }

    public synchronized void report(String region, Map<Integer, Resources.Usage> byTier) {
        region(region).report(byTier);
        sum();
    }

    /** Keeps a stream from serving until {@link #stopAwaiting} ends each reason, because its mirror may have been promoted. */
    public synchronized void await(Object reason, String origin, Standing.Doubt why) {
        awaited.computeIfAbsent(origin, _ -> new HashMap<>()).putIfAbsent(reason, why);
    }

    public synchronized void stopAwaiting(Object reason, String origin) {
        awaited.computeIfPresent(origin, (_, reasons) -> {
            reasons.remove(reason);
            return reasons.isEmpty() ? null : reasons;
        });
    }

    private RegionStreams region(String name) {
        return regions.computeIfAbsent(name, _ -> new RegionStreams());
    }

    private void trackPromotion(String region, StreamConfig before, StreamConfig config) {
        if (before != null) {
            promoted.computeIfPresent(Promotion.of(before).root(), (_, line) -> {
                line.remove(new RemoteStream(region, before));
                return line.isEmpty() ? null : line;
            });
        }
        if (config != null && Promotion.of(config).count() > 0) {
            promoted.computeIfAbsent(Promotion.of(config).root(), _ -> new ArrayList<>(1))
                    .add(new RemoteStream(region, config));
        }
    }

    private synchronized void sum() {
        usage = IntStream.rangeClosed(0, MAX_TIER)
                .mapToObj(tier -> regions.values().stream()
                        .map(streams -> streams.usage(tier))
                        .reduce(Resources.Usage.NONE, Resources.Usage::plus))
                .toList();
    }

    // --- lookups --------------------------------------------------------------------------------------------------

    /** The streams of this name; more than one after a conflict. */
    public List<RemoteStream> named(String name) {
        return byName.getOrDefault(name, List.of());
    }

    /** Covers this region's streams too. */
    public FormerNames formerNames() {
        return formerNames;
    }

    /** As {@link #config}, for the stream that a client means by this name. */
    public StreamConfig current(String name) {
        return config(formerNames.resolve(name));
    }

    /** The configuration of a stream of this name, or null. */
    public StreamConfig config(String name) {
        List<RemoteStream> named = named(name);
        return named.isEmpty() ? null : named.getFirst().config();
    }

    /** The streams of each name, in the order of the names. */
    public Collection<List<RemoteStream>> byName() {
        return Collections.unmodifiableCollection(byName.values());
    }

    public synchronized boolean hasStreamsIn(String region) {
        return regions.containsKey(region) && regions.get(region).hasStreams();
    }

    public synchronized List<RemoteStream> claims() {
        return List.copyOf(claims);
    }

    /** The stream that takes this literal subject, or null. */
    public synchronized StreamConfig taking(String subject) {
        return regions.values().stream()
                .map(streams -> streams.taking(subject))
                .filter(Objects::nonNull)
                .min(Promotion.WINNER_FIRST)
                .orElse(null);
    }

    /** What the other regions use of a tier's limits, or with 0 of the account's. Takes no lock. */
    public Resources.Usage usage(int tier) {
        return usage.get(Math.min(tier, MAX_TIER));
    }

    public synchronized Resources.Usage usage(String region, int tier) {
        return regions.containsKey(region) ? regions.get(region).usage(tier) : Resources.Usage.NONE;
    }

    /** Whether one of these subjects of a local stream overlaps with a stream that it does not supersede. */
    public synchronized boolean overlaps(StreamConfig local, List<String> subjects, boolean bounded) {
        return regions.values().stream()
                .anyMatch(streams -> streams.anyOverlapping(subjects, bounded, other -> isRival(local, other)));
    }

    private static boolean isRival(StreamConfig local, StreamConfig other) {
        return !Promotion.of(local).supersedes(Promotion.of(other));
    }

    // --- streams of this region -----------------------------------------------------------------------------------

    public Standing standing(StreamConfig local) {
        boolean clear = this == LOCAL || (this == NONE && Supersession.of(local) == null);
        return clear ? new Standing(local.subjects(), List.of(), null, Standing.Doubt.NONE) : compare(local);
    }

    private synchronized Standing compare(StreamConfig local) {
        Promotion own = Promotion.of(local);
        RemoteStream successor = promoted.getOrDefault(own.root(), List.of()).stream()
                .filter(other -> Promotion.outranks(other.config(), local))
                .min(Comparator.comparing(RemoteStream::config, Promotion.WINNER_FIRST))
                .orElse(null);
        Successor decided = Successor.of(local);
        if (decided != null && !formerNames.isTaken(local)) {
            successor = new RemoteStream(decided.region(), decided.expected(local));
        }
        Supersession recorded = Supersession.of(local);
        if (recorded != null && !Standing.takesName(successor, local)) {
            successor = new RemoteStream(recorded.by().region(), recorded.by().expected(local));
        }
        List<String> kept = successor == null ? local.subjects() : notTaken(local, successor);
        Set<Standing.Conflict> conflicts = new LinkedHashSet<>();
        regions.forEach((region, streams) -> {
            if (streams.get(local.name()) != null) {
                conflicts.add(new Standing.Conflict(region, local.name(), Standing.Kind.NAME));
            }
            var _ = streams.anyOverlapping(kept, false, other -> {
                if (isRival(local, other) && !other.name().equals(local.name()) && !Promotion.outranks(local, other)) {
                    conflicts.add(new Standing.Conflict(region, other.name(), Standing.Kind.SUBJECTS));
                }
                return false;
            });
        });
        return new Standing(
                kept,
                List.copyOf(conflicts),
                kept.size() < local.subjects().size() || Standing.takesName(successor, local) ? successor : null,
                successor == null && local.mirror() == null ? doubt(local) : Standing.Doubt.NONE);
    }

    private Standing.Doubt doubt(StreamConfig local) {
        return Failover.names(local).stream()
                .flatMap(name -> awaited.getOrDefault(name, Map.of()).values().stream())
                .max(Comparator.naturalOrder())
                .orElse(Standing.Doubt.NONE);
    }

    /** A subject that the successor takes only in part stays, and is a conflict. A stream that has lost its name keeps none. */
    private static List<String> notTaken(StreamConfig local, RemoteStream successor) {
        if (Standing.takesName(successor, local)) {
            return List.of();
        }
        PatternSet taken = new PatternSet(successor.config().subjects());
        return local.subjects().stream().filter(own -> !taken.covers(own)).toList();
    }

    /** As {@link #standing}, for the stream's leader: a change is logged, and counts in {@link #conflicts}. */
    public Standing lead(StreamConfig local) {
        Standing now = standing(local);
        if (staysEmpty()) {
            return now;
        }
        Standing before = note(local.name(), now);
        if (!now.conflicts().equals(before == null ? List.of() : before.conflicts())) {
            if (now.conflicts().isEmpty()) {
                LOG.info("stream {} of account {} conflicts with no other region any more", local.name(), account);
            }
            now.conflicts()
                    .forEach(conflict -> LOG.warn(
                            "stream {} of account {} conflicts with stream {} in region {} by its {}: both keep"
                                    + " their messages; delete or change one of them",
                            local.name(),
                            account,
                            conflict.stream(),
                            conflict.region(),
                            conflict.kind().name().toLowerCase(Locale.ROOT)));
        }
        if (now.successor() != null && (before == null || before.successor() == null)) {
            LOG.info(
                    "stream {} of account {} leaves its subjects to the promoted mirror {} in region {}",
                    local.name(),
                    account,
                    now.successor().name(),
                    now.successor().region());
        }
        return now;
    }

    private synchronized Standing note(String name, Standing now) {
        if (now.sharesName()) {
            shared.add(name);
        }
        return now.isClear() ? standings.remove(name) : standings.put(name, now);
    }

    /** The stream is not led here any more. */
    public void release(String name) {
        if (!staysEmpty()) {
            synchronized (this) {
                standings.remove(name);
            }
            shared.remove(name);
        }
    }

    /** Whether acknowledgements on the subjects of a stream led here may be meant for a stream of another region. */
    public boolean hasSharedName(String name) {
        return shared.contains(name);
    }

    /** The streams led here that have a conflict. */
    public synchronized long conflicts() {
        return standings.values().stream()
                .filter(standing -> !standing.conflicts().isEmpty())
                .count();
    }
}
