package io.penstock.billing.metering;

import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MILLIS;
import static org.awaitility.Awaitility.await;

import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.testing.BillingTest;
import io.penstock.billing.usage.Meter;
import io.penstock.billing.usage.Usage;
import io.penstock.billing.usage.UsageTotals;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** Starts each test with an organisation and a node in a new month. */
abstract class IntakeTestBase extends BillingTest {
    @Inject
    Intake intake;

    @Inject
    UsageTotals totals;

    Org org;
    BillingPeriod month;
    TestingUsageReporter node;

    /** Ten o'clock on the month's first day, in real time. */
    Instant ten;

    @BeforeEach
    void startNode() {
        org = newOrg();
        month = startMonth();
        ten = real(month.start().plus(10, HOURS));
        node = new TestingUsageReporter(Instant.now());
    }

    /** By the clock's present offset. */
    Instant real(Instant billingTime) {
        Instant realNow = Instant.now().truncatedTo(MILLIS);
        return billingTime.minus(Duration.between(realNow, clock.at(realNow)));
    }

    /** Moves the clock in a later millisecond than {@code realTime}, which so keeps its place in billing's time. */
    void moveAfter(Instant realTime, Instant target) {
        await().pollInterval(Duration.ofMillis(1)).until(() -> Instant.now().isAfter(realTime.plusMillis(1)));
        clock.moveTo(target);
    }

    /** A report of this test's node about the seconds after {@link #ten}. */
    byte[] report(long fromSecond, long toSecond, long egress) {
        return node.report(org.publicKey(), ten.plusSeconds(fromSecond), ten.plusSeconds(toSecond), egress);
    }

    /** One batch, received after the month's end. */
    void ingest(byte[]... reports) {
        intake.ingest(List.of(reports), ten.plus(32, DAYS));
    }

    Usage usage(Org of, Instant from, Instant to) {
        return transactions.tenant(of.id(), () -> totals.between(of.id(), from, to, UsageTotals.EVERYTHING));
    }

    Usage hour(int hourOfMonth) {
        Instant hour = month.start().plus(hourOfMonth, HOURS);
        return transactions
                .tenant(org.id(), () -> totals.byHour(org.id(), hour, hour.plus(1, HOURS)))
                .getOrDefault(hour, Usage.NONE);
    }

    long egress() {
        return egress(org, month);
    }

    long egress(Org of, BillingPeriod period) {
        return usage(of, period.start(), period.end()).of(Meter.EGRESS_BYTES).longValueExact();
    }

    /** The reasons of the findings that mention the text. */
    List<String> quarantined(String text) {
        return transactions.worker(() -> sql.list(
                "select reason from metering_quarantine where position(? in detail) > 0 order by id",
                row -> row.getString(1),
                text));
    }

    long held(String reason, String publicKey) {
        return transactions.worker(() -> sql.first(
                        "select sum(egress_bytes) from usage_held where reason = ? and public_key = ?",
                        row -> row.getLong(1),
                        reason,
                        publicKey)
                .orElseThrow());
    }
}
