package io.penstock.billing.payment.stripe;

import com.stripe.Stripe;
import com.stripe.StripeClient;
import com.stripe.exception.InvalidRequestException;
import com.stripe.exception.StripeException;
import com.stripe.model.PaymentMethod;
import com.stripe.model.SetupIntent;
import com.stripe.model.checkout.Session;
import com.stripe.param.CustomerCreateParams;
import com.stripe.param.PaymentMethodListParams;
import com.stripe.param.checkout.SessionCreateParams;
import com.stripe.param.checkout.SessionCreateParams.PaymentMethodOptions;
import io.penstock.billing.payment.provider.CardProvider;
import io.penstock.billing.payment.provider.Charge;
import io.penstock.billing.payment.provider.ChargeResult;
import io.penstock.billing.payment.provider.ProviderException;
import io.penstock.billing.payment.provider.Refund;
import io.penstock.billing.payment.provider.RefundResult;
import java.time.Instant;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Cards through Stripe. Card numbers are entered on Stripe's Checkout page and never reach this service. */
public final class StripeProvider implements CardProvider {
    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;
    private static final int READ_TIMEOUT_MILLIS = 20_000;

    /** Stripe counts these with another number of decimals than ISO 4217 does. */
    private static final Set<String> OTHER_MINOR_UNIT = Set.of("ISK", "UGX", "MGA");

    static {
        Stripe.enableTelemetry = false;
    }

    private final StripeClient client;
    private final StripeCharges charges;
    private final StripeRefunds refunds;
    private final StripeWebhooks webhooks;

    public StripeProvider(String apiBase, String secretKey, String webhookSecret) {
        client = StripeClient.builder()
                .setApiKey(secretKey)
                .setApiBase(apiBase)
                .setConnectBase(apiBase)
                .setFilesBase(apiBase)
                .setMeterEventsBase(apiBase)
                .setConnectTimeout(CONNECT_TIMEOUT_MILLIS)
                .setReadTimeout(READ_TIMEOUT_MILLIS)
                // Stored attempts drive all retries.
                .setMaxNetworkRetries(0)
                .build();
        charges = new StripeCharges(client);
        refunds = new StripeRefunds(client);
        webhooks = new StripeWebhooks(webhookSecret);
    }

    @Override
    public ChargeResult advance(Charge charge) {
        return charges.advance(charge);
    }

    @Override
    public RefundResult refund(Refund refund) {
        return refunds.refund(refund);
    }

    @Override
    public boolean accepts(String currency) {
        return !OTHER_MINOR_UNIT.contains(currency)
                && Currency.getInstance(currency).getDefaultFractionDigits() <= 2;
    }

    @Override
    public String createCustomer(String orgId, String idempotencyKey) {
        CustomerCreateParams params =
                CustomerCreateParams.builder().putMetadata("org_id", orgId).build();
        return call(() -> client.v1().customers().create(params, StripeCharges.key(idempotencyKey)))
                .getId();
    }

    @Override
    public CustomerState readCustomer(String customer) {
        try {
            return Boolean.TRUE.equals(
                            client.v1().customers().retrieve(customer).getDeleted())
                    ? CustomerState.DELETED
                    : CustomerState.PRESENT;
        } catch (StripeException e) {
            if ("resource_missing".equals(e.getCode())) {
                return CustomerState.UNKNOWN;
            }
            throw new ProviderException(StripeCharges.describe(e));
        }
    }

    @Override
    public CardEntry openCardEntry(String customer, String currency, String returnUrl) {
        PaymentMethodOptions.Card authenticate = PaymentMethodOptions.Card.builder()
                .setRequestThreeDSecure(PaymentMethodOptions.Card.RequestThreeDSecure.ANY)
                .build();
        SessionCreateParams params = SessionCreateParams.builder()
                .setMode(SessionCreateParams.Mode.SETUP)
                .setCustomer(customer)
                .setCurrency(currency.toLowerCase(Locale.ROOT))
                .addAllowedPaymentMethodType(SessionCreateParams.AllowedPaymentMethodType.CARD)
                .setPaymentMethodOptions(
                        PaymentMethodOptions.builder().setCard(authenticate).build())
                .setSuccessUrl(returnUrl)
                .setCancelUrl(returnUrl)
                .build();
        Session session = call(() -> client.v1().checkout().sessions().create(params));
        return new CardEntry(session.getId(), session.getUrl());
    }

