package io.penstock.jetstream.account;

import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.config.Supersession;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Which promoted stream of an account, in any region, answers to which name. The control loop writes; any thread reads. */
public final class FormerNames {
    /** Stands for this node's region. It sorts first, so a local stream wins against one of the same name. */
    public static final String HERE = "";

    private static final Comparator<RemoteStream> LATEST_FIRST =
            Comparator.comparing(RemoteStream::config, Promotion.WINNER_FIRST).thenComparing(RemoteStream::region);

    private final Map<String, List<RemoteStream>> byName = new ConcurrentHashMap<>();

    private final boolean spansRegions;

    /** @param spansRegions false for accounts that are local to each region, where nothing is superseded */
    FormerNames(boolean spansRegions) {
        this.spansRegions = spansRegions;
    }

    /** Replaces a region's stream of this name, or with null removes it. */
    public void set(String region, String name, StreamConfig config) {
        Predicate<RemoteStream> same =
                stream -> stream.region().equals(region) && stream.name().equals(name);
        boolean answers = config != null && StreamRole.of(config).isPromoted() && Supersession.of(config) == null;
        List<String> names = answers ? Failover.names(config) : List.of();
        Set<String> affected = new HashSet<>(names);
        byName.getOrDefault(name, List.of()).stream()
                .filter(same)
                .forEach(before -> affected.addAll(Failover.names(before.config())));
        for (String each : affected) {
            List<RemoteStream> streams = new ArrayList<>(byName.getOrDefault(each, List.of()));
            streams.removeIf(same);
            if (names.contains(each)) {
                streams.add(new RemoteStream(region, config));
            }
            streams.sort(LATEST_FIRST);
            byName.compute(each, (_, _) -> streams.isEmpty() ? null : streams);
        }
    }

    public boolean isEmpty() {
        return byName.isEmpty();
    }

    /** The promoted stream that answers to a name, which may be its own; null when there is none. */
    public StreamConfig holder(String name) {
        List<RemoteStream> streams = byName.get(name);
        return streams == null ? null : streams.getFirst().config();
    }

    /** The own name of the stream that a client means by this name. */
    public String resolve(String name) {
        StreamConfig holder = holder(name);
        return holder == null ? name : holder.name();
    }

    /** This region's promoted streams that have, or had, this name. */
    public List<String> promotedHere(String name) {
        return byName.getOrDefault(name, List.of()).stream()
                .filter(stream -> stream.region().equals(HERE))
                .map(RemoteStream::name)
                .toList();
    }

    /** Whether another stream has taken its name, or the name that it had taken over. That stream may be gone since. */
    public boolean isTaken(StreamConfig stream) {
        return successorOf(stream) != null || (spansRegions && Supersession.of(stream) != null);
    }

    /** Whether the stream is superseded and its successor is deleted or lost. Only a promotion ends that state. */
    public boolean lacksSuccessor(StreamConfig stream) {
        return spansRegions && Supersession.of(stream) != null && successorOf(stream) == null;
    }

    /** The stream that has taken one of these names and still exists, or null. */
    public RemoteStream successorOf(StreamConfig stream) {
        RemoteStream first = otherHolder(Failover.firstName(stream), stream);
        if (first != null && Promotion.outranks(first.config(), stream)) {
            return first;
        }
        RemoteStream holder = otherHolder(stream.name(), stream);
        return holder != null
                        && Promotion.of(holder.config()).count()
                                > Promotion.of(stream).count()
                ? holder
                : null;
    }

    private RemoteStream otherHolder(String name, StreamConfig stream) {
        List<RemoteStream> streams = byName.get(name);
        return streams == null || streams.getFirst().name().equals(stream.name()) ? null : streams.getFirst();
    }

    /** What a stream of this region has to record; null unless a stream of another region has replaced it. */
    public Supersession supersessionOf(StreamConfig local) {
        RemoteStream successor = successorOf(local);
        return successor == null || successor.region().equals(HERE) || !Standing.takesName(successor, local)
                ? null
                : new Supersession(
                        Promotion.of(successor.config()).count(), new Successor(successor.region(), successor.name()));
    }
}
