package io.penstock.jetstream.api;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingRegions.Client;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A stored configuration whose JSON is above the bound on a request. It takes six bytes to write each {@code <}. */
class LargeConfigsTest {
    private final TestingSimNode node = new TestingSimNode().start();

    private static String subjects(int count, String bracket) {
        return IntStream.range(0, count)
                .mapToObj(i -> "\"s." + i + bracket.repeat(200) + '"')
                .collect(Collectors.joining(",", "[", "]"));
    }

    /** As the server and Go's client write it. */
    private static String escaped(int count) {
        String list = subjects(count, "\\u003c");
        assertThat(list.length()).isGreaterThan(JetStreamJson.MAX_REQUEST_BYTES);
        return list;
    }

    private static String refusal(JsonNode answer) {
        return answer.at("/error/description").asText();
    }

    @Test
    void aStreamIsDeclaredAndUpdatedWholeButDoesNotGrow() {
        assertThat(refusal(node.create("S", "'subjects':" + escaped(1_000)))).contains("request is too large");
        assertThat(refusal(node.create("S", "'subjects':" + subjects(1_000, "<"))))
                .isEmpty();

        assertThat(refusal(node.create("S", "'subjects':" + escaped(1_000)))).isEmpty();
        assertThat(node.update("S", "'max_msgs':5,'subjects':" + escaped(1_000))
                        .at("/config/max_msgs")
                        .asInt())
                .isEqualTo(5);
        assertThat(refusal(node.update("S", "'subjects':" + escaped(1_001)))).contains("when subjects grows");
        assertThat(refusal(node.update("S", "'subjects':" + escaped(2_000)))).contains("request is too large");
    }

    @Test
    void aConsumerIsUpdatedWholeButDoesNotGrow() {
        node.create("S", "'subjects':['s.>']");
        String field = "\"ack_policy\":\"explicit\",\"filter_subjects\":";
        assertThat(refusal(node.createConsumer("S", "c", field + subjects(1_000, "<"))))
                .isEmpty();

        assertThat(node.createConsumer("S", "c", "\"max_deliver\":3," + field + escaped(1_000))
                        .at("/config/max_deliver")
                        .asInt())
                .isEqualTo(3);
        assertThat(refusal(node.createConsumer("S", "c", field + escaped(1_001))))
                .contains("when filter_subjects grows");
        assertThat(refusal(node.createConsumer("S", "other", field + escaped(1_000))))
                .contains("request is too large");
    }

    @Test
    void itsMirrorIsPromoted() {
        TestingRegions regions = new TestingRegions("east", "west");
        Client east = regions.get(0).a;
        regions.get(1).a.stream("S", "'subjects':" + subjects(1_000, "<"));
        east.stream("M", "'mirror':{'name':'S'}");
        regions.run(2 * SECOND);

        assertThat(east.ok("STREAM.PROMOTE.M", "").at("/config/subjects")).hasSize(1_000);
        regions.run(2 * SECOND);
        assertThat(east.info("S").at("/superseded_by/stream").asText()).isEqualTo("M");
    }
}
