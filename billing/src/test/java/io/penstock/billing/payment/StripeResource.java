package io.penstock.billing.payment;

import io.penstock.billing.payment.stripe.TestingStripe;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import java.util.Map;

/** Points the shared service at {@link TestingStripe}. */
public final class StripeResource implements QuarkusTestResourceLifecycleManager {
    private TestingStripe stripe;

    @Override
    public Map<String, String> start() {
        stripe = new TestingStripe();
        return Map.of(
                "penstock.stripe.api-base", stripe.url(),
                "penstock.stripe.secret-key", TestingStripe.SECRET_KEY,
                "penstock.stripe.webhook-secret", TestingStripe.WEBHOOK_SECRET);
    }

    @Override
    public void inject(TestInjector injector) {
        injector.injectIntoFields(stripe, new TestInjector.MatchesType(TestingStripe.class));
    }

    @Override
    public void stop() {
        stripe.close();
    }
}
