package io.penstock.billing.payment.stripe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.stripe.exception.SignatureVerificationException;
import com.stripe.net.Webhook;
import io.penstock.billing.payment.provider.CardProvider.Event;
import io.penstock.billing.payment.provider.CardProvider.Subject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/** Verifies Stripe's webhooks. Only ids are read from an event, so the endpoint's API version does not matter. */
final class StripeWebhooks {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final Map<String, Subject> SUBJECTS = Map.of(
            "payment_intent", Subject.CHARGE,
            "checkout.session", Subject.CARD_ENTRY,
            "payment_method", Subject.CARD,
            "refund", Subject.REFUND,
            "dispute", Subject.DISPUTE);

    private final String secret;

    StripeWebhooks(String secret) {
        this.secret = secret;
    }

    Optional<Event> verify(byte[] body, String signature) {
        if (signature == null) {
            throw new IllegalArgumentException("The Stripe-Signature header is missing.");
        }
        try {
            Webhook.Signature.verifyHeader(
                    new String(body, StandardCharsets.UTF_8), signature, secret, Webhook.DEFAULT_TOLERANCE);
        } catch (SignatureVerificationException | NumberFormatException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("The Stripe-Signature header is wrong or older than 5 minutes.", e);
        }
        JsonNode event;
        try {
            event = JSON.readTree(body);
        } catch (IOException e) {
            throw new IllegalArgumentException("The body is not JSON.", e);
        }
        if (!event.path("id").isTextual()) {
            throw new IllegalArgumentException("The body is not a Stripe event: it has no id.");
        }
        JsonNode object = event.path("data").path("object");
        Subject subject = SUBJECTS.get(object.path("object").asText());
        // The request that created a PaymentIntent is about to confirm it and needs no second confirmer.
        boolean unused = subject == null || event.path("type").asText().equals("payment_intent.created");
        return unused || !object.path("id").isTextual()
                ? Optional.empty()
                : Optional.of(new Event(
                        event.path("id").asText(), subject, object.path("id").asText()));
    }
}