    @Override
    public CardEntryState readCardEntry(String entryId) {
        Session session = call(() -> client.v1().checkout().sessions().retrieve(entryId));
        if ("expired".equals(session.getStatus())) {
            return new CardEntryState.Expired();
        }
        if (!"complete".equals(session.getStatus())) {
            return new CardEntryState.Open();
        }
        SetupIntent setup = call(() -> client.v1().setupIntents().retrieve(session.getSetupIntent()));
        if (!"succeeded".equals(setup.getStatus())) {
            return new CardEntryState.Open();
        }
        return readCard(setup.getPaymentMethod())
                .<CardEntryState>map(CardEntryState.Entered::new)
                .orElseGet(CardEntryState.Expired::new);
    }

    @Override
    public Optional<Card> readCard(String cardId) {
        // Stripe still returns a detached card. A missing one points to a wrong key, and must stay on file.
        PaymentMethod method = call(() -> client.v1().paymentMethods().retrieve(cardId));
        if (method.getCustomer() == null || method.getCard() == null) {
            return Optional.empty();
        }
        return Optional.of(card(method));
    }

    @Override
    public List<Card> cardsOf(String customer) {
        if (readCustomer(customer) != CustomerState.PRESENT) {
            return List.of();
        }
        PaymentMethodListParams.Builder query = PaymentMethodListParams.builder()
                .setCustomer(customer)
                .setType(PaymentMethodListParams.Type.CARD)
                .setLimit(Pages.SIZE);
        List<PaymentMethod> methods = call(() -> Pages.all(after ->
                client.v1().paymentMethods().list(query.setStartingAfter(after).build())));
        return methods.stream().map(StripeProvider::card).toList();
    }

    private static Card card(PaymentMethod method) {
        PaymentMethod.Card card = method.getCard();
        return new Card(
                method.getId(),
                card.getBrand(),
                card.getLast4(),
                Math.toIntExact(card.getExpMonth()),
                Math.toIntExact(card.getExpYear()));
    }

    @Override
    public void removeCard(String cardId) {
        try {
            client.v1().paymentMethods().detach(cardId);
        } catch (InvalidRequestException e) {
            // Stripe refuses to detach a card twice.
            if (!"resource_missing".equals(e.getCode()) && readCard(cardId).isPresent()) {
                throw new ProviderException(StripeCharges.describe(e));
            }
        } catch (StripeException e) {
            throw new ProviderException(StripeCharges.describe(e));
        }
    }

    @Override
    public Dispute readDispute(String disputeId) {
        return call(() -> refunds.readDispute(disputeId));
    }

    @Override
    public Refunded readRefund(String reference) {
        return call(() -> refunds.readRefund(reference));
    }

    @Override
    public List<Refunded> refundsOf(String chargeReference) {
        return call(() -> refunds.refundsOf(chargeReference));
    }

    @Override
    public List<Dispute> disputesOf(String chargeReference) {
        return call(() -> refunds.disputesOf(chargeReference));
    }

    @Override
    public List<Refunded> refundsSince(Instant since) {
        return call(() -> refunds.refundsSince(since));
    }

    @Override
    public List<Dispute> disputesSince(Instant since) {
        return call(() -> refunds.disputesSince(since));
    }

    @Override
    public List<Charged> chargesSince(Instant since) {
        return call(() -> charges.since(since, null));
    }

    @Override
    public List<Charged> chargesOf(String customer, Instant since) {
        return call(() -> charges.since(since, customer));
    }

    @Override
    public Optional<String> organisationOf(String customer) {
        return Optional.ofNullable(
                        call(() -> client.v1().customers().retrieve(customer)).getMetadata())
                .map(metadata -> metadata.get("org_id"));
    }

    @Override
    public Optional<Event> verify(byte[] body, String signature) {
        return webhooks.verify(body, signature);
    }

    private static <T> T call(Call<T> call) {
        try {
            return call.run();
        } catch (StripeException e) {
            throw new ProviderException(StripeCharges.describe(e));
        }
    }

    private interface Call<T> {
        T run() throws StripeException;
    }
}
