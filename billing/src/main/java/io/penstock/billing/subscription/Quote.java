package io.penstock.billing.subscription;

import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.invoice.Draft;
import io.penstock.support.problem.ProblemException;
import java.time.Instant;
import java.util.List;

/**
 * What choosing a plan would do. The preview shows it and the change carries it out.
 *
 * @param draft without lines unless the action is an upgrade
 * @param refusals why it cannot be done; the first is the answer to an attempt
 */
record Quote(
        Action action,
        PlanVersion target,
        Instant effectiveAt,
        Draft draft,
        List<Excess> excess,
        List<ProblemException> refusals) {

    enum Action {
        /** The present plan was chosen. That withdraws a scheduled change and confirms a trial. */
        KEEP("none"),
        /** The plan starts now as a trial. */
        START_TRIAL("upgrade"),
        /** The plan starts now, with an invoice. */
        UPGRADE("upgrade"),
        /** The plan starts now. The amount is below the minimum charge and waits for the monthly invoice. */
        UPGRADE_BILLED_LATER("upgrade"),
        /** The plan starts when the month or the trial ends. */
        DOWNGRADE("downgrade");

        final String kind;

        Action(String kind) {
            this.kind = kind;
        }
    }

    long dueNow() {
        return action == Action.UPGRADE ? draft.total() : 0;
    }
}
