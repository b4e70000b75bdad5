package io.penstock.broker.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.LinkAnswer;
import io.penstock.broker.internal.LinkProbe;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.broker.sharing.HeaderBlock;

/**
 * A router's part in a {@link WorkerLink}. A probe follows the deliveries, and ends where they leave the cluster. A service import
 * is passed on the node of its requester, so there the first envelope of a pull is the requester's, and that of a probe the consumer's.
 */
final class LinkProbes {
    private static final byte[] ANSWER = WorkerLink.ANSWER_PREFIX.getBytes(US_ASCII);

    /** The subjects on which answers return through a service import. */
    private static final String REPLY_ROUTES = "_R_.";

    private final Router router;

    LinkProbes(Router router) {
        this.router = router;
    }

    /** Names the sender's link in a pull whose deliveries return to it, and removes any link that it named itself. */
    void mark(Envelope message) {
        if (message.replySlice().isEmpty()
                || (message.connection() == null && !message.isForwarded())
                || !AuthorityRules.isPull(message)) {
            return;
        }
        if (message.connection() instanceof LinkEnd sender
                && message.account().jetStream() != null
                && getsReplies(sender, router.first())) {
            message.content().setHeaders(sender.withLink(message.headers()));
        } else if (message.headersLength() > 0) {
            message.content().setHeaders(HeaderBlock.with(message.headers(), WorkerLink.HEADER, null));
        }
    }

    private static boolean getsReplies(LinkEnd sender, Envelope request) {
        if (request.replySlice().isEmpty()) {
            return false;
        }
        for (SubscriptionEntry sub : request.account().graph().plainMatches(request.reply())) {
            if (sender.equals(sub.connection()) && !sub.isImport()) {
                return true;
            }
        }
        return false;
    }

    static boolean isProbe(Envelope message) {
        return message.replySlice().startsWith(ANSWER) && message.authority() == Authority.REPLY && message.isProbe();
    }

    /** Keeps a probe from a client. Returns false for any other message. */
    boolean take(Envelope message, SubscriptionEntry sub, ClientEndpoint client) {
        if (!isProbe(message)) {
            return false;
        }
        pass(message, client, isExact(message, sub), sub.isImport(), sub.queue() != null);
        return true;
    }

    /**
     * Keeps a probe from a leaf link.
     *
     * @param member whether it was chosen for a queue group
     */
    void take(Envelope message, LeafEndpoint link, boolean member) {
        boolean exact = member;
        for (SubscriptionEntry sub : message.account().graph().plainMatches(message.route())) {
            exact |= link.equals(sub.connection()) && isExact(message, sub);
        }
        pass(message, link, exact, !message.account().equals(link.account()), member);
    }

    /** Keeps a probe from a function of the server, unless that leads to a requester. Returns false for any other message. */
    boolean take(Envelope message, SubscriptionEntry handler) {
        if (!isProbe(message) || handler.pattern().startsWith(REPLY_ROUTES)) {
            return false;
        }
        LinkProbe probe = LinkProbe.parse(message.reply());
        if (probe.isOfPush() && isExact(message, handler)) {
            LinkAnswer.noOutput().send(router.first().account().internalClient(ConnectionKind.ACCOUNT), probe);
        }
        return true;
    }

    /** A wildcard subscriber only watches a push consumer, and neither speeds it up nor slows it. */
    private static boolean isExact(Envelope message, SubscriptionEntry sub) {
        return sub.pattern().equals(message.route());
    }

    /** Only a receiver that could stop a push consumer anyway, by keeping its messages unacknowledged, may stop it. */
    private void pass(Envelope message, LinkEnd receiver, boolean exact, boolean imported, boolean member) {
        LinkProbe probe = LinkProbe.parse(message.reply());
        if (probe.isOfPush() ? exact : probe.link() == receiver.linkId()) {
            boolean mayStop = probe.isOfPush()
                    && (imported
                            ? member
                            : receiver.permissions().canPublish("$JS.ACK." + probe.names() + ".1.1.1.1.1"));
            receiver.probed(router.first().account(), probe, mayStop);
        }
    }
}
