package io.penstock.jetstream.consumer.deadletter;

import io.penstock.jetstream.state.consumer.ProducerSequence;
import io.penstock.jetstream.state.consumer.Selection;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What a consumer's leader asks of the leader of another stream of its account. Every request may be repeated. */
public sealed interface LetterRequest {
    /** A request or a reply carries at most so many messages, and no further one beyond so many bytes. */
    int MOST_MESSAGES = 256;

    int MOST_BYTES = 256 << 10;

    void write(ByteWriter out);

    /** @param number of its {@link ProducerSequence} */
    record Message(long number, byte[] headers, byte[] payload) {}

    /** Stores messages in order, each once. The reply holds how many of the first are stored. */
    record Store(long producer, String subject, List<Message> messages) implements LetterRequest {
        @Override
        public void write(ByteWriter out) {
            out.u8('S').int64(producer).text(subject).varint(messages.size());
            messages.forEach(m -> out.varint(m.number).block(m.headers).block(m.payload));
        }

        public ProducerSequence sequenceOf(int index) {
            return new ProducerSequence(
                    producer, messages.get(index).number, index == 0 ? 0 : messages.get(index - 1).number);
        }
    }

    /**
     * Finds a consumer's dead letters behind a sequence. The reply holds a {@link LetterPage}.
     *
     * @param subjects what their original subjects must match, as wire bytes
     * @param contents whether headers and payloads are wanted
     */
    record Read(
            Selection selection,
            String stream,
            String consumer,
            SubjectFilter subjects,
            long after,
            int limit,
            boolean contents)
            implements LetterRequest {
        @Override
        public void write(ByteWriter out) {
            selection.write(out.u8('R'));
            out.text(stream).text(consumer).varint(subjects.patterns().size());
            subjects.patterns().forEach(out::latin);
            out.varint(after).varint(limit).bool(contents);
        }
    }

    /**
     * Deletes the selected messages.
     *
     * @param uncopied the stream that has got them, if a standby of it may lack them; else empty
     */
    record Delete(Selection selection, String uncopied) implements LetterRequest {
        @Override
        public void write(ByteWriter out) {
            selection.write(out.u8('D'));
            out.text(uncopied);
        }
    }

    /**
     * Asks where consumers send their dead letters of a subject. The reply holds these subjects.
     *
     * @param subject wire bytes
     * @param except a consumer to leave out, or empty
     */
    record Routes(String subject, String except) implements LetterRequest {
        @Override
        public void write(ByteWriter out) {
            out.u8('O').latin(subject).text(except);
        }
    }

    /** A request to the origin of a failover mirror, or to the mirror. The package {@code failover} reads its body. */
    record ForFailover(byte[] body) implements LetterRequest {
        public static final int COPY_NOW = 'N';

        /** Asks a standby to copy what its origin has now. The reply follows when it has. */
        public static LetterRequest copyNow() {
            return new ForFailover(new ByteWriter(9).u8(COPY_NOW).int64(0).toBytes());
        }

        @Override
        public void write(ByteWriter out) {
            out.u8('F').block(body);
        }
    }

    /** A mirror's request for its origin's removals. The package {@code sourcing} reads its body. */
    record ForMirror(byte[] body) implements LetterRequest {
        @Override
        public void write(ByteWriter out) {
            out.u8('M').block(body);
        }
    }

    /** A mirror's question about which schedules still wait. The package {@code sourcing} reads its body. */
    record ForSchedules(byte[] body) implements LetterRequest {
        @Override
        public void write(ByteWriter out) {
            out.u8('W').block(body);
        }
    }

    /** Null for a request of a later release. */
    static LetterRequest read(ByteReader in) {
        return switch (in.u8()) {
            case 'S' ->
                new Store(in.int64(), in.text(), list(in, () -> new Message(in.varint(), in.block(), in.block())));
            case 'R' ->
                new Read(
                        Selection.read(in),
                        in.text(),
                        in.text(),
                        SubjectFilter.of(list(in, in::latin)),
                        in.varint(),
                        (int) in.varint(),
                        in.bool());
            case 'D' -> new Delete(Selection.read(in), in.text());
            case 'F' -> new ForFailover(in.block());
            case 'M' -> new ForMirror(in.block());
            case 'W' -> new ForSchedules(in.block());
            case 'O' -> new Routes(in.latin(), in.text());
            default -> null;
        };
    }

    private static <T> List<T> list(ByteReader in, Supplier<T> element) {
        return Stream.generate(element).limit(in.varint()).toList();
    }

    static boolean isForFailover(byte[] encoded) {
        return encoded.length > 0 && encoded[0] == 'F';
    }
}
