package io.penstock.broker.reads;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.Slice;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AckTimesTest {
    private long now;
    private final AckTimes acks = new AckTimes(() -> now);

    @Test
    void marksOnlyTheGetsOfAStreamThatAcknowledgedOrOfAYoungConnection() {
        assertThat(headers("$JS.API.DIRECT.GET.A")).contains("Penstock-Connected");
        now += 60_000_000_000L;
        acks.delivered(content("{\"stream\":\"A\",\"seq\":1}"));
        now += 7;

        assertThat(headers("$JS.API.DIRECT.GET.A.key")).contains("Penstock-Acked: 7\r\n");
        assertThat(headers("imported.DIRECT.GET.A")).contains("Penstock-Acked: 7\r\n");
        assertThat(headers("$JS.API.DIRECT.GET.B.key")).isEmpty();
        assertThat(headers("$JS.API.STREAM.INFO.A")).isEmpty();
        assertThat(headers("orders.DIRECT.GET.A")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"stream\":\"a\\\"b\"}",
                "{\"type\":\"io.nats.jetstream.api.v1.stream_purge_response\"}",
                "{\"type\":\"io.nats.jetstream.api.v1.stream_delete_response\",\"success\":true}"
            })
    void anAckWithoutAPlainNameCountsForAllStreams(String ack) {
        acks.delivered(content(ack));
        assertThat(headers("$JS.API.DIRECT.GET.B")).contains("Penstock-Acked");
    }

    private String headers(String subject) {
        Slice slice = new Slice();
        slice.set(subject.getBytes(UTF_8));
        Content request = content("");
        acks.mark(slice, request, text -> text.startsWith("imported."));
        return request.headers().text();
    }

    private static Content content(String payload) {
        Content content = new Content();
        content.set(new byte[0], payload.getBytes(UTF_8));
        return content;
    }
}
