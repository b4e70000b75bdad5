package io.penstock.support.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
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
import java.util.stream.Stream;

/**
 * The order in which streams are copied, since each is frozen at its own moment. Pure.
 *
 * <p>A stream comes before those to which it passes messages: by dead letters, republishing, sources, or as the work queue
 * or interest stream of a mirror. A message that moves meanwhile is then in both copies, and never in neither. Any other
 * mirror comes before its origin, because it catches up after a restore, and would stall if it were ahead.
 *
 * <p>Redrives move against the order, and so does the link at which a ring is cut. Their senders are {@link #held}, or
 * among the {@link #republishersTo} a stream. The {@link CopyCheck} watches the other links that have no order.
 */
public final class CopyOrder {
    /** The account of all streams in an order that is for one account. */
    public static final String ONE_ACCOUNT = "";

    private static final String DEAD_LETTER_SUBJECT = "/config/metadata/penstock.dead_letter_subject";

    /** An import: what is published on some subjects of one account appears in another. */
    public record Route(String from, String subject, String to, String arrivesAs) {}

    /** What a held stream keeps besides the messages that are redriven from it. */
    public enum Keep {
        /** What its consumers have stored as dead letters. */
        DEAD_LETTERS,
        /** What its sources and mirrors have taken. */
        SOURCED,
        /** What it republishes, which the restored stream sends again. */
        REPUBLISHED,
        /** The restored stream sends that to other accounts too. */
        IMPORTED,
        /** What other streams republish to it is left to their copies, so the hold no longer grows with it. */
        FEEDERS_COPIED
    }

    /** A stream that needs one of the {@link CopyHolds}. */
    public record Held(JsonNode info, Set<Keep> keeps) {
        public Held(JsonNode info, Keep... keeps) {
            this(info, Set.of(keeps));
        }

        public boolean keeps(Keep keep) {
            return keeps.contains(keep);
        }

        Held and(Held other) {
            return new Held(
                    info, Stream.concat(keeps.stream(), other.keeps.stream()).collect(Collectors.toSet()));
        }
    }

    private record Subjects(String account, String pattern) {}

    /** Tells a stream from others that have had its name. */
    public record StreamId(String account, String name, String created) {
        public static StreamId of(String account, JsonNode info) {
            return new StreamId(
                    account,
                    info.at("/config/name").asText(),
                    info.path("created").asText());
        }
    }

    public enum Kind {
        REPUBLISH,
        /** A source or mirror takes messages from a work queue or interest stream. */
        QUEUE,
        DEAD_LETTER,
        REDRIVE,
        /** The link's sender is a mirror that catches up, and its receiver is the origin. */
        MIRROR
    }

    /** Two streams whose copies may not fit together if the receiver is copied first. */
    public record Link(StreamId sender, StreamId receiver, Kind kind) {
        public String risk() {
            return kind == Kind.MIRROR
                    ? "mirror " + sender.name + " may be ahead of its origin " + receiver.name
                    : "a job that " + sender.name + " passed to " + receiver.name + " meanwhile may be in neither copy";
        }
    }

    /** @param kind null for a source whose origin keeps its messages, which loses nothing in the other order */
    private record Edge(int first, int second, Kind kind) {}

    private final List<JsonNode> infos;
    private final Function<JsonNode, String> accountOf;
    private final Map<String, List<Route>> routes;

    /** Streams go by their index. */
    private final Map<String, List<Integer>> byAccount = new HashMap<>();

    private final Map<String, List<Integer>> byName = new HashMap<>();
    private final List<StreamId> ids;

    /** For each stream, those that come before it. */
    private final List<BitSet> before = new ArrayList<>();

    private final Set<Link> links = new LinkedHashSet<>();

    private final Map<Integer, Held> held = new TreeMap<>();

    /** For each stream, the accounts of the held queues from which it takes messages. */
    private final Map<StreamId, Set<String>> heldOrigins = new HashMap<>();

    /** For each stream, those that republish to it and are copied later. */
    private final Map<StreamId, List<Held>> republishers = new HashMap<>();

    /** For each stream, the held republishers whose last feeder it is. */
    private final Map<StreamId, List<JsonNode>> fed = new HashMap<>();

    /**
     * For the streams of one account.
     *
     * @param infos those of the streams
     * @param consumers gives the infos of a stream's consumers; not asked for a stream without any
     */
    public CopyOrder(List<JsonNode> infos, Function<JsonNode, Collection<JsonNode>> consumers) {
        this(infos, consumers, _ -> ONE_ACCOUNT, List.of());
    }

