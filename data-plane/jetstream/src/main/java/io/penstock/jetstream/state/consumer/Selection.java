package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Which messages of a dead-letter stream a redrive looks at.
 *
 * @param identity tells that stream from a later one of its name; empty until it is known
 * @param filter the subject under which it stores the dead letters, or a wildcard
 * @param last the highest of the sequences, or the stream's last when the redrive was asked for; 0 until that is known
 * @param sequences rising; empty for all that match the filter
 */
public record Selection(String stream, String identity, String filter, long last, List<Long> sequences) {
    public Selection {
        sequences = List.copyOf(sequences);
    }

    public Selection of(List<Long> only) {
        return new Selection(stream, identity, filter, last, only);
    }

    public void write(ByteWriter out) {
        out.text(stream).text(identity).text(filter).varint(last);
        writeSequences(out, sequences);
    }

    public static Selection read(ByteReader in) {
        return new Selection(in.text(), in.text(), in.text(), in.varint(), readSequences(in));
    }

    public static void writeSequences(ByteWriter out, List<Long> sequences) {
        out.varint(sequences.size());
        sequences.forEach(out::varint);
    }

    public static List<Long> readSequences(ByteReader in) {
        List<Long> sequences = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            sequences.add(in.varint());
        }
        return sequences;
    }
}
