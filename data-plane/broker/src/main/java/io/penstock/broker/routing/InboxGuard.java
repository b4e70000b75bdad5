package io.penstock.broker.routing;

import io.penstock.broker.internal.PublishRights;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.SubjectHash;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides what a preset's user gets on an inbox under the name that it chose, which may be another client's. Pulls and push consumers
 * use that name, so the user gets statuses, and the deliveries of consumers that it may read. Answers come by {@link InboxAliases}.
 * Any thread.
 */
final class InboxGuard {
    private static final byte[] STATUS = bytes("NATS/1.0 ");
    private static final byte[] ACK = bytes("$JS.ACK.");
    private static final String OWN_API = "$JS.API.";
    private static final Pattern DOMAIN_API = Pattern.compile("\\$JS\\.(?!ACK\\.|FC\\.)[^.]+\\.API\\.");

    /** The numbers that follow the names in an ack subject. */
    private static final int ACK_NUMBERS = 5;

    /** From this many tokens on, an ack subject has a domain and an account before its stream. */
    private static final int LONG_ACK_TOKENS = 11;

    private static final int REMEMBERED = 8;

    /** Each domain costs a pass over the permissions. Consumers of further domains need the right to acknowledge. */
    private static final int MAX_DOMAINS = 8;

    private final PublishRights rights;

    /** The prefixes of the API for this cluster's consumers, and for those behind a leaf link. */
    private final List<String> ownApis;

    private final List<String> anyApis;

    /** The consumers that were found readable. Lanes may overwrite each other's entries. */
    private final ReadableConsumer[] readable = new ReadableConsumer[REMEMBERED];

    /** @param names an ack subject without its numbers */
    @SuppressWarnings("ArrayRecordComponent") // Only its bytes are compared.
    private record ReadableConsumer(byte[] names, boolean behindLeaf) {}

    /** @param domain this node's JetStream domain, or null */
    InboxGuard(PublishRights rights, String domain) {
        this.rights = rights;
        this.ownApis = domain == null ? List.of(OWN_API) : List.of(OWN_API, "$JS." + domain + ".API.");
        this.anyApis = rights.allow().stream()
                .map(DOMAIN_API::matcher)
                .filter(Matcher::lookingAt)
                .map(Matcher::group)
                .distinct()
                .limit(MAX_DOMAINS)
                .toList();
    }

    boolean admits(Envelope message) {
        Slice reply = message.replySlice();
        if (message.shownSlice().isEmpty()
                && message.payloadLength() == 0
                && message.content().headers().startsWith(STATUS)) {
            return true;
        }
        // Only servers name such a reply subject. A backup's chunks have one too.
        if (!reply.startsWith(ACK)) {
            return AuthorityRules.isAck(reply) && rights.allows(message.reply());
        }
        boolean behindLeaf = !message.leafCluster().isEmpty();
        int length = lengthOfNames(reply);
        int slot = SubjectHash.of(reply.bytes(), reply.offset(), length) & (REMEMBERED - 1);
        ReadableConsumer known = readable[slot];
        if (known != null
                && known.behindLeaf == behindLeaf
                && known.names.length == length
                && reply.startsWith(known.names)) {
            return true;
        }
        String[] tokens = message.reply().split("\\.");
        int at = tokens.length < LONG_ACK_TOKENS ? 2 : 4;
        if (tokens.length < at + 2) {
            return false;
        }
        String consumer = tokens[at] + "." + tokens[at + 1];
        if (rights.allows(message.reply())
                || mayAsk("CONSUMER.MSG.NEXT." + consumer, behindLeaf)
                || mayAsk("CONSUMER.CREATE." + consumer, behindLeaf)
                || mayAsk("CONSUMER.CREATE." + tokens[at], behindLeaf)) {
            byte[] names = Arrays.copyOfRange(reply.bytes(), reply.offset(), reply.offset() + length);
            readable[slot] = new ReadableConsumer(names, behindLeaf);
            return true;
        }
        return mayAsk("CONSUMER.CREATE." + consumer + "." + message.subject(), behindLeaf);
    }

    private boolean mayAsk(String request, boolean behindLeaf) {
        return ownApis.stream().anyMatch(api -> rights.allows(api + request))
                || (behindLeaf && anyApis.stream().anyMatch(api -> rights.allows(api + request)));
    }

    private static int lengthOfNames(Slice ack) {
        int end = ack.length();
        for (int dots = 0; dots < ACK_NUMBERS && end > 0; ) {
            dots += ack.at(--end) == '.' ? 1 : 0;
        }
        return end;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