    public CopyOrder(
            List<JsonNode> infos,
            Function<JsonNode, Collection<JsonNode>> consumers,
            Function<JsonNode, String> accountOf,
            Collection<Route> routes) {
        this.infos = infos;
        this.accountOf = accountOf;
        this.routes = routes.stream().collect(Collectors.groupingBy(Route::from));
        this.ids = infos.stream().map(this::id).toList();
        for (int i = 0; i < infos.size(); i++) {
            before.add(new BitSet());
            byAccount.computeIfAbsent(account(i), _ -> new ArrayList<>()).add(i);
            byName.computeIfAbsent(ids.get(i).name, _ -> new ArrayList<>()).add(i);
        }
        List<Edge> queues = new ArrayList<>();
        List<Edge> weak = new ArrayList<>();
        TreeMap<Integer, BitSet> receivers = new TreeMap<>();
        for (int i = 0; i < infos.size(); i++) {
            for (Edge edge : edgesOf(i)) {
                link(edge);
                if (edge.kind == null || crosses(edge)) {
                    weak.add(edge);
                } else if (edge.kind == Kind.QUEUE) {
                    queues.add(edge);
                } else if (edge.kind == Kind.REPUBLISH) {
                    receivers.computeIfAbsent(i, _ -> new BitSet()).set(edge.second);
                } else {
                    before.get(edge.second).set(edge.first);
                }
            }
        }
        // A ring is cut at the sender that comes last here. The hold of one that keeps its messages is only a position.
        receivers.descendingKeySet().stream()
                .sorted(Comparator.comparing(sender -> !replaces(sender)))
                .forEach(sender -> precede(sender, receivers.get(sender)));
        queues.forEach(this::addOrHold);
        for (int i = 0; i < infos.size(); i++) {
            if (byAccount.get(account(i)).size() > 1
                    && infos.get(i).at("/state/consumer_count").asInt() > 0) {
                noteDeadLetters(i, consumers.apply(infos.get(i)));
            }
        }
        // Those between accounts come last, so that no account can upset the order within another.
        weak.sort(Comparator.comparing(this::crosses)
                .thenComparing(edge -> edge.kind == null)
                .thenComparing(edge -> edge.kind == Kind.QUEUE)
                .thenComparing(edge -> edge.kind == Kind.REPUBLISH && !replaces(edge.first)));
        weak.forEach(this::addOrHold);
        putFeedersFirst(receivers);
        noteRepublishers();
    }

    /** A held sender that replaces messages keeps copies until its feeders are copied, so they come before the hold if they can. */
    private void putFeedersFirst(Map<Integer, BitSet> receivers) {
        receivers.forEach((feeder, senders) -> {
            BitSet beyond = new BitSet();
            senders.stream()
                    .filter(sender -> receivers.containsKey(sender) && replaces(sender))
                    .forEach(sender -> beyond.or(receivers.get(sender)));
            precede(feeder, beyond);
        });
    }

    private void noteRepublishers() {
        List<JsonNode> order = all();
        Map<StreamId, Integer> places = new HashMap<>();
        for (int place = 0; place < order.size(); place++) {
            places.put(id(order.get(place)), place);
        }
        Map<StreamId, Integer> heldAt = new HashMap<>();
        Map<StreamId, Integer> lastFeeder = new HashMap<>();
        for (Link link : links) {
            if (link.kind != Kind.REPUBLISH) {
                continue;
            }
            lastFeeder.merge(link.receiver, places.get(link.sender), Math::max);
            if (places.get(link.receiver) < places.get(link.sender)) {
                heldAt.merge(link.sender, places.get(link.receiver), Math::min);
                JsonNode sender = order.get(places.get(link.sender));
                republishers
                        .computeIfAbsent(link.receiver, _ -> new ArrayList<>())
                        .add(
                                link.sender.account.equals(link.receiver.account)
                                        ? new Held(sender, Keep.REPUBLISHED)
                                        : new Held(sender, Keep.REPUBLISHED, Keep.IMPORTED));
            }
        }
        heldAt.forEach((sender, since) -> {
            int last = Math.max(since, lastFeeder.getOrDefault(sender, since));
            JsonNode info = order.get(places.get(sender));
            if (last < places.get(sender) && replaces(info.path("config"))) {
                fed.computeIfAbsent(id(order.get(last)), _ -> new ArrayList<>()).add(info);
            }
        });
    }

    /** An edge that would close a ring is left out, and its sender is held if that keeps the messages. */
    private void addOrHold(Edge edge) {
        if (edge.first == edge.second || addUnlessRing(edge)) {
            return;
        }
        if (edge.kind == Kind.DEAD_LETTER) {
            hold(edge.first, Keep.DEAD_LETTERS);
        } else if (edge.kind == Kind.QUEUE) {
            hold(edge.first, Keep.SOURCED);
            heldOrigins
                    .computeIfAbsent(ids.get(edge.second), _ -> new LinkedHashSet<>())
                    .add(account(edge.first));
        }
    }

