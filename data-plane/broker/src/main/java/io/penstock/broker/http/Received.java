package io.penstock.broker.http;

/**
 * A message for the client. Its strings have one character for each byte.
 *
 * @param reply empty if it has none
 * @param headers the whole block, or empty
 */
record Received(String subject, String sid, String reply, String headers, byte[] payload) {
    private static final String VERSION = "NATS/1.0 ";

    /** The code and text of a status message, such as {@code 404 No Messages}; empty for other messages. */
    String status() {
        int end = headers.indexOf('\r');
        return reply.isEmpty() && end > 0 && headers.startsWith(VERSION)
                ? headers.substring(VERSION.length(), end)
                : "";
    }
}
