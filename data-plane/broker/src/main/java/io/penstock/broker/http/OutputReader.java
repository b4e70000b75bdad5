package io.penstock.broker.http;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/** Reads what this node writes to a NATS client, in pieces of any size. */
final class OutputReader {
    private static final String ERROR = "-ERR '";

    interface Sink {
        void message(Received message);

        void error(String text);

        void ping();

        void pong();
    }

    private final Sink sink;
    private String line = "";

    /** The fields of the message whose content is being read; null between messages. */
    private String[] fields;

    private byte[] headers;
    private byte[] payload;
    private int filled;

    OutputReader(Sink sink) {
        this.sink = sink;
    }

    void read(ByteBuf bytes) {
        while (bytes.isReadable()) {
            if (fields == null) {
                readLine(bytes);
            } else {
                readContent(bytes);
            }
        }
    }

    private void readLine(ByteBuf bytes) {
        int end = bytes.bytesBefore((byte) '\n');
        line += bytes.readCharSequence(end < 0 ? bytes.readableBytes() : end + 1, StandardCharsets.ISO_8859_1);
        if (end < 0) {
            return;
        }
        String whole = line.substring(0, line.length() - 2);
        line = "";
        if (whole.startsWith("MSG ") || whole.startsWith("HMSG ")) {
            // A publisher's own line may be passed on, with its tabs and repeated blanks.
            fields = whole.split("[ \t]+");
            int ofHeaders = whole.charAt(0) == 'H' ? Integer.parseInt(fields[fields.length - 2]) : 0;
            headers = new byte[ofHeaders];
            payload = new byte[Integer.parseInt(fields[fields.length - 1]) - ofHeaders];
            filled = 0;
        } else if (whole.startsWith(ERROR)) {
            byte[] text = whole.substring(ERROR.length(), whole.length() - 1).getBytes(StandardCharsets.ISO_8859_1);
            sink.error(new String(text, StandardCharsets.UTF_8));
        } else if (whole.equals("PONG")) {
            sink.pong();
        } else if (whole.equals("PING")) {
            sink.ping();
        }
    }

    /** The line break behind the content is read as an empty line. */
    private void readContent(ByteBuf bytes) {
        byte[] target = filled < headers.length ? headers : payload;
        int at = filled < headers.length ? filled : filled - headers.length;
        int count = Math.min(bytes.readableBytes(), target.length - at);
        bytes.readBytes(target, at, count);
        filled += count;
        if (filled < headers.length + payload.length) {
            return;
        }
        boolean hasReply = fields.length == (fields[0].equals("HMSG") ? 6 : 5);
        Received message = new Received(
                fields[1],
                fields[2],
                hasReply ? fields[3] : "",
                new String(headers, StandardCharsets.ISO_8859_1),
                payload);
        fields = null;
        headers = null;
        payload = null;
        sink.message(message);
    }
}
