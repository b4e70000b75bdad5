package io.penstock.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.penstock.billing.testing.BillingTest;
import io.penstock.support.observe.MetricsPage;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@QuarkusTest
class ServiceGaugesTest extends BillingTest {
    @Inject
    MetricsPage page;

    @Test
    void aMailThatIsTriedAgainCountsAsFailing() {
        Org org = newOrg();
        transactions.tenant(org.id(), () -> sql.update("""
                insert into notice (org_id, key, recipient, subject, body, created_at, next_at, attempts)
                values (?, 'stuck', 'a@tenants.test', '', '', now(), now() + interval '1 day', 5)
                """, org.id()));
        try {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(page.text())
                            .containsPattern("penstock_queue_failing_items\\{queue=\"billing_mails\"} [1-9]")
                            .contains("penstock_invoice_run_waiting_organizations ", "penstock_usage_reading "));
        } finally {
            transactions.tenant(org.id(), () -> sql.update("update notice set next_at = null where key = 'stuck'"));
        }
    }
}
