package io.penstock.billing.subscription;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;
import java.util.Map;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;

/** An organisation's present plan and what is to happen to it. Change it under the organisation's lock. */
@Entity
@DynamicUpdate
@Table(name = "subscription")
class SubscriptionRow {
    @Id
    String orgId;

    /** Rises with every change that the API shows. */
    long revision;

    String planKey;
    int planVersion;

    /** The plan that the operator gave the organisation, on which it needs no first payment; or null. */
    String approvedPlan;

    /** Whether the organisation signed up under the rule that deletes it if it never pays, and staff assigned it no plan. */
    boolean selfServed;

    /** Null outside a trial. */
    Instant trialEndsAt;

    boolean trialUsed;

    String scheduledPlan;
    Integer scheduledVersion;
    Instant scheduledAt;

    /** Whether the scheduled change happens even if the organisation does not fit the plan. */
    boolean scheduledForced;

    /** Set once the scheduled change has been found infeasible. */
    Instant retryAt;

    /** A move to a later version of the plan, of which notice has been given. */
    Integer moveVersion;

    Instant moveAt;

    /** When the schedule next needs attention; null if never. */
    Instant dueAt;

    /** The start of the first month that has not been closed. */
    Instant openMonth;

    /** The cut-off with which usage was last rated; null if it never was. */
    Instant usageCutOff;

    /** What is really in use of each limit, as last measured for a change of plan; null if it never was, empty if that failed. */
    @JdbcTypeCode(SqlTypes.JSON)
    Map<String, Long> inUse;

    void unschedule() {
        scheduledPlan = null;
        scheduledVersion = null;
        scheduledAt = null;
        scheduledForced = false;
        retryAt = null;
    }
}
