package io.penstock.billing.payment.stripe;

import com.stripe.StripeClient;
import com.stripe.exception.CardException;
import com.stripe.exception.InvalidRequestException;
import com.stripe.exception.StripeException;
import com.stripe.model.PaymentIntent;
import com.stripe.model.StripeError;
import com.stripe.net.RequestOptions;
import com.stripe.param.PaymentIntentConfirmParams;
import com.stripe.param.PaymentIntentCreateParams;
import com.stripe.param.PaymentIntentListParams;
import io.penstock.billing.payment.provider.CardProvider.Charged;
import io.penstock.billing.payment.provider.Charge;
import io.penstock.billing.payment.provider.ChargeResult;
import io.penstock.billing.payment.provider.ChargeResult.Failure;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/**
 * Charges at Stripe.
 *
 * <p>A charge takes two calls. The first creates an unconfirmed PaymentIntent, which moves no money. The second confirms
 * it, after the caller has stored its id. A PaymentIntent succeeds at most once and can always be read by id, so a lost
 * answer is resolved without relying on idempotency keys, which Stripe forgets after 24 hours.
 */
final class StripeCharges {
    private static final Set<String> HARD_DECLINES = Set.of(
            "card_not_supported",
            "currency_not_supported",
            "do_not_try_again",
            "expired_card",
            "fraudulent",
            "highest_risk_level",
            "incorrect_number",
            "invalid_account",
            "invalid_number",
            "lost_card",
            "merchant_blacklist",
            "pickup_card",
            "restricted_card",
            "revocation_of_all_authorizations",
            "revocation_of_authorization",
            "stolen_card",
            "stop_payment_order",
            "transaction_not_allowed");

    private static final Set<String> REFUSED_AMOUNTS = Set.of(ChargeResult.TOO_SMALL, "amount_too_large");

    private static final String ATTEMPT_ID = "attempt_id";

    /** A PaymentIntent in these states has failed, and billing never confirms it again. */
    private static final Set<String> ENDED = Set.of("canceled", "requires_payment_method");

    private final StripeClient client;

    StripeCharges(StripeClient client) {
        this.client = client;
    }

    ChargeResult advance(Charge charge) {
        try {
            return charge.reference() == null ? prepare(charge) : complete(charge);
        } catch (StripeException e) {
            return new ChargeResult.Unknown(describe(e));
        }
    }

    private ChargeResult prepare(Charge charge) throws StripeException {
        if (charge.cancel()) {
            // A PaymentIntent whose id was never stored is never confirmed.
            return new ChargeResult.Failed(Failure.CANCELLED, "cancelled");
        }
        PaymentIntentCreateParams params = PaymentIntentCreateParams.builder()
                .setAmount(charge.amount())
                .setCurrency(charge.currency().toLowerCase(Locale.ROOT))
                .setCustomer(charge.customer())
                .setPaymentMethod(charge.card())
                .addAllowedPaymentMethodType(PaymentIntentCreateParams.AllowedPaymentMethodType.CARD)
                .setDescription(charge.description())
                .putMetadata(ATTEMPT_ID, charge.id())
                .build();
        try {
            return new ChargeResult.Prepared(client.v1()
                    .paymentIntents()
                    .create(params, key("create_" + charge.id()))
                    .getId());
        } catch (CardException e) {
            return declined(e.getStripeError());
        } catch (InvalidRequestException e) {
            String code = Objects.toString(e.getCode(), "");
            if (REFUSED_AMOUNTS.contains(code)) {
                return new ChargeResult.Failed(Failure.SOFT_DECLINE, code);
            }
            if (client.v1().paymentMethods().retrieve(charge.card()).getCustomer() == null) {
                return new ChargeResult.Failed(Failure.CANCELLED, ChargeResult.CARD_REMOVED);
            }
            // The request does not fit the operator's account, which says nothing about the card.
            throw e;
        }
    }

