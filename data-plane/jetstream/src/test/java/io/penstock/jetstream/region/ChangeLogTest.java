package io.penstock.jetstream.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
    private final ChangeLog log = new ChangeLog(1);

    private static Change stream(String name) {
        StreamConfig config = StreamConfig.builder()
                .name(name)
                .description("text")
                .metadata(Map.of("key", "value"))
                .build();
        return new Change(Change.Kind.STREAM, "A", name, config, null);
    }

    @Test
    void aReaderGetsTheLatestChangeOfEachEntryWithoutItsTexts() {
        log.put(stream("S"));
        log.put(stream("T"));
        ChangeLog.Position read = log.end();
        assertThat(log.put(stream("S"))).isFalse();
        log.put(stream("S").key().removed());

        assertThat(log.after(read).changes()).containsExactly(stream("S").key().removed());
        assertThat(log.after(ChangeLog.Position.NONE).changes().getFirst().config())
                .isEqualTo(StreamConfig.builder().name("T").build());
    }

    @Test
    void beyondTheBoundOnRemovalsReadersBeginAgain() {
        log.put(stream("KEPT"));
        ChangeLog.Position read = log.end();
        for (int i = 0; i <= ChangeLog.MAX_REMOVALS; i++) {
            assertThat(log.end().epoch()).isEqualTo(read.epoch());
            log.put(stream("S" + i));
            log.put(stream("S" + i).key().removed());
        }

        assertThat(log.keys()).hasSize(1);
        assertThat(log.after(read).changes()).extracting(Change::name).containsExactly("KEPT");
    }
}
