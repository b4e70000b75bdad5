package io.penstock.billing.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.customer.DirectoryEntry;
import io.penstock.billing.testing.InvoicingTest;
import io.penstock.billing.testing.TestingControlPlane;
import io.quarkus.test.junit.QuarkusTest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An invoice is announced only if it comes, and a paid plan starts only if its invoices can be addressed. */
@QuarkusTest
class InvoicePromiseTest extends InvoicingTest {
    @Test
    void aFreeOrganisationIsPromisedNoInvoice() {
        assertThat(nextInvoice(customer(null, "US")).isNull()).isTrue();
    }

    @Test
    void aClosedOrganisationIsPromisedItsLastInvoiceOnlyIfSomethingIsLeftToBill() {
        Org settled = customer(null, "US");
        Org owing = customer(null, "US");
        for (Org org : List.of(settled, owing)) {
            choose(org, "developer").expect(200);
            assertThat(nextInvoice(org).asText())
                    .isEqualTo(MonthClose.dueAt(month).toString());
        }
        clock.moveTo(day(month, 6));
        addEgress(owing, day(month, 5), "200");
        for (Org org : List.of(settled, owing)) {
            directory.put(
                    org.id(),
                    new DirectoryEntry(
                            2, "Closed", month.start(), true, null, List.of(), Map.of(), List.of(), List.of()));
        }

        assertThat(nextInvoice(settled).isNull()).isTrue();
        assertThat(nextInvoice(owing).asText())
                .isEqualTo(MonthClose.dueAt(month).toString());

        close(month, owing, settled);
        assertThat(invoicesOf(settled)).hasSize(1);
        assertThat(invoicesOf(owing)).hasSize(2);
        assertThat(nextInvoice(owing).isNull()).isTrue();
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

    private JsonNode nextInvoice(Org org) {
        return api().get(org.path("/usage/summary")).expect(200).get("next_invoice_at");
    }

    private TestingControlPlane.Answer assign(Org org, String plan) {
        return api().put("/staff/tenants/" + org.id() + "/plan", "{\"plan\":\"" + plan + "\",\"note\":\"Deal\"}");
    }
}
