package io.penstock.billing.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.customer.DirectoryEntry;
import io.penstock.billing.testing.InvoicingTest;
import io.penstock.billing.testing.TestingControlPlane;
import io.quarkus.test.junit.QuarkusTest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An invoice is announced only if it comes, and a paid plan starts only if its invoices can be addressed. */
@QuarkusTest
class InvoicePromiseTest extends InvoicingTest {
    @Test
    void aFreeOrganisationIsPromisedNoInvoice() {
        assertThat(nextInvoice(customer(null, "US"))).isEmpty();
    }

    @Test
    void aClosedOrganisationIsPromisedItsLastInvoiceOnlyIfSomethingIsLeftToBill() {
        Org settled = customer(null, "US");
        Org owing = customer(null, "US");
        for (Org org : List.of(settled, owing)) {
            choose(org, "developer").expect(200);
            assertThat(nextInvoice(org)).contains(MonthClose.dueAt(month));
        }
        clock.moveTo(day(month, 6));
        addEgress(owing, day(month, 5), "200");
        for (Org org : List.of(settled, owing)) {
            directory.put(
                    org.id(),
                    new DirectoryEntry(
                            2, "Closed", month.start(), true, null, List.of(), Map.of(), List.of(), List.of()));
        }

        assertThat(nextInvoice(settled)).isEmpty();
        assertThat(nextInvoice(owing)).contains(MonthClose.dueAt(month));

        close(month, owing, settled);
        assertThat(invoicesOf(settled)).hasSize(1);
        assertThat(invoicesOf(owing)).hasSize(2);
        assertThat(nextInvoice(owing)).isEmpty();
    }

    @Test
    void staffCannotAssignAPaidPlanWithoutABillingProfile() {
        Org org = newOrg();

        assertThat(assign(org, "pro").expect(409).get("detail").asText()).contains("billing profile");
        assertThat(subscription(org).at("/plan/key").asText()).isEqualTo("free");
        assign(org, "unlimited").expect(200);
        completeProfile(org, "US", "USD");
        assign(org, "pro").expect(200);
    }

    /** Released clients need a date even if no invoice comes. */
    private Optional<Instant> nextInvoice(Org org) {
        JsonNode summary = api().get(org.path("/usage/summary")).expect(200);
        Instant at = Instant.parse(summary.get("next_invoice_at").asText());
        return summary.get("invoice_expected").asBoolean() ? Optional.of(at) : Optional.empty();
    }

    private TestingControlPlane.Answer assign(Org org, String plan) {
        return api().put("/staff/tenants/" + org.id() + "/plan", "{\"plan\":\"" + plan + "\",\"note\":\"Deal\"}");
    }
}
