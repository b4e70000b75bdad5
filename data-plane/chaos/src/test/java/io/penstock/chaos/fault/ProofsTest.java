package io.penstock.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.chaos.host.Api;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A fault that had no effect does not count as one that struck. */
class ProofsTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
    private static final Duration SHIFT = Duration.ofSeconds(5);

    private static String varz(Instant now) {
        return "{\"now\":\"" + now + "\"}";
    }

    @Test
    void aClockIsWrongOnlyWhenItsNodeSaysSo() {
        assertThat(WrongClock.shows(varz(NOW.plus(SHIFT)), SHIFT, NOW, NOW)).isTrue();
        assertThat(WrongClock.shows(varz(NOW), SHIFT, NOW, NOW)).isFalse();
        assertThat(WrongClock.shows("", SHIFT, NOW, NOW)).isFalse();
        assertThat(WrongClock.shows("{}", SHIFT, NOW, NOW)).isFalse();
    }

    @Test
    void aSlowAnswerProvesNoStep() {
        assertThat(WrongClock.shows(varz(NOW.plus(SHIFT)), SHIFT, NOW, NOW.plus(SHIFT)))
                .isFalse();
    }

    @Test
    void aChangeOfReplicasIsDoneWhenAllAreCurrentAndNoneIsDesired() {
        String info = "{\"cluster\":{\"leader\":\"%s\",\"replicas\":[{\"name\":\"n1\",\"current\":%s}]%s}}";

        assertThat(Leaders.settled(Api.parse(info.formatted("n2", true, "")))).containsExactly("n2", "n1");
        assertThat(Leaders.settled(Api.parse(info.formatted("", true, "")))).isEmpty();
        assertThat(Leaders.settled(Api.parse(info.formatted("n2", false, "")))).isEmpty();
        assertThat(Leaders.settled(Api.parse(info.formatted("n2", true, ",\"desired\":{}"))))
                .isEmpty();
    }

    @Test
    void everyHarmChangesWhatIsWrittenAndNotTheZerosBehindIt() {
        byte[] file = new byte[100_000];
        Arrays.fill(file, 0, 100, (byte) 7);
        byte[] older = {7, 7};

        for (Harm harm : Harm.values()) {
            byte[] damaged = harm.apply(file, older, new Random(1));
            assertThat(Arrays.copyOf(damaged, 100)).as(harm.name()).isNotEqualTo(Arrays.copyOf(file, 100));
        }
        assertThat(Harm.STALE_FILE.apply(file, older, new Random(1))).isEqualTo(older);
    }
}
