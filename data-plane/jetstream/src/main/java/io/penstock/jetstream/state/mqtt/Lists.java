package io.penstock.jetstream.state.mqtt;

import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Encodes lists and tables as a count followed by the elements. */
final class Lists {
    private Lists() {}

    static <T> void encode(ByteWriter out, Collection<T> values, Consumer<T> element) {
        out.varint(values.size());
        values.forEach(element);
    }

    static <T> List<T> decode(ByteReader in, Function<ByteReader, T> element) {
        List<T> values = new ArrayList<>();
        for (int left = in.length(); left > 0; left--) {
            values.add(element.apply(in));
        }
        return List.copyOf(values);
    }

    static void encodeRows(ByteWriter out, LongTable table, int width) {
        out.varint(table.size());
        for (int at = table.first(); at != LongTable.NONE; at = table.next(at)) {
            for (int column = 0; column < width; column++) {
                out.varint(table.get(at, column));
            }
        }
    }

    static void decodeRows(ByteReader in, LongTable table, int width) {
        for (int left = in.length(); left > 0; left--) {
            int at = table.add(in.varint());
            for (int column = 1; column < width; column++) {
                table.set(at, column, in.varint());
            }
        }
    }
}
