package io.penstock.billing.payment;

import io.penstock.billing.payment.provider.BankTransfer;
import io.penstock.billing.payment.provider.CardProvider;
import io.penstock.billing.payment.provider.PaymentProvider;
import io.penstock.billing.payment.stripe.StripeProvider;
import io.penstock.support.problem.ProblemException;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** The payment providers of this installation. Cards are available only if Stripe's keys are configured. */
@Startup
@ApplicationScoped
public class Providers {
    private final PaymentProvider bank = new BankTransfer();
    private final Optional<CardProvider> cards;

    Providers(
            @ConfigProperty(name = "penstock.stripe.api-base") String apiBase,
            @ConfigProperty(name = "penstock.stripe.secret-key") Optional<String> secretKey,
            @ConfigProperty(name = "penstock.stripe.webhook-secret") Optional<String> webhookSecret) {
        if (secretKey.isPresent() != webhookSecret.isPresent()) {
            throw new IllegalArgumentException(
                    "Set both penstock.stripe.secret-key and penstock.stripe.webhook-secret, or neither.");
        }
        cards = secretKey.map(key -> new StripeProvider(
                apiBase.strip(), key.strip(), webhookSecret.orElseThrow().strip()));
    }

    boolean hasCards() {
        return cards.isPresent();
    }

    boolean takesCardsIn(String currency) {
        return cards.isPresent() && cards.get().accepts(currency);
    }

    CardProvider cards() {
        return cards.orElseThrow(() -> ProblemException.conflict(
                "Card payment is not available: the operator has not configured Stripe. Pay by bank transfer."));
    }

    void requireCardsIn(String currency) {
        if (!cards().accepts(currency)) {
            throw ProblemException.conflict("Card payment is not available in " + currency + ". Pay by bank transfer.");
        }
    }

    PaymentProvider of(Payment.Kind kind) {
        return kind == Payment.Kind.BANK_TRANSFER ? bank : cards();
    }
}
