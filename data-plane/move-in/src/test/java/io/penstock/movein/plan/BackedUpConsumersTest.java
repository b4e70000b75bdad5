package io.penstock.movein.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackedUpConsumersTest {
    /** The worker has left the first and the fourth of five jobs unfinished. */
    @ParameterizedTest
    @ValueSource(strings = {"2.10.29", "2.12.15", "2.14.0"})
    void readsThePendingMessagesOfEarlierReleases(String release) throws IOException {
        Path backup = Path.of("../server/src/test/resources/backups", release, "JOBS/stream.tar.s2");
        try (InputStream in = Files.newInputStream(backup)) {
            assertThat(BackedUpConsumers.read(in))
                    .containsEntry("worker", new BackedUpConsumers.State(5, List.of(1L, 4L)));
        }
    }
}
