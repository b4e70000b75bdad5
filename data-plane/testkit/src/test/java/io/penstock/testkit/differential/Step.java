package io.penstock.testkit.differential;

/** One thing a client does. Texts hold one character for each byte on the wire. */
sealed interface Step {
    /** A request that gets at least one answer. {@code headers} are lines ended by CRLF. */
    record Request(String subject, String headers, String body) implements Step {}

    /** A pull request, which may be answered now, by a later step or never. */
    record Pull(String consumer, String headers, String body) implements Step {}

    /** Acknowledges one of {@link Client#deliveries}. Each server has its own ack subject for it. */
    record Ack(int delivery, String body) implements Step {}

    static Step api(String subject, String body) {
        return new Request("$JS.API." + subject, "", body);
    }
}
