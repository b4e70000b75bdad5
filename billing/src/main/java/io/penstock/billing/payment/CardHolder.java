package io.penstock.billing.payment;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;
import org.hibernate.annotations.DynamicUpdate;

/** An organisation's customer record at the card provider, and its card. Change it under the organisation's lock. */
@Entity
@DynamicUpdate
@Table(name = "card_holder")
public class CardHolder {
    @Id
    public String orgId;

    public String providerCustomer;

    /** Null if the organisation pays by bank transfer. */
    public String cardId;

    public String brand;
    public String last4;
    public Integer expMonth;
    public Integer expYear;

    /** Whether the bank declined the card for good. */
    public boolean blocked;

    /** Cards from entries up to this one are obsolete. */
    public long entrySeq;

    public Instant expiryNoticeAt;

    /** A card is valid through the last day of its month. */
    Instant expiresAt() {
        return YearMonth.of(expYear, expMonth)
                .plusMonths(1)
                .atDay(1)
                .atStartOfDay(ZoneOffset.UTC)
                .toInstant();
    }
}
