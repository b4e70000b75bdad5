package io.penstock.billing.payment.stripe;

import com.stripe.StripeClient;
import com.stripe.exception.InvalidRequestException;
import com.stripe.exception.StripeException;
import com.stripe.param.DisputeListParams;
import com.stripe.param.RefundCreateParams;
import com.stripe.param.RefundListParams;
import io.penstock.billing.payment.provider.CardProvider.Dispute;
import io.penstock.billing.payment.provider.CardProvider.Refunded;
import io.penstock.billing.payment.provider.Refund;
import io.penstock.billing.payment.provider.RefundResult;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** Refunds and disputes at Stripe. Lists are oldest first. */
final class StripeRefunds {
    private static final String REFUND_ID = "refund_id";

    private final StripeClient client;

    StripeRefunds(StripeClient client) {
        this.client = client;
    }

    /** Looks for the refund before making it, because Stripe may have forgotten the key of an earlier call. */
    RefundResult refund(Refund refund) {
        try {
            for (var made : refunds(RefundListParams.builder().setPaymentIntent(refund.chargeReference()))) {
                if (refund.id().equals(refunded(made).refundId())) {
                    return result(made);
                }
            }
            return create(refund);
        } catch (StripeException e) {
            return new RefundResult.Unknown(StripeCharges.describe(e));
        }
    }

    private RefundResult create(Refund refund) throws StripeException {
        RefundCreateParams params = RefundCreateParams.builder()
                .setPaymentIntent(refund.chargeReference())
                .setAmount(refund.amount())
                .putMetadata(REFUND_ID, refund.id())
                .build();
        try {
            return result(client.v1().refunds().create(params, StripeCharges.key("refund_" + refund.id())));
        } catch (InvalidRequestException e) {
            // Somebody has just refunded the charge at Stripe. The next try finds that refund.
            if ("charge_already_refunded".equals(e.getCode())) {
                throw e;
            }
            return new RefundResult.Failed(Objects.toString(e.getCode(), "invalid_request"));
        }
    }

    private static RefundResult result(com.stripe.model.Refund refund) {
        return switch (Objects.toString(refund.getStatus(), "pending")) {
            case "succeeded" -> new RefundResult.Succeeded(refund.getId());
            case "failed", "canceled" ->
                new RefundResult.Failed(Objects.toString(refund.getFailureReason(), refund.getStatus()));
            default -> new RefundResult.Unknown("the refund is " + refund.getStatus());
        };
    }

    Refunded readRefund(String id) throws StripeException {
        return refunded(client.v1().refunds().retrieve(id));
    }

    List<Refunded> refundsOf(String intent) throws StripeException {
        return refunds(RefundListParams.builder().setPaymentIntent(intent)).stream()
                .map(StripeRefunds::refunded)
                .toList();
    }

    List<Refunded> refundsSince(Instant since) throws StripeException {
        var created = RefundListParams.Created.builder()
                .setGte(since.getEpochSecond())
                .build();
        return refunds(RefundListParams.builder().setCreated(created)).stream()
                .map(StripeRefunds::refunded)
                .toList();
    }

    private List<com.stripe.model.Refund> refunds(RefundListParams.Builder query) throws StripeException {
        return Pages.all(after -> client.v1()
                .refunds()
                .list(query.setLimit(Pages.SIZE).setStartingAfter(after).build()));
    }

    private static Refunded refunded(com.stripe.model.Refund refund) {
        return new Refunded(
                refund.getId(),
                refund.getPaymentIntent(),
                refund.getMetadata() == null ? null : refund.getMetadata().get(REFUND_ID),
                refund.getAmount(),
                result(refund) instanceof RefundResult.Failed failed ? failed.code() : null);
    }

    Dispute readDispute(String id) throws StripeException {
        return dispute(client.v1().disputes().retrieve(id));
    }

    List<Dispute> disputesOf(String intent) throws StripeException {
        return disputes(DisputeListParams.builder().setPaymentIntent(intent));
    }

    List<Dispute> disputesSince(Instant since) throws StripeException {
        var created = DisputeListParams.Created.builder()
                .setGte(since.getEpochSecond())
                .build();
        return disputes(DisputeListParams.builder().setCreated(created));
    }

    private List<Dispute> disputes(DisputeListParams.Builder query) throws StripeException {
        return Pages.all(after -> client.v1()
                        .disputes()
                        .list(query.setLimit(Pages.SIZE).setStartingAfter(after).build()))
                .stream()
                .map(StripeRefunds::dispute)
                .toList();
    }

    private static Dispute dispute(com.stripe.model.Dispute dispute) {
        return new Dispute(
                dispute.getId(),
                dispute.getPaymentIntent(),
                dispute.getAmount(),
                dispute.getStatus(),
                Boolean.TRUE.equals(dispute.getIsChargeRefundable()));
    }
}
