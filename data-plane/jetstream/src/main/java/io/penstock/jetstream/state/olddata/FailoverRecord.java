package io.penstock.jetstream.state.olddata;

import io.penstock.jetstream.state.consumer.ConsumerCopy;
import io.penstock.jetstream.state.consumer.ConsumerOrigin;
import io.penstock.jetstream.state.consumer.ConsumerProgress;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.ConsumerTable;
import io.penstock.jetstream.state.consumer.DeadLetter;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.state.source.SourcePositions;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.ConsumerAction;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamStore;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Applies the records with which earlier releases copied a standby without cuts. */
public final class FailoverRecord {
    private static final int CONSUMER = 1;
    private static final int DELETE_CONSUMER = 2;
    private static final int REMOVE = 3;
    private static final int POSITIONS = 4;

    /** A standby that takes no cuts yet, with the changes that these records make through its stream. */
    public record Standby(
            StreamConfig config,
            StreamStore store,
            ConsumerTable consumers,
            SourcePositions positions,
            Consumer<ConsumerState> consumerAdded,
            Consumer<String> removeConsumer,
            LongConsumer purgeBelow,
            LongConsumer removeMessage) {}

    private FailoverRecord() {}

    public static void apply(Standby standby, long now, ByteReader in) {
        switch (in.u8()) {
            case CONSUMER -> copyConsumer(standby, now, in);
            case DELETE_CONSUMER -> {
                String name = in.text();
                if (ConsumerCopy.waits(standby.config, standby.consumers.get(name))) {
                    standby.removeConsumer.accept(name);
                }
            }
            case REMOVE -> {
                long below = in.varint();
                if (below > standby.store.state().firstSequence()) {
                    standby.purgeBelow.accept(below);
                }
                while (in.hasMore()) {
                    standby.removeMessage.accept(in.varint());
                }
            }
            case POSITIONS -> {
                while (in.hasMore()) {
                    standby.positions.follow(SourcePosition.read(in));
                }
            }
            default -> throw new IllegalStateException("failover record of a newer version");
        }
    }

    /** Creates or replaces the copy of a consumer. A consumer that a client made on the mirror stays as it is. */
    private static void copyConsumer(Standby standby, long now, ByteReader in) {
        String name = in.text();
        ConsumerOrigin origin = ConsumerOrigin.read(in);
        ConsumerConfig config = JetStreamJson.readOwn(in.block(), ConsumerConfig.class);
        ConsumerProgress progress = readProgress(in);
        int limit = (int) in.varint();
        ConsumerTable table = standby.consumers;
        ConsumerState existing = table.get(name);
        ConsumerState target;
        if (existing == null) {
            ConsumerRules.checkNew(standby.config, table, config, ConsumerAction.CREATE, limit);
            target = table.create(name, now, config);
        } else if (existing.origin() == null) {
            throw JsError.CONSUMER_NAME_EXIST.raise();
        } else {
            target = existing.config().equals(config) ? existing : table.configure(existing, config);
        }
        ConsumerState copied = table.edit(target, consumer -> {
            consumer.origin(origin);
            // A memory stream applies its log again after a restart, without its messages.
            if (progress.deliveredStream() <= standby.store.state().lastSequence()) {
                consumer.take(progress);
            }
        });
        if (existing == null) {
            standby.consumerAdded.accept(copied);
        }
    }

    private static ConsumerProgress readProgress(ByteReader in) {
        return new ConsumerProgress(
                in.varint(),
                in.varint(),
                in.varint(),
                in.varint(),
                list(in, () -> new ConsumerProgress.Pending(in.varint(), in.varint(), (int) in.varint(), in.varint())),
                list(in, in::varint),
                List.of(),
                list(in, () -> DeadLetter.read(in)),
                List.of());
    }

    private static <T> List<T> list(ByteReader in, Supplier<T> element) {
        return Stream.generate(element).limit(in.varint()).toList();
    }
}
