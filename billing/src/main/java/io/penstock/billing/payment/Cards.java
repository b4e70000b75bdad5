package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.payment.provider.CardProvider;
import io.penstock.billing.payment.provider.CardProvider.Card;
import io.penstock.billing.payment.provider.CardProvider.CardEntryState;
import io.penstock.billing.payment.provider.ProviderException;
import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jboss.logging.Logger;

/** The card on file: entering, updating and removing it. Methods start their own transactions. */
@ApplicationScoped
class Cards {
    private static final Logger LOG = Logger.getLogger(Cards.class);

    /** Bound the use of our account for testing stolen cards. */
    static final int MAX_ENTRIES_PER_HOUR = 5;

    static final int MAX_ENTRIES_PER_DAY = 10;

    /** How often a customer's page views may cause a read at the provider. */
    private static final Duration READ_PAUSE = Duration.ofSeconds(2);

    private static final int FIRST_NOTICE_DAYS = 30;
    private static final int LAST_NOTICE_DAYS = 7;

    private final Transactions transactions;
    private final EntityManager entities;
    private final Sql sql;
    private final BillingClock clock;
    private final Customers customers;
    private final Providers providers;
    private final CardCollections collections;
    private final PaymentMails mails;

    private record Opening(long seq, String providerCustomer, boolean hasCard, String currency) {}

    Cards(
            Transactions transactions,
            EntityManager entities,
            Sql sql,
            BillingClock clock,
            Customers customers,
            Providers providers,
            CardCollections collections,
            PaymentMails mails) {
        this.transactions = transactions;
        this.entities = entities;
        this.sql = sql;
        this.clock = clock;
        this.customers = customers;
        this.providers = providers;
        this.collections = collections;
        this.mails = mails;
    }

    /** Returns the address of the provider's page on which the customer enters a card. */
    String openEntry(String orgId) {
        Opening opening = transactions.change(orgId, () -> admit(orgId));
        try {
            String customer = needsCustomer(opening) ? createCustomer(orgId, opening) : opening.providerCustomer();
            CardProvider.CardEntry entry =
                    providers.cards().openCardEntry(customer, opening.currency(), mails.detailsPage(orgId));
            transactions.tenant(
                    orgId,
                    () -> sql.update(
                            "update card_entry set entry_id = ?, next_at = ? where seq = ?",
                            entry.id(),
                            clock.now().plus(Duration.ofMinutes(1)),
                            opening.seq()));
            return entry.url();
        } catch (ProviderException failed) {
            LOG.warnf("no card entry for %s: %s", orgId, failed.getMessage());
            // No card can be tested without a page, so the try does not count.
            transactions.change(orgId, () -> {
                collections.providerFailed(orgId);
                return sql.update("delete from card_entry where seq = ?", opening.seq());
            });
            throw ProblemException.of(
                    ErrorCode.UNAVAILABLE, "The card provider is not available at the moment. Try again.");
        }
    }

    /** A wrong key must not replace the customer whose card works again with the right one. */
    private boolean needsCustomer(Opening opening) {
        if (opening.providerCustomer() == null) {
            return true;
        }
        return switch (providers.cards().readCustomer(opening.providerCustomer())) {
            case PRESENT -> false;
            case DELETED -> true;
            case UNKNOWN -> !opening.hasCard();
        };
    }

    private Opening admit(String orgId) {
        String currency = customers.get(orgId).currency;
        providers.requireCardsIn(currency);
        if (entriesWithin(orgId, Duration.ofHours(1)) >= MAX_ENTRIES_PER_HOUR
                || entriesWithin(orgId, Duration.ofDays(1)) >= MAX_ENTRIES_PER_DAY) {
            throw ProblemException.of(
                    ErrorCode.RATE_LIMITED,
                    "A card can be entered %d times an hour and %d times a day. Try again later."
                            .formatted(MAX_ENTRIES_PER_HOUR, MAX_ENTRIES_PER_DAY));
        }
        sql.update("insert into card_holder (org_id) values (?) on conflict do nothing", orgId);
        long seq = sql.first(
                        "insert into card_entry (org_id, created_at) values (?, ?) returning seq",
                        row -> row.getLong(1),
                        orgId,
                        clock.now())
                .orElseThrow();
        CardHolder holder = entities.find(CardHolder.class, orgId);
        return new Opening(seq, holder.providerCustomer, holder.cardId != null, currency);
    }

    private long entriesWithin(String orgId, Duration window) {
        return sql.first(
                        "select count(*) from card_entry where org_id = ? and created_at > ?",
                        row -> row.getLong(1),
                        orgId,
                        clock.now().minus(window))
                .orElseThrow();
    }

    /** Of two concurrent requests, the first to commit decides; the other's customer stays empty at the provider. */
    private String createCustomer(String orgId, Opening opening) {
        String created = providers.cards().createCustomer(orgId, "customer_" + orgId + "_" + opening.seq());
        return transactions.change(orgId, () -> {
            CardHolder holder = entities.find(CardHolder.class, orgId);
            if (Objects.equals(holder.providerCustomer, opening.providerCustomer())) {
                holder.providerCustomer = created;
            }
            return holder.providerCustomer;
        });
    }

