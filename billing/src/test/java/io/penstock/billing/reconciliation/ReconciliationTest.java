package io.penstock.billing.reconciliation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.metering.Intake;
import io.penstock.billing.metering.TestingUsageReporter;
import io.penstock.billing.store.Ids;
import io.penstock.billing.testing.BillingTest;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

@QuarkusTest
class ReconciliationTest extends BillingTest {
    @Inject
    Intake intake;

    @Inject
    HourAudit audit;

    @Inject
    LedgerChecks ledger;

    @Test
    void hoursThatDifferFromTheCountersAreFound() {
        Org org = newOrg();
        Instant now = Instant.now();
        intake.ingest(List.of(new TestingUsageReporter(now).report(org.publicKey(), now, now, 100)), now);
        assertThat(audit.compare(org.id())).isEmpty();

        transactions.tenant(org.id(), () -> sql.update("update usage_hour set egress_bytes = egress_bytes + 3"));

        assertThat(audit.compare(org.id())).contains("hours minus counters is 3 bytes of egress and 0 byte-seconds");
        assertThat(detailOfFailed("hours_match_counters")).contains("hours minus counters");
    }

    @Test
    void quarantinedAndUnattributedUsageIsReported() {
        String key = Ids.next("A");
        Instant now = Instant.now();
        intake.ingest(
                List.of(new TestingUsageReporter(now).report(key, now, now, 100), "not a report".getBytes(UTF_8)), now);

        assertThat(detailOfFailed("no_unattributed_usage")).contains(key + ": 100 bytes");
        assertThat(detailOfFailed("no_quarantined_reports")).contains("not a report");
        assertThat(detailOfFailed("intake_current")).contains("penstock.broker.urls");
    }

    @Test
    void booksAgreeUntilSomethingIsChangedBehindThem() {
        Org org = newOrg();
        startMonth();
        completeProfile(org, "US", "USD");
        api().put(org.path("/subscription"), "{\"plan\":\"developer\"}").expect(200);
        assertThat(transactions.worker(ledger::run)).hasSize(3).allMatch(Check::ok);

        assertThat(failedAfter("update invoice set amount_paid = 5 where org_id = ?", org.id()))
                .containsExactly(new Check(
                        "ledger_matches_invoices", false, org.id() + ": receivable differs by 5 minor units"));
        assertThat(failedAfter(
                        "insert into ledger_entry values ('post_x', 'CASH', ?, 'USD', 7, 'x', 'x', now())", org.id()))
                .extracting(Check::name)
                .containsExactly("ledger_balanced");
        assertThat(failedAfter("update invoice_counter set last_number = last_number + 1 where kind = ?", "INVOICE"))
                .extracting(Check::name)
                .containsExactly("invoice_numbers_gapless");
    }

    /** The change is rolled back. */
    private List<Check> failedAfter(String change, String argument) {
        QuarkusTransaction.begin();
        try {
            sql.first("select set_config('app.worker', 'on', true)", row -> true);
            sql.update(change, argument);
            return ledger.run().stream().filter(check -> !check.ok()).toList();
        } finally {
            QuarkusTransaction.rollback();
        }
    }

    private String detailOfFailed(String name) {
        for (JsonNode check : api().get("/staff/reconciliation").expect(200).path("checks")) {
            if (check.path("name").asText().equals(name)) {
                assertThat(check.path("ok").asBoolean()).as(name).isFalse();
                return check.path("detail").asText();
            }
        }
        throw new AssertionError("there is no check " + name);
    }
}
