package io.penstock.protocol.text;

import java.util.HexFormat;

/**
 * Names the stream that a connector's publish is for, at the end of its reply subject. The header {@code Nats-Expected-Stream}
 * would be stored, and other streams would then refuse the message when it is republished or forwarded.
 */
public final class ExpectedStream {
    private static final String END = ".$STREAM";
    private static final int DIGITS = 8;

    private ExpectedStream() {}

    public static String suffix(String stream) {
        return "." + HexFormat.of().toHexDigits(stream.hashCode()) + END;
    }

    /** Whether the reply subject, which may be null, names another stream. */
    public static boolean excludes(String reply, String stream) {
        if (reply == null || !reply.endsWith(END) || reply.length() < DIGITS + END.length()) {
            return false;
        }
        int end = reply.length() - END.length();
        for (int i = end - DIGITS; i < end; i++) {
            if (!HexFormat.isHexDigit(reply.charAt(i))) {
                return false;
            }
        }
        return HexFormat.fromHexDigits(reply, end - DIGITS, end) != stream.hashCode();
    }
}
