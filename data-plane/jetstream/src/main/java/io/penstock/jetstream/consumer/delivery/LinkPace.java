package io.penstock.jetstream.consumer.delivery;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.LinkWindows;

/**
 * Holds one consumer's deliveries to the pace of each {@link WorkerLink}. A probe is answered on {@code
 * $JS.FC.<stream>.<consumer>.link-<id>-<mark>}. Owned by the loop.
 */
record LinkPace(ConsumerContext context, Outlet outlet, Runnable wake) {
    private static final String TOKEN = ".link-";

    /** Whether a request must wait for its link. */
    boolean holdsBack(PullWaiter waiter) {
        WorkerLink link = waiter.link();
        if (link == null || !context.shared().links().isFull(waiter.linkKey(), link.window(), wake)) {
            return false;
        }
        // The probe behind an earlier request's last message finds no subscription if that has ended with the message.
        probe(waiter, context.shared().links().repeatProbe(waiter.linkKey(), !waiter.wasProbed()));
        return true;
    }

    void sent(PullWaiter waiter, long bytes) {
        WorkerLink link = waiter.link();
        if (link != null) {
            probe(waiter, context.shared().links().sent(context.account(), waiter.linkKey(), link.window(), bytes));
        }
    }

    private void probe(PullWaiter waiter, long mark) {
        if (mark > 0) {
            waiter.probed();
            String answer = WorkerLink.ANSWER_PREFIX + waiter.names() + TOKEN
                    + Long.toHexString(waiter.link().id()) + "-" + mark;
            outlet.status(Authority.REPLY, waiter.reply(), answer, WorkerLink.probe());
        }
    }

    /** Ignores a subject that answers no probe. */
    void answered(String subject) {
        int id = subject.lastIndexOf(TOKEN) + TOKEN.length();
        int mark = subject.lastIndexOf('-') + 1;
        if (id < TOKEN.length() || mark <= id) {
            return;
        }
        try {
            long key = LinkWindows.key(context.account(), Long.parseUnsignedLong(subject, id, mark - 1, 16));
            context.shared().links().answered(key, Long.parseLong(subject, mark, subject.length(), 10));
        } catch (NumberFormatException _) {
            // A client may publish anything there.
        }
    }
}
