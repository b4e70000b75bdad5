package io.penstock.billing.payment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.billing.payment.stripe.TestingStripe;
import io.penstock.billing.payment.stripe.TestingStripe.Delivery;
import io.penstock.billing.payment.stripe.TestingStripe.Fault;
import io.penstock.billing.testing.TestingControlPlane.Answer;
import io.quarkus.test.junit.QuarkusMock;
import io.quarkus.test.junit.QuarkusTest;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@QuarkusTest
class CardTest extends PayingTest {
    @Test
    void bankTransferIsTheDefaultAndReturnsWhenTheCardIsRemoved() {
        Org org = payingOrg();
        assertThat(paymentMethod(org).get("instructions").asText()).contains("bank transfer");
        String card = addCard(org);
        assertThat(paymentMethod(org).at("/card/last4").asText()).isEqualTo("4242");
        String invoice = issue(org, 2900);

        assertThat(api().delete(org.path("/payment-method")).status()).isEqualTo(204);
        pass(Duration.ofMinutes(5));

        assertThat(paymentMethod(org).get("method").asText()).isEqualTo("bank_transfer");
        assertThat(stripe.attached(card)).isFalse();
        assertThat(stripe.charged(card)).isEmpty();
        assertThat(pay(org, invoice).expect(409).get("detail").asText()).contains("no card on file");
    }

    @Test
    void aLateWebhookOfAnOlderEntryDoesNotReplaceTheNewerCard() {
        Org org = payingOrg();
        String older = stripe.enterCard(openCardEntry(org), 1, 2400);
        String newer = stripe.enterCard(openCardEntry(org), 2, 2400);
        for (Delivery webhook : stripe.takeWebhooks(newer).reversed()) {
            deliver(List.of(webhook, webhook));
            worker.round();
        }
        assertThat(paymentMethod(org).at("/card/exp_month").asInt()).isEqualTo(2);
        assertThat(stripe.attached(older)).isFalse();
        assertThat(stripe.attached(newer)).isTrue();
    }

    @Test
    void aCardArrivesAndPaysOpenInvoicesWithoutAnyWebhook() {
        Org org = payingOrg();
        String invoice = issue(org, 2900);
        String card = stripe.enterCard(openCardEntry(org), 12, 2400);
        pass(Duration.ofMinutes(2));
        assertThat(stripe.charged(card)).containsExactly(2900L);
        assertThat(status(org, invoice)).isEqualTo("paid");
    }

    @Test
    void cardEntryIsRateLimitedForEachOrganisation() {
        Org org = payingOrg();
        for (int hour = 0; hour < Cards.MAX_ENTRIES_PER_DAY / Cards.MAX_ENTRIES_PER_HOUR; hour++) {
            for (int i = 0; i < Cards.MAX_ENTRIES_PER_HOUR; i++) {
                openCardEntry(org);
            }
            setUpCard(org).expect(429);
            clock.advance(Duration.ofHours(1));
        }
        setUpCard(org).expect(429);
        setUpCard(payingOrg()).expect(200);
        clock.advance(Duration.ofDays(1));
        setUpCard(org).expect(200);
        // No test after this one has to poll these pages.
        transactions.worker(() -> sql.update("update card_entry set next_at = null"));
    }

    @Test
    void anOutageOfTheProviderIsReportedAsUnavailable() {
        Org org = payingOrg();
        stripe.faults(request -> Fault.ERROR_BEFORE);
        setUpCard(org).expect(503);
        stripe.reset();
        setUpCard(org).expect(200);
    }

    @Test
    void expiryIsAnnouncedTwiceAndAgainAfterTheIssuerRenewsTheCard() {
        Org org = payingOrg();
        YearMonth last = YearMonth.from(clock.now().atOffset(ZoneOffset.UTC)).plusMonths(2);
        Instant expiry =
                last.plusMonths(1).atDay(1).atStartOfDay(ZoneOffset.UTC).toInstant();
        String card = stripe.enterCard(openCardEntry(org), last.getMonthValue(), last.getYear());
        paymentMethod(org);
        List<Integer> counts = new ArrayList<>();
        for (int daysLeft : List.of(31, 30, 8, 7, 1)) {
            clock.moveTo(expiry.minus(Duration.ofDays(daysLeft)));
            worker.round();
            counts.add(mails(org, "Your card ending in 4242").size());
        }
        assertThat(counts).containsExactly(0, 1, 1, 2, 2);

        stripe.renew(card, last.getYear() + 1);
        deliver(stripe.takeWebhooks(card));
        worker.round();
        assertThat(paymentMethod(org).at("/card/exp_year").asInt()).isEqualTo(last.getYear() + 1);
        pass(Duration.ofDays(364));
        assertThat(mails(org, "Your card ending in 4242")).hasSize(3);
    }

    @Test
    void webhooksNeedAFreshSignatureOverTheExactBody() {
        String body = "{\"id\":\"evt_x\",\"data\":{\"object\":{\"object\":\"payment_intent\",\"id\":\"pi_unknown\"}}}";
        long now = Instant.now().getEpochSecond();
        String path = "/payment-webhooks/stripe";
        api().post(path, body).expect(400);
        for (String signature : List.of(
                "nonsense",
                "t=x,v1=0",
                "t",
                TestingStripe.sign(body + " ", now),
                TestingStripe.sign(body, now - 400))) {
            api().post(path, body, "Stripe-Signature", signature).expect(400);
        }
        assertThat(inbox("evt_x")).isEmpty();
        api().post(path, "[", "Stripe-Signature", TestingStripe.sign("[", now)).expect(400);

        deliver(List.of(new Delivery("payment_intent.succeeded", body)));
        assertThat(inbox("evt_x")).containsExactly("waiting");
        worker.round();
        assertThat(inbox("evt_x")).containsExactly("done");
    }

    @Test
    void withoutKeysCardRoutesAreRefusedByNameAndTransfersWork() {
        Org org = payingOrg();
        String card = addCard(org);
        QuarkusMock.installMockForType(
                new Providers(stripe.url(), Optional.empty(), Optional.empty()), Providers.class);
        String invoice = issue(org, 2900);
        worker.round();

        assertThat(paymentMethod(org).get("card_available").asBoolean()).isFalse();
        assertThat(paymentMethod(org).get("method").asText()).isEqualTo("bank_transfer");
        for (Answer answer : List.of(setUpCard(org), pay(org, invoice), api().post("/payment-webhooks/stripe", "{}"))) {
            assertThat(answer.expect(409).get("detail").asText()).contains("has not configured Stripe");
        }
        markPaid(org, invoice, null).expect(200);
        assertThat(stripe.charged(card)).isEmpty();
        assertThatThrownBy(() -> new Providers(stripe.url(), Optional.of("sk_test_1"), Optional.empty()))
                .hasMessageContaining("penstock.stripe.webhook-secret");
    }

    @Test
    void currenciesThatStripeCountsDifferentlyAreNotAccepted() {
        assertThat(Stream.of("USD", "JPY", "ISK", "MGA", "KWD").filter(stripe.provider()::accepts))
                .containsExactly("USD", "JPY");
    }

    private Answer setUpCard(Org org) {
        return api().post(org.path("/payment-method/actions/set-up-card"), "");
    }

    private List<String> inbox(String event) {
        return transactions.worker(() -> sql.list(
                "select next_at is null from webhook_inbox where event_id = ?",
                row -> row.getBoolean(1) ? "done" : "waiting",
                event));
    }
}
