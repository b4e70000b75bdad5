package io.penstock.jetstream.stream;

import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes the answers to publishers by hand. */
public final class PubAcks {
    private static final byte[] DUPLICATE = ",\"duplicate\": true}".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END = {'}'};

    private final byte[] prefix;
    private final String stream;

    /** The last acknowledgement. The next one overwrites it when it has the same length. */
    private byte[] reused = {};

    public PubAcks(String stream, String domain) {
        this.stream = stream;
        String quoted = new String(JetStreamJson.write(stream), StandardCharsets.UTF_8);
        String place = domain.isEmpty()
                ? ""
                : "\"domain\":" + new String(JetStreamJson.write(domain), StandardCharsets.UTF_8) + ",";
        prefix = ("{\"stream\":" + quoted + "," + place + "\"seq\":").getBytes(StandardCharsets.UTF_8);
    }

    /** The array is valid until the next call. */
    public byte[] accepted(long sequence, boolean duplicate) {
        byte[] tail = duplicate ? DUPLICATE : END;
        int digits = digits(sequence);
        int length = prefix.length + digits + tail.length;
        if (reused.length != length) {
            reused = Arrays.copyOf(prefix, length);
        }
        byte[] out = reused;
        long rest = sequence;
        for (int i = prefix.length + digits - 1; i >= prefix.length; i--) {
            out[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
        System.arraycopy(tail, 0, out, prefix.length + digits, tail.length);
        return out;
    }

    /** A batch has ended; {@code sequence} is that of its last message. */
    byte[] committed(long sequence, boolean duplicate, String id, long count) {
        return withTail(
                accepted(sequence, duplicate),
                ",\"batch\":" + new String(JetStreamJson.write(id), StandardCharsets.UTF_8) + ",\"count\":" + count
                        + "}");
    }

    /** A counter has a new total. */
    byte[] counted(long sequence, String total) {
        return withTail(accepted(sequence, false), ",\"val\":\"" + total + "\"}");
    }

    private static byte[] withTail(byte[] open, String fields) {
        byte[] tail = fields.getBytes(StandardCharsets.UTF_8);
        byte[] out = Arrays.copyOf(open, open.length - END.length + tail.length);
        System.arraycopy(tail, 0, out, open.length - END.length, tail.length);
        return out;
    }

    private static int digits(long value) {
        int count = 1;
        for (long rest = value; rest >= 10; rest /= 10) {
            count++;
        }
        return count;
    }

    public byte[] refused(ApiError error) {
        String text = "{\"error\":" + new String(JetStreamJson.write(error), StandardCharsets.UTF_8) + ",\"stream\":"
                + new String(JetStreamJson.write(stream), StandardCharsets.UTF_8) + ",\"seq\":0}";
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
