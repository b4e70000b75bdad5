package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A consumer as a failover mirror takes it from its origin. Redriven messages are left out. Pure. */
public record ConsumerCopy(String name, ConsumerOrigin origin, ConsumerConfig config, ConsumerProgress progress) {
    /** A copy lists at most so many unfinished messages, and delivers everything behind the last of them again. */
    public static final int MAX_UNFINISHED = 20_000;

    public static final String NAME_TAKEN = "the mirror has a consumer of its own with this name";

    /** Further waiting dead letters are copied as unacknowledged messages. */
    private static final int MAX_DEAD_LETTERS = 256;

    /** Whether a consumer is a copy that waits for its stream's promotion. */
    public static boolean waits(StreamConfig stream, ConsumerState consumer) {
        return stream.mirror() != null && consumer != null && consumer.origin() != null;
    }

    /**
     * @param last the mirror's last sequence; the copy's position does not pass it
     * @param withExhausted whether to list the messages that reached {@code max_deliver}, which only retention needs
     * @param withDeadlines false makes all pending messages due
     */
    public static ConsumerCopy of(
            ConsumerState consumer, ConsumerOrigin origin, long last, boolean withExhausted, boolean withDeadlines) {
        List<Long> exhausted = consumer.exhausted()
                .limit(withExhausted ? MAX_UNFINISHED : 0)
                .boxed()
                .toList();
        long end =
                Math.min(last, exhausted.size() == MAX_UNFINISHED ? exhausted.getLast() : consumer.deliveredStream());
        List<ConsumerProgress.Pending> pending = new ArrayList<>();
        PendingSet.Entry first = consumer.pending().first();
        for (PendingSet.Entry e = first; e != null && e.streamSequence() <= end; e = e.next()) {
            if (pending.size() == MAX_UNFINISHED) {
                end = e.streamSequence() - 1;
                break;
            }
            long at = withDeadlines && e.awaitsAck() ? Math.max(0, e.deadline() - consumer.ackWait(e.deliveries())) : 0;
            pending.add(new ConsumerProgress.Pending(e.streamSequence(), e.reachedAt(), e.deliveries(), at));
        }
        long delivered = end;
        Collection<DeadLetter> dead = consumer.deadLetters() == null
                ? List.of()
                : consumer.deadLetters().waiting();
        ConsumerProgress progress = new ConsumerProgress(
                consumer.deliveredConsumer(),
                delivered,
                pending.isEmpty() ? consumer.deliveredConsumer() : first.reachedAt() - 1,
                pending.isEmpty() ? delivered : first.previousStreamSequence(),
                pending,
                exhausted.stream().filter(sequence -> sequence <= delivered).toList(),
                List.of(),
                dead.stream()
                        .limit(MAX_DEAD_LETTERS)
                        .filter(letter -> letter.sequence() <= delivered)
                        .map(letter -> new DeadLetter(0, letter.sequence(), letter.reason(), letter.detail()))
                        .toList(),
                List.of());
        return new ConsumerCopy(consumer.name(), origin, consumer.config(), progress);
    }

    /** Whether the mirror's consumer already is what this copy would make it. */
    public boolean matches(ConsumerState consumer) {
        return equals(of(consumer, consumer.origin(), Long.MAX_VALUE, true, true));
    }

    /** Estimated heap of the consumer. */
    public long memoryBytes() {
        return ConsumerState.memoryBytes(name, config)
                + 48L * progress.pending().size()
                + 8L * progress.exhausted().size()
                + progress.dead().stream().mapToLong(DeadLetter::memoryBytes).sum();
    }

    public ByteWriter write(ByteWriter out) {
        origin.write(out.text(name));
        out.block(JetStreamJson.write(config));
        out.varint(progress.deliveredConsumer()).varint(progress.deliveredStream());
        out.varint(progress.floorConsumer()).varint(progress.floorStream());
        out.varint(progress.pending().size());
        progress.pending()
                .forEach(p -> out.varint(p.sequence())
                        .varint(p.consumerSequence())
                        .varint(p.deliveries())
                        .varint(p.deliveredAt()));
        out.varint(progress.exhausted().size());
        progress.exhausted().forEach(out::varint);
        out.varint(progress.dead().size());
        progress.dead().forEach(letter -> letter.write(out));
        return out;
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
