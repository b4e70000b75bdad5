package io.penstock.broker.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.LinkAnswer;
import io.penstock.broker.internal.LinkProbe;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.sharing.HeaderBlock;
import java.util.Arrays;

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

    /** Names the sender's link in a pull whose deliveries return to it. Removes any link or answer that the sender wrote itself. */
    void mark(Envelope message) {
        if (message.connection() == null && !message.isForwarded()) {
            return;
        }
        boolean pull = !message.replySlice().isEmpty() && AuthorityRules.isPull(message);
        if (pull
                && message.connection() instanceof LinkEnd sender
                && message.account().jetStream() != null
                && getsReplies(sender, router.first())) {
            message.content().setHeaders(sender.withLink(message.headers()));
        } else if (message.headersLength() > 0
                && (pull || message.subjectSlice().startsWith(ANSWER))) {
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

    /** Whether a node answers a probe with it. */
    static boolean isAnswer(Envelope message) {
        return message.subjectSlice().startsWith(ANSWER)
                && message.connection() == null
                && LinkProbe.parse(message.route()) != null;
    }

    /** Keeps a probe or its answer from a client. Returns false for any other message. */
    boolean take(Envelope message, SubscriptionEntry sub, ClientEndpoint client) {
        if (!isProbe(message)) {
            return isAnswer(message);
        }
        pass(message, client, isExact(message, sub));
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
        pass(message, link, exact);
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

    private void pass(Envelope message, LinkEnd receiver, boolean exact) {
        LinkProbe probe = LinkProbe.parse(message.reply());
        if (probe.isOfPush() ? exact : probe.link() == receiver.linkId()) {
            RoutingAccount owner = router.first().account();
            receiver.probed(owner, probe, probe.isOfPush() && mayAcknowledge(receiver, owner, probe));
        }
    }

    /** Only a receiver that may acknowledge the messages of a push consumer may stop it for the other subscribers. */
    private static boolean mayAcknowledge(LinkEnd receiver, RoutingAccount owner, LinkProbe probe) {
        String ack = "$JS.ACK." + probe.names() + ".1.1.1.1.1";
        Permissions permissions = receiver.permissions();
        if (!permissions.canPublish(ack) || permissions.ownConsumers().requiredOwner(ack) != null) {
            return false;
        }
        return owner.equals(receiver.account())
                || (receiver.account() instanceof RoutingAccount importer
                        && Arrays.stream(importer.graph().plainMatches(ack))
                                .anyMatch(sub -> sub.target() instanceof SubscriptionTarget.Handler handler
                                        && handler.function().carries(ack, owner)));
    }
}
