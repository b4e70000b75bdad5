package io.penstock.controlplane.delivery.consumer;

import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.StreamScans;
import io.penstock.controlplane.clients.broker.TestingAnswers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In a stream of a million messages, a filter matches every fourth, and a request covers 100. */
class MatchCounterTest {
    private int requests;

    @Test
    void isExactUpToItsLastRequest() {
        MatchCounter counter = counter();
        assertThat(counter.count(List.of("a"), 1, 51_200)).isEqualTo(12_800);
        assertThat(counter.isExact()).isTrue();
    }

    @Test
    void extrapolatesBeyondItsRequests() {
        MatchCounter counter = counter();
        assertThat(counter.count(List.of("a"), 1, 2_000_000)).isEqualTo(250_000);
        assertThat(counter.isExact()).isFalse();
        assertThat(requests).isEqualTo(512);
    }

    @Test
    void samplesEachFurtherFilterAndRange() {
        MatchCounter counter = counter();
        assertThat(counter.count(List.of("a", "b"), 1, 800_000)).isEqualTo(400_000);
        assertThat(counter.count(List.of("a"), 800_001, 1_000_000)).isEqualTo(50_000);
        assertThat(requests).isEqualTo(514);
    }

    @ParameterizedTest
    @CsvSource({"a.*, *.x, 3", "a.>, *.x, 4", "*.x, a.>, 4", "a.x, a.*, 2", "a.x, b.x, 2"})
    void aMessageThatMatchesTwoFiltersCountsOnce(String one, String two, long count) {
        TestingAnswers broker = new TestingAnswers();
        broker.stores("S", Map.of(1L, "a.x", 2L, "a.y", 3L, "b.x", 4L, "b.y", 5L, "a.x.z"));
        StreamInfo stream = new StreamInfo(json("config:{name:'S'},state:{messages:5,first_seq:1,last_seq:5}"));

        assertThat(new MatchCounter(broker.scans()::readAndCount, "acct", stream).count(List.of(one, two), 1, 5))
                .isEqualTo(count);
    }

    private MatchCounter counter() {
        ObjectNode info = JsonNodeFactory.instance.objectNode();
        info.putObject("state").put("messages", 1_000_000).put("first_seq", 1).put("last_seq", 1_000_000);
        MatchCounter.Scan scan = (_, from, _, _) -> {
            requests++;
            return new StreamScans.Batch(List.of(), from + 100, 100, 25);
        };
        return new MatchCounter(scan, "account", new StreamInfo(info));
    }
}
