package io.penstock.billing.staff;

import io.penstock.billing.credit.Credits;
import io.penstock.billing.dunning.Suspension;
import io.penstock.billing.web.Texts;
import io.penstock.support.problem.ProblemException;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotNull;
import java.time.Instant;

/** The bodies of staff requests. The control plane writes the notes to the staff audit log. */
final class StaffForms {
    private static final int MAX_NOTE_LENGTH = 1000;

    private StaffForms() {}

    record Empty() {}

    record Note(String note) {
        Note {
            note = clean(note);
        }
    }

    record Suspend(@NotNull Suspension.Reason reason, String note) {
        Suspend {
            note = clean(note);
        }
    }

    record Plan(@NotBlank String plan, String note) {
        Plan {
            note = clean(note);
        }
    }

    record Limit(@NotNull Long value, Instant expiresAt, String note) {
        Limit {
            note = clean(note);
        }
    }

    record Credit(@NotNull Long amount, String reason, Instant expiresAt, Boolean prepaid) {
        Credit {
            prepaid = Boolean.TRUE.equals(prepaid);
            if (prepaid && expiresAt != null) {
                throw ProblemException.invalid("expires_at", "money that the tenant has paid cannot expire");
            }
        }
    }

    record MarkPaid(Long amount, String reference) {
        MarkPaid {
            reference = Texts.requiredLine("reference", reference, 200);
            if (amount != null) {
                Credits.requireAmount(amount);
            }
        }
    }

    record Refund(@NotNull Long amount, String note) {
        Refund {
            note = clean(note);
        }
    }

    record CreditRefund(@NotNull Long amount, String note, Boolean toCard) {
        CreditRefund {
            note = clean(note);
            toCard = Boolean.TRUE.equals(toCard);
        }
    }

    private static String clean(String note) {
        return Texts.requiredLine("note", note, MAX_NOTE_LENGTH);
    }
}
