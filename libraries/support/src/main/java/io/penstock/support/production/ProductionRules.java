package io.penstock.support.production;

import io.penstock.protocol.Loopback;
import java.util.ArrayList;
import java.util.List;

/** Everything in a service's configuration that is only fit for development. */
final class ProductionRules {
    private static final String STRIPE = "https://api.stripe.com";

    private ProductionRules() {}

    /** Each problem begins with the key that it is about. */
    static List<String> problems(Settings settings) {
        List<String> problems = new ArrayList<>(SecretRules.problems(settings));
        problems.addAll(TransportRules.problems(settings));
        if (settings.isOn("penstock.clock.movable")) {
            problems.add("penstock.clock.movable lets billing's time be moved; remove it");
        }
        if (settings.text("penstock.stripe.secret-key").matches("[sr]k_test_.*")) {
            problems.add("penstock.stripe.secret-key is a key of Stripe's test mode, which collects no money");
        }
        String stripe = settings.text("penstock.stripe.api-base");
        if (!stripe.isEmpty() && !stripe.equals(STRIPE) && !stripe.equals(STRIPE + "/")) {
            problems.add("penstock.stripe.api-base is not " + STRIPE + "; remove it");
        }
        if (settings.isOn("quarkus.mailer.mock")) {
            problems.add("quarkus.mailer.mock writes mails with their codes to the log and sends none; remove it");
        }
        if (isAboveOne(settings.text("penstock.rate-limit.factor"))) {
            problems.add("penstock.rate-limit.factor raises the limits of calls and sign-ups; remove it");
        }
        if (settings.list("penstock.alerts.webhook-allow").stream()
                .anyMatch(range -> range.endsWith("/0") || Loopback.is(range.replaceFirst("/.*", "")))) {
            problems.add("penstock.alerts.webhook-allow lets tenants' webhooks reach this machine; remove that range");
        }
        return problems;
    }

    private static boolean isAboveOne(String number) {
        try {
            return Double.parseDouble(number) > 1;
        } catch (NumberFormatException _) {
            // Not set, or refused when the service reads it.
            return false;
        }
    }
}
