package io.penstock.broker.leafnode;

import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Slice;
import java.nio.charset.StandardCharsets;

/**
 * Keeps an edge site's streams from storing what a managed account's streams would not. A leaf link carries no authority, so
 * the message expects a stream name that cannot exist. Subscribers ignore that header, and mirrors and sources remove it.
 */
final class UnstoredAnswers {
    private static final String HEADER = "Nats-Expected-Stream: *\r\n";
    private static final String VERSION = "NATS/1.0\r\n";
    private static final byte[] ONLY_HEADER = bytes(VERSION + HEADER + "\r\n");

    private UnstoredAnswers() {}

    /**
     * Returns the headers to send, or null for the message's own.
     *
     * @param changed the headers that would be sent otherwise, or null for the message's own
     */
    static byte[] headers(Envelope message, Slice subject, byte[] changed) {
        if (message.authority().isStored() || !message.account().isManaged() || AuthorityRules.isAnswer(subject)) {
            return changed;
        }
        if (message.headersLength() == 0) {
            return ONLY_HEADER;
        }
        // Streams read the first header of a name, so this one comes first. A malformed first line could hide it.
        String block =
                changed == null ? message.content().headers().text() : new String(changed, StandardCharsets.ISO_8859_1);
        int second = block.indexOf("\r\n") + 2;
        boolean wellFormed =
                second >= VERSION.length() && !block.substring(0, second).contains("Nats-");
        return wellFormed ? bytes(block.substring(0, second) + HEADER + block.substring(second)) : ONLY_HEADER;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
