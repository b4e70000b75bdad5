package io.penstock.controlplane.activity.edge;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.activity.edge.LinkHistory.Link;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LinkHistoryTest {
    private final LinkHistory linked = new LinkHistory(List.of(new Link("a-1", at(0), null, null)));

    private static Instant at(int second) {
        return Instant.ofEpochSecond(second);
    }

    @Test
    void countsLinksThatCameAndWentBetweenTwoReadings() {
        LinkHistory history = linked.with(
                List.of(
                        new Link("a-3", at(20), null, null),
                        new Link("a-2", at(10), at(11), "Stale Connection"),
                        new Link("a-1", at(0), at(5), "Client Closed")),
                true,
                at(30));

        assertThat(history.reconnects(at(30))).containsExactly(at(10), at(20));
        assertThat(history.reconnects(at(10).plus(LinkHistory.RECENT))).containsExactly(at(20));
        assertThat(history.lastEnded().map(Link::reason)).contains("Stale Connection");
    }

    @Test
    void aLinkVanishesOnlyWhenEveryNodeAnswersAndALaterReportCorrectsThat() {
        assertThat(linked.with(List.of(), false, at(9))).isEqualTo(linked);
        LinkHistory lost = linked.with(List.of(), true, at(9));
        assertThat(lost.lastEnded()).contains(new Link("a-1", at(0), at(9), LinkHistory.NODE_LOST));
        assertThat(lost.with(linked.links(), true, at(10))).isEqualTo(linked);
    }

    @Test
    void keepsOnlyTheLatestLinks() {
        List<Link> many = IntStream.rangeClosed(1, 300)
                .mapToObj(n -> new Link("b-" + n, at(n), at(n), "Read Error"))
                .toList();

        assertThat(linked.with(many, true, at(400)).reconnects(at(400)))
                .hasSize(LinkHistory.MAX_RECONNECTS)
                .endsWith(at(300));
    }
}
