package io.penstock.broker.routing;

import io.penstock.broker.transport.Slice;
import io.penstock.protocol.binary.Fnv;
import java.nio.charset.StandardCharsets;

/**
 * The reply subject of a republished message, which only streams see. It numbers the message so that a stream stores it once
 * and in order, however often it is sent.
 *
 * @param sender names the leader that waits for the answer
 * @param account a hash of the republishing stream's account
 * @param previous the number that the account's stream must store first, or 0
 * @param tokens the {@link #sumOfTokens} of the message's subject
 */
public record RepublishReply(
        Audience audience, String sender, long account, long producer, long number, long previous, long tokens) {
    private static final String PREFIX = ManagementSubjects.STREAM_REPLY_PREFIX + "$R.";
    private static final byte[] PREFIX_BYTES = PREFIX.getBytes(StandardCharsets.US_ASCII);
    private static final Audience[] AUDIENCES = Audience.values();
    private static final int RADIX = Character.MAX_RADIX;
    private static final int TOKENS = 7;

    /** Who takes the message. Nodes exchange the ordinals. */
    public enum Audience {
        EVERYBODY,
        /** The account's stream, which is catching up. */
        STREAM,
        /** Everybody but that stream. */
        OTHERS
    }

    public static long hash(String account) {
        return Fnv.hash(account) & Long.MAX_VALUE;
    }

    /** Adds up the hashes of a subject's tokens. */
    public static long sumOfTokens(String subject) {
        long sum = 0;
        long token = 1;
        for (int i = 0; i < subject.length(); i++) {
            if (subject.charAt(i) == '.') {
                sum += token * token;
                token = 1;
            } else {
                token = token * 1_000_003 + subject.charAt(i);
            }
        }
        return sum + token * token;
    }

    /**
     * Names the producer for an importer's stream. Each import gets a name of its own, so that a stream which imports a message twice
     * keeps both. The tokens that an import passes on cancel out, so the name is the same for all its subjects.
     */
    public String importedAs(String subject) {
        return "republish-" + producer + "-" + (sumOfTokens(subject) - tokens);
    }

    /** The pattern on which a sender hears its answers. */
    public static String inbox(String sender) {
        return PREFIX + "*." + sender + ".>";
    }

    public static boolean matches(String reply) {
        return reply != null && reply.startsWith(PREFIX);
    }

    /** Null for any other reply subject. Allocates nothing. */
    static Audience audienceOf(Slice reply) {
        int at = PREFIX_BYTES.length;
        int ordinal = reply.length() > at && reply.startsWith(PREFIX_BYTES) ? reply.at(at) - '0' : -1;
        return ordinal >= 0 && ordinal < AUDIENCES.length ? AUDIENCES[ordinal] : null;
    }

    /** Returns null for any other reply subject, and for null. */
    public static RepublishReply parse(String reply) {
        if (!matches(reply)) {
            return null;
        }
        String[] tokens = reply.substring(PREFIX.length()).split("\\.", -1);
        try {
            int ordinal = tokens.length == TOKENS ? Integer.parseInt(tokens[0]) : -1;
            return ordinal < 0 || ordinal >= AUDIENCES.length
                    ? null
                    : new RepublishReply(
                            AUDIENCES[ordinal],
                            tokens[1],
                            Long.parseLong(tokens[2], RADIX),
                            Long.parseLong(tokens[3], RADIX),
                            Long.parseLong(tokens[4], RADIX),
                            Long.parseLong(tokens[5], RADIX),
                            Long.parseLong(tokens[6], RADIX));
        } catch (NumberFormatException _) {
            return null;
        }
    }

    @SuppressWarnings("EnumOrdinal")
    public String subject() {
        return PREFIX
                + audience.ordinal()
                + '.'
                + sender
                + '.'
                + Long.toString(account, RADIX)
                + '.'
                + Long.toString(producer, RADIX)
                + '.'
                + Long.toString(number, RADIX)
                + '.'
                + Long.toString(previous, RADIX)
                + '.'
                + Long.toString(tokens, RADIX);
    }
}
