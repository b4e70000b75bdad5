package io.penstock.jetstream.state.cut;

import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.stream.Stream;

/** Says that an origin has no matching message in a range, both ends included. That stays true, so it may be applied twice. */
@SuppressWarnings("EnumOrdinal") // The enum says that its order is fixed.
public record Removal(Cause cause, long from, long to, SubjectFilter filter) {

    /** The order is part of the log's format. */
    public enum Cause {
        /** A limit, a purge without a filter, or unknown. A standby with longer limits keeps these messages. */
        DISCARDED,
        DELETED,
        /** The bytes were overwritten too. */
        ERASED
    }

    static void write(ByteWriter out, Cause cause, long from, long to, SubjectFilter filter) {
        int patterns = filter.isAll() ? 0 : filter.patterns().size();
        out.u8(cause.ordinal()).varint(from).varint(to - from).varint(patterns);
        for (int i = 0; i < patterns; i++) {
            out.latin(filter.patterns().get(i));
        }
    }

    public static Removal read(ByteReader in) {
        Cause cause = Cause.values()[in.u8()];
        long from = in.varint();
        long to = from + in.varint();
        long patterns = in.varint();
        return new Removal(
                cause,
                from,
                to,
                patterns == 0
                        ? SubjectFilter.ALL
                        : SubjectFilter.of(
                                Stream.generate(in::latin).limit(patterns).toList()));
    }
}
