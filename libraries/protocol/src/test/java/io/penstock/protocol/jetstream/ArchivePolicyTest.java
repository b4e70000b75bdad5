package io.penstock.protocol.jetstream;

import static io.penstock.protocol.jetstream.ArchivePolicy.AFTER_KEY;
import static io.penstock.protocol.jetstream.ArchivePolicy.LOCAL_BYTES_KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArchivePolicyTest {
    @ParameterizedTest
    @CsvSource({"1s, 1", "24h0m0s, 86400", "' 7D ', 604800", "2 days, 172800", "1 hour 30 minutes, 5400", "'1,5h', 5400"
    })
    void readsAgesAsPeopleTypeThem(String text, long seconds) {
        assertThat(ArchivePolicy.parse(Map.of(AFTER_KEY, text)).after()).hasSeconds(seconds);
    }

    @ParameterizedTest
    @CsvSource({"1024, 1024", "5MB, 5000000", "'1,5 kib', 1536", "2Gi, 2147483648", "1024TiB, 1125899906842624"})
    void readsSizesAsPeopleTypeThem(String text, long bytes) {
        assertThat(ArchivePolicy.parse(Map.of(LOCAL_BYTES_KEY, text)).localBytes())
                .isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0",
                "-1",
                "1023",
                "999ms",
                "-1h",
                "1 month",
                "1,024 GiB",
                "2000.000",
                "1025TiB",
                "99999999999TiB"
            })
    void refusesOtherValuesByNameAndIgnoresThemInAnExistingStream(String text) {
        for (String key : new String[] {AFTER_KEY, LOCAL_BYTES_KEY}) {
            Map<String, String> metadata = Map.of(key, text);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> ArchivePolicy.parse(metadata))
                    .withMessageStartingWith(key + " must be");
            assertThat(StreamConfig.builder()
                            .metadata(metadata)
                            .maxBytes(7)
                            .build()
                            .reservedBytes())
                    .isEqualTo(7);
        }
    }
}
