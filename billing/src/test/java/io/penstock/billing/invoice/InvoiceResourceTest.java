package io.penstock.billing.invoice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.rating.Accrual;
import io.penstock.billing.subscription.Accruals;
import io.penstock.billing.testing.InvoicingTest;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

@QuarkusTest
class InvoiceResourceTest extends InvoicingTest {
    @Inject
    Accruals accruals;

    private void accrue(Org org, int day, Accrual accrual) {
        clock.moveTo(day(month, day));
        transactions.change(org.id(), () -> {
            accruals.set(org.id(), accrual);
            return null;
        });
    }

    private List<String> oneByOne(String path, String field) {
        List<String> values = new ArrayList<>();
        for (String cursor = ""; cursor != null && values.size() < 10; ) {
            JsonNode page = api().get(path + "?limit=1" + cursor).expect(200);
            values.add(page.at("/data/0/" + field).asText());
            cursor = page.get("next_cursor").isNull()
                    ? null
                    : "&cursor=" + page.get("next_cursor").asText();
        }
        return values;
    }

    @Test
    void anInvoiceComes72HoursAfterItsMonthAndNamesBothParties() {
        Org org = customer("developer", "DE");
        api().put(org.path("/billing-profile"), """
                {"legal_name":"Muster GmbH","address_line1":"Weg 1","address_line2":"Hof 2","postal_code":"53111",
                 "city":"Bonn","region":"NRW","country":"DE","tax_id":"DE123456789","po_number":"PO-7"}""").expect(200);
        assertThat(api().get(org.path("/usage/summary"))
                        .expect(200)
                        .get("next_invoice_at")
                        .asText())
                .isEqualTo(month.end().plus(Duration.ofDays(3)).toString());

        InvoiceView invoice = close(month, org);

        assertThat(invoice.customer())
                .isEqualTo(
                        new Party("Muster GmbH", List.of("Weg 1", "Hof 2", "53111 Bonn", "NRW"), "DE", "DE123456789"));
        assertThat(invoice.seller().address()).containsExactly("1 Example Street", "Example City");
        assertThat(invoice.number()).matches("INV-\\d{6}");
        assertThat(invoice.paymentInstructions()).startsWith("Pay by bank transfer");
        assertThat(invoice)
                .extracting(
                        InvoiceView::poNumber,
                        InvoiceView::periodStart,
                        InvoiceView::periodEnd,
                        InvoiceView::taxRate,
                        InvoiceView::taxNote)
                .containsExactly("PO-7", month.start(), month.end(), "0", null);
        assertThat(invoice.lines())
                .extracting(
                        InvoiceView.Line::periodStart,
                        InvoiceView.Line::periodEnd,
                        InvoiceView.Line::quantity,
                        InvoiceView.Line::unitPrice)
                .containsExactly(
                        tuple(month.start(), month.end(), "1", "29"),
                        tuple(month.end(), month.next().end(), "1", "29"));

        InvoiceView next = close(month.next(), org);
        assertThat(oneByOne(org.path("/invoices"), "id")).containsExactly(next.id(), invoice.id());
        assertThat(api().get(org.path("/usage/summary"))
                        .expect(200)
                        .get("balance_due")
                        .asLong())
                .isEqualTo(3 * 2900);
    }

    @Test
    void theHoursOfALineLeaveOutASuspension() {
        Org org = customer("developer", "US");
        List.of(2, 3, 12, 22, 23).forEach(day -> addEgress(org, day(month, day), day + "0"));
        accrue(org, 10, Accrual.STORAGE_ONLY);
        accrue(org, 20, Accrual.FULL);

        InvoiceView invoice = close(month, org);
        InvoiceView.Line egress = invoice.lines().get(1);
        String path = org.path("/invoices/" + invoice.id() + "/lines/");

        assertThat(egress.amount()).isEqualTo(400 * 9);
        assertThat(oneByOne(path + egress.id() + "/hours", "quantity"))
                .containsExactly("20000000000", "30000000000", "220000000000", "230000000000");
        api().get(path + egress.id() + "/hours?cursor=x").expect(422);
        api().get(path + "line_none/hours").expect(404);
    }
}