    /** Shows the card to a customer who returns from the provider's page before its webhook arrives. */
    void readLatestEntry(String orgId) {
        Instant now = clock.now();
        Optional<String> open = transactions.tenant(
                orgId, () -> sql.first("""
                update card_entry set read_at = ?
                where seq = (select max(seq) from card_entry where org_id = ?)
                      and next_at is not null and (read_at is null or read_at <= ?)
                returning entry_id
                """, row -> row.getString(1), now, orgId, now.minus(READ_PAUSE)));
        try {
            open.ifPresent(entryId -> readEntry(orgId, entryId));
        } catch (ProviderException failed) {
            LOG.warnf("the card entry of %s could not be read: %s", orgId, failed.getMessage());
        }
    }

    void readEntry(String orgId, String entryId) {
        CardEntryState state = providers.cards().readCardEntry(entryId);
        if (state instanceof CardEntryState.Open) {
            return;
        }
        transactions.change(orgId, () -> {
            Optional<Long> seq = sql.first(
                    "update card_entry set next_at = null where entry_id = ? and next_at is not null returning seq",
                    row -> row.getLong(1),
                    entryId);
            if (seq.isPresent() && state instanceof CardEntryState.Entered entered) {
                adopt(entities.find(CardHolder.class, orgId), seq.get(), entered.card());
            }
            return null;
        });
    }

    private void adopt(CardHolder holder, long seq, Card card) {
        boolean same = card.id().equals(holder.cardId);
        if (seq <= holder.entrySeq) {
            planRemoval(holder.orgId, same ? null : card.id());
            return;
        }
        planRemoval(holder.orgId, same ? null : holder.cardId);
        holder.entrySeq = seq;
        store(holder, card);
        collections.cardEntered(holder.orgId);
    }

    private void store(CardHolder holder, Card card) {
        holder.cardId = card.id();
        holder.brand = card.brand();
        holder.last4 = card.last4();
        holder.expMonth = card.expMonth();
        holder.expYear = card.expYear();
        holder.blocked = false;
        holder.expiryNoticeAt = holder.expiresAt().minus(Duration.ofDays(FIRST_NOTICE_DAYS));
    }

    /** Takes over what the card's issuer or the operator changed at the provider. */
    void readCard(String orgId, String cardId) {
        Optional<Card> card = providers.cards().readCard(cardId).or(() -> successor(orgId));
        transactions.change(orgId, () -> {
            CardHolder holder = entities.find(CardHolder.class, orgId);
            if (!cardId.equals(holder.cardId)) {
                return null;
            }
            if (card.isEmpty()) {
                clear(holder);
            } else if (!card.get()
                    .equals(new Card(cardId, holder.brand, holder.last4, holder.expMonth, holder.expYear))) {
                store(holder, card.get());
                collections.cardUpdated(orgId);
            }
            return null;
        });
    }

    /** The card that was entered in place of a removed one. Billing lacks it if its database has gone back since. */
    private Optional<Card> successor(String orgId) {
        String customer = transactions.tenant(orgId, () -> entities.find(CardHolder.class, orgId).providerCustomer);
        // This list comes first, so that a card whose removal ends meanwhile is not taken.
        List<String> obsolete = transactions.tenant(
                orgId, () -> sql.list("select card_id from card_removal where org_id = ?", Sql.TEXT, orgId));
        return providers.cards().cardsOf(customer).reversed().stream()
                .filter(card -> !obsolete.contains(card.id()))
                .findFirst();
    }

    /** Returns the organisation to bank transfer. */
    void remove(String orgId) {
        transactions.change(orgId, () -> {
            customers.get(orgId);
            CardHolder holder = entities.find(CardHolder.class, orgId);
            if (holder != null) {
                holder.entrySeq = sql.first(
                                "select max(seq) from card_entry where org_id = ?", row -> row.getLong(1), orgId)
                        .orElse(0L);
                planRemoval(orgId, holder.cardId);
                clear(holder);
            }
            return null;
        });
    }

    private void clear(CardHolder holder) {
        holder.cardId = null;
        holder.brand = null;
        holder.last4 = null;
        holder.expMonth = null;
        holder.expYear = null;
        holder.expiryNoticeAt = null;
        collections.cardRemoved(holder.orgId);
    }

    private void planRemoval(String orgId, String cardId) {
        if (cardId != null) {
            sql.update("insert into card_removal values (?, ?, ?) on conflict do nothing", cardId, orgId, clock.now());
        }
    }

    void removeAtProvider(String orgId, String cardId) {
        providers.cards().removeCard(cardId);
        transactions.tenant(orgId, () -> sql.update("delete from card_removal where card_id = ?", cardId));
    }

    /** Sends the latest notice that is due; an earlier one that was missed is left out. */
    void noticeExpiry(String orgId) {
        transactions.change(orgId, () -> {
            CardHolder holder = entities.find(CardHolder.class, orgId);
            if (holder.expiryNoticeAt != null && !holder.expiryNoticeAt.isAfter(clock.now())) {
                Instant last = holder.expiresAt().minus(Duration.ofDays(LAST_NOTICE_DAYS));
                boolean first = clock.now().isBefore(last);
                mails.cardExpires(holder, first ? FIRST_NOTICE_DAYS : LAST_NOTICE_DAYS);
                holder.expiryNoticeAt = first ? last : null;
            }
            return null;
        });
    }
}
