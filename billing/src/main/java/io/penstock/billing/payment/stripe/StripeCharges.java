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
import com.stripe.param.RefundCreateParams;
import com.stripe.param.RefundListParams;
import io.penstock.billing.payment.provider.Charge;
import io.penstock.billing.payment.provider.ChargeResult;
import io.penstock.billing.payment.provider.ChargeResult.Failure;
import io.penstock.billing.payment.provider.Refund;
import io.penstock.billing.payment.provider.RefundResult;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/**
 * Charges and refunds at Stripe.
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

    private static final String REFUND_ID = "refund_id";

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
                .putMetadata("attempt_id", charge.id())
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

    /** Looks for the refund before making it, because Stripe may have forgotten the key of an earlier call. */
    RefundResult refund(Refund refund) {
        try {
            com.stripe.model.Refund found = findRefund(refund);
            return found == null ? createRefund(refund) : result(found);
        } catch (StripeException e) {
            return new RefundResult.Unknown(describe(e));
        }
    }

    private com.stripe.model.Refund findRefund(Refund refund) throws StripeException {
        String after = null;
        while (true) {
            RefundListParams params = RefundListParams.builder()
                    .setPaymentIntent(refund.chargeReference())
                    .setLimit(100L)
                    .setStartingAfter(after)
                    .build();
            var page = client.v1().refunds().list(params);
            for (com.stripe.model.Refund each : page.getData()) {
                if (each.getMetadata() != null
                        && refund.id().equals(each.getMetadata().get(REFUND_ID))) {
                    return each;
                }
            }
            if (!Boolean.TRUE.equals(page.getHasMore()) || page.getData().isEmpty()) {
                return null;
            }
            after = page.getData().getLast().getId();
        }
    }

    private RefundResult createRefund(Refund refund) throws StripeException {
        RefundCreateParams params = RefundCreateParams.builder()
                .setPaymentIntent(refund.chargeReference())
                .setAmount(refund.amount())
                .putMetadata(REFUND_ID, refund.id())
                .build();
        try {
            return result(client.v1().refunds().create(params, key("refund_" + refund.id())));
        } catch (InvalidRequestException e) {
            return new RefundResult.Failed(Objects.toString(e.getCode(), "invalid_request"));
        }
    }

    private static RefundResult result(com.stripe.model.Refund refund) {
        return switch (refund.getStatus()) {
            case "succeeded" -> new RefundResult.Succeeded(refund.getId());
            case "failed", "canceled" ->
                new RefundResult.Failed(Objects.toString(refund.getFailureReason(), refund.getStatus()));
            default -> new RefundResult.Unknown("the refund is " + refund.getStatus());
        };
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
