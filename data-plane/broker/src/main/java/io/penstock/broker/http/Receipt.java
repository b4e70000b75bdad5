package io.penstock.broker.http;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The numbers in a delivery's ack subject. */
record Receipt(long deliveries, long sequence, long timeNanos, long pending) {
    private static final int MAX_CHARS = 1024;
    private static final String NAME = "[^\\x00-\\x20\\x7f.*>]++\\.";
    private static final String NUMBER = "(\\d{1,19})";

    /** The long form has a domain and an account before the stream. */
    private static final Pattern SUBJECT = Pattern.compile("\\$JS\\.ACK\\.(?:" + NAME + NAME + ")?" + NAME + NAME
            + String.join("\\.", NUMBER, NUMBER, NUMBER, NUMBER, NUMBER) + "(?:\\.\\w++)?");

    /** Returns null unless the text is an ack subject. */
    static Receipt parse(String text) {
        Matcher match = SUBJECT.matcher(text);
        if (text.length() > MAX_CHARS || !match.matches()) {
            return null;
        }
        return new Receipt(number(match, 1), number(match, 2), number(match, 4), number(match, 5));
    }

    private static long number(Matcher match, int group) {
        return Long.parseUnsignedLong(match.group(group));
    }
}