    private void hold(int stream, Keep... keeps) {
        held.merge(stream, new Held(infos.get(stream), keeps), Held::and);
    }

    private boolean crosses(Edge edge) {
        return !account(edge.first).equals(account(edge.second));
    }

    private void link(Edge edge) {
        if (edge.kind != null && edge.first != edge.second) {
            links.add(new Link(ids.get(edge.first), ids.get(edge.second), edge.kind));
        }
    }

    private boolean isQueue(int stream) {
        return !config(stream).path("retention").asText("limits").equals("limits");
    }

    private boolean replaces(int stream) {
        return replaces(config(stream));
    }

    /** Whether a stream removes messages in ordinary use, as a queue or a bucket does. */
    private static boolean replaces(JsonNode config) {
        return !config.path("retention").asText("limits").equals("limits")
                || config.path("max_msgs_per_subject").asLong() > 0
                || config.path("allow_rollup_hdrs").asBoolean();
    }

    private JsonNode config(int stream) {
        return infos.get(stream).path("config");
    }

    private String account(int stream) {
        return ids.get(stream).account;
    }

    /** What the stream's sources, mirror and republishing ask for. */
    private List<Edge> edgesOf(int stream) {
        List<Edge> edges = new ArrayList<>();
        for (JsonNode source : config(stream).path("sources")) {
            origins(stream, source)
                    .forEach(origin -> edges.add(new Edge(origin, stream, isQueue(origin) ? Kind.QUEUE : null)));
        }
        boolean standby = config(stream).at("/metadata/penstock.failover").asBoolean();
        for (int origin : origins(stream, config(stream).path("mirror"))) {
            boolean catchesUp = standby || !isQueue(origin);
            edges.add(catchesUp ? new Edge(stream, origin, Kind.MIRROR) : new Edge(origin, stream, Kind.QUEUE));
        }
        String republished = config(stream).at("/republish/dest").asText();
        if (!republished.isEmpty()) {
            for (Subjects reached : reach(new Subjects(account(stream), republished))) {
                takers(reached).forEach(receiver -> edges.add(new Edge(stream, receiver, Kind.REPUBLISH)));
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
        return byName.getOrDefault(name, List.of()).stream()
                .filter(i -> accounts.contains(account(i)))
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
            hold(receiver);
            Edge edge = new Edge(sender, receiver, Kind.DEAD_LETTER);
            link(edge);
            link(new Edge(receiver, sender, Kind.REDRIVE));
            addOrHold(edge);
        }
    }

    private boolean addUnlessRing(Edge edge) {
        if (upTo(edge.first).get(edge.second)) {
            return false;
        }
        before.get(edge.second).set(edge.first);
        return true;
    }

    /** Puts a stream before those of the others with which that closes no ring. */
    private void precede(int stream, BitSet others) {
        BitSet earlier = upTo(stream);
        others.stream()
                .filter(other -> !earlier.get(other))
                .forEach(other -> before.get(other).set(stream));
    }

    /** The stream and all that must come before it. */
    private BitSet upTo(int stream) {
        BitSet seen = new BitSet();
        BitSet open = new BitSet();
        for (int next = stream; next >= 0; next = open.nextSetBit(0)) {
            seen.set(next);
            open.or(before.get(next));
            open.andNot(seen);
        }
        return seen;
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

    public StreamId id(JsonNode info) {
        return StreamId.of(accountOf.apply(info), info);
    }

    Set<Link> links() {
        return links;
    }

    public List<Held> held() {
        return List.copyOf(held.values());
    }

    /** The accounts whose streams must be {@link #held} before this one is copied. */
    public Set<String> heldBefore(JsonNode info) {
        Set<String> accounts = new LinkedHashSet<>(heldOrigins.getOrDefault(id(info), Set.of()));
        accounts.add(accountOf.apply(info));
        return accounts;
    }

    /**
     * The streams that republish to this one and are copied later. Hold them just before this one is copied, because a restore
     * repeats what they republish in between.
     */
    public List<Held> republishersTo(JsonNode info) {
        return republishers.getOrDefault(id(info), List.of());
    }

    /** The held streams to tell {@link CopyHolds#feedersCopied} as soon as this one is frozen. */
    public List<JsonNode> lastFedBy(JsonNode info) {
        return fed.getOrDefault(id(info), List.of());
    }

    /** A depth-first search. */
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
                path.push(new Visit(next, before.get(next).stream().iterator()));
            }
        }
        return order;
    }
}