    private ChargeResult complete(Charge charge) throws StripeException {
        PaymentIntent intent = client.v1().paymentIntents().retrieve(charge.reference());
        if (!charge.cancel() && "requires_confirmation".equals(intent.getStatus())) {
            intent = confirm(charge);
        }
        boolean needsCustomer = "requires_action".equals(intent.getStatus());
        if (needsCustomer && (charge.returnUrl() == null || redirect(intent) == null)) {
            cancel(charge);
            return new ChargeResult.Failed(Failure.AUTHENTICATION_REQUIRED, "authentication_required");
        }
        if (charge.cancel() && (needsCustomer || "requires_confirmation".equals(intent.getStatus()))) {
            intent = cancel(charge);
        }
        return switch (intent.getStatus()) {
            case "succeeded" -> new ChargeResult.Succeeded();
            case "requires_action" -> new ChargeResult.RequiresAction(redirect(intent));
            case "requires_payment_method" -> declined(intent.getLastPaymentError());
            case "canceled" -> new ChargeResult.Failed(Failure.CANCELLED, "cancelled");
            default -> new ChargeResult.Unknown("the PaymentIntent is " + intent.getStatus());
        };
    }

    private PaymentIntent confirm(Charge charge) throws StripeException {
        PaymentIntentConfirmParams.Builder params = PaymentIntentConfirmParams.builder();
        if (charge.returnUrl() == null) {
            params.setOffSession(true);
        } else {
            params.setReturnUrl(charge.returnUrl());
        }
        try {
            return client.v1()
                    .paymentIntents()
                    .confirm(charge.reference(), params.build(), key("confirm_" + charge.id()));
        } catch (CardException e) {
            return client.v1().paymentIntents().retrieve(charge.reference());
        }
    }

    /** Stripe refuses to cancel a PaymentIntent that has succeeded meanwhile; the next round then reads the success. */
    private PaymentIntent cancel(Charge charge) throws StripeException {
        return client.v1().paymentIntents().cancel(charge.reference());
    }

    private static String redirect(PaymentIntent intent) {
        PaymentIntent.NextAction next = intent.getNextAction();
        return next == null || next.getRedirectToUrl() == null
                ? null
                : next.getRedirectToUrl().getUrl();
    }

    private static ChargeResult declined(StripeError error) {
        if (error == null) {
            return new ChargeResult.Failed(Failure.SOFT_DECLINE, "card_declined");
        }
        String code = Objects.toString(error.getDeclineCode(), Objects.toString(error.getCode(), "card_declined"));
        if (code.equals("authentication_required") || code.equals("payment_intent_authentication_failure")) {
            return new ChargeResult.Failed(Failure.AUTHENTICATION_REQUIRED, code);
        }
        boolean hard = HARD_DECLINES.contains(code) || "do_not_try_again".equals(error.getAdviceCode());
        return new ChargeResult.Failed(hard ? Failure.HARD_DECLINE : Failure.SOFT_DECLINE, code);
    }

    /** {@code customer} is null for all of them. */
    List<Charged> since(Instant since, String customer) throws StripeException {
        PaymentIntentListParams.Builder query = PaymentIntentListParams.builder()
                .setCustomer(customer)
                .setCreated(PaymentIntentListParams.Created.builder()
                        .setGte(since.getEpochSecond())
                        .build())
                .setLimit(Pages.SIZE);
        return Pages.all(after -> client.v1()
                        .paymentIntents()
                        .list(query.setStartingAfter(after).build()))
                .stream()
                .filter(intent ->
                        intent.getMetadata() != null && intent.getMetadata().containsKey(ATTEMPT_ID))
                .filter(intent -> !ENDED.contains(intent.getStatus()))
                .map(StripeCharges::charged)
                .toList();
    }

    private static Charged charged(PaymentIntent intent) {
        Charge charge = new Charge(
                intent.getMetadata().get(ATTEMPT_ID),
                intent.getAmount(),
                intent.getCurrency().toUpperCase(Locale.ROOT),
                Objects.toString(intent.getDescription(), ""),
                intent.getCustomer(),
                intent.getPaymentMethod(),
                intent.getId(),
                null,
                true);
        return new Charged(charge, Instant.ofEpochSecond(intent.getCreated()), "succeeded".equals(intent.getStatus()));
    }

    static RequestOptions key(String idempotencyKey) {
        return RequestOptions.builder().setIdempotencyKey(idempotencyKey).build();
    }

    /** Leaves out Stripe's message, which can quote part of the secret key. */
    static String describe(StripeException e) {
        return "Stripe: %s, status %s, code %s, request %s"
                .formatted(e.getClass().getSimpleName(), e.getStatusCode(), e.getCode(), e.getRequestId());
    }
}
