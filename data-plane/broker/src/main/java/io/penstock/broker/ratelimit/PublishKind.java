package io.penstock.broker.ratelimit;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Which rates a published message counts against, the cheapest kind first. */
public enum PublishKind {
    /** Counts against {@link Rate#ACKS} alone, so that consuming does not use up the rate of publishing. */
    ACK,
    /** Counts as a message and its bytes. */
    MESSAGE,
    /** Counts as an API call too. */
    API_CALL;

    /** Anything larger counts as a message, so that acknowledgements cannot carry data past the limits. */
    private static final int LARGEST_ACK_BYTES = 256;

    private static final byte[] JETSTREAM = ascii("$JS.");
    private static final byte[] ACKS = ascii("ACK.");
    private static final byte[] FLOW_CONTROL = ascii("FC.");
    private static final byte[] API = ascii("API.");
    private static final byte[] PULL = ascii("CONSUMER.MSG.NEXT.");
    private static final byte[] DIRECT_GET = ascii("DIRECT.GET.");

    /** Classifies a message by its subject and size, without allocating. */
    public static PublishKind of(byte[] subject, int offset, int length, int size) {
        int end = offset + length;
        if (length == 0 || subject[offset] != '$' || !has(subject, offset, end, JETSTREAM)) {
            return MESSAGE;
        }
        PublishKind ack = size <= LARGEST_ACK_BYTES ? ACK : MESSAGE;
        int at = offset + JETSTREAM.length;
        if (has(subject, at, end, ACKS) || has(subject, at, end, FLOW_CONTROL)) {
            return ack;
        }
        if (!has(subject, at, end, API)) {
            // The API of a domain is $JS.<domain>.API.
            while (at < end && subject[at] != '.') {
                at++;
            }
            if (!has(subject, ++at, end, API)) {
                return MESSAGE;
            }
        }
        at += API.length;
        if (has(subject, at, end, PULL)) {
            return ack;
        }
        return has(subject, at, end, DIRECT_GET) ? MESSAGE : API_CALL;
    }

    private static boolean has(byte[] subject, int at, int end, byte[] word) {
        return end - at >= word.length && Arrays.equals(subject, at, at + word.length, word, 0, word.length);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
