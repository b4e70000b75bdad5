package io.penstock.controlplane.activity.edge;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The latest links of one site, oldest first. Pure. */
record LinkHistory(List<Link> links) {
    static final int MAX_RECONNECTS = 100;
    static final Duration RECENT = Duration.ofHours(24);
    static final String NODE_LOST = "The node stopped";

    /**
     * @param ended null while it is open
     * @param reason null while it is open, and when it vanished with its node
     */
    record Link(String id, Instant started, Instant ended, String reason) {}

    /**
     * Adds what the nodes report. A known link that no node reports any more has vanished.
     *
     * @param seen the open links, then the ended ones
     * @param complete whether every node answered
     * @param asked when the nodes were asked
     */
    LinkHistory with(List<Link> seen, boolean complete, Instant asked) {
        Map<String, Link> all = new HashMap<>();
        for (Link link : links) {
            boolean vanished =
                    complete && link.ended() == null && link.started().isBefore(asked);
            all.put(link.id(), vanished ? new Link(link.id(), link.started(), asked, null) : link);
        }
        seen.forEach(link -> all.merge(link.id(), link, (known, told) -> known.reason() == null ? told : known));
        List<Link> sorted = new ArrayList<>(all.values());
        sorted.sort(Comparator.comparing(Link::started).thenComparing(Link::id));
        return new LinkHistory(
                List.copyOf(sorted.subList(Math.max(0, sorted.size() - MAX_RECONNECTS - 1), sorted.size())));
    }

    /** The starts of recent links but the first. */
    List<Instant> reconnects(Instant now) {
        return links.stream()
                .skip(1)
                .map(Link::started)
                .filter(start -> start.isAfter(now.minus(RECENT)))
                .toList();
    }

    Optional<Link> lastEnded() {
        return links.stream()
                .filter(link -> link.ended() != null)
                .max(Comparator.comparing(Link::ended))
                .map(link ->
                        link.reason() == null ? new Link(link.id(), link.started(), link.ended(), NODE_LOST) : link);
    }
}
