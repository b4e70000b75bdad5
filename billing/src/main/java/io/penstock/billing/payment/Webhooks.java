package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.payment.provider.CardProvider;
import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** Stores the provider's events and later reads the state of what they name. Their order and number do not matter. */
@ApplicationScoped
class Webhooks {
    private static final String PAYMENT =
            "select org_id, id from payment where reference = ? and kind <> 'BANK_TRANSFER'";

    private final Transactions transactions;
    private final Sql sql;
    private final BillingClock clock;
    private final Providers providers;
    private final Attempts attempts;
    private final Cards cards;
    private final Refunds refunds;
    private final Disputes disputes;

    Webhooks(
            Transactions transactions,
            Sql sql,
            BillingClock clock,
            Providers providers,
            Attempts attempts,
            Cards cards,
            Refunds refunds,
            Disputes disputes) {
        this.transactions = transactions;
        this.sql = sql;
        this.clock = clock;
        this.providers = providers;
        this.attempts = attempts;
        this.cards = cards;
        this.refunds = refunds;
        this.disputes = disputes;
    }

    void receive(byte[] body, String signature) {
        Optional<CardProvider.Event> verified;
        try {
            verified = providers.cards().verify(body, signature);
        } catch (IllegalArgumentException refused) {
            throw ProblemException.of(ErrorCode.INVALID_REQUEST, refused.getMessage());
        }
        Instant now = clock.now();
        verified.ifPresent(event -> transactions.worker(() -> sql.update(
                "insert into webhook_inbox values (?, ?, ?, ?, ?) on conflict do nothing",
                event.id(),
                event.subject(),
                event.objectId(),
                now,
                now)));
    }

    /** Ignores objects that billing does not know: the provider's account may serve other products too. */
    void process(CardProvider.Event event) {
        String id = event.objectId();
        switch (event.subject()) {
            case CHARGE -> find(PAYMENT, id).ifPresent(row -> attempts.advance(row.orgId(), row.id()));
            case CARD_ENTRY ->
                find("select org_id, entry_id from card_entry where entry_id = ? and next_at is not null", id)
                        .ifPresent(row -> cards.readEntry(row.orgId(), id));
            case CARD ->
                find("select org_id, card_id from card_holder where card_id = ?", id)
                        .ifPresent(row -> cards.readCard(row.orgId(), id));
            case REFUND -> follow(providers.cards().readRefund(id).chargeReference());
            case DISPUTE -> follow(providers.cards().readDispute(id).chargeReference());
        }
        transactions.worker(() -> sql.update("update webhook_inbox set next_at = null where event_id = ?", event.id()));
    }

    /** Books the refunds and disputes of a charge. The reference is null for a charge that has no PaymentIntent. */
    private void follow(String chargeReference) {
        find(PAYMENT, Objects.toString(chargeReference, "")).ifPresent(row -> {
            Payment payment = attempts.advance(row.orgId(), row.id());
            // The poll comes back to a charge that waits for its invoice to be issued again.
            if (payment.hasArrived() && !payment.awaitsReissue()) {
                refunds.follow(row.orgId(), row.id(), chargeReference);
                disputes.follow(row.orgId(), row.id(), chargeReference);
            }
        });
    }

    private Optional<OwnedRow> find(String query, String id) {
        return transactions.worker(() -> sql.first(query, row -> new OwnedRow(row.getString(1), row.getString(2)), id));
    }
}
