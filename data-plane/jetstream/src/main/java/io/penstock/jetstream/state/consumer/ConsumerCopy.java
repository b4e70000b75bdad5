package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A standby's copy of a consumer, as a {@code FailoverRecord} holds it. Pure. */
public record ConsumerCopy(String name, ConsumerOrigin origin, ConsumerConfig config, ConsumerProgress progress) {
    public static final String NAME_TAKEN = "the mirror has a consumer of its own with this name";

    /** Whether a consumer is a copy that waits for its stream's promotion. */
    public static boolean waits(StreamConfig stream, ConsumerState consumer) {
        return stream.mirror() != null && consumer != null && consumer.origin() != null;
    }

    public static ConsumerCopy read(ByteReader in) {
        return new ConsumerCopy(
                in.text(),
                ConsumerOrigin.read(in),
                JetStreamJson.readOwn(in.block(), ConsumerConfig.class),
                new ConsumerProgress(
                        in.varint(),
                        in.varint(),
                        in.varint(),
                        in.varint(),
                        list(
                                in,
                                () -> new ConsumerProgress.Pending(
                                        in.varint(), in.varint(), (int) in.varint(), in.varint())),
                        list(in, in::varint),
                        List.of(),
                        list(in, () -> DeadLetter.read(in)),
                        List.of()));
    }

    private static <T> List<T> list(ByteReader in, Supplier<T> element) {
        return Stream.generate(element).limit(in.varint()).toList();
    }
}
