package io.penstock.jetstream.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ArchiveJobsTest {
    @Test
    void accountsAreLimitedAndTakeTurns() {
        ArchiveJobs jobs = new ArchiveJobs();
        StringBuilder started = new StringBuilder();
        for (String account : List.of("a", "b", "c", "d")) {
            for (int i = 0; i < 100; i++) {
                jobs.acquire(account, () -> started.append(account));
            }
        }
        assertThat(started).hasToString("aaaabbbb");
        List.of("a", "a", "a", "b").forEach(jobs::release);
        assertThat(started.substring(ArchiveJobs.MAX_JOBS)).isEqualTo("acdb");
    }
}
