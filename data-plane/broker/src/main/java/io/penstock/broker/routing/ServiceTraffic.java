package io.penstock.broker.routing;

import io.penstock.broker.Management;
import java.nio.charset.StandardCharsets;

/**
 * Keeps what the service sends for its own work from a managed account's subscribers of everything, since a tenant pays for what
 * its subscribers receive. A pattern that names these subjects still gets them, because mirrors at edge sites and clients'
 * backups use them too. Allocates nothing.
 */
final class ServiceTraffic {
    /** Where mirrors and sources expect the answers to their requests. */
    private static final String COPY_INBOX = "$JSC.";

    private static final byte[] COPY_INBOX_BYTES = COPY_INBOX.getBytes(StandardCharsets.US_ASCII);

    private static final String[] PREFIXES = {
        "$JS.M.", "$JS.S.", "$JS.FC.", "$JS.SNAPSHOT.", "$JS.REGION.", "$JS.SHARE.", "$SHARE.", COPY_INBOX
    };

    private ServiceTraffic() {}

    /** False only if {@link #skips} is. It needs no string of the subject. */
    static boolean maySkip(byte[] subject, int offset, int length, SubscriptionEntry sub) {
        return length > 1
                && subject[offset] == '$'
                && (sub.isCatchAll() || subject[offset + 1] == Management.SNAPSHOT_CHUNK_PREFIX.charAt(1));
    }

    /** Whether a matching subscription, on any node, is left out of this subject's plan. */
    static boolean skips(RoutingAccount account, String subject, SubscriptionEntry sub) {
        if (!subject.startsWith("$") || !account.isManaged()) {
            return false;
        }
        if (subject.startsWith(Management.SNAPSHOT_CHUNK_PREFIX)) {
            return !subject.equals(sub.pattern());
        }
        if (sub.isCatchAll() && !(sub.target() instanceof SubscriptionTarget.Handler)) {
            for (String prefix : PREFIXES) {
                if (subject.startsWith(prefix)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether it is a request of the control plane, a mirror or a source, or an answer. Its subject alone does not tell. */
    static boolean isCall(Envelope message) {
        return (message.isHidden() || message.replySlice().startsWith(COPY_INBOX_BYTES))
                && message.account().isManaged();
    }
}
