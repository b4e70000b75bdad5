package io.penstock.broker.trace;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.options.TraceOptions;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.ProtocolTap;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * Writes what one side sends and is sent, a line for each operation. There is one only while tracing is on. Lines come
 * from the connection's loop, deliveries from any lane.
 */
public final class ProtocolTrace implements ProtocolTap {
    private static final String IN = " - <<- ";
    private static final String OUT = " - ->> ";
    private static final String OVER = " - <-> ";
    private static final byte[] ERROR = "-ERR '".getBytes(StandardCharsets.US_ASCII);
    private static final int ERROR_END = "'\r\n".length();
    private static final String CONNECT = "CONNECT";

    private final TraceOptions options;
    /** Who it is about; changes when a connection has logged in. */
    private final Supplier<String> label;

    public ProtocolTrace(TraceOptions options, Supplier<String> label) {
        this.options = options;
        this.label = label;
    }

    @Override
    public void line(String verb, byte[] bytes, int offset, int length) {
        StringBuilder line = begin(IN).append('[').append(verb);
        if (length > 0) {
            line.append(' ');
        }
        if (verb.equals(CONNECT)) {
            ConnectRedaction.append(line, bytes, offset, length);
        } else {
            LogText.appendPlain(line, bytes, offset, offset + length);
        }
        end(line.append(']'));
    }

    @Override
    public void content(byte[] bytes, int offset, int headers, int length) {
        content(IN, bytes, offset, headers, length);
    }

    /** A message goes to it. */
    public void delivered(Envelope message, boolean headers, String sid, Slice subject) {
        boolean withHeaders = headers && message.headersLength() > 0;
        StringBuilder line = begin(OUT).append(withHeaders ? "[HMSG " : "[MSG ");
        append(line, subject);
        line.append(' ').append(sid).append(' ');
        if (!message.replySlice().isEmpty()) {
            append(line, message.replySlice());
            line.append(' ');
        }
        if (withHeaders) {
            line.append(message.headersLength()).append(' ');
        }
        line.append(withHeaders ? message.content().length() : message.payloadLength());
        end(line.append(']'));
        content(OUT, message, withHeaders);
    }

    /** A part of the server publishes one. */
    public static void published(TraceOptions options, ConnectionKind kind, Envelope message) {
        String part = kind.text().toUpperCase(Locale.ROOT);
        new ProtocolTrace(options, () -> part).published(message);
    }

    private void published(Envelope message) {
        StringBuilder line = begin(IN).append(message.headersLength() > 0 ? "[HPUB " : "[PUB ");
        append(line, message.subjectSlice());
        line.append(' ');
        append(line, message.replySlice());
        line.append(' ');
        if (message.headersLength() > 0) {
            line.append(message.headersLength()).append(' ');
        }
        end(line.append(message.content().length()).append(']'));
        content(IN, message, true);
    }

    private void content(String direction, Envelope message, boolean withHeaders) {
        int headers = withHeaders ? message.headersLength() : 0;
        byte[] all = new byte[headers + message.payloadLength()];
        if (withHeaders) {
            message.copyHeaders(all, 0);
        }
        message.copyPayload(all, headers);
        content(direction, all, 0, headers, all.length);
    }

    private void content(String direction, byte[] bytes, int offset, int headers, int length) {
        // A header block ends with an empty line, which is not shown.
        int shown = options.headersOnly() ? headers - 4 : length;
        if (shown <= 0) {
            return;
        }
        boolean cut = options.maxBytes() > 0 && shown > options.maxBytes();
        StringBuilder line = begin(direction).append("MSG_PAYLOAD: [\"");
        LogText.append(line, bytes, offset, offset + (cut ? options.maxBytes() : shown));
        end(line.append(cut ? "...\"]" : "\"]"));
    }

    /** A line goes to it. */
    public void told(String line) {
        end(begin(OUT).append('[').append(line).append(']'));
    }

    /** A message goes to it under this head. */
    public void told(String head, Envelope message) {
        told(head);
        content(OUT, message, true);
    }

    /** Bytes that are no message go to it. INFO is not traced. */
    public void sent(byte[] bytes) {
        switch (bytes[0]) {
            case '-' -> {
                StringBuilder line = begin(OUT).append("[-ERR ");
                LogText.appendPlain(line, bytes, ERROR.length, bytes.length - ERROR_END);
                end(line.append(']'));
            }
            case '+' -> end(begin(OUT).append("[OK]"));
            case 'P' -> end(begin(OUT).append(bytes[1] == 'I' ? "[PING]" : "[PONG]"));
            default -> {
                // INFO, and the answer that nobody listens.
            }
        }
    }

    /** A subscription has ended. */
    public void ended(String sid) {
        end(begin(OVER).append("[DELSUB ").append(sid).append(']'));
    }

    private StringBuilder begin(String direction) {
        return new StringBuilder(128).append(label.get()).append(direction);
    }

    private void end(StringBuilder line) {
        options.lines().accept(line.toString());
    }

    private static void append(StringBuilder line, Slice text) {
        LogText.appendPlain(line, text.bytes(), text.offset(), text.offset() + text.length());
    }
}
