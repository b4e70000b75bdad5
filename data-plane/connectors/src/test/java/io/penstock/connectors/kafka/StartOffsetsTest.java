package io.penstock.connectors.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Positions;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.StreamWriter;
import io.penstock.connectors.stream.TestingNats;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartOffsetsTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private final TestingNats nats = new TestingNats();

    /** @param lastOffset of the subject's last message, or null without one */
    private StartOffsets offsets(long stored, long held, Long lastOffset, Map<String, String> positions)
            throws InterruptedException {
        String state = "{'state':{'last_seq':%d,'messages':%d},".formatted(stored, held);
        String headers = "NATS/1.0\r\nPenstock-Kafka-Topic: orders\r\nPenstock-Kafka-Topic-Id: T\r\n"
                + "Penstock-Kafka-Partition: 0\r\nPenstock-Kafka-Offset: " + lastOffset + "\r\n\r\n";
        nats.answers.put("STREAM.INFO", state + TestingNats.STREAM.substring(1));
        nats.answers.put(
                "STREAM.MSG.GET",
                lastOffset == null
                        ? "{'error':{'code':404,'err_code':10037}}"
                        : "{'message':{'hdrs':'" + Base64.getEncoder().encodeToString(headers.getBytes(UTF_8)) + "'}}");
        nats.progress.savePositions(positions);
        nats.progress.updatePositions(Map.of("topic_id", "T"));
        ConnectorContext context = nats.context();
        return new StartOffsets(context, StreamWriter.open(context), new SavedOffsets(nats.progress));
    }

    private static long pass(StartOffsets offsets, long start, long beginning) throws InterruptedException {
        Map<TopicPartition, Long> starts = new HashMap<>(Map.of(PARTITION, start));
        offsets.passLostRecords(starts, Map.of(PARTITION, beginning), Map.of(PARTITION, 100L));
        return starts.get(PARTITION);
    }

    private String stall(StartOffsets offsets, long start, long beginning) {
        ConnectorException stall =
                catchThrowableOfType(ConnectorException.class, () -> pass(offsets, start, beginning));
        assertThat(stall)
                .extracting("kind", "category")
                .containsExactly(ConnectorException.Kind.STALL, Cause.POSITION_LOST);
        return stall.position();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # restored, saved offset, ever stored, held, last stored offset, start
            false,   , 0, 0,   , 10
            false,   , 5, 5, 41, 42
            false,   , 5, 5,  3, 10
            false, 30, 5, 5, 41, 30
            true,  50, 5, 5, 41, 42
            true,  50, 5, 5,   , 10
            true,  10, 0, 0,   , 10
            true,  50, 5, 4,   ,
            true,  50, 0, 0,   ,
            """)
    void beginsWhereNothingIsRepeatedOrElseStalls(
            boolean restored, String saved, long stored, long held, Long last, Long expected) throws Exception {
        Map<String, String> positions = new HashMap<>(restored ? Map.of("stream", "former") : Map.of());
        if (saved != null) {
            positions.put("0", saved);
        }
        StartOffsets offsets = offsets(stored, held, last, positions);
        Map<TopicPartition, Long> initial = Map.of(PARTITION, 10L);
        if (expected == null) {
            assertThatThrownBy(() -> offsets.choose(initial)).hasMessageContaining("in.0 does not end with a record");
        } else {
            assertThat(offsets.choose(initial)).isEqualTo(Map.of(PARTITION, expected));
        }
    }

    @Test
    void aSkipAfterARestoreKeepsTheIdentityByWhichEchoesAreKnown() throws Exception {
        StartOffsets offsets = offsets(5, 4, null, Map.of("stream", "former", "0", "50"));
        Map<TopicPartition, Long> initial = Map.of(PARTITION, 10L);
        ConnectorException stall = catchThrowableOfType(ConnectorException.class, () -> offsets.choose(initial));
        assertThat(stall.position()).isNotEmpty();
        nats.progress.updatePositions(Map.of(Positions.SKIP, stall.position()));

        assertThat(offsets.choose(initial)).isEqualTo(initial);

        StartOffsets nextRun = offsets(5, 4, null, nats.progress.positions());
        assertThat(nextRun.choose(Map.of(PARTITION, 0L))).isEqualTo(initial);
        assertThat(nextRun.saved().formerStream()).contains("former");
    }

    @Test
    void deletedRecordsNeedASkipUnlessTheStreamHasThem() throws Exception {
        StartOffsets offsets = offsets(5, 5, 41L, Map.of());
        assertThat(pass(offsets, 50, 50)).isEqualTo(50);
        assertThat(pass(offsets, 30, 42)).isEqualTo(42);
        nats.progress.updatePositions(Map.of(Positions.SKIP, stall(offsets, 30, 43)));
        assertThat(pass(offsets, 30, 43)).isEqualTo(43);
    }

    @Test
    void aTruncatedPartitionNeedsASkipAndThenGoesBack() throws Exception {
        StartOffsets offsets = offsets(5, 5, 41L, Map.of());
        offsets.saved().markTruncated(0, 20);
        nats.progress.updatePositions(Map.of(Positions.SKIP, stall(offsets, 42, 0)));
        assertThat(pass(offsets, 42, 0)).isEqualTo(20);
        assertThat(offsets.saved().producer(0)).isEqualTo("T/0/1");
    }
}
