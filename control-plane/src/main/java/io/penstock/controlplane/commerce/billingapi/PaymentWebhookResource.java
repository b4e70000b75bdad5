package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Param;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Public;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** Receives the payment provider's events. Billing checks the signature, so the body is forwarded byte for byte. */
@Path("/v1/payment-webhooks/stripe")
@Tag("billing")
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
    @Endpoint(
            id = "receiveStripeEvent",
            summary = "Receive an event from Stripe",
            description = "For Stripe only. The signature takes the place of a session and an Origin. The body has "
                    + "at most 256 KiB.")
    @Param(name = "Stripe-Signature", in = "header", doc = @Doc(maxLength = 1000, required = true))
    public RestResponse<JsonNode> receive(Body<ObjectNode> event) {
        byte[] body = event.bytes();
        Map<String, String> signature = forwarding.header(SIGNATURE);
        if (signature.isEmpty() || body.length == 0) {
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
        return RestResponse.noContent();
    }
}
