package io.penstock.billing.payment.stripe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.penstock.billing.payment.provider.CardProvider;
import io.penstock.billing.payment.provider.Charge;
import io.penstock.billing.payment.provider.ChargeResult;
import io.penstock.billing.payment.provider.Refund;
import io.penstock.billing.store.Ids;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks every request of the adapter against Stripe's API specification. stripe-mock keeps no state and cannot drive
 * the adapter through a payment, so the requests are recorded at {@link TestingStripe} and then replayed.
 */
@Tag("e2e")
class StripeMockTest {
    private static final Pattern LISTENING = Pattern.compile("Listening for HTTP at address: (127\\.0\\.0\\.1:\\d+)");

    @Test
    @Timeout(180)
    void stripeMockAcceptsEveryRequestOfTheAdapter() throws Exception {
        Optional<Path> program = Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .map(folder -> Path.of(folder, "stripe-mock"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(program.isPresent(), "stripe-mock is not on PATH: see ./penstock tools");
        List<TestingStripe.Request> requests = requestsOfTheAdapter();
        assertThat(requests.stream()
                        .map(request -> request.line().replaceAll("_[0-9a-f]{32}", ""))
                        .distinct())
                .containsExactlyInAnyOrder(
                        "POST /v1/customers",
                        "POST /v1/checkout/sessions",
                        "GET /v1/checkout/sessions/cs",
                        "GET /v1/setup_intents/seti",
                        "GET /v1/payment_methods/pm",
                        "GET /v1/payment_methods",
                        "POST /v1/payment_methods/pm/detach",
                        "POST /v1/payment_intents",
                        "GET /v1/payment_intents/pi",
                        "POST /v1/payment_intents/pi/confirm",
                        "POST /v1/payment_intents/pi/cancel",
                        "GET /v1/refunds",
                        "POST /v1/refunds",
                        "GET /v1/refunds/re",
                        "GET /v1/payment_intents",
                        "GET /v1/customers/cus",
                        "GET /v1/disputes",
                        "GET /v1/disputes/dp");

        Process mock = new ProcessBuilder(
                        program.get().toString(), "-http-addr", "127.0.0.1:0", "-https-addr", "127.0.0.1:0")
                .redirectErrorStream(true)
                .start();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            String base = "http://" + address(mock.inputReader());
            for (TestingStripe.Request request : requests) {
                HttpResponse<String> answer = replay(http, base, request);
                assertThat(answer.statusCode())
                        .as("%s: %s", request, answer.body())
                        .isEqualTo(200);
            }
            TestingStripe.Request wrong = new TestingStripe.Request("POST /v1/refunds", "amuont=1");
            assertThat(replay(http, base, wrong).statusCode()).isEqualTo(400);

            // The adapter also reads answers that were generated from the specification.
            StripeProvider provider = new StripeProvider(base, TestingStripe.SECRET_KEY, TestingStripe.WEBHOOK_SECRET);
            assertThat(provider.createCustomer(Ids.next("x"), "key")).startsWith("cus_");
            assertThat(provider.openCardEntry("cus_1", "EUR", "http://127.0.0.1/")
                            .id())
                    .startsWith("cs_");
            assertThat(provider.advance(charge(Ids.next("x"), "pm_1", null, null, false)))
                    .isInstanceOf(ChargeResult.Prepared.class);
            assertThat(provider.refundsOf("pi_1")).singleElement().satisfies(refund -> {
                assertThat(refund.reference()).startsWith("re_");
                assertThat(refund.amount()).isPositive();
                assertThat(refund.failureCode()).isNull();
            });
            assertThat(provider.disputesSince(Instant.EPOCH)).singleElement().satisfies(dispute -> {
                assertThat(dispute.amount()).isPositive();
                assertThat(dispute.status()).isNotBlank();
            });
        } finally {
            mock.destroyForcibly().waitFor();
        }
    }

    private static List<TestingStripe.Request> requestsOfTheAdapter() {
        try (TestingStripe stripe = new TestingStripe()) {
            StripeProvider provider = stripe.provider();
            String customer = provider.createCustomer(Ids.next("x"), "key");
            CardProvider.CardEntry entry = provider.openCardEntry(customer, "EUR", "http://127.0.0.1/details");
            String card = stripe.enterCard(entry.url(), 12, 2040);
            provider.readCardEntry(entry.id());
            provider.refund(new Refund(Ids.next("x"), pay(provider, card, null, false), 100));
            pay(provider, card, "http://127.0.0.1/invoice", false);
            pay(provider, card, null, true);
            provider.readDispute(stripe.dispute(card));
            String charge = provider.readRefund(stripe.refundInDashboard(card, 100, "pending"))
                    .chargeReference();
            provider.chargesSince(Instant.EPOCH);
            provider.chargesOf(customer, Instant.EPOCH);
            provider.cardsOf(customer);
            provider.organisationOf(customer);
            provider.refundsOf(charge);
            provider.disputesOf(charge);
            provider.refundsSince(Instant.EPOCH);
            provider.disputesSince(Instant.EPOCH);
            provider.removeCard(card);
            return stripe.requests();
        }
    }

    private static String pay(StripeProvider provider, String card, String returnUrl, boolean cancel) {
        String id = Ids.next("x");
        String reference = ((ChargeResult.Prepared) provider.advance(charge(id, card, null, null, false))).reference();
        provider.advance(charge(id, card, reference, returnUrl, cancel));
        return reference;
    }

    private static Charge charge(String id, String card, String reference, String returnUrl, boolean cancel) {
        return new Charge(id, 2900, "EUR", "Invoice 7", "cus_1", card, reference, returnUrl, cancel);
    }

    private static String address(BufferedReader output) throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            Matcher matcher = LISTENING.matcher(line);
            if (matcher.find()) {
                return matcher.group(1);
            }
        }
        throw new AssertionError("stripe-mock ended without listening");
    }

    private static HttpResponse<String> replay(HttpClient http, String base, TestingStripe.Request request)
            throws IOException, InterruptedException {
        String[] line = request.line().split(" ");
        HttpRequest.Builder builder = line[0].equals("GET")
                ? HttpRequest.newBuilder(URI.create(base + line[1] + "?" + request.form()))
                : HttpRequest.newBuilder(URI.create(base + line[1]))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(request.form()));
        return http.send(
                builder.header("Authorization", "Bearer " + TestingStripe.SECRET_KEY)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
