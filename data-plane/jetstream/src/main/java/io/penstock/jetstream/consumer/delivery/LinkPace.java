package io.penstock.jetstream.consumer.delivery;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.LinkAnswer;
import io.penstock.broker.internal.LinkProbe;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.LinkWindows;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.binary.Fnv;

/** Holds one consumer's deliveries to the pace of each {@link WorkerLink}. Owned by the loop. */
record LinkPace(ConsumerContext context, Outlet outlet, Runnable wake) {
    /** A pull request, or the subscribers of a push consumer. */
    interface Receiver {
        /** Null if it is not paced. */
        WorkerLink link();

        /** The key of its link's window. */
        long linkKey();

        /** The stream and the consumer, as tokens of a subject. */
        String names();

        /** Where its deliveries go. */
        String route();

        /** Whether a probe has gone there. */
        boolean wasProbed();

        /** Notes a probe. Returns false if nobody would answer it. */
        boolean probed();
    }

    /** A push consumer has a window of its own, since it does not know its subscribers' connections. */
    long key(long link, String names) {
        return LinkWindows.key(context.account(), link == WorkerLink.SUBSCRIBERS ? Fnv.hash(names) : link);
    }

    /** Whether a receiver must wait for its link. */
    boolean holdsBack(Receiver receiver) {
        if (receiver.link() == null || !windows().isFull(receiver.linkKey(), wake)) {
            return false;
        }
        // The probe behind an earlier request's last message finds no subscription if that has ended with the message.
        probe(receiver, windows().repeatProbe(receiver.linkKey(), !receiver.wasProbed()));
        return windows().isFull(receiver.linkKey(), wake);
    }

    void sent(Receiver receiver, long bytes) {
        WorkerLink link = receiver.link();
        if (link != null) {
            probe(receiver, windows().sent(context.account(), receiver.linkKey(), link.window(), bytes));
        }
    }

    private void probe(Receiver receiver, long mark) {
        if (mark == 0) {
            return;
        }
        if (receiver.probed()) {
            String answer = new LinkProbe(receiver.names(), receiver.link().id(), mark).subject();
            outlet.status(Authority.REPLY, receiver.route(), answer, WorkerLink.probe());
        } else {
            release(receiver);
        }
    }

    /** Nobody will answer for what the receiver was sent. */
    void release(Receiver receiver) {
        windows().release(receiver.linkKey());
    }

    /** Ignores a message that answers no probe of this kind of consumer. */
    void answered(String subject, byte[] headers, boolean push) {
        LinkProbe probe = LinkProbe.parse(subject);
        if (probe != null && probe.isOfPush() == push) {
            LinkAnswer answer = LinkAnswer.parse(Headers.value(headers, WorkerLink.HEADER));
            windows().answered(key(probe.link(), probe.names()), probe.mark(), answer);
        }
    }

    private LinkWindows windows() {
        return context.shared().links();
    }
}
