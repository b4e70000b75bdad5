package io.penstock.broker.routing;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.HoldAck.Stage;
import io.penstock.broker.internal.HoldMark;
import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.Subjects;

/** A message with a {@link HoldMark} while it is routed. Only other nodes see the mark. Owned by the lane's thread. */
final class HeldDelivery {
    private final HoldMark mark;
    private final Slice marked = new Slice();
    private final Slice plain = new Slice();
    private boolean missedWorker;

    private HeldDelivery(HoldMark mark) {
        this.mark = mark;
    }

    /** Removes the mark from a message's headers. Returns null if there is none, or it is not from the account's own consumer. */
    static HeldDelivery take(Envelope message) {
        Slice headers = message.content().headers();
        HeldDelivery held = null;
        // A leaf node can send several marks, and none of them may reach another node.
        while (HoldMark.mayBeIn(headers.bytes(), headers.offset(), headers.length())) {
            HoldMark mark = HoldMark.read(message.reply(), headers.bytes(), headers.offset(), headers.length());
            if (mark == null) {
                break;
            }
            int own = mark.ownLength(headers.bytes(), headers.offset(), headers.length());
            held = new HeldDelivery(mark);
            held.marked.set(headers);
            held.plain.set(headers.bytes(), headers.offset() + headers.length() - own, own);
            held.show(message.content(), false);
        }
        return held != null && message.connection() == null && !message.isForwarded() ? held : null;
    }

    void show(Content content, boolean withMark) {
        content.headers().set(withMark ? marked : plain);
        content.dropTail();
    }

    HoldMark mark() {
        return mark;
    }

    /** An importer, an observer or a subscriber outside the deliver group is no worker: its close must not return a job. */
    boolean isWorker(SubscriptionEntry sub, SubscriptionTarget.Client target) {
        return !sub.isImport()
                && !target.management()
                && !observes(sub.pattern())
                && (mark.group() == 0 || mark.group() == HoldMark.groupOf(sub.queue()));
    }

    private static boolean observes(String pattern) {
        return Subjects.endsInFullWildcard(pattern) || pattern.startsWith("*") || pattern.startsWith("_INBOX.*");
    }

    /** Notes that a worker's connection is closing and did not take the message. */
    void missedWorker() {
        missedWorker = true;
    }

    /** Returns a message that reached nobody here, if its worker left while it came from another node. */
    void returnIfLost(Envelope message) {
        // A copy that names no queue came here for an onlooker.
        boolean forWorker = mark.group() == 0 || !message.queues().isEmpty();
        if (message.isRemote()
                && forWorker
                && (missedWorker || !message.account().hasInterest(message.route()))) {
            message.account()
                    .internalClient(ConnectionKind.ACCOUNT)
                    .publish(Authority.COMMAND, mark.ackSubject(), null, new byte[0], mark.nak(Stage.UNSENT));
        }
    }
}
