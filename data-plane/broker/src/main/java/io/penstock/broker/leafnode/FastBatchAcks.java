package io.penstock.broker.leafnode;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.penstock.broker.internal.AliasSubjects;
import io.penstock.broker.leaf.LinkRules;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Slice;
import java.util.Arrays;

/**
 * Gives a fast batch's last acknowledgement the id that its publisher chose. Libraries use their inbox's random token as the id, and
 * a nats-server behind a link repeats that token with the alias that this cluster has put into it.
 */
final class FastBatchAcks {
    private static final String INBOX = "_INBOX.";
    private static final String BATCH_FIELD = ",\"batch\":\"";
    private static final byte[] ACK_START = "{\"stream\":".getBytes(ISO_8859_1);
    private static final byte[] ALIASED_ID =
            (BATCH_FIELD + AliasSubjects.START.substring(INBOX.length())).getBytes(ISO_8859_1);
    private static final int ALIAS_BYTES = AliasSubjects.PREFIX_LENGTH - INBOX.length();
    private static final int MAX_ACK_BYTES = 1_024;

    private FastBatchAcks() {}

    /** Leaves any other message as it is. */
    static void removeAlias(Envelope message) {
        Slice ack = message.content().payloadInArray();
        int id = ack == null || ack.length() > MAX_ACK_BYTES || !ack.startsWith(ACK_START) ? -1 : aliasedId(ack);
        // An answer through a service import has lost the subject of its batch.
        if (id < 0 || !(message.route().endsWith(".$FI") || LinkRules.isServiceReply(message.route()))) {
            return;
        }
        byte[] plain = Arrays.copyOfRange(ack.bytes(), ack.offset(), ack.offset() + ack.length() - ALIAS_BYTES);
        System.arraycopy(ack.bytes(), ack.offset() + id + ALIAS_BYTES, plain, id, plain.length - id);
        message.content().set(message.headers(), plain);
    }

    /** Where a batch id with an alias begins, or -1. */
    private static int aliasedId(Slice ack) {
        for (int id = BATCH_FIELD.length(); id + ALIAS_BYTES < ack.length(); id++) {
            int from = ack.offset() + id - BATCH_FIELD.length();
            if (ack.at(id + ALIAS_BYTES - 1) == '_'
                    && Arrays.equals(ack.bytes(), from, from + ALIASED_ID.length, ALIASED_ID, 0, ALIASED_ID.length)) {
                return id;
            }
        }
        return -1;
    }
}
