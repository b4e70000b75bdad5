package io.penstock.support.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The order in which streams are copied, since each is frozen at its own moment. Pure.
 *
 * <p>A stream comes before those to which it passes messages: by dead letters, republishing, sources, or as the work queue
 * or interest stream of a mirror. A message that moves meanwhile is then in both copies, and never in neither. Any other
 * mirror comes before its origin, because it catches up after a restore, and would stall if it were ahead.
 *
 * <p>Redrives move against the order, and so do dead letters that close a ring. Their senders are {@link #held}.
 */
public final class CopyOrder {
    private static final String DEAD_LETTER_SUBJECT = "/config/metadata/penstock.dead_letter_subject";

    /** An import: what is published on some subjects of one account appears in another. */
    public record Route(String from, String subject, String to, String arrivesAs) {}

    /**
     * A stream that needs one of the {@link CopyHolds}.
     *
     * @param deadLetters whether its consumers' dead letters must wait too, and not only redrives from it
     */
    public record Held(JsonNode info, boolean deadLetters) {}

    private record Subjects(String account, String pattern) {}

    private record Edge(int first, int second) {}

    private final List<JsonNode> infos;
    private final Function<JsonNode, String> accountOf;
    private final Map<String, List<Route>> routes;

    /** Streams go by their index. */
    private final Map<String, List<Integer>> byAccount = new HashMap<>();

    /** For each stream, those that come before it. */
    private final List<List<Integer>> before = new ArrayList<>();

    private final Map<Integer, Held> held = new TreeMap<>();

    /**
     * For the streams of one account.
     *
     * @param infos those of the streams
     * @param consumers gives the infos of a stream's consumers; not asked for a stream without any
     */
    public CopyOrder(List<JsonNode> infos, Function<JsonNode, Collection<JsonNode>> consumers) {
        this(infos, consumers, _ -> "", List.of());
    }

    public CopyOrder(
            List<JsonNode> infos,
            Function<JsonNode, Collection<JsonNode>> consumers,
            Function<JsonNode, String> accountOf,
            Collection<Route> routes) {
        this.infos = infos;
        this.accountOf = accountOf;
        this.routes = routes.stream().collect(Collectors.groupingBy(Route::from));
        for (int i = 0; i < infos.size(); i++) {
            before.add(new ArrayList<>());
            byAccount.computeIfAbsent(account(i), _ -> new ArrayList<>()).add(i);
        }
        List<Edge> crossing = new ArrayList<>();
        for (int i = 0; i < infos.size(); i++) {
            for (Edge edge : edgesOf(i)) {
                if (account(edge.first).equals(account(edge.second))) {
                    before.get(edge.second).add(edge.first);
                } else {
                    crossing.add(edge);
                }
            }
        }
        for (int i = 0; i < infos.size(); i++) {
            if (byAccount.get(account(i)).size() > 1
                    && infos.get(i).at("/state/consumer_count").asInt() > 0) {
                noteDeadLetters(i, consumers.apply(infos.get(i)));
            }
        }
        // These come last, so that no account can upset the order within another.
        crossing.forEach(this::addUnlessRing);
    }

    private JsonNode config(int stream) {
        return infos.get(stream).path("config");
    }

    private String account(int stream) {
        return accountOf.apply(infos.get(stream));
    }

    /** What the stream's sources, mirror and republishing ask for. */
    private List<Edge> edgesOf(int stream) {
        List<Edge> edges = new ArrayList<>();
        for (JsonNode source : config(stream).path("sources")) {
            origins(stream, source).forEach(origin -> edges.add(new Edge(origin, stream)));
        }
        boolean standby = config(stream).at("/metadata/penstock.failover").asBoolean();
        for (int origin : origins(stream, config(stream).path("mirror"))) {
            boolean catchesUp =
                    standby || config(origin).path("retention").asText("limits").equals("limits");
            edges.add(catchesUp ? new Edge(stream, origin) : new Edge(origin, stream));
        }
        String republished = config(stream).at("/republish/dest").asText();
        if (!republished.isEmpty()) {
            for (Subjects reached : reach(new Subjects(account(stream), republished))) {
                takers(reached).forEach(receiver -> edges.add(new Edge(stream, receiver)));
            }
        }
        return edges;
    }

    private List<Integer> origins(int copy, JsonNode origin) {
        String name = origin.path("name").asText();
        if (name.isEmpty()) {
            return List.of();
        }
        String api = origin.at("/external/api").asText();
        Set<String> accounts = api.isEmpty()
                ? Set.of(account(copy))
                : reach(new Subjects(account(copy), api + ".CONSUMER.>")).stream()
                        .skip(1)
                        .map(Subjects::account)
                        .collect(Collectors.toSet());
        return accounts.stream()
                .flatMap(account -> byAccount.getOrDefault(account, List.of()).stream())
                .filter(i -> config(i).path("name").asText().equals(name))
                .toList();
    }

    /** The subjects themselves, and then all that imports make of them. */
    private Set<Subjects> reach(Subjects start) {
        Set<Subjects> reached = new LinkedHashSet<>(List.of(start));
        for (Deque<Subjects> open = new ArrayDeque<>(reached); !open.isEmpty(); ) {
            Subjects next = open.remove();
            String[] pattern = tokens(next.pattern);
            for (Route route : routes.getOrDefault(next.account, List.of())) {
                Subjects beyond = new Subjects(route.to, route.arrivesAs);
                if (mayOverlap(pattern, tokens(route.subject)) && reached.add(beyond)) {
                    open.add(beyond);
                }
            }
        }
        return reached;
    }

    private void noteDeadLetters(int sender, Collection<JsonNode> consumers) {
        List<Integer> receivers = consumers.stream()
                .map(consumer -> consumer.at(DEAD_LETTER_SUBJECT).asText().strip())
                .filter(subject -> !subject.isEmpty())
                .distinct()
                .flatMap(subject -> takers(new Subjects(account(sender), subject)).stream())
                .distinct()
                .toList();
        for (int receiver : receivers) {
            held.putIfAbsent(receiver, new Held(infos.get(receiver), false));
            if (receiver != sender && !addUnlessRing(new Edge(sender, receiver))) {
                held.put(sender, new Held(infos.get(sender), true));
            }
        }
    }

    private boolean addUnlessRing(Edge edge) {
        BitSet seen = new BitSet();
        for (Deque<Integer> open = new ArrayDeque<>(List.of(edge.first)); !open.isEmpty(); ) {
            int next = open.remove();
            if (next == edge.second) {
                return false;
            }
            if (!seen.get(next)) {
                seen.set(next);
                open.addAll(before.get(next));
            }
        }
        return before.get(edge.second).add(edge.first);
    }

    private List<Integer> takers(Subjects sent) {
        String[] pattern = tokens(sent.pattern);
        return byAccount.getOrDefault(sent.account, List.of()).stream()
                .filter(i -> config(i)
                        .path("subjects")
                        .valueStream()
                        .anyMatch(subject -> mayOverlap(pattern, tokens(subject.asText()))))
                .toList();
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

    public List<Held> held() {
        return List.copyOf(held.values());
    }

    /** A depth-first search, which cuts a ring of sources and republishing where it closes. */
    public List<JsonNode> all() {
        record Visit(int stream, Iterator<Integer> earlier) {}
        List<JsonNode> order = new ArrayList<>();
        boolean[] seen = new boolean[infos.size()];
        Deque<Visit> path = new ArrayDeque<>(
                List.of(new Visit(-1, IntStream.range(0, infos.size()).iterator())));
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
