package io.penstock.billing.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.catalog.TestingCatalog;
import io.penstock.billing.customer.DirectoryEntry;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.testing.InvoicingTest;
import io.quarkus.test.junit.QuarkusTest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class FirstPurchaseTest extends InvoicingTest {
    private void report(Org org, boolean closed, List<String> owners) {
        directory.put(
                org.id(),
                new DirectoryEntry(2, "Test", clock.now(), closed, null, owners, Map.of(), List.of(), List.of()));
    }

    private Org ownedBy(String email) {
        Org org = customer(null, "US");
        report(org, false, List.of(email));
        return org;
    }

    private void payAll(Org org) {
        invoicesOf(org).forEach(invoice -> pay(org, invoice, invoice.total()));
    }

    private int remembered(Org org) {
        return transactions
                .tenant(org.id(), () -> sql.list("select from unpaid_owner", row -> true))
                .size();
    }

    @Test
    void unpaidFirstInvoiceFollowsAnOwnerWhoLeavesAndSignsUpAgain() {
        Org first = customer(null, "US");
        choose(first, "pro").expect(200);
        report(first, true, List.of());
        Org second = ownedBy(first.id() + "+again@Example.com");
        String number = invoicesOf(first).getFirst().number();

        assertThat(choose(second, "pro").expect(402).get("detail").asText())
                .contains("first invoice")
                .doesNotContain(number);
        assertThat(api().get(second.path("/subscription/preview?plan=pro")).text())
                .contains("first invoice");
        choose(customer(null, "US"), "pro").expect(200);

        payAll(first);
        choose(second, "pro").expect(200);
        assertThat(remembered(first)).isZero();
    }

    @Test
    void lastOwnerGetsTheLastInvoiceAndIsForgottenOnceItIsPaid() {
        Org org = customer("developer", "US");
        report(org, true, List.of());
        InvoiceView last = close(month, org);
        assertThat(mailSubjects(org)).anyMatch(subject -> subject.contains(last.number()));

        payAll(org);
        report(org, true, List.of());
        assertThat(api().get("/staff/tenants/" + org.id()).expect(200).toString())
                .doesNotContain(org.ownerEmail());
    }

    @Test
    void unpaidFirstInvoiceFollowsAChangeOfAddress() {
        Org first = customer(null, "US");
        Org second = customer(null, "US");
        choose(first, "pro").expect(200);
        String move = "{\"from\":\"%s\",\"to\":\"%s\"}".formatted(first.ownerEmail(), second.ownerEmail());
        api().post("/owner-moves", move).expect(204);
        api().post("/owner-moves", move).expect(204);

        choose(second, "pro").expect(402);
    }

    @Test
    void ownerGetsOneOfSeveralConcurrentUpgrades() {
        String email = newOrg().ownerEmail();
        List<Org> owned = Stream.generate(() -> ownedBy(email)).limit(4).toList();

        assertThat(owned.stream()
                        .map(org -> CompletableFuture.supplyAsync(
                                () -> choose(org, "pro").status(), Thread::startVirtualThread))
                        .toList())
                .map(CompletableFuture::join)
                .containsExactlyInAnyOrder(200, 402, 402, 402);
    }

    @Test
    void organisationThatHasPaidNeitherBlocksNorIsBlocked() {
        Org paying = customer(null, "US");
        choose(paying, "developer").expect(200);
        payAll(paying);
        close(month, paying);

        choose(ownedBy(paying.ownerEmail()), "pro").expect(200);
        choose(paying, "pro").expect(200);
    }

    @Test
    void trialCannotBeConfirmedButCanBeGivenUpWhileTheOwnerOwes() {
        String plan = plans.add(TestingCatalog.version(1, 30, "trial_days: 10"));
        Org trying = customer(null, "US");
        choose(trying, plan).expect(200);
        choose(ownedBy(trying.ownerEmail()), "pro").expect(200);

        choose(trying, plan).expect(402);
        choose(trying, "developer").expect(402);
        choose(trying, "free").expect(200);
    }

    @Test
    void rememberedOwnersAreBoundedAndHiddenFromOtherTenants() {
        Org org = customer("pro", "US");
        report(
                org,
                false,
                Stream.iterate(0, i -> i + 1)
                        .limit(UnpaidOwners.MAX_PER_ORGANIZATION)
                        .map(i -> i + org.ownerEmail())
                        .toList());

        assertThat(remembered(org)).isEqualTo(UnpaidOwners.MAX_PER_ORGANIZATION);
        assertThat(transactions.tenant(newOrg().id(), () -> {
                    transactions.acrossTenants(() -> true);
                    return sql.list("select from unpaid_owner", row -> true);
                }))
                .isEmpty();
    }

    @Test
    void operatorRequiresAMonthsFeeInAdvance() {
        plans.firstPaidPlan("payment");
        Org org = customer(null, "NZ");
        String path = "/staff/tenants/" + org.id() + "/credits";
        String transfer = "{\"amount\":%d,\"reason\":\"Transfer\",\"prepaid\":true%s}";
        assertThat(choose(org, "pro").expect(402).get("detail").asText()).contains("228.85 USD", org.id());

        api().post(path, transfer.formatted(1, ",\"expires_at\":\"9000-01-01T00:00:00Z\""))
                .expect(422);
        api().post(path, transfer.formatted(22_884, "")).expect(201);
        assertThat(choose(org, "pro").expect(402).get("detail").asText()).contains("0.01 USD");
        api().post(path, transfer.formatted(1, "")).expect(201);
        choose(org, "pro").expect(200);

        assertThat(invoicesOf(org)).map(InvoiceView::status).containsExactly(InvoiceView.Status.PAID);
        assertThat(balance(org, LedgerAccount.CASH)).isEqualTo(22_885);
        assertThat(mailSubjects(org)).contains("Payment received in advance");
    }

    @Test
    void operatorRequiresStaffToAssignTheFirstPaidPlan() {
        plans.firstPaidPlan("approval");
        Org org = customer(null, "US");
        assertThat(choose(org, "developer").expect(409).get("detail").asText()).contains("needs approval");

        api().put("/staff/tenants/" + org.id() + "/plan", "{\"plan\":\"developer\",\"note\":\"Known\"}")
                .expect(200);
        choose(org, "pro").expect(200);
    }

    @Test
    void upgradeThatIsBilledLaterBlocksToo() {
        Org first = customer(null, "US");
        clock.moveTo(month.end().minusSeconds(3600));
        choose(first, "pro").expect(200);
        assertThat(invoicesOf(first)).isEmpty();

        choose(ownedBy(first.ownerEmail()), "pro").expect(402);
    }

    @Test
    void paymentFirstAtTheEndOfAMonthBillsTheNextMonthOnce() {
        plans.firstPaidPlan("payment");
        Org org = customer(null, "US");
        grant(org, 2900, null);
        clock.moveTo(month.end().minusSeconds(month.seconds() / 100));
        choose(org, "developer").expect(200);

        assertThat(lines(close(month, org))).startsWith("PRORATION 29", "FLAT 2900");
        assertThat(invoicesOf(org))
                .singleElement()
                .matches(invoice -> invoice.issuedAt().isBefore(month.end()));
    }

    @Test
    void largePrepaymentWaitsForASecondStaffMember() {
        Org org = customer(null, "US");
        String id = transactions
                .tenant(org.id(), () -> credits.prepay(org.id(), 50_001, "Transfer", "usr_a"))
                .id();
        assertThat(creditBalance(org)).isZero();

        transactions.tenant(org.id(), () -> credits.approve(org.id(), id, "usr_b"));
        assertThat(balance(org, LedgerAccount.CASH)).isEqualTo(50_001);
    }
}
