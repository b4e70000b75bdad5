package io.penstock.broker.leafnode;

import io.penstock.broker.Account;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.leaf.LeafPeer;
import io.penstock.broker.leaf.LinkRules;
import io.penstock.broker.permission.SubjectPermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * What the handshake of a link has settled.
 *
 * @param spoke whether this side is the spoke
 * @param accepted whether the other side dialled and logged in, so that its permissions are enforced here
 * @param peerMaxPayload the largest message that the other side takes, or 0 when it has not said
 * @param peerExtraHeaders the header bytes that it takes beyond that
 */
record LinkTerms(
        LocalAccount account,
        LeafPeer peer,
        LinkRules rules,
        boolean spoke,
        boolean isolated,
        boolean accepted,
        int peerMaxPayload,
        int peerExtraHeaders) {

    /** The rules of a link with these permissions and deny lists, and with what JetStream needs. */
    static LinkRules rules(
            LeafContext context,
            Account account,
            SubjectPermission inbound,
            SubjectPermission outbound,
            List<String> deniedIn,
            List<String> deniedOut) {
        List<String> keptIn = new ArrayList<>(deniedIn);
        List<String> keptOut = new ArrayList<>(deniedOut);
        if (account.isSystem() || !"".equals(context.leaves().defaultDomains().get(account.name()))) {
            keptIn.addAll(LinkRules.ownJetStream(account.isSystem()));
            keptOut.addAll(LinkRules.ownJetStream(account.isSystem()));
        }
        String domain = context.identity().domain();
        if (domain != null && context.options().jetStream()) {
            keptOut.add(LinkRules.apiOf(domain) + ">");
        }
        return new LinkRules(inbound, outbound, keptIn, keptOut);
    }

    /** Only Penstock announces extra header bytes. */
    boolean peerIsPenstock() {
        return peerExtraHeaders > 0;
    }

    /** Whether nats-server would join the JetStream of both sides into one over this link. */
    boolean extendsJetStream(LeafContext context) {
        String domain = Objects.requireNonNullElse(context.identity().domain(), "");
        return account.isSystem()
                && context.options().jetStream()
                && domain.equals(peer.domain())
                && (peer.jetStream() || !domain.isEmpty());
    }
}
