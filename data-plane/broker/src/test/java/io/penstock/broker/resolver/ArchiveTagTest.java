package io.penstock.broker.resolver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveTagTest {
    @ParameterizedTest
    @CsvSource({
        "other, -1",
        "penstock.pooled_limits, 0",
        "penstock.pooled_limits penstock.archive_bytes:-1, -1",
        "penstock.archive_bytes:1099511627776, 1099511627776",
        "penstock.archive_bytes:-2, 0",
        "penstock.archive_bytes:1tb, 0"
    })
    void tagsGiveTheArchiveLimit(String tags, long limit) {
        assertThat(ClaimsToAccount.archiveBytes(List.of(tags.split(" ")))).isEqualTo(limit);
    }
}
