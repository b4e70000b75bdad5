package io.penstock.controlplane.tenants.plan;

import com.fasterxml.jackson.annotation.JsonValue;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.annotation.Nullable;
import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** Whether an organisation is restricted, and why. All but the first two fields may be null. */
@Schema(description = "Whether the organisation is restricted, and why.")
public record Standing(
        @Doc(schema = "StandingState") State state,

        @Doc("What the broker enforces; see `BudgetAction`.")
        Restriction restriction,

        @Nullable
        @Doc(
                values = {
                    "payment_overdue",
                    "budget_exceeded",
                    "allowance_used",
                    "first_payment_due",
                    "abuse",
                    "legal",
                    "other"
                })
        String reason,

        @Nullable @Doc("A sentence for the user.") String message,
        @Nullable Instant since,
        @Nullable @Doc(schema = "StandingState") State nextState,

        @Nullable @Doc("When `next_state` begins unless the invoice is paid.")
        Instant nextStateAt) {
    static final Standing ACTIVE = new Standing(State.ACTIVE, Restriction.NONE, null, null, null, null, null);

    private static final Set<String> STAFF_REASONS = Set.of("abuse", "legal", "other");

    /** The steps from paid up to suspended. */
    public enum State {
        /** Nothing is overdue. */
        ACTIVE,
        /** In the trial of a paid plan. */
        TRIALING,
        /** An invoice is overdue; everything still works. */
        PAST_DUE,
        /** Nothing can be created or raised. */
        RESTRICTED,
        /** Only reading, deleting, revoking and billing work. */
        SUSPENDED,
        /** As suspended, and nothing more is charged. */
        PENDING_DELETION;

        @JsonValue
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Standing {
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(restriction, "restriction");
    }

    public boolean suspended() {
        return state == State.SUSPENDED || state == State.PENDING_DELETION;
    }

    /** Whether billing names a payment as the way to lift what is restricted. */
    public boolean awaitsPayment() {
        return "first_payment_due".equals(reason) || "payment_overdue".equals(reason);
    }

    public boolean refusesGrowth() {
        return state == State.RESTRICTED || suspended();
    }

    public boolean byStaff() {
        return suspended() && reason != null && STAFF_REASONS.contains(reason);
    }

    /** The answer to a call that this standing does not allow. */
    ProblemException refusal() {
        ProblemException problem;
        if (byStaff()) {
            problem = ProblemException.of(
                    ErrorCode.ACCOUNT_SUSPENDED,
                    "The organisation was suspended by the service's staff (reason: " + reason
                            + "). Its data is kept, and reading, deleting, revoking and billing still work. Contact support.");
        } else {
            problem = ProblemException.of(
                    ErrorCode.PAYMENT_REQUIRED,
                    (suspended()
                                    ? "The organisation is suspended because an invoice is overdue. Its data is kept, and reading,"
                                            + " deleting, revoking and billing still work."
                                    : "Nothing can be created or raised because an invoice is overdue.")
                            + " Pay the invoice under Billing, and the service resumes by itself.");
        }
        return problem.param("state", state.code()).param("reason", byStaff() ? reason : "payment_overdue");
    }
}
