package io.penstock.jetstream.consumer.delivery;

import io.penstock.broker.internal.PullBody;
import io.penstock.broker.internal.Resent;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.state.header.Headers;

/** A pull request that was taken out of its queue for a leader transfer. Owned by the loop. */
public final class WithdrawnPull {
    private final AccountContext account;
    private final String subject;
    private final PullWaiter waiter;

    WithdrawnPull(AccountContext account, String subject, PullWaiter waiter) {
        this.account = account;
        this.subject = subject;
        this.waiter = waiter;
    }

    /** Sends the rest of the request to the present leader. */
    public void resend() {
        long now = account.loopContext().loop().steady();
        byte[] body = PullBody.write(waiter.remainder(now));
        byte[] headers =
                Headers.append(Resent.HANDED_OVER.headers(), waiter.puller().lines());
        if (!account.request(subject, waiter.reply(), headers, body)) {
            refuse();
        }
    }

    public void refuse() {
        account.send(waiter.reply(), null, Headers.status("409 Leadership Change", ""), Headers.NONE);
    }
}
