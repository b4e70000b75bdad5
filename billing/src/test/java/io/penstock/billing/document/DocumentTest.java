package io.penstock.billing.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.billing.payment.PayingTest;
import io.penstock.billing.testing.TestingControlPlane.Answer;
import io.quarkus.test.junit.QuarkusTest;
import java.io.IOException;
import org.junit.jupiter.api.Test;

@QuarkusTest
class DocumentTest extends PayingTest {
    @Test
    void theBytesAreStoredOnceAndSurvivePaymentAndANewProfile() throws IOException {
        Org org = payingOrg();
        String invoice = issue(org, 2900);
        String number = invoice(org, invoice).get("number").asText();
        Answer pdf = api().get(org.path("/invoices/" + invoice + "/pdf"));
        assertThat(pdf.headers().firstValue("Content-Type")).contains("application/pdf");
        assertThat(pdf.headers().firstValue("Content-Disposition"))
                .contains("attachment; filename=\"" + number + ".pdf\"");
        assertThat(RenderingTest.text(pdf.body())).contains(number, "Łódź", "Total 29.00 USD");

        markPaid(org, invoice, null).expect(200);
        api().put(
                        org.path("/billing-profile"),
                        "{\"legal_name\":\"Renamed\",\"address_line1\":\"2 Side Street\",\"city\":\"Bonn\",\"country\":\"DE\",\"currency\":\"USD\"}")
                .expect(200);
        assertThat(api().get(org.path("/invoices/" + invoice + "/pdf")).body()).isEqualTo(pdf.body());
        assertThat(api().get(org.path("/invoices/" + invoice + "/csv")).text()).contains("Example Ltd", "29.00");
        assertThatThrownBy(() -> transactions.worker(() -> sql.update("update invoice_document set content = ''")))
                .hasMessageContaining("permission denied");
    }

    @Test
    void aCreditNoteNamesTheInvoiceThatItCorrects() throws IOException {
        Org org = payingOrg();
        String invoice = issue(org, 2900);
        String number = staff(org, "/invoices/" + invoice + "/actions/void", NOTE)
                .expect(200)
                .get("number")
                .asText();
        String note =
                api().get(org.path("/invoices")).expect(200).at("/data/0/id").asText();
        assertThat(RenderingTest.text(
                        api().get(org.path("/invoices/" + note + "/pdf")).body()))
                .contains("Credit note", "Corrects " + number, "Total -29.00 USD")
                .doesNotContain("Ticket 7");
    }
}
