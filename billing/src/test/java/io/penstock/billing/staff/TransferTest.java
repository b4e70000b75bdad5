package io.penstock.billing.staff;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.testing.TestingControlPlane.Answer;
import io.quarkus.test.junit.QuarkusTest;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What staff need in order to work through a bank statement. */
@QuarkusTest
class TransferTest extends MoneyTestBase {
    @ParameterizedTest
    @ValueSource(strings = {"Żółw 2027/0042", " żÓŁW-2027 0042 ", "ŻÓŁW20270042", "Żółw\u00a0２０２７.0042"})
    void aTransferIsRecordedOnceHoweverItsReferenceIsTyped(String again) {
        String invoice = issue(org, 5000);
        String other = issue(org, 5000);
        record(invoice, 1000, "Żółw 2027/0042").expect(200);

        assertThat(record(invoice, 1000, again).expect(409).toString()).contains("10.00 USD", "INV-");
        record(other, 1000, again).expect(409);
        prepay(1000, again).expect(409);

        assertThat(balance(LedgerAccount.CASH)).isEqualTo(1000);
    }

    @Test
    void anotherAmountReferenceOrTenantIsAnotherTransferAndSoIsOneAfterAReversal() {
        String invoice = issue(org, 9000);
        record(invoice, 1000, "Statement 1").expect(200);
        act("payments", list("/payments").at("/data/0/id").asText(), "reverse").expect(200);
        record(invoice, 1000, "Statement 1").expect(200);
        record(invoice, 1001, "Statement 1").expect(200);
        prepay(1000, "Statement 2").expect(201);
        record(invoice, 1000, "statement 2").expect(409);

        org = payingOrg();
        prepay(1000, "Statement 2").expect(201);
    }

    @Test
    void aReferenceIsFoundAndIsInTheLedgersExport() {
        String from = clock.now().toString();
        record(issue(org, 1000), 1000, "=Überweisung KX-77/b").expect(200);
        prepay(500, "Advance QZ 91").expect(201);

        for (String typed : List.of("kx 77 B", "überweisung kx77b", "qz-91")) {
            assertThat(get("/staff/tenants?query=" + URLEncoder.encode(typed, StandardCharsets.UTF_8))
                            .findValuesAsText("id"))
                    .as(typed)
                    .containsOnlyOnce(org.id());
        }
        assertThat(get("/staff/tenants?query=kx-78").findValuesAsText("id")).doesNotContain(org.id());
        assertThat(get("/staff/books/export?report=ledger&currency=USD&from=" + from)
                        .get("text")
                        .asText()
                        .lines())
                .filteredOn(line -> line.contains(org.id()) && line.contains(",cash,"))
                .satisfiesExactly(
                        line -> assertThat(line).contains("'=Überweisung KX-77/b"),
                        line -> assertThat(line).containsPattern("Advance QZ 91\"?$"));
    }

    @Test
    void overdueInvoicesAreMarkedAndCanBeListedAlone() {
        String late = issue(org, 1000);
        markPaid(org, issue(org, 1000), null).expect(200);
        clock.advance(Duration.ofDays(15));
        issue(org, 1000);

        String own = "/staff/invoices?org_id=" + org.id();
        assertThat(get(own).findValuesAsText("overdue")).containsExactly("false", "false", "true");
        assertThat(get(own + "&status=overdue").get("data"))
                .singleElement()
                .satisfies(row -> assertThat(row.at("/invoice/id").asText()).isEqualTo(late));
    }

    @Test
    void everyKindOfCreditThatWaitsIsListedUntilItIsDecided() {
        String grant = credit(9_000_000, false);
        String prepayment = credit(9_000_000, true);
        transfer(issue(org, 1000), 8_000_000);
        credit(100, false);
        assertThat(pending()).containsExactly("overpayment", "prepayment", "goodwill");

        approve(prepayment, "usr_second").expect(200);
        act("credits", grant, "reverse").expect(200);
        assertThat(pending()).containsExactly("overpayment");
    }

    private List<String> pending() {
        return get("/staff/pending-credits")
                .get("data")
                .valueStream()
                .filter(row -> row.get("org_id").asText().equals(org.id()))
                .map(row -> row.at("/credit/origin").asText())
                .toList();
    }

    private JsonNode get(String path) {
        return api().get(path).expect(200);
    }

    private Answer record(String invoice, long amount, String reference) {
        String body = "{\"amount\":%d,\"reference\":\"%s\"}".formatted(amount, reference);
        return staff(org, "/invoices/" + invoice + "/actions/mark-paid", body);
    }

    private Answer prepay(long amount, String reference) {
        return staff(
                org, "/credits", "{\"amount\":%d,\"reason\":\"%s\",\"prepaid\":true}".formatted(amount, reference));
    }
}
