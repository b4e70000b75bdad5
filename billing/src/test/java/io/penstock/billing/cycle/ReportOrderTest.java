package io.penstock.billing.cycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.metering.Intake;
import io.penstock.billing.metering.TestingUsageReporter;
import io.penstock.billing.testing.InvoicingTest;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class ReportOrderTest extends InvoicingTest {
    private static final long GB = 1_000_000_000;

    @Inject
    Intake intake;

    /** The organisation's position is its seed. Each gets 6 reports of 20 GB from each of 2 nodes. */
    @Test
    void shuffledAndRepeatedReportsGiveTheSameInvoice() {
        Org[] orgs = Stream.generate(() -> customer("developer", "US")).limit(5).toArray(Org[]::new);
        Instant start = Instant.now().plusSeconds(3600);
        for (int seed = 0; seed < orgs.length; seed++) {
            Random random = new Random(seed);
            List<byte[]> reports = new ArrayList<>();
            for (TestingUsageReporter node :
                    List.of(new TestingUsageReporter(start), new TestingUsageReporter(start))) {
                for (long i = 1; i <= 6; i++) {
                    Instant time = start.plusSeconds(600 * i);
                    byte[] report = node.report(orgs[seed].publicKey(), time.minusSeconds(600), time, 20 * GB * i);
                    reports.addAll(Collections.nCopies(1 + random.nextInt(3), report));
                }
            }
            Collections.shuffle(reports, random);
            for (int from = 0; from < reports.size(); from += 4) {
                intake.ingest(
                        reports.subList(from, Math.min(from + 4, reports.size())), start.plus(Duration.ofDays(1)));
            }
        }

        close(month, orgs);

        for (int seed = 0; seed < orgs.length; seed++) {
            assertThat(lines(invoicesOf(orgs[seed]).getLast()))
                    .as("seed %d", seed)
                    .containsExactly("FLAT 2900", "USAGE 1260", "USAGE 0", "FLAT 2900");
        }
    }
}
