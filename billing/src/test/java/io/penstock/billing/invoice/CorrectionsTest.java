package io.penstock.billing.invoice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.invoice.InvoiceView.Status;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.rating.Charge;
import io.penstock.billing.rating.Interval;
import io.penstock.billing.rating.LineKind;
import io.penstock.billing.testing.InvoicingTest;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class CorrectionsTest extends InvoicingTest {
    @Inject
    Issuer issuer;

    @Inject
    Customers customers;

    private InvoiceView issue(Org org, long... amounts) {
        Interval period = Interval.of(month);
        List<Charge> charges = LongStream.of(amounts)
                .mapToObj(amount -> new Charge(LineKind.PRORATION, "Fee", period, null, amount, null))
                .toList();
        return transactions.change(org.id(), () -> {
            Customer customer = customers.get(org.id());
            Issuer.Occasion occasion = new Issuer.Occasion(period, clock.now(), false, null, null);
            return invoices.view(
                    org.id(), issuer.issue(customer, issuer.draft(customer, charges, occasion.at()), occasion));
        });
    }

    /** Returns the credit note. */
    private InvoiceView refund(Org org, InvoiceView invoice, long amount) {
        transactions.tenant(org.id(), () -> invoices.refund(org.id(), invoice.id(), amount, "goodwill"));
        return invoicesOf(org).getLast();
    }

    private void profile(Org org, String country, String taxId) {
        api().put(org.path("/billing-profile"), """
                {"legal_name":"Example Ltd","address_line1":"1 Main Street","city":"Łódź","country":"%s","tax_id":"%s"}
                """.formatted(country, taxId)).expect(200);
    }

    @Test
    void anInvoiceIsOpenUntilItsLastMinorUnitAndACreditNoteTakesNoPayment() {
        Org org = customer(null, "US");
        InvoiceView invoice = issue(org, 1000);

        assertThat(pay(org, invoice, 999))
                .extracting(InvoiceView::status, InvoiceView::amountPaid, InvoiceView::amountDue, InvoiceView::paidAt)
                .containsExactly(Status.OPEN, 999L, 1L, null);
        InvoiceView paid = pay(org, invoice, 1);
        assertThat(paid.status()).isEqualTo(Status.PAID);
        assertThat(paid.paidAt()).isAfterOrEqualTo(invoice.issuedAt());
        assertThat(creditBalance(org)).isZero();

        InvoiceView note = refund(org, invoice, 1000);
        assertThatThrownBy(() -> pay(org, note, 1)).hasMessageContaining("is a credit note");
        assertThat(balance(org, LedgerAccount.CASH)).isZero();
    }

    @Test
    void aRefundLowersOnlyChargesAndNeverReturnsWhatCreditPaid() {
        Org org = customer(null, "NZ");
        grant(org, 1150, null);
        InvoiceView invoice = issue(org, -1000, 3000, 1000);
        pay(org, invoice, 2300);

        assertThatThrownBy(() -> refund(org, invoice, 2301)).hasMessageContaining("at most 23.00 USD");
        assertThat(refund(org, invoice, 460).lines())
                .extracting(InvoiceView.Line::description, InvoiceView.Line::amount, InvoiceView.Line::tax)
                .containsExactly(tuple("Refund: Fee", -300L, -45L), tuple("Refund: Fee", -100L, -15L));
        assertThat(lines(refund(org, invoice, 1))).containsExactly("CREDIT -1");
    }

    @Test
    void aCreditNoteKeepsTheRecipientAndTaxRateOfItsInvoice() {
        Org org = customer(null, "NZ");
        InvoiceView invoice = issue(org, 1000);
        pay(org, invoice, 1150);
        completeProfile(org, "IS", "USD");

        assertThat(refund(org, invoice, 115))
                .extracting(
                        InvoiceView::customer,
                        InvoiceView::taxRate,
                        InvoiceView::periodStart,
                        InvoiceView::periodEnd,
                        InvoiceView::corrects)
                .containsExactly(invoice.customer(), "15", month.start(), month.end(), invoice.id());
    }

    @Test
    void aVoidGivesACarriedBalanceBackToTheNextInvoice() {
        Org org = customer(null, "US");
        issue(org, 40);
        InvoiceView invoice = issue(org, 1000);

        transactions.tenant(org.id(), () -> invoices.voidInvoice(org.id(), invoice.id(), "our mistake"));

        assertThat(lines(invoicesOf(org).getLast())).containsExactly("CREDIT -1000", "CARRIED_BALANCE -40");
        assertThat(lines(issue(org, 500))).containsExactly("PRORATION 500", "CARRIED_BALANCE 40");
    }

    @Test
    void onlyUnrefundedInvoicesWithTheVerifiedIdAndCountryAreIssuedAgain() {
        Org org = customer(null, "IS");
        profile(org, "NZ", "X123456");
        issue(org, 1000);
        profile(org, "IS", "X654321");
        issue(org, 2000);
        profile(org, "IS", "X123456");
        InvoiceView refunded = issue(org, 3000);
        pay(org, refunded, refunded.total());
        refund(org, refunded, 1);
        InvoiceView taxed = issue(org, 4000);

        api().post("/staff/tenants/" + org.id() + "/actions/verify-tax-id", "{\"note\":\"Checked\"}")
                .expect(200);

        assertThat(invoicesOf(org))
                .filteredOn(invoice -> invoice.status() == Status.VOID)
                .extracting(InvoiceView::id)
                .containsExactly(taxed.id());
        assertThat(invoicesOf(org))
                .filteredOn(invoice -> invoice.status() == Status.OPEN)
                .extracting(InvoiceView::total)
                .containsExactly(1150L, 2480L, 4000L);
    }

    @Test
    void aGrantPaysNoOpenInvoiceByItselfAndEndsAtItsExpiry() {
        Org org = customer(null, "US");
        InvoiceView open = issue(org, 1000);
        Instant expiry = day(month, 10);
        grant(org, 300, expiry);
        grant(org, 20, day(month, 11));
        String waiting = grant(org, 1_000_000_000_000L, expiry);

        assertThat(invoicesOf(org)).containsExactly(open);
        assertThat(transactions.tenant(
                        org.id(),
                        () -> List.of(
                                credits.balance(org.id(), expiry.minusMillis(1)), credits.balance(org.id(), expiry))))
                .containsExactly(320L, 20L);

        clock.moveTo(expiry);
        credits.expire();
        assertThatThrownBy(() -> transactions.tenant(org.id(), () -> credits.approve(org.id(), waiting, "usr_b")))
                .hasMessageContaining("has expired");
        assertThat(balance(org, LedgerAccount.GOODWILL)).isEqualTo(320);

        close(month, org);
        credits.expire();
        assertThat(balance(org, LedgerAccount.GOODWILL)).isZero();
    }
}
