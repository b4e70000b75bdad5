package io.penstock.billing.usage;

import static io.penstock.billing.usage.UsageTotals.EVERYTHING;
import static java.time.temporal.ChronoUnit.HOURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.testing.BillingTest;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

@QuarkusTest
class UsageTotalsTest extends BillingTest {
    @Inject
    UsageTotals totals;

    @Inject
    UsageWriter writer;

    @Test
    void adjacentRangesAddUpWhereverTheyAreDivided() {
        Org org = newOrg();
        Instant start = startMonth().start();
        Instant end = start.plus(3, HOURS);
        for (int hour = 0; hour < 3; hour++) {
            addEgress(org, org.accountId(), start.plus(hour, HOURS), 1_000_003);
            addEgress(org, "acct_other", start.plus(hour, HOURS), 7);
        }
        Random random = new Random(1);
        for (int i = 0; i < 20; i++) {
            Instant a = start.plusMillis(random.nextInt(3 * 3_600_000));
            Instant b = a.plusMillis(random.nextLong(end.toEpochMilli() - a.toEpochMilli()) >> (i % 8));
            assertThat(egress(org, start, a, EVERYTHING)
                            + egress(org, a, b, EVERYTHING)
                            + egress(org, b, end, EVERYTHING))
                    .isEqualTo(3_000_030);
            assertThat(listedEgress(org, a, b)).isEqualTo(egress(org, a, b, EVERYTHING));
        }
        assertThat(egress(org, start, start.plusSeconds(900), EVERYTHING)).isEqualTo(250_000 + 1);
    }

    @Test
    void cutOffKeepsWhatWasBilledApartFromLateUsage() {
        Org org = newOrg();
        BillingPeriod month = startMonth();
        addEgress(org, org.accountId(), month.start(), 100);
        startMonth();
        Instant cutOff = transactions.tenant(org.id(), () -> totals.cutOff(org.id()));
        assertThat(lateMonths(org, cutOff)).isEmpty();

        addEgress(org, org.accountId(), month.start(), 11);

        assertThat(egress(org, month.start(), month.end(), cutOff)).isEqualTo(100);
        assertThat(lateMonths(org, cutOff)).containsExactly(month.start());
        Instant next = transactions.tenant(org.id(), () -> totals.cutOff(org.id()));
        assertThat(egress(org, month.start(), month.end(), next)).isEqualTo(111);
        assertThat(lateMonths(org, next)).isEmpty();
    }

    @Test
    void percentileLeavesOutTheTopTwentiethOfTheMonthsHours() {
        Org org = newOrg();
        Instant start = startMonth().start();
        Map<UsageWriter.Bucket, Usage> hours = new HashMap<>();
        for (int hour = 0; hour < 100; hour++) {
            Instant time = start.plus(hour, HOURS);
            hours.put(
                    new UsageWriter.Bucket(org.id(), org.accountId(), org.projectId(), time),
                    Usage.NONE.withConnections(hour + 1));
            hours.put(
                    new UsageWriter.Bucket(org.id(), "acct_other", org.projectId(), time),
                    Usage.NONE.withConnections(1000));
        }
        transactions.tenant(org.id(), () -> {
            writer.add(hours);
            return null;
        });

        long free = BillingPeriod.of(start).seconds() / 3600 / 20;
        assertThat(usage(org, start, start.plus(100, HOURS), EVERYTHING).connections())
                .isEqualTo(1100 - free);
        assertThat(usage(org, start, start.plus(free, HOURS), EVERYTHING).connections())
                .isZero();
    }

    @Test
    void tenantCannotReadAnotherOrganisationsUsage() {
        Org own = newOrg();
        Org other = newOrg();
        BillingPeriod month = startMonth();
        addEgress(other, other.accountId(), month.start(), 5);

        assertThat(transactions.tenant(
                        own.id(), () -> totals.between(other.id(), month.start(), month.end(), EVERYTHING)))
                .isEqualTo(Usage.NONE);
    }

    private void addEgress(Org org, String accountId, Instant time, long bytes) {
        transactions.tenant(org.id(), () -> {
            writer.add(
                    org.id(), accountId, org.projectId(), time, Usage.only("egress_bytes", BigInteger.valueOf(bytes)));
            return null;
        });
    }

    private Usage usage(Org org, Instant from, Instant to, Instant cutOff) {
        return transactions.tenant(org.id(), () -> totals.between(org.id(), from, to, cutOff));
    }

    private long egress(Org org, Instant from, Instant to, Instant cutOff) {
        return usage(org, from, to, cutOff).of(Meter.EGRESS_BYTES).longValueExact();
    }

    private List<Instant> lateMonths(Org org, Instant cutOff) {
        return transactions.tenant(org.id(), () -> totals.monthsWithUsageAfter(org.id(), cutOff));
    }

    /** Reads the hours one row a page. */
    private long listedEgress(Org org, Instant from, Instant to) {
        List<UsageHour> rows = new ArrayList<>();
        while (true) {
            String cursor = rows.isEmpty() ? null : rows.getLast().cursor();
            if (!rows.addAll(transactions.tenant(
                    org.id(), () -> totals.hours(org.id(), "egress_bytes", from, to, EVERYTHING, cursor, 1)))) {
                return rows.stream()
                        .mapToLong(row -> row.quantity().longValueExact())
                        .sum();
            }
        }
    }
}
