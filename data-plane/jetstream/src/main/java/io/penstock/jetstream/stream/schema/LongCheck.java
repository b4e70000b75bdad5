package io.penstock.jetstream.stream.schema;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.schema.Binding;
import io.penstock.schema.Verdict;
import io.penstock.schema.check.MessageCheck;

/**
 * The check of a message that needs more than one turn. An account runs one at a time and is charged for its memory.
 * Used only by the account's jobs on the schema threads.
 */
final class LongCheck {
    private final AccountContext account;
    private final Binding binding;
    private final MessageCheck check;
    private final long waitsSince;
    private boolean running;
    private long chargedBytes;

    LongCheck(AccountContext account, Binding binding, MessageCheck check, long waitsSince) {
        this.account = account;
        this.binding = binding;
        this.check = check;
        this.waitsSince = waitsSince;
    }

    /** Returns null while the check needs more turns. With any other result it has closed itself. */
    Outcome nextTurn(long now) {
        Outcome outcome;
        try {
            outcome = advance(now);
        } catch (RuntimeException | OutOfMemoryError e) {
            // The error means that no thread could be started.
            outcome = BundleChecker.crashed(binding, e.getCause() == null ? e : e.getCause());
        }
        if (outcome != null) {
            close();
        }
        return outcome;
    }

    private Outcome advance(long now) {
        running = running || account.schemaLane().beginLongCheck();
        if (!running) {
            return BundleChecker.overdue(binding, now - waitsSince);
        }
        long more = check.memoryBytes() - chargedBytes;
        ApiError refusal = more > 0 ? account.memoryRefusal(more) : null;
        if (refusal != null) {
            return BundleChecker.unavailable(binding, refusal.description());
        }
        account.shared().memory().charge(more);
        chargedBytes += more;
        Verdict verdict = check.nextTurn();
        return verdict == null ? null : BundleChecker.outcome(binding, verdict);
    }

    void close() {
        check.close();
        account.shared().memory().charge(-chargedBytes);
        chargedBytes = 0;
        if (running) {
            running = false;
            account.schemaLane().endLongCheck();
        }
    }
}
