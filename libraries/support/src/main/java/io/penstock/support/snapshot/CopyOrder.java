package io.penstock.support.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The order in which an account's streams are copied, since each is frozen at its own moment. Pure.
 *
 * <p>A stream comes before those to which it passes messages: by dead letters, republishing, sources, or as the work queue
 * or interest stream of a mirror. A message that moves meanwhile is then in both copies, and never in neither. Any other
 * mirror comes before its origin, because it catches up after a restore, and would stall if it were ahead.
 *
 * <p>Streams are restored in the same order. One with schedules or sources republishes as soon as it is back, so it comes
 * after the streams that store those messages.
 */
public final class CopyOrder {
    private static final String DEAD_LETTER_SUBJECT = "/config/metadata/penstock.dead_letter_subject";

    private final List<JsonNode> infos;
    private final Map<String, List<Integer>> byName = new HashMap<>();

    /** For each stream, those that come before it. Streams go by their index. */
    private final List<List<Integer>> before = new ArrayList<>();

    /**
     * @param infos those of the streams
     * @param consumers gives the infos of a stream's consumers; not asked for a stream without any
     */
    public CopyOrder(List<JsonNode> infos, Function<JsonNode, Collection<JsonNode>> consumers) {
        this.infos = infos;
        for (int i = 0; i < infos.size(); i++) {
            before.add(new ArrayList<>());
            byName.computeIfAbsent(config(i).path("name").asText(), _ -> new ArrayList<>())
                    .add(i);
        }
        for (int i = 0; i < infos.size(); i++) {
            noteOrigins(i);
            Set<String> sent = new HashSet<>();
            if (infos.size() > 1 && infos.get(i).at("/state/consumer_count").asInt() > 0) {
                consumers
                        .apply(infos.get(i))
                        .forEach(consumer -> sent.add(
                                consumer.at(DEAD_LETTER_SUBJECT).asText().strip()));
            }
            int sender = i;
            takers(sent).forEach(receiver -> before.get(receiver).add(sender));
            boolean writesItself = config(i).path("allow_msg_schedules").asBoolean()
                    || !config(i).path("sources").isEmpty();
            for (int receiver : takers(Set.of(config(i).at("/republish/dest").asText()))) {
                before.get(writesItself ? sender : receiver).add(writesItself ? receiver : sender);
            }
        }
    }

    private JsonNode config(int stream) {
        return infos.get(stream).path("config");
    }

    private List<Integer> streamsOf(JsonNode origin) {
        return origin.hasNonNull("external")
                ? List.of()
                : byName.getOrDefault(origin.path("name").asText(), List.of());
    }

    private void noteOrigins(int copy) {
        config(copy).path("sources").forEach(source -> before.get(copy).addAll(streamsOf(source)));
        boolean standby = config(copy).at("/metadata/penstock.failover").asBoolean();
        for (int origin : streamsOf(config(copy).path("mirror"))) {
            if (standby || config(origin).path("retention").asText("limits").equals("limits")) {
                before.get(origin).add(copy);
            } else {
                before.get(copy).add(origin);
            }
        }
    }

    private List<Integer> takers(Set<String> sent) {
        List<String[]> patterns = sent.stream()
                .filter(subject -> !subject.isEmpty())
                .map(CopyOrder::tokens)
                .toList();
        List<Integer> takers = new ArrayList<>();
        for (int i = 0; i < infos.size() && !patterns.isEmpty(); i++) {
            boolean takes = config(i)
                    .path("subjects")
                    .valueStream()
                    .map(subject -> tokens(subject.asText()))
                    .anyMatch(subject -> patterns.stream().anyMatch(pattern -> mayOverlap(pattern, subject)));
            if (takes) {
                takers.add(i);
            }
        }
        return takers;
    }

    /** A function in a destination can stand for any tokens. */
    private static String[] tokens(String subject) {
        return subject.replaceFirst("(^|\\.)(\\{\\{|\\$\\d).*", "$1>").split("\\.", -1);
    }

    private static boolean mayOverlap(String[] one, String[] other) {
        for (int i = 0; i < Math.min(one.length, other.length); i++) {
            if (one[i].equals(">") || other[i].equals(">")) {
                return true;
            }
            if (!one[i].equals(other[i]) && !one[i].equals("*") && !other[i].equals("*")) {
                return false;
            }
        }
        return one.length == other.length;
    }

    public List<JsonNode> all() {
        return inOrder(IntStream.range(0, infos.size()));
    }

    /** The mirrors of other accounts' streams, with what must precede them. Copy these before any account's others. */
    public List<JsonNode> externalMirrors() {
        return inOrder(IntStream.range(0, infos.size())
                .filter(i -> config(i).path("mirror").hasNonNull("external")));
    }

    /** A depth-first search, which cuts a cycle where it closes. */
    private List<JsonNode> inOrder(IntStream wanted) {
        record Visit(int stream, Iterator<Integer> earlier) {}
        List<JsonNode> order = new ArrayList<>();
        boolean[] seen = new boolean[infos.size()];
        Deque<Visit> path = new ArrayDeque<>(List.of(new Visit(-1, wanted.iterator())));
        while (path.size() > 1 || path.element().earlier.hasNext()) {
            if (!path.element().earlier.hasNext()) {
                order.add(infos.get(path.pop().stream));
                continue;
            }
            int next = path.element().earlier.next();
            if (!seen[next]) {
                seen[next] = true;
                path.push(new Visit(next, before.get(next).iterator()));
            }
        }
        return order;
    }
}
