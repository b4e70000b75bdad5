package io.penstock.broker.remote;

import io.penstock.broker.options.TraceOptions;
import io.penstock.broker.route.RouteParser;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.trace.ProtocolTrace;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/**
 * Writes what crosses a route or a gateway, a line for each operation, as {@link ProtocolTrace} does for clients. INFO is not traced,
 * nor is the interest there is when a route opens. There is one only while tracing is on.
 */
public final class RouteTrace {
    private static final byte[] NONE = {};
    private static final int VERB = "RMSG ".length();

    private final ProtocolTrace trace;

    public RouteTrace(TraceOptions options, Supplier<String> label) {
        this.trace = new ProtocolTrace(options, label);
    }

    /** The other side says something that has no arguments. */
    public void heard(String verb) {
        trace.line(verb, NONE, 0, 0);
    }

    public void heardConnect(byte[] bytes, int offset, int length) {
        trace.line("CONNECT", bytes, offset, length);
    }

    public void heardInterest(String account, String pattern, String queue, int weight) {
        StringBuilder line = new StringBuilder();
        if (account != null) {
            line.append(account).append(' ');
        }
        line.append(pattern);
        if (queue != null) {
            line.append(' ').append(queue);
            if (weight > 0) {
                line.append(' ').append(weight);
            }
        }
        byte[] bytes = line.toString().getBytes(StandardCharsets.ISO_8859_1);
        trace.line(weight > 0 ? "RS+" : "RS-", bytes, 0, bytes.length);
    }

    /** A message came; its line lies in front of its content. */
    public void heard(RouteParser message, byte[] bytes) {
        int start = message.lineOffset();
        int end = message.contentOffset() - 2;
        String verb = new String(bytes, start, VERB - 1, StandardCharsets.US_ASCII);
        trace.line(verb, bytes, start + VERB, end - start - VERB);
        trace.content(bytes, message.contentOffset(), message.headerLength(), message.contentLength());
    }

    /** Bytes that are no message go to the other side. */
    public void sent(byte[] bytes) {
        if (bytes[0] != 'C') {
            trace.sent(bytes);
        }
    }

    /** A line of interest goes to the other side. */
    public void told(String line) {
        trace.told(line);
    }

    /** A message goes to the other side. Any lane. */
    public void routed(Envelope message, boolean withAccount, int place) {
        trace.told(RouteEncoder.head(message, withAccount, place), message);
    }
}
