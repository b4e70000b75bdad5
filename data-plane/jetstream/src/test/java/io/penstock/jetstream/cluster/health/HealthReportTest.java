package io.penstock.jetstream.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.protocol.binary.ByteWriter;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HealthReportTest {
    @ParameterizedTest
    @EnumSource
    void readsWhatItWrites(Ailment ailment) {
        HealthReport report = new HealthReport(ailment, true, 1, 2, 3, 4, Set.of("b", "c"));

        assertThat(HealthReport.decode(report.encode())).isEqualTo(report);
    }

    @ParameterizedTest
    @CsvSource({"SLOW_DISK,SLOW_DISK", "NONE,LINK_CUT", "LOOP_HANGS,STALLS"})
    void readsTheLastReleasesReport(String first, Ailment ailment) {
        byte[] older = new ByteWriter(32)
                .text(first)
                .varint(1)
                .varint(2)
                .varint(3)
                .varint(4)
                .text(ailment.name())
                .varint(5)
                .varint(1)
                .text("b")
                .toBytes();

        assertThat(HealthReport.decode(older)).isEqualTo(new HealthReport(ailment, true, 2, 3, 4, 5, Set.of("b")));
    }
}
