package io.penstock.billing.staff;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.customer.Liabilities;
import io.penstock.billing.entitlement.Entitlements;
import io.penstock.billing.entitlement.Restriction;
import io.penstock.billing.entitlement.Standing;
import io.penstock.billing.hold.Hold;
import io.penstock.billing.metering.IntakeProgress;
import io.penstock.billing.subscription.FirstPayment;
import io.penstock.billing.subscription.Subscriptions;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;

/** Tells the control plane what billing knows before an idle or unpaid organisation expires, in a worker's transaction. */
@ApplicationScoped
class Idleness {
    private static final Duration MAX_LAG = Duration.ofMinutes(15);

    private final Sql sql;
    private final BillingClock clock;
    private final Catalog catalog;
    private final Subscriptions subscriptions;
    private final Entitlements entitlements;
    private final Liabilities liabilities;
    private final Credits credits;
    private final Activity activity;
    private final IntakeProgress intake;
    private final FirstPayment firstPayment;
    private final Hold hold;

    /**
     * @param mayExpire the organisation is on the free default plan, unrestricted, and has neither debt nor credit
     * @param usageComplete nothing suggests that usage of the organisation is missing
     * @param activeUntil null if no client was ever seen
     * @param unpaidSince when an organisation that has never paid anything reached the end of dunning; otherwise null
     */
    public record Report(boolean mayExpire, boolean usageComplete, Instant activeUntil, Instant unpaidSince) {}

    Idleness(
            Sql sql,
            BillingClock clock,
            Catalog catalog,
            Subscriptions subscriptions,
            Entitlements entitlements,
            Liabilities liabilities,
            Credits credits,
            Activity activity,
            IntakeProgress intake,
            FirstPayment firstPayment,
            Hold hold) {
        this.sql = sql;
        this.clock = clock;
        this.catalog = catalog;
        this.subscriptions = subscriptions;
        this.entitlements = entitlements;
        this.liabilities = liabilities;
        this.credits = credits;
        this.activity = activity;
        this.intake = intake;
        this.firstPayment = firstPayment;
        this.hold = hold;
    }

    Report of(String orgId) {
        PlanVersion plan = subscriptions.current(orgId).plan();
        Standing standing = entitlements.compute(orgId).standing();
        boolean mayExpire = plan.key().equals(catalog.current().defaultVersion().key())
                && !plan.priced()
                && standing.state() == Standing.State.ACTIVE
                && standing.restriction() == Restriction.NONE
                && !liabilities.owes(orgId)
                && credits.balance(orgId) == 0;
        // The progress is read first, so the hours hold at least what it promises.
        boolean complete = intakeIsCurrent() && !missesUsage(orgId);
        boolean unpaid = standing.state() == Standing.State.PENDING_DELETION
                && firstPayment.isUnpaidStranger(orgId)
                && !mayMissAPayment(orgId);
        return new Report(
                mayExpire, complete, activity.activeUntil(orgId).orElse(null), unpaid ? standing.since() : null);
    }

    /** A restored database may lack a payment, and a large one is booked only once a second staff member approves it. */
    private boolean mayMissAPayment(String orgId) {
        return hold.isHeld()
                || sql.exists("select 1 from credit where org_id = ? and state = 'PENDING_APPROVAL' limit 1", orgId);
    }

    /** An empty stream also counts as read to its end, so a report must have arrived too. */
    private boolean intakeIsCurrent() {
        return intake.isConfigured()
                && intake.caughtUpTo(clock.now().minus(MAX_LAG))
                && nodeReportedAfter(Instant.now().minus(MAX_LAG));
    }

    /** The control plane's reports of REST transfers arrive even when no node reports. */
    boolean nodeReportedAfter(Instant time) {
        return sql.exists(
                "select 1 from metering_report where received_at > ? and boot not like 'control-plane-%' limit 1",
                time);
    }

    boolean missesUsage(String orgId) {
        return sql.exists("""
                select 1 from usage_held join account using (public_key) where org_id = ?1
                union all select 1 from usage_org where org_id = ?1 and mismatch is not null limit 1
                """, orgId);
    }
}
