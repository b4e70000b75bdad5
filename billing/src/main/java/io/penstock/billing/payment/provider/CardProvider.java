package io.penstock.billing.payment.provider;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A provider that also keeps cards. The methods declared here throw {@link ProviderException} if it does not answer. */
public interface CardProvider extends PaymentProvider {
    /** Whether the provider counts this currency in the same minor unit as our invoices. */
    boolean accepts(String currency);

    /** Returns the provider's id of a new customer. */
    String createCustomer(String orgId, String idempotencyKey);

    CustomerState readCustomer(String customer);

    /** Opens a hosted page on which the customer enters a card. */
    CardEntry openCardEntry(String customer, String currency, String returnUrl);

    /** Reads a hosted page's state from the provider. */
    CardEntryState readCardEntry(String entryId);

    /** The card's present details, which its issuer may update; empty if it was removed at the provider. */
    Optional<Card> readCard(String cardId);

    /** The cards that the provider keeps for a customer, oldest first; none if it does not have the customer. */
    List<Card> cardsOf(String customer);

    void removeCard(String cardId);

    /** Reads a dispute from the provider. */
    Dispute readDispute(String disputeId);

    Refunded readRefund(String reference);

    /** The refunds of one charge, oldest first, whoever made them. */
    List<Refunded> refundsOf(String chargeReference);

    /** Oldest first. */
    List<Dispute> disputesOf(String chargeReference);

    /** The refunds of the whole account that were made since then, also those of other products. */
    List<Refunded> refundsSince(Instant since);

    List<Dispute> disputesSince(Instant since);

    /** The charges that any billing made since then and that have taken money or still can, oldest first. */
    List<Charged> chargesSince(Instant since);

    /** As {@link #chargesSince}, for one customer. */
    List<Charged> chargesOf(String customer, Instant since);

    /** The organisation that the customer was created for; empty if the customer was deleted or is another product's. */
    Optional<String> organisationOf(String customer);

    /**
     * Checks a webhook's signature. Returns empty for a genuine event of a type that billing does not use.
     *
     * @throws IllegalArgumentException if the signature is missing, wrong or too old, or the body is no event
     */
    Optional<Event> verify(byte[] body, String signature);

    /** What the provider knows of a customer. */
    enum CustomerState {
        PRESENT,
        DELETED,
        /** The provider's account never had the customer, so the key may be of another account or mode. */
        UNKNOWN
    }

    record CardEntry(String id, String url) {}

    record Card(String id, String brand, String last4, int expMonth, int expYear) {}

    sealed interface CardEntryState {
        record Open() implements CardEntryState {}

        record Expired() implements CardEntryState {}

        record Entered(Card card) implements CardEntryState {}
    }

    /** {@code refundable} is true during an inquiry, in which the bank has taken no money yet. */
    record Dispute(String id, String chargeReference, long amount, String status, boolean refundable) {}

    /**
     * A refund that the provider has, which may still be on its way.
     *
     * @param refundId the id of the {@link Refund} that it was made for; null if billing did not make it
     * @param failureCode null unless it has failed or was cancelled
     */
    record Refunded(String reference, String chargeReference, String refundId, long amount, String failureCode) {}

    /** A charge as the provider has it. {@code charge} asks to cancel it if it has not succeeded. */
    record Charged(Charge charge, Instant createdAt, boolean succeeded) {}

    /** An event only names the object that changed. Its state is always read from the provider. */
    record Event(String id, Subject subject, String objectId) {}

    /** The kind of object that an event names. */
    enum Subject {
        /** A charge, by its reference. */
        CHARGE,
        /** A hosted page for card entry. */
        CARD_ENTRY,
        /** A stored card. */
        CARD,
        /** A refund, by its reference. */
        REFUND,
        /** A dispute of a charge. */
        DISPUTE
    }
}
