package io.penstock.support.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.support.snapshot.CopyOrder.Held;
import io.penstock.support.snapshot.CopyOrder.Keep;
import io.penstock.support.snapshot.CopyOrder.Link;
import io.penstock.support.snapshot.CopyOrder.StreamId;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the links that a message may have crossed after its receiver was copied and before its sender was. That happens
 * when a hold lapses, and when streams are connected, created or deleted during the copy.
 * Moments count the calls. Pure and thread-safe.
 */
public final class CopyCheck {
    private static final long NEVER = Long.MAX_VALUE;
    private static final JsonNode UNKNOWN = MissingNode.getInstance();

    private static final class History {
        /** Those of which the stream is the sender or the receiver. */
        final Set<Link> links = new LinkedHashSet<>();

        /** The listed states by their moments. */
        final TreeMap<Long, JsonNode> listed = new TreeMap<>();

        long copiedAt = NEVER;
        JsonNode copy = UNKNOWN;
        boolean gone;

        /** The moment of its account's last listing before the stream appeared. */
        long absentAt;

        /** Whether the copying ended without it. */
        boolean leftOut;

        /** The hold that was in force from {@link #heldSince} until the copy, or null. */
        Held hold;

        long heldSince;

        JsonNode now() {
            return listed.isEmpty() ? UNKNOWN : listed.lastEntry().getValue();
        }
    }

    private final Map<String, Map<StreamId, History>> accounts = new HashMap<>();

    /** The moments of the first and the last of some listings in a row. */
    private record Span(long first, long last) {}

    /** The latest listings that had each link. */
    private final Map<Link, Span> spans = new HashMap<>();

    /** The moment of each account's latest listing. */
    private final Map<String, Long> listedAt = new HashMap<>();

    private long moment;

    private Map<StreamId, History> of(String account) {
        return accounts.computeIfAbsent(account, _ -> new LinkedHashMap<>());
    }

    private History of(StreamId stream) {
        return of(stream.account()).computeIfAbsent(stream, _ -> {
            History history = new History();
            history.absentAt = listedAt.getOrDefault(stream.account(), 0L);
            return history;
        });
    }

    /** Notes the streams that these accounts have now, and their links. Earlier links still count. */
    public synchronized void listed(Collection<String> listedAccounts, CopyOrder order) {
        moment++;
        listedAccounts.forEach(account -> of(account).values().forEach(stream -> stream.listed.put(moment, UNKNOWN)));
        order.all().forEach(info -> of(order.id(info)).listed.put(moment, info.path("state")));
        for (Link link : order.links()) {
            Span span = spans.get(link);
            Long previous = of(link.sender()).listed.lowerKey(moment);
            boolean lasts = span != null && previous != null && span.last == previous;
            spans.put(link, new Span(lasts ? span.first : moment, moment));
            of(link.sender()).links.add(link);
            of(link.receiver()).links.add(link);
        }
        listedAccounts.forEach(account -> listedAt.put(account, moment));
    }

    /** @param hold what {@link CopyHolds#release} has returned */
    public synchronized void copied(StreamId id, JsonNode state, Optional<Held> hold) {
        History stream = of(id);
        stream.copiedAt = ++moment;
        stream.copy = state;
        stream.hold = hold.orElse(null);
        stream.heldSince = stream.listed.isEmpty() ? NEVER : stream.listed.lastKey();
    }

    /** The stream is deleted, and has no copy. It may have passed on all its messages until now. */
    public synchronized void gone(StreamId id) {
        copied(id, UNKNOWN, Optional.empty());
        of(id).gone = true;
    }

    /** The stream's copy is dropped, and it will get another. */
    public synchronized void dropped(StreamId id) {
        History stream = of(id);
        stream.copiedAt = NEVER;
        stream.hold = null;
    }

    /** No further stream of the account will be copied, so those without a copy lack all that they have received. */
    public synchronized void finished(String account) {
        of(account).values().stream().filter(stream -> stream.copiedAt == NEVER).forEach(stream -> {
            stream.copiedAt = stream.absentAt;
            stream.leftOut = true;
        });
    }

    /** One link for each stream of these accounts whose copy may lack something. It goes by the last listing. */
    public synchronized List<Link> risks(Collection<String> checkedAccounts) {
        return checkedAccounts.stream()
                .flatMap(account -> of(account).entrySet().stream())
                .flatMap(stream -> stream.getValue().links.stream()
                        .filter(link -> link.receiver().equals(stream.getKey()) && mayBeCrossed(link))
                        .limit(1))
                .toList();
    }

    private boolean mayBeCrossed(Link link) {
        History sender = of(link.sender());
        History receiver = of(link.receiver());
        boolean grew = receiver.now().isMissingNode() || last(receiver.now()) != last(receiver.copy);
        if (receiver.gone || sender.leftOut || receiver.copiedAt >= sender.copiedAt || !grew) {
            return false;
        }
        boolean held = sender.hold != null && sender.heldSince < receiver.copiedAt;
        JsonNode state = sender.copiedAt == NEVER ? sender.now() : sender.copy;
        boolean sent = state.isMissingNode() || last(state) > 0;
        // The hold may have begun too late for a new link, and a stream keeps nothing for one that is removed.
        Span span = spans.get(link);
        boolean heldForLink = held && span.first <= sender.heldSince && span.last == sender.listed.lastKey();
        return switch (link.kind()) {
            case MIRROR -> last(state) > last(receiver.copy);
            case REPUBLISH ->
                sent && !(heldForLink && sender.hold.keeps(Keep.REPUBLISHED) && !missedAFeeder(link.sender()));
            case DEAD_LETTER -> sent && !(held && sender.hold.keeps(Keep.DEAD_LETTERS));
            case QUEUE ->
                !(heldForLink && sender.hold.keeps(Keep.SOURCED)) && removedSince(sender, receiver.copiedAt, state);
            case REDRIVE -> !held && removedSince(sender, receiver.copiedAt, state);
        };
    }

    /** Whether a held stream relied on the copies of its feeders, and then got another. */
    private boolean missedAFeeder(StreamId id) {
        History stream = of(id);
        return stream.hold.keeps(Keep.FEEDERS_COPIED)
                && stream.links.stream()
                        .anyMatch(link -> link.kind() == CopyOrder.Kind.REPUBLISH
                                && link.receiver().equals(id)
                                && spans.get(link).first > stream.heldSince);
    }

    private static boolean removedSince(History stream, long since, JsonNode state) {
        // The first listing has the moment 1.
        Map.Entry<Long, JsonNode> before = stream.listed.floorEntry(Math.max(since, 1));
        return state.isMissingNode() || removed(state) != (before == null ? 0 : removed(before.getValue()));
    }

    private static long last(JsonNode state) {
        return state.path("last_seq").asLong();
    }

    private static long removed(JsonNode state) {
        return last(state) - state.path("messages").asLong();
    }

    /** The streams that links join to these. A new copy of one would put its other links out of order, so all need one. */
    public synchronized Set<StreamId> joined(List<Link> risks) {
        Set<StreamId> joined = risks.stream().map(Link::receiver).collect(Collectors.toCollection(HashSet::new));
        for (Deque<StreamId> open = new ArrayDeque<>(joined); !open.isEmpty(); ) {
            for (Link link : of(open.remove()).links) {
                Stream.of(link.sender(), link.receiver()).filter(joined::add).forEach(open::add);
            }
        }
        return joined;
    }
}
