package io.penstock.broker.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.broker.sharing.HeaderBlock;

/** The router's part in a {@link WorkerLink}. */
final class LinkProbes {
    private static final byte[] ANSWER = WorkerLink.ANSWER_PREFIX.getBytes(US_ASCII);
    private static final byte[] PROBE = WorkerLink.probe();

    private LinkProbes() {}

    /** Keeps a probe from a client, and has the node answer it if the client pulls. Returns false for any other message. */
    static boolean take(Envelope message, SubscriptionEntry sub, ClientEndpoint receiver) {
        if (!message.replySlice().startsWith(ANSWER)
                || !message.content().headers().startsWith(PROBE)
                || message.authority() != Authority.REPLY
                || message.connection() != null) {
            return false;
        }
        if (sub.original().isPaced() && !sub.isImport()) {
            receiver.probed(message.account(), message.reply());
        }
        return true;
    }

    /** Removes the link from a pull that has crossed an import or a leaf link. An answer to a probe might not find its way back. */
    static void confine(Envelope message) {
        boolean foreign = message.isForwarded() || message.source() instanceof Origin.Leaf;
        if (foreign
                && message.headersLength() > 0
                && !message.replySlice().isEmpty()
                && AuthorityRules.isPull(message)) {
            message.content().setHeaders(HeaderBlock.with(message.headers(), WorkerLink.HEADER, null));
        }
    }
}
