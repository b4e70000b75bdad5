package io.penstock.jetstream.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node a judges its link to b, and c is the third node. */
class BrokenLinksTest {
    private static final Map<String, Set<String>> C_HEARS_BOTH = Map.of("c", Set.of("a", "b"));
    private static final Map<String, Set<String>> C_MISSES_B = Map.of("c", Set.of("a"));

    private final BrokenLinks links = new BrokenLinks("a");

    private Set<String> cut(long now, Map<String, Set<String>> peersHear) {
        return links.judge(now, Set.of("b", "c"), peersHear.keySet(), peersHear).cut();
    }

    @BeforeEach
    void link() {
        cut(0, Map.of("b", Set.of("a", "c"), "c", Set.of("a", "b")));
    }

    @Test
    void aLinkIsCutOnceAThirdNodeHasHeardBothEndsForASecond() {
        assertThat(cut(100, C_HEARS_BOTH)).isEmpty();
        assertThat(cut(1_100, C_HEARS_BOTH)).containsExactly("b");
    }

    @Test
    void aLinkIsCutWhenOnlyThePeerHearsNothing() {
        var oneWay = Map.of("b", Set.of("c"), "c", Set.of("a", "b"));

        cut(100, oneWay);

        assertThat(cut(1_100, oneWay)).containsExactly("b");
    }

    @Test
    void aPeerThatTheThirdNodeMissesALittleLaterIsAway() {
        cut(100, C_HEARS_BOTH);
        cut(800, C_MISSES_B);

        assertThat(cut(9_000, C_MISSES_B)).isEmpty();
    }

    @Test
    void aReturningPeerHasLongerToLink() {
        cut(100, C_MISSES_B);
        cut(200, C_HEARS_BOTH);

        assertThat(cut(5_100, C_HEARS_BOTH)).isEmpty();
        assertThat(cut(5_200, C_HEARS_BOTH)).containsExactly("b");
    }

    @Test
    void aPeerThatHasNamedNobodyIsNeitherCutNorAWitness() {
        Map<String, Set<String>> silent = Map.of("b", Set.of(), "c", Set.of("a", "b"));
        cut(100, silent);
        assertThat(cut(9_000, silent)).isEmpty();

        cut(9_100, Map.of("c", Set.of()));
        assertThat(cut(19_000, Map.of("c", Set.of()))).isEmpty();
    }
}
