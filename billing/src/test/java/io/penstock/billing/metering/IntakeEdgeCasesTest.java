package io.penstock.billing.metering;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.customer.Customers;
import io.penstock.billing.customer.DirectoryEntry;
import io.penstock.billing.store.Ids;
import io.penstock.billing.usage.Divisions;
import io.penstock.billing.usage.Meter;
import io.penstock.billing.usage.Usage;
import io.penstock.support.sql.Sql;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class IntakeEdgeCasesTest extends IntakeTestBase {
    @Inject
    Divisions divisions;

    @Test
    void reportsStayOnTheirSideOfAChangeHoweverLateTheyComeAndWhenTheNodesClockGoesBack() {
        Instant hour = month.start().plus(10, HOURS);
        Instant change = hour.plusSeconds(600);
        ingest(report(0, 10, 1000));
        transactions.tenant(org.id(), () -> {
            divisions.add(org.id(), change);
            return null;
        });

        ingest(report(580, 592, 1200), report(592, 602, 1250), report(602, 612, 1257), report(500, 510, 1260));

        assertThat(usage(org, hour, change).of(Meter.EGRESS_BYTES)).isEqualTo(1000 + 200 + 40);
        assertThat(usage(org, change, month.end()).of(Meter.EGRESS_BYTES)).isEqualTo(10 + 7 + 3);
        assertThat(hour(10).of(Meter.EGRESS_BYTES)).isEqualTo(1260);
    }

    @Test
    void case01SameReportRepeatedOrAtOnceCountsOnce() throws Exception {
        byte[] first = report(0, 5, 100);
        byte[] second = report(5, 10, 130);
        ingest(first, first);
        ingest(first);
        inParallel(List.of(() -> ingest(second), () -> ingest(second), () -> ingest(second, first)));

        assertThat(egress()).isEqualTo(130);
        assertThat(quarantined(node.boot())).isEmpty();
    }

    @Test
    void case02SameIdWithOtherContentIsQuarantined() {
        byte[] original = report(0, 5, 100);
        ingest(original);
        ingest(new String(original, UTF_8)
                .replace("\"out_bytes\":100", "\"out_bytes\":900")
                .getBytes(UTF_8));

        assertThat(egress()).isEqualTo(100);
        assertThat(quarantined(node.boot())).containsExactly("duplicate_conflict");
    }

    @Test
    void case03UsageAtTheBoundaryBelongsToTheNextMonth() {
        Instant end = real(month.end());
        ingest(
                node.report(org.publicKey(), end.minusSeconds(5), end, 100),
                node.report(org.publicKey(), end, end, 107));

        assertThat(egress()).isEqualTo(100);
        assertThat(egress(org, month.next())).isEqualTo(7);
    }

    @Test
    void case04UsageIsBillableUntil35DaysAfterItsMonth() {
        clock.moveTo(month.end().minusSeconds(3600));
        Instant used = Instant.now();
        byte[] inTime = node.report(org.publicKey(), used, used, 100);
        byte[] tooLate = node.report(org.publicKey(), used, used, 130);

        moveAfter(used, month.end().plus(Duration.ofDays(34).plusHours(23)));
        Instant cutOff = transactions.tenant(org.id(), () -> totals.cutOff(org.id()));
        ingest(inTime);
        clock.moveTo(month.end().plus(35, DAYS).plusSeconds(1));
        ingest(tooLate);

        assertThat(egress()).isEqualTo(100);
        assertThat(transactions.tenant(org.id(), () -> totals.monthsWithUsageAfter(org.id(), cutOff)))
                .containsExactly(month.start());
        assertThat(held("TOO_LATE", org.publicKey())).isEqualTo(30);
    }

    @Test
    void case05ReportMoreThanFiveMinutesAheadIsRefused() {
        intake.ingest(List.of(report(294, 299, 100)), ten);
        intake.ingest(List.of(report(299, 301, 130)), ten);

        assertThat(egress()).isEqualTo(100);
        assertThat(quarantined(node.boot())).containsExactly("timestamp_in_future");

        intake.ingest(List.of(report(301, 306, 135)), ten.plusSeconds(306));
        assertThat(egress()).isEqualTo(135);
    }

    @Test
    void case06RestartsCountFromZeroAndFallingCountersCountNothing() {
        ingest(report(0, 5, 100));
        for (int restart = 1; restart <= 2; restart++) {
            node = new TestingUsageReporter(ten.plusSeconds(5L + restart));
            ingest(report(5, 9, 40));
        }
        assertThat(egress()).isEqualTo(180);

        ingest(report(9, 14, 10), report(14, 19, Long.MIN_VALUE), report(19, 24, Long.MAX_VALUE), report(24, 29, 45));

        assertThat(egress()).isEqualTo(185);
        assertThat(quarantined(node.boot())).containsExactly("counter_went_back", "counter_went_back", "implausible");
    }

    @Test
    void case07TwoProcessesWithOverlappingBatchesCountOnce() throws Exception {
        List<byte[]> reports = IntStream.range(0, 12)
                .mapToObj(i -> report(5L * i, 5L * i + 5, 10L * (i + 1)))
                .toList();
        inParallel(List.of(
                () -> reports.forEach(this::ingest), () -> reports.reversed().forEach(this::ingest)));

        assertThat(egress()).isEqualTo(120);
        assertThat(quarantined(node.boot())).isEmpty();
    }

    @Test
    void case08MoveToAnotherProjectDividesTheHour() {
        clock.moveTo(month.start().plus(10, HOURS).plusSeconds(1800));
        String target = Ids.next("proj");
        putAccounts(List.of(new Customers.Account(org.accountId(), "default", target, org.publicKey(), false)));
        Instant moved = transactions.tenant(
                org.id(),
                () -> sql.first("select max(valid_from) moved from usage_owner", row -> Sql.instant(row, "moved"))
                        .orElseThrow());
        Instant realMoved = real(moved);
        ingest(new TestingUsageReporter(Instant.now().minusSeconds(600))
                .report(org.publicKey(), realMoved.minusSeconds(100), realMoved.plusSeconds(300), 400));

        Map<String, Usage> projects =
                transactions.tenant(org.id(), () -> totals.byProject(org.id(), month.start(), month.end()));
        assertThat(projects.get(org.projectId()).of(Meter.EGRESS_BYTES)).isEqualTo(100);
        assertThat(projects.get(target).of(Meter.EGRESS_BYTES)).isEqualTo(300);
    }

    @Test
    void case09DeletedAccountsLastReportIsBilled() {
        putAccounts(List.of());
        ingest(report(0, 5, 100));

        assertThat(egress()).isEqualTo(100);
    }

    @Test
    void case24FullBatchesOfFullReportsAreCounted() {
        List<Customers.Account> accounts = IntStream.range(0, ReportParser.MAX_ACCOUNTS)
                .mapToObj(i -> new Customers.Account(Ids.next("acct"), "a" + i, org.projectId(), Ids.next("A"), false))
                .toList();
        putAccounts(accounts);
        List<String> keys = accounts.stream().map(Customers.Account::publicKey).toList();
        List<byte[]> reports = new ArrayList<>();
        for (long i = 0; i < 2 * UsageConsumer.BATCH_REPORTS; i++) {
            reports.add(node.report(keys, ten.plusSeconds(5 * i), ten.plusSeconds(5 * i + 5), 10 * (i + 1), 1));
        }
        ingest(reports.subList(0, UsageConsumer.BATCH_REPORTS).toArray(byte[][]::new));
        ingest(reports.subList(UsageConsumer.BATCH_REPORTS, reports.size()).toArray(byte[][]::new));

        assertThat(egress()).isEqualTo(10L * reports.size() * keys.size());
        assertThat(hour(10).connections()).isEqualTo(keys.size());
        assertThat(transactions.tenant(org.id(), () -> sql.list("select hour from usage_hour", row -> true)))
                .hasSize(keys.size());
    }

    @Test
    void case30ClockJumpingBackAnHourLosesAndRepeatsNothing() {
        ingest(report(0, 5, 100));
        ingest(report(5, -3590, 130), report(-3590, -3585, 150));
        ingest(report(-3585, 20, 160));

        assertThat(egress()).isEqualTo(160);
        assertThat(hour(9)).isEqualTo(Usage.NONE);
        assertThat(hour(10).estimated()).isTrue();
    }

    private void putAccounts(List<Customers.Account> accounts) {
        directory.put(
                org.id(),
                new DirectoryEntry(2, "Test", Instant.now(), false, null, List.of(), Map.of(), List.of(), accounts));
    }

    private static void inParallel(List<Runnable> tasks) throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Callable<Object>> calls =
                    tasks.stream().map(Executors::callable).toList();
            for (Future<Object> result : threads.invokeAll(calls)) {
                result.get();
            }
        }
    }
}
