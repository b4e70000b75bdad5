package io.penstock.billing.invoice;

import static io.penstock.billing.catalog.TestingCatalog.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.credit.CreditView;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.invoice.InvoiceView.Kind;
import io.penstock.billing.invoice.InvoiceView.Status;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.testing.Database;
import io.penstock.billing.testing.InvoicingTest;
import io.penstock.billing.usage.Usage;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class InvoiceTest extends InvoicingTest {
    /** Egress at 1.00 a GB beyond 10 GB. */
    private static final String METERED =
            "meters: { egress_bytes: { included: 10 GB, pricing: per_unit, unit_price: { USD: 1, EUR: 1, GBP: 1, JPY: 1 } } }";

    @Inject
    Customers customers;

    private Org withoutFee(String country) {
        return customer(plans.add(version(1, 0, METERED)), country);
    }

    private List<String> hours(Org org, InvoiceView invoice, int line) {
        String path = org.path("/invoices/" + invoice.id() + "/lines/"
                + invoice.lines().get(line).id() + "/hours?limit=2");
        List<String> quantities = new ArrayList<>();
        for (String cursor = ""; cursor != null; ) {
            JsonNode page = api().get(path + cursor).expect(200);
            page.get("data").forEach(hour -> quantities.add(hour.get("quantity").textValue()));
            cursor = page.get("next_cursor").isNull()
                    ? null
                    : "&cursor=" + page.get("next_cursor").asText();
        }
        return quantities;
    }

    @Test
    void monthlyInvoiceHasFeesUsageAndTax() {
        Org org = customer("developer", "NZ");
        addEgress(org, month.start(), "100");
        addEgress(org, month.end().minusSeconds(1), "23.456789012");
        addEgress(org, month.end(), "5000");
        addUsage(
                org,
                day(month, 2),
                Usage.only("storage_byte_seconds", BigInteger.valueOf(month.seconds() * 50_000_000_000L)));
        for (int hour = 0; hour < 40; hour++) {
            addUsage(
                    org,
                    day(month, 3).plus(Duration.ofHours(hour)),
                    Usage.NONE.withConnections(hour == 0 ? 9000 : 601));
        }

        InvoiceView invoice = close(month, org);

        assertThat(lines(invoice)).containsExactly("FLAT 2900", "USAGE 211", "USAGE 600", "USAGE 1000", "FLAT 2900");
        assertThat(invoice.tax()).isEqualTo(435 + 32 + 90 + 150 + 435);
        assertThat(invoice.amountDue()).isEqualTo(7611 + 1142);
        assertThat(invoice.dueAt()).isEqualTo(invoice.issuedAt().plus(Duration.ofDays(14)));
        assertThat(balance(org, LedgerAccount.REVENUE)).isEqualTo(-7611);
        assertThat(balance(org, LedgerAccount.TAX)).isEqualTo(-1142);
        assertThat(mailSubjects(org)).containsOnlyOnce("Invoice " + invoice.number() + " for 87.53 USD");
        JsonNode json = api().get(org.path("/invoices/" + invoice.id())).expect(200);
        assertThat(json.get("tax_rate").textValue()).isEqualTo("15");
        assertThat(json.at("/customer/address").toString()).isEqualTo("[\"1 Main Street\",\"Łódź\"]");
        assertThat(json.at("/lines/1").toString())
                .contains("\"kind\":\"usage\"", "\"meter\":\"egress_bytes\"")
                .contains(
                        "\"quantity\":\"123.456789012\",\"unit\":\"GB\",\"included\":\"100\",\"unit_price\":\"0.09\"");
        assertThat(api().get(org.path("/invoices")).expect(200).at("/data/0").has("lines"))
                .isFalse();
    }

    @Test
    void archivedBytesAreEstimatedAndBilledAtTheirOwnPrice() {
        String meters = METERED.replace("egress_bytes", "archive_byte_seconds").replace("10 GB", "10 GB-month");
        Org org = customer(plans.add(version(1, 0, meters)), "US");
        BigInteger fiftyGbMonths = BigInteger.valueOf(month.seconds() * 50_000_000_000L);
        addUsage(org, day(month, 2), Usage.only("archive_byte_seconds", fiftyGbMonths));

        JsonNode estimate = api().get(org.path("/usage/estimate?storage_bytes=1&archive_bytes=50000000000"))
                .expect(200);
        assertThat(estimate.at("/archive/amount").asLong()).isEqualTo(4000);
        api().get(org.path("/usage/estimate?storage_bytes=1&archive_bytes=-1")).expect(422);
        InvoiceView invoice = close(month, org);
        assertThat(lines(invoice)).containsExactly("USAGE 4000");
        assertThat(hours(org, invoice, 0)).hasSize(1);
    }

    @Test
    void thereIsNoInvoiceForNothing() {
        Org free = customer(null, "US");
        Org withinAllowance = withoutFee("US");
        addEgress(free, month.start(), "70");
        addEgress(withinAllowance, month.start(), "10");

        assertThat(close(month, free, withinAllowance)).isNull();
        assertThat(invoicesOf(withinAllowance)).isEmpty();
    }

    @Test
    void amountBelowTheMinimumIsCarriedWithItsTax() {
        Org org = withoutFee("NZ");
        addEgress(org, month.start(), "10.4");
        addEgress(org, month.end(), "10.6");

        InvoiceView first = close(month, org);
        InvoiceView second = close(month.next(), org);

        assertThat(lines(first)).containsExactly("USAGE 40", "CARRIED_BALANCE -46");
        assertThat(first.status()).isEqualTo(Status.PAID);
        assertThat(lines(second)).containsExactly("USAGE 60", "CARRIED_BALANCE 46");
        assertThat(second.total()).isEqualTo(115);
        assertThat(balance(org, LedgerAccount.CARRIED)).isZero();
    }

    @Test
    void case14CreditsPaySoonestExpiryFirstAndOnlyForUsageBeforeIt() {
        Org org = withoutFee("US");
        grant(org, 300, null);
        grant(org, 5000, day(month.next(), 20));
        grant(org, 200, day(month.next(), 10));
        grant(org, 7000, day(month, 15));
        addEgress(org, day(month, 15), "20");

        InvoiceView covered = close(month, org);
        assertThat(covered)
                .extracting(InvoiceView::creditsApplied, InvoiceView::total, InvoiceView::status)
                .containsExactly(1000L, 0L, Status.PAID);
        assertThat(api().get(org.path("/credits")).expect(200).findValuesAsText("remaining"))
                .containsExactly("0", "0", "4200", "300");

        addEgress(org, day(month.next(), 20), "18");
        InvoiceView late = close(month.next(), org);
        assertThat(lines(late)).containsExactly("USAGE 800");
        assertThat(late.creditsApplied()).isEqualTo(300);
        assertThat(late.amountDue()).isEqualTo(500);

        inFourProcesses(credits::expire);
        assertThat(balance(org, LedgerAccount.CUSTOMER_CREDIT)).isZero();
        assertThat(balance(org, LedgerAccount.GOODWILL)).isEqualTo(1300);
    }

    @Test
    void aMonthsCreditPaysThatMonthsUsageWithTaxButNotTheNextFee() {
        Org org = customer(plans.add(version(1, 5, METERED)), "NZ");
        clock.moveTo(day(month, 11));
        grant(org, 5000, month.end());
        addEgress(org, day(month, 20), "19.81");
        clock.moveTo(day(month.next(), 2));
        credits.expire();

        InvoiceView invoice = close(month, org);
        assertThat(lines(invoice)).containsExactly("FLAT 500", "USAGE 981", "FLAT 500");
        assertThat(invoice.creditsApplied()).isEqualTo(575 + 1128);
        assertThat(invoice.amountDue()).isEqualTo(575);

        credits.expire();
        assertThat(balance(org, LedgerAccount.GOODWILL)).isEqualTo(575 + 1128);
    }

    @Test
    void creditsThatExpireWithinAMonthShareWhatWasUsedUntilThen() {
        Org org = withoutFee("US");
        grant(org, 200, day(month, 10));
        grant(org, 5000, day(month, 15));
        addEgress(org, day(month, 2), "13");
        addEgress(org, day(month, 14), "4");
        addEgress(org, day(month, 15), "9");

        assertThat(close(month, org))
                .extracting(InvoiceView::creditsApplied, InvoiceView::amountDue)
                .containsExactly(700L, 900L);
    }

    @Test
    void largeCreditNeedsASecondStaffMember() {
        Org org = customer(null, "US");
        grant(org, 50_000, null);
        String id = grant(org, 50_001, null);

        assertThat(creditBalance(org)).isEqualTo(50_000);
        assertThat(api().get(org.path("/credits")).expect(200).get("data")).hasSize(1);
        assertThatThrownBy(() -> transactions.tenant(org.id(), () -> credits.approve(org.id(), id, "usr_a")))
                .hasMessageContaining("another staff member");
        for (int i = 0; i < 2; i++) {
            assertThat(transactions
                            .tenant(org.id(), () -> credits.approve(org.id(), id, "usr_b"))
                            .state())
                    .isEqualTo(CreditView.State.GRANTED);
        }
        assertThat(creditBalance(org)).isEqualTo(100_001);
        JsonNode page = api().get(org.path("/credits?limit=1")).expect(200);
        assertThat(api().get(org.path(
                                "/credits?cursor=" + page.get("next_cursor").asText()))
                        .expect(200)
                        .findValuesAsText("amount"))
                .containsExactly("50000");
        assertThatThrownBy(() -> grant(org, 0, null)).hasMessageStartingWith("amount");
        assertThatThrownBy(() -> grant(org, 1, month.start().minusSeconds(1))).hasMessageStartingWith("expires_at");
    }

    @Test
    void case15VerifiedTaxIdBringsACreditNoteAndANewInvoice() {
        Org org = withoutFee("IS");
        api().put(org.path("/billing-profile"), """
                {"legal_name":"Example ehf","address_line1":"1 Main Street","city":"Reykjavík","country":"IS",
                 "currency":"USD","tax_id":"IS123456"}""").expect(200);
        addEgress(org, month.start(), "110");
        InvoiceView taxed = close(month, org);
        pay(org, taxed, 12_400);

        transactions.change(org.id(), () -> {
            customers.verifyTaxId(org.id());
            return null;
        });

        List<InvoiceView> all = invoicesOf(org);
        assertThat(all)
                .extracting(
                        InvoiceView::kind,
                        InvoiceView::status,
                        InvoiceView::subtotal,
                        InvoiceView::tax,
                        InvoiceView::corrects)
                .containsExactly(
                        tuple(Kind.INVOICE, Status.VOID, 10_000L, 2400L, null),
                        tuple(Kind.CREDIT_NOTE, Status.PAID, -10_000L, -2400L, taxed.id()),
                        tuple(Kind.INVOICE, Status.PAID, 10_000L, 0L, taxed.id()));
        assertThat(all.getLast().taxNote()).startsWith("Reverse charge");
        assertThat(hours(org, all.getLast(), 0)).containsExactly("110000000000");
        assertThat(creditBalance(org)).isEqualTo(2400);
        assertThat(balance(org, LedgerAccount.TAX)).isZero();

        addEgress(org, month.start(), "1");
        assertThat(lines(close(month.next(), org))).containsExactly("ADJUSTMENT 100");
    }

    @Test
    void aVerifiedTaxIdInTheSellersCountryBringsNoReverseCharge() {
        Org org = withoutFee("US");
        api().put(org.path("/billing-profile"), """
                {"legal_name":"Example Inc","address_line1":"1 Main Street","city":"Boston","country":"US",
                 "currency":"USD","tax_id":"US123456789"}""").expect(200);
        transactions.change(org.id(), () -> {
            customers.verifyTaxId(org.id());
            return null;
        });
        addEgress(org, month.start(), "110");

        assertThat(close(month, org).taxNote()).isNull();
    }

    @Test
    void case23NegativeCorrectionBecomesACreditLineAndCredit() {
        Org org = withoutFee("NZ");
        Org forgiven = withoutFee("NZ");
        addEgress(org, month.start(), "40");
        addEgress(forgiven, month.start(), "40");
        close(month, org, forgiven);
        String voided = invoicesOf(forgiven).getFirst().id();
        transactions.tenant(forgiven.id(), () -> invoices.voidInvoice(forgiven.id(), voided, "our mistake"));

        addEgress(org, month.start(), "-12");
        addEgress(forgiven, month.start(), "-12");
        InvoiceView note = close(month.next(), org, forgiven);

        assertThat(lines(note)).containsExactly("CREDIT -1200");
        assertThat(note.kind()).isEqualTo(Kind.CREDIT_NOTE);
        assertThat(note.number()).startsWith("CN-");
        assertThat(creditBalance(org)).isEqualTo(1380);
        assertThat(creditBalance(forgiven)).isZero();
    }

    @Test
    void case29ActualUsageAfterAnEstimateIsAnAdjustmentAndTheOldHoursStay() {
        Org org = withoutFee("US");
        IntStream.rangeClosed(1, 3)
                .forEach(day -> addUsage(org, day(month, day), egress("10").withEstimated(true)));
        InvoiceView first = close(month, org);

        addEgress(org, day(month, 2), "2.5");
        InvoiceView second = close(month.next(), org);

        assertThat(lines(first)).containsExactly("USAGE 2000");
        assertThat(lines(second)).containsExactly("ADJUSTMENT 250");
        assertThat(second.lines().getFirst().periodStart()).isEqualTo(month.start());
        assertThat(hours(org, first, 0)).containsExactly("10000000000", "10000000000", "10000000000");
        assertThat(hours(org, second, 0)).containsExactly("10000000000", "12500000000", "10000000000");
        assertThat(close(month.next().next(), org)).isEqualTo(second);
    }

    @Test
    void orderAndLatenessOfUsageDoNotChangeWhatIsBilled() {
        long seed = 15;
        Random random = new Random(seed);
        List<Runnable> arrivals = new ArrayList<>();
        Org[] orgs =
                IntStream.range(0, 4).mapToObj(i -> customer("developer", "US")).toArray(Org[]::new);
        for (int i = 0; i < 12; i++) {
            Usage usage = Usage.only("egress_bytes", BigInteger.valueOf(random.nextLong(90_000_000_000L)));
            int day = 1 + random.nextInt(3);
            addUsage(orgs[0], day(month, day), usage);
            List.of(orgs)
                    .subList(1, orgs.length)
                    .forEach(org -> arrivals.add(() -> addUsage(org, day(month, day), usage)));
        }
        Collections.shuffle(arrivals, random);

        for (int third = 0; third < 3; third++) {
            arrivals.subList(12 * third, 12 * third + 12).forEach(Runnable::run);
            close(BillingPeriod.of(clock.now()), orgs);
        }

        long onTime = balance(orgs[0], LedgerAccount.REVENUE);
        assertThat(onTime).isLessThan(-4 * 2900);
        assertThat(orgs)
                .allSatisfy(org -> assertThat(balance(org, LedgerAccount.REVENUE))
                        .as("seed %d", seed)
                        .isEqualTo(onTime));
    }

    @Test
    void voidReturnsCreditAndPartPaymentAndIsNotBilledAgain() {
        Org org = customer("developer", "NZ");
        grant(org, 1000, null);
        InvoiceView invoice = close(month, org);
        assertThat(pay(org, invoice, 2000).amountDue()).isEqualTo(6670 - 3000);

        for (int i = 0; i < 2; i++) {
            transactions.tenant(org.id(), () -> invoices.voidInvoice(org.id(), invoice.id(), "our mistake"));
        }

        assertThat(invoicesOf(org))
                .extracting(InvoiceView::status, InvoiceView::total)
                .containsExactly(tuple(Status.VOID, 5670L), tuple(Status.PAID, -5670L));
        assertThat(creditBalance(org)).isEqualTo(3000);
        assertThat(balance(org, LedgerAccount.REVENUE)).isZero();
        assertThat(lines(close(month.next(), org))).containsExactly("FLAT 2900");
    }

    @Test
    void overpaymentBecomesCreditAndRefundsStopAtWhatWasPaid() {
        Org org = customer("developer", "NZ");
        InvoiceView invoice = close(month, org);
        assertThatThrownBy(() -> refund(org, invoice, 1)).hasMessageContaining("only a paid invoice");

        assertThat(pay(org, invoice, 7000).status()).isEqualTo(Status.PAID);
        assertThat(creditBalance(org)).isEqualTo(330);
        refund(org, invoice, 2300);

        InvoiceView note = invoicesOf(org).getLast();
        assertThat(lines(note)).containsExactly("CREDIT -1000", "CREDIT -1000");
        assertThat(note.tax()).isEqualTo(-300);
        assertThat(balance(org, LedgerAccount.CASH)).isEqualTo(4700);
        assertThatThrownBy(() -> refund(org, invoice, 4371)).hasMessageContaining("at most 43.70 USD");
        assertThatThrownBy(
                        () -> transactions.tenant(org.id(), () -> invoices.voidInvoice(org.id(), invoice.id(), "no")))
                .hasMessageContaining("cannot be voided");
    }

    private void refund(Org org, InvoiceView invoice, long amount) {
        transactions.tenant(org.id(), () -> invoices.refund(org.id(), invoice.id(), amount, "goodwill"));
    }

    @Test
    void databaseKeepsInvoicesImmutableAndTheLedgerBalanced() throws SQLException {
        Org org = customer("developer", "US");
        pay(org, close(month, org), 5800);
        Map<String, String> refused = Map.of(
                "update invoice set subtotal = 1, total = 1, amount_paid = 1",
                "cannot be changed",
                "update invoice set customer = '{}'",
                "cannot be changed",
                "update invoice set status = 'OPEN'",
                "cannot be changed",
                "update invoice set amount_paid = 0",
                "cannot be changed",
                "delete from invoice",
                "cannot be changed",
                "update invoice_line set description = 'x'",
                "cannot be changed",
                "delete from ledger_entry",
                "cannot be changed",
                "insert into invoice_line (id, invoice_id, org_id, position, kind, description, amount, tax, billed_seconds,"
                        + " rated_amount, windows) select 'x', id, org_id, 9, 'FLAT', 'x', 0, 0, 0, 0, '{}' from invoice",
                "do not add up",
                "insert into ledger_entry values ('x', 'CASH', app_org(), 'USD', 1, 'x', 'x', now())",
                "does not balance",
                "insert into ledger_entry values ('x', 'CASH', app_org(), 'USD', 1, 'x', 'x', now()),"
                        + " ('x', 'TAX', app_org(), 'EUR', -1, 'x', 'x', now())",
                "does not balance");

        try (Connection connection = Database.connect("billing_app");
                Statement statement = connection.createStatement()) {
            statement.execute("set app.org_id = '" + org.id() + "'");
            refused.forEach((change, message) ->
                    assertThatThrownBy(() -> statement.execute(change), change).hasMessageContaining(message));
        }
    }

    /** Organisations cannot be merged: there is no route for it, and no invoice can pass from one to another. */
    @Test
    void case27InvoicesStayWithTheirOrganisation() {
        Org org = customer("developer", "US");
        Org other = customer("developer", "US");
        addEgress(org, month.start(), "1");
        grant(org, 100, null);
        InvoiceView invoice = close(month, org);
        String path = "/invoices/" + invoice.id();

        api().get(other.path(path)).expect(404);
        api().get(other.path(path + "/lines/" + invoice.lines().get(1).id() + "/hours"))
                .expect(404);
        assertThat(api().get(other.path("/invoices")).expect(200).get("data")).isEmpty();
        assertThat(api().get(other.path("/credits")).expect(200).get("data")).isEmpty();
        assertThatThrownBy(() -> transactions.worker(() -> invoices.recordPayment(other.id(), invoice.id(), 1, "x")))
                .hasMessage("There is no such invoice.");
        assertThatThrownBy(() -> transactions.worker(
                        () -> sql.update("update invoice set org_id = ? where id = ?", other.id(), invoice.id())))
                .hasMessageContaining("cannot be changed");
    }

    @Test
    void reissueTakesBackWhatWasCarriedForward() {
        Org org = customer("developer", "IS");
        api().put(org.path("/billing-profile"), """
                {"legal_name":"Example ehf","address_line1":"1 Main Street","city":"Reykjavík","country":"IS","tax_id":"IS123456"}
                """).expect(200);
        InvoiceView taxed = close(month, org);
        pay(org, taxed, taxed.total() - 10);
        transactions.change(org.id(), () -> {
            invoices.carryForward(org.id(), taxed.id());
            return null;
        });
        assertThat(balance(org, LedgerAccount.CARRIED)).isEqualTo(10);

        api().post("/staff/tenants/" + org.id() + "/actions/verify-tax-id", "{\"note\":\"Checked\"}")
                .expect(200);

        assertThat(balance(org, LedgerAccount.CARRIED)).isZero();
        assertThat(creditBalance(org)).isEqualTo(taxed.tax() - 10);
    }
}
