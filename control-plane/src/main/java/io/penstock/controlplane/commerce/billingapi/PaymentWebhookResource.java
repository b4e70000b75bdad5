package io.penstock.controlplane.commerce.billingapi;

import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.web.Public;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;
import java.util.Map;

/** Receives the payment provider's events. Billing checks the signature, so the body is forwarded byte for byte. */
@Path("/v1/payment-webhooks/stripe")
@RunOnVirtualThread
public class PaymentWebhookResource {
    private static final int MAX_BODY_BYTES = 256 * 1024;
    private static final String SIGNATURE = "Stripe-Signature";

    private final Forwarding forwarding;
    private final RequestInfo request;

    PaymentWebhookResource(Forwarding forwarding, RequestInfo request) {
        this.forwarding = forwarding;
        this.request = request;
    }

    @POST
    @Public(webhook = true)
    public Response receive(byte[] body) {
        Map<String, String> signature = forwarding.header(SIGNATURE);
        if (signature.isEmpty() || body == null || body.length == 0) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, "An event needs a body and a Stripe-Signature.");
        }
        if (body.length > MAX_BODY_BYTES) {
            throw ProblemException.of(ErrorCode.PAYLOAD_TOO_LARGE, "An event has at most 256 KiB.")
                    .param("max_bytes", MAX_BODY_BYTES);
        }
        Reason why = new Reason("anonymous", "payment.webhook", request.requestId());
        forwarding.send(Billing.Call.of(why, "POST", "/payment-webhooks/stripe")
                .withHeaders(signature)
                .withBody(body));
        return Response.noContent().build();
    }
}
