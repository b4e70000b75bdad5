package io.penstock.billing.budget;

import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.store.Ids;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;
import java.util.List;

/** A monthly amount before tax, and its state in one month. Change it under the organisation's lock. */
@Entity
@Table(name = "budget")
class Budget {
    @Id
    String id;

    String orgId;
    String name;

    /** Null for the whole organisation. */
    String projectId;

    long amount;
    String currency;

    /** Percentages of the amount, ascending. */
    List<Integer> thresholds;

    @Enumerated(EnumType.STRING)
    Action action;

    List<String> recipients;
    Instant createdAt;

    /** Rises with each write by the tenant. */
    long version;

    /** Identifies the request that created it, if that had an idempotency key. */
    String requestKey;

    /** The month that the fields below belong to. */
    String period;

    List<Integer> fired;
    boolean forecastFired;
    boolean enforced;
    Instant liftedUntil;

    /** What was spent when we last had no reason to enforce. Only what came after that can be due to our delay. */
    long armedSpent;

    /** The part of {@link #armedSpent} that is egress and storage. */
    long armedTraffic;

    /** When the overshoot of the present enforcement is known; null once it has been settled. */
    Instant settleAt;

    static Budget create(String orgId, String currency, Instant now) {
        Budget budget = new Budget();
        budget.id = Ids.next("bud");
        budget.orgId = orgId;
        budget.currency = currency;
        budget.createdAt = now;
        budget.startPeriod(BillingPeriod.of(now));
        return budget;
    }

    void startPeriod(BillingPeriod month) {
        period = month.toString();
        fired = List.of();
        forecastFired = false;
        enforced = false;
        armedSpent = 0;
        armedTraffic = 0;
        settleAt = null;
    }

    List<Integer> thresholdsReachedBy(long spent) {
        return thresholds.stream()
                .filter(percent -> spent >= Math.ceilDiv(amount * percent, 100))
                .toList();
    }

    boolean isLifted(Instant now) {
        return liftedUntil != null && now.isBefore(liftedUntil);
    }

    /** The charges for egress and storage that lie more than a tenth above the amount and came after arming. */
    long overshoot(long spent, long traffic) {
        long tolerated = Math.max(amount, armedSpent) + amount / 10;
        return Math.max(0, Math.min(spent - tolerated, traffic - armedTraffic));
    }
}
