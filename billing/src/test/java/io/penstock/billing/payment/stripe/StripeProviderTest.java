package io.penstock.billing.payment.stripe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.billing.payment.provider.CardProvider;
import io.penstock.billing.payment.provider.Charge;
import io.penstock.billing.payment.provider.ChargeResult;
import io.penstock.billing.payment.provider.ChargeResult.Failure;
import io.penstock.billing.payment.provider.ProviderException;
import io.penstock.billing.payment.provider.Refund;
import io.penstock.billing.payment.provider.RefundResult;
import java.io.IOException;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StripeProviderTest {
    @AutoClose
    private final TestingStripe stripe = new TestingStripe();

    private final StripeProvider provider = stripe.provider();
    private final String customer = provider.createCustomer("org_1", "key");
    private final CardProvider.CardEntry entry = provider.openCardEntry(customer, "EUR", "https://example.com/back");
    private final String card = stripe.enterCard(entry.url(), 11, 2400);

    private ChargeResult advance(String reference, boolean cancel) {
        return provider.advance(new Charge("pay_1", 2700, "EUR", "Invoice", customer, card, reference, null, cancel));
    }

    private String prepare() {
        return ((ChargeResult.Prepared) advance(null, false)).reference();
    }

    private List<String> lastForm() {
        return List.of(
                URLDecoder.decode(stripe.requests().getLast().form(), UTF_8).split("&", -1));
    }

    @Test
    void aChargeNamesItsAmountCurrencyAndCardAndIsConfirmedWithoutTheCustomer() {
        assertThat(lastForm())
                .contains("mode=setup", "currency=eur", "payment_method_options[card][request_three_d_secure]=any");

        String intent = prepare();
        assertThat(lastForm())
                .containsExactlyInAnyOrder(
                        "amount=2700",
                        "currency=eur",
                        "customer=" + customer,
                        "payment_method=" + card,
                        "allowed_payment_method_types[0]=card",
                        "description=Invoice",
                        "metadata[attempt_id]=pay_1");
        assertThat(prepare()).isEqualTo(intent);

        assertThat(advance(intent, false)).isEqualTo(new ChargeResult.Succeeded());
        assertThat(lastForm()).containsExactly("off_session=true");
        assertThat(advance(intent, true)).as("too late to cancel").isEqualTo(new ChargeResult.Succeeded());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"code":"card_declined","decline_code":"do_not_honor"}   | SOFT_DECLINE            | do_not_honor
            {"code":"card_declined","decline_code":"lost_card"}      | HARD_DECLINE            | lost_card
            {"code":"card_declined","decline_code":"fraudulent"}     | HARD_DECLINE            | fraudulent
            {"code":"expired_card"}                                  | HARD_DECLINE            | expired_card
            {"code":"card_declined","advice_code":"do_not_try_again"} | HARD_DECLINE           | card_declined
            {"code":"authentication_required"}                       | AUTHENTICATION_REQUIRED | authentication_required
            null                                                     | SOFT_DECLINE            | card_declined
            """)
    void aDeclineIsFinalOnlyIfTheBankSaysSo(String error, Failure failure, String code) throws IOException {
        String intent = prepare();
        stripe.change(intent, "{\"status\":\"requires_payment_method\",\"last_payment_error\":" + error + "}");

        assertThat(advance(intent, false)).isEqualTo(new ChargeResult.Failed(failure, code));
    }

    @Test
    void aChargeInProgressHasNoOutcomeAndOneThatNeedsAnAbsentCustomerIsCancelled() throws IOException {
        String intent = prepare();

        stripe.change(intent, "{\"status\":\"processing\"}");
        assertThat(advance(intent, true)).isInstanceOf(ChargeResult.Unknown.class);

        stripe.change(intent, "{\"status\":\"requires_action\"}");
        assertThat(advance(intent, false))
                .isEqualTo(new ChargeResult.Failed(Failure.AUTHENTICATION_REQUIRED, "authentication_required"));
        assertThat(advance(intent, false)).isEqualTo(new ChargeResult.Failed(Failure.CANCELLED, "cancelled"));
    }

    @Test
    void eachRefundOfAChargeIsMadeOnceAndHasItsOwnState() throws IOException {
        String intent = prepare();
        assertThat(advance(intent, false)).isEqualTo(new ChargeResult.Succeeded());
        Refund first = new Refund("ref_1", intent, 700);
        String made = ((RefundResult.Succeeded) provider.refund(first)).reference();

        stripe.change(made, "{\"status\":\"pending\"}");
        assertThat(provider.refund(first)).isInstanceOf(RefundResult.Unknown.class);
        stripe.change(made, "{\"status\":\"canceled\"}");
        assertThat(provider.refund(first)).isEqualTo(new RefundResult.Failed("canceled"));

        assertThat(provider.refund(new Refund("ref_2", intent, 2901)))
                .isEqualTo(new RefundResult.Failed("amount_too_large"));
        assertThat(provider.refund(new Refund("ref_3", intent, 2000))).isInstanceOf(RefundResult.Succeeded.class);
        assertThat(stripe.refunded(card)).containsExactly(700L, 2000L);
    }

    @Test
    void anExpiredPageAndARemovedCardAreToldFromAnOutage() throws IOException {
        assertThat(provider.readCard(card)).contains(new CardProvider.Card(card, "visa", "4242", 11, 2400));

        provider.removeCard(card);
        provider.removeCard(card);
        stripe.change(entry.id(), "{\"status\":\"expired\"}");
        assertThat(provider.readCard(card)).isEmpty();
        assertThat(provider.readCardEntry(entry.id())).isEqualTo(new CardProvider.CardEntryState.Expired());

        stripe.faults(_ -> TestingStripe.Fault.ERROR_BEFORE);
        assertThatThrownBy(() -> provider.readCard(card)).isInstanceOf(ProviderException.class);
        assertThatThrownBy(() -> provider.readCustomer(customer)).isInstanceOf(ProviderException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "payment_intent.succeeded,payment_intent,CHARGE",
        "payment_intent.created,payment_intent,",
        "checkout.session.completed,checkout.session,CARD_ENTRY",
        "payment_method.detached,payment_method,CARD",
        "refund.failed,refund,REFUND",
        "charge.dispute.closed,dispute,DISPUTE",
        "invoice.paid,invoice,"
    })
    void aWebhookNamesTheObjectToRead(String type, String object, CardProvider.Subject subject) {
        String body = "{\"id\":\"evt_1\",\"type\":\"%s\",\"data\":{\"object\":{\"object\":\"%s\",\"id\":\"x_1\"}}}"
                .formatted(type, object);

        assertThat(provider.verify(
                        body.getBytes(UTF_8),
                        TestingStripe.sign(body, Instant.now().getEpochSecond())))
                .isEqualTo(Optional.ofNullable(subject).map(used -> new CardProvider.Event("evt_1", used, "x_1")));
    }
}
