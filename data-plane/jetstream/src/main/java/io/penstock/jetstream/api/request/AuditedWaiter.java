package io.penstock.jetstream.api.request;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.AuditEvent;

/**
 * Offers the audit event of a change to the log. It publishes the event itself if the log does not take it: for a stream
 * whose messages bypass the log, or while the cluster has nodes of the last release.
 */
final class AuditedWaiter implements Waiter {
    private final AccountContext account;
    private final Waiter waiter;

    /** Null once the log has it. */
    private AuditEvent event;

    AuditedWaiter(AccountContext account, AuditEvent event, Waiter waiter) {
        this.account = account;
        this.event = event;
        this.waiter = waiter;
    }

    @Override
    public AuditEvent takeAuditEvent() {
        AuditEvent taken = event;
        event = null;
        return taken;
    }

    @Override
    public void applied(ApplyResult result) {
        if (event != null && AuditEvent.isDue(result)) {
            account.shared().audit().publish(account, event);
        }
        waiter.applied(result);
    }

    @Override
    public void moving() {
        waiter.moving();
    }

    @Override
    public void unknown(Throwable cause) {
        waiter.unknown(cause);
    }

    @Override
    public void notProposed(Throwable cause) {
        waiter.notProposed(cause);
    }
}
