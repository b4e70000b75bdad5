package io.penstock.billing.restore;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.dunning.Dunning;
import io.penstock.billing.hold.Hold;
import io.penstock.billing.mail.Notices;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.payment.ChargeWitness;
import io.penstock.billing.payment.LostCharges;
import io.penstock.billing.payment.provider.ProviderException;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.subscription.MonthClose;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jboss.logging.Logger;

/**
 * Looks for a restore, and ends the {@link Hold} once staff have asked for it. It can be killed anywhere, and can run in
 * two processes at once.
 */
@ApplicationScoped
public class Release {
    private static final Logger LOG = Logger.getLogger(Release.class);

    /** How long staff have to record bank transfers again before dunning goes on. */
    private static final Duration GRACE = Duration.ofDays(7);

    private final Transactions transactions;
    private final Sql sql;
    private final BillingClock clock;
    private final Hold hold;
    private final LostCharges charges;
    private final ChargeWitness witness;
    private final Dunning dunning;
    private final Notices notices;

    Release(
            Transactions transactions,
            Sql sql,
            BillingClock clock,
            Hold hold,
            LostCharges charges,
            ChargeWitness witness,
            Dunning dunning,
            Notices notices) {
        this.transactions = transactions;
        this.sql = sql;
        this.clock = clock;
        this.hold = hold;
        this.charges = charges;
        this.witness = witness;
        this.dunning = dunning;
        this.notices = notices;
    }

    @Scheduled(
            every = "5s",
            concurrentExecution = Scheduled.ConcurrentExecution.SKIP,
            skipExecutionIf = Scheduled.ApplicationNotRunning.class)
    public void round() {
        Hold.View view = transactions.worker(() -> {
            hold.notice();
            return hold.view();
        });
        if (view.state() != Hold.State.HELD && compareCharges() && view.state() == Hold.State.RELEASING) {
            postponeDunning();
            explainLostDocuments(view.heldAt());
            change(hold::endRelease);
            LOG.info("Billing is released.");
        }
        try {
            witness.checkAfterAStart();
        } catch (ProviderException failed) {
            LOG.warnf("the card provider's charges could not be compared: %s", failed.getMessage());
        }
    }

    private boolean compareCharges() {
        try {
            transactions
                    .worker(hold::chargesSince)
                    .flatMap(charges::recover)
                    .ifPresent(unplaced -> change(() -> hold.chargesCompared(unplaced)));
            return true;
        } catch (ProviderException failed) {
            change(() -> hold.releaseFailed(failed.getMessage()));
            return false;
        }
    }

    private void postponeDunning() {
        Instant until = clock.now().plus(GRACE);
        for (String orgId : transactions.worker(
                () -> sql.list("select distinct org_id from invoice where status = 'OPEN'", Sql.TEXT))) {
            transactions.change(orgId, () -> {
                dunning.postpone(orgId, until);
                return null;
            });
        }
    }

    /** Mails those who may have a document that the backup lacks: they paid for one, or their month is closed again. */
    private void explainLostDocuments(Instant heldAt) {
        BillingPeriod lastDue = BillingPeriod.of(clock.now().minus(MonthClose.COLLECTION_WINDOW))
                .previous();
        List<String> affected = transactions.worker(() -> sql.list("""
                select org_id from payment where invoice_id is null and state = 'SUCCEEDED' and next_at is not null
                union
                select org_id from subscription s
                where open_month <= ? and exists (select from invoice where org_id = s.org_id)
                """, Sql.TEXT, lastDue.start()));
        for (String orgId : affected) {
            transactions.change(orgId, () -> {
                notices.send(orgId, "restored:" + heldAt, "Our billing was restored from a backup", """
                        We had to restore our billing from a backup. An invoice or credit note that your console no longer \
                        lists is cancelled, and a month's invoice is issued again under a new number.

                        Do not pay twice: what you paid for a cancelled invoice counts for the new one. If you changed your \
                        plan or your card lately, check them:

                        %s
                        """.formatted(
                                notices.link("/orgs/" + orgId + "/billing")));
                return null;
            });
        }
    }

    private void change(Runnable work) {
        transactions.worker(() -> {
            work.run();
            return null;
        });
    }
}
