package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.payment.provider.CardProvider;
import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Stores the provider's events and later reads the state of what they name. Their order and number do not matter. */
@ApplicationScoped
class Webhooks {
    private static final Logger LOG = Logger.getLogger(Webhooks.class);

    private final Transactions transactions;
    private final Sql sql;
    private final BillingClock clock;
    private final Providers providers;
    private final Attempts attempts;
    private final Cards cards;

    Webhooks(
            Transactions transactions,
            Sql sql,
            BillingClock clock,
            Providers providers,
            Attempts attempts,
            Cards cards) {
        this.transactions = transactions;
        this.sql = sql;
        this.clock = clock;
        this.providers = providers;
        this.attempts = attempts;
        this.cards = cards;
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
            case CHARGE ->
                find("select org_id, id from payment where reference = ? and kind <> 'BANK_TRANSFER'", id)
                        .ifPresent(row -> attempts.advance(row.orgId(), row.id()));
            case CARD_ENTRY ->
                find("select org_id, entry_id from card_entry where entry_id = ? and next_at is not null", id)
                        .ifPresent(row -> cards.readEntry(row.orgId(), id));
            case CARD ->
                find("select org_id, card_id from card_holder where card_id = ?", id)
                        .ifPresent(row -> cards.readCard(row.orgId(), id));
            case REFUND ->
                transactions.worker(() -> sql.update(
                        "update payment_refund set next_at = ? where reference = ? and failed_at is null",
                        clock.now(),
                        id));
            case DISPUTE -> flag(providers.cards().readDispute(id));
        }
        transactions.worker(() -> sql.update("update webhook_inbox set next_at = null where event_id = ?", event.id()));
    }

    /** A dispute is only flagged. The invoice stays paid, and staff decide what follows. */
    private void flag(CardProvider.Dispute dispute) {
        transactions
                .worker(() -> sql.first(
                        """
                        update payment set dispute_status = ?, dispute_refundable = ?, disputed_at = ?
                        where reference = ? and kind <> 'BANK_TRANSFER' returning org_id
                        """,
                        row -> row.getString(1),
                        dispute.status(),
                        dispute.refundable(),
                        clock.now(),
                        dispute.chargeReference()))
                .ifPresent(orgId -> LOG.warnf("dispute %s of %s is %s", dispute.id(), orgId, dispute.status()));
    }

    private Optional<OwnedRow> find(String query, String id) {
        return transactions.worker(() -> sql.first(query, row -> new OwnedRow(row.getString(1), row.getString(2)), id));
    }
}
