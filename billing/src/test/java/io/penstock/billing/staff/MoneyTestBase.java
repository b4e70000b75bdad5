package io.penstock.billing.staff;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.ledger.Ledger;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.payment.PayingTest;
import io.penstock.billing.testing.TestingControlPlane.Answer;
import jakarta.inject.Inject;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Base of tests in which staff move one organisation's money. Every change is followed by the ledger's checks. */
abstract class MoneyTestBase extends PayingTest {
    static final String ACTIVE = "active none null";

    @Inject
    Ledger ledger;

    Org org;

    private int credits = 2;

    @BeforeEach
    void newCustomer() {
        org = payingOrg();
    }

    @AfterEach
    void booksAgree() {
        JsonNode checks = api().get("/staff/reconciliation").expect(200).get("checks");
        assertThat(checks.valueStream()
                        .filter(check -> check.get("name").asText().matches("ledger_.*|invoice_.*")))
                .hasSize(3)
                .allSatisfy(check -> assertThat(check.get("ok").asBoolean())
                        .as(check.toString())
                        .isTrue());
    }

    long balance(LedgerAccount account) {
        return transactions.tenant(org.id(), () -> ledger.balance(org.id(), account));
    }

    long due(String invoice) {
        return invoice(org, invoice).get("amount_due").asLong();
    }

    JsonNode list(String what) {
        return api().get("/staff/tenants/" + org.id() + what).expect(200);
    }

    /** Records a bank transfer and returns the payment's id. */
    String transfer(String invoice, long amount) {
        clock.advance(Duration.ofSeconds(1));
        markPaid(org, invoice, amount).expect(200);
        return list("/payments").at("/data/0/id").asText();
    }

    String credit(long amount, boolean prepaid) {
        String body =
                "{\"amount\":%d,\"reason\":\"Statement %d\",\"prepaid\":%s}".formatted(amount, ++credits, prepaid);
        return staff(org, "/credits", body).expect(201).get("id").asText();
    }

    JsonNode newestCredit() {
        return list("").at("/credits/0");
    }

    JsonNode newestInvoice() {
        return invoice(org, list("").at("/invoices/0/id").asText());
    }

    Answer act(String kind, String id, String action) {
        Answer answer = staff(org, "/" + kind + "/" + id + "/actions/" + action, NOTE);
        booksAgree();
        return answer;
    }

    Answer approve(String credit, String by) {
        return api().as(by).post("/staff/tenants/" + org.id() + "/credits/" + credit + "/actions/approve", "");
    }

    Answer refund(String kind, String id, long amount, String... headers) {
        String body = "{\"amount\":%d,\"note\":\"Asked\"}".formatted(amount);
        return staff(org, "/" + kind + "/" + id + "/actions/refund", body, headers);
    }
}
