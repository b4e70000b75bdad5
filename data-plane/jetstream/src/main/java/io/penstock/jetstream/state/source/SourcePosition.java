package io.penstock.jetstream.state.source;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * The last message that was copied from an origin.
 *
 * @param key see {@link Source#key}
 * @param identity of the origin; empty while it is not known
 * @param sequence in the origin; 0 before the first message
 * @param time in the origin, nanoseconds since the epoch; 0 when it is not known. With sequence 0 it is that of an
 *     earlier origin, and only newer messages are copied
 * @param storedAt the last sequence of the copying stream at that moment
 */
public record SourcePosition(
        @JsonProperty("key") String key,
        @JsonProperty("identity") String identity,
        @JsonProperty("sequence") long sequence,
        @JsonProperty("time") long time,
        @JsonProperty("stored_at") long storedAt) {

    /**
     * What the value of a {@link Source#HEADER} tells; null when it has no known form.
     *
     * @param time when the copy was stored, which is no earlier than the time in the origin
     */
    public static SourcePosition ofHeader(String value, long time, long storedAt) {
        String[] fields = value.split(" ", -1);
        if (fields.length < 4 || !fields[1].matches("[0-9]{1,18}")) {
            return null;
        }
        String key = fields[0] + " " + fields[2] + " " + fields[3];
        return new SourcePosition(key, fields.length > 5 ? fields[5] : "", Long.parseLong(fields[1]), time, storedAt);
    }

    public void write(ByteWriter out) {
        out.text(key).text(identity).varint(sequence).varint(time).varint(storedAt);
    }

    public static SourcePosition read(ByteReader in) {
        return new SourcePosition(in.text(), in.text(), in.varint(), in.varint(), in.varint());
    }
}
