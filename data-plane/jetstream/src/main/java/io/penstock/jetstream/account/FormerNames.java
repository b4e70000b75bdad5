package io.penstock.jetstream.account;

import io.penstock.jetstream.config.Promotion;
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

    /** Replaces a region's stream of this name, or with null removes it. */
    public void set(String region, String name, StreamConfig config) {
        Predicate<RemoteStream> same =
                stream -> stream.region().equals(region) && stream.name().equals(name);
        List<String> names = config != null && StreamRole.of(config).isPromoted() ? Failover.names(config) : List.of();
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

    /** Whether another stream has taken its name, or the name that it had taken over. */
    public boolean isTaken(StreamConfig stream) {
        StreamConfig first = holder(Failover.firstName(stream));
        if (first != null && !first.name().equals(stream.name()) && Promotion.outranks(first, stream)) {
            return true;
        }
        StreamConfig holder = holder(stream.name());
        return holder != null
                && !holder.name().equals(stream.name())
                && Promotion.of(holder).count() > Promotion.of(stream).count();
    }
}
