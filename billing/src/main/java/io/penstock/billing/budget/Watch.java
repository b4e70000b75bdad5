package io.penstock.billing.budget;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.math.BigInteger;
import java.time.Instant;

/** An organisation's capped allowance, and when its budgets need evaluating. Change it under the organisation's lock. */
@Entity
@Table(name = "budget_watch")
class Watch {
    @Id
    String orgId;

    /** Publishing is stopped. */
    boolean allowanceUsed;

    /** Clients are disconnected too. */
    boolean allowanceExceeded;

    /** The allowance of REST transfers is used up. */
    boolean transfersStopped;

    /** A cap that ends with the first payment is used up. */
    boolean untilFirstPayment;

    /** The id of the budget that came with the first paid plan. It may have been deleted since. */
    String defaultBudget;

    /** When to evaluate even without new usage, or null. */
    Instant dueAt;

    /** New usage causes no evaluation before this time. */
    Instant quietUntil;

    long seenRevision;

    /** New usage causes no evaluation while all traffic ever is below this; null if it never does. */
    BigInteger egressMark;

    /** Whether an evaluation can restrict the organisation. These are evaluated first. */
    boolean enforcing;

    String creditedPeriod;

    /** The overshoot credited in {@link #creditedPeriod}. */
    long credited;
}
