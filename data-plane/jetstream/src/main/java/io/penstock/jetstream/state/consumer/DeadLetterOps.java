package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The {@link ConsumerOps} of dead letters and redrives. The log's state and the leader's copy both apply the encoded
 * operation. None of them depends on the time.
 */
@SuppressWarnings("EnumOrdinal") // The enums say that their order is fixed.
public final class DeadLetterOps {
    /** A pending message becomes a waiting dead letter; sequence, reason, detail. */
    private static final int GIVE_UP = 10;
    /** The producer id of the dead letters. */
    private static final int PRODUCER = 11;
    /** The dead letters up to a number wait no more; number, outcome. */
    private static final int SETTLE = 12;
    /** A redrive begins. */
    private static final int REDRIVE = 13;
    /** A redrive goes on; its progress, and the messages that the consumer gets with it. */
    private static final int ADVANCE = 14;
    /** Later dead letters get a new producer id. */
    private static final int RENEW = 15;

    private DeadLetterOps() {}

    public static byte[] giveUp(long sequence, DeadLetter.Reason reason, String detail) {
        return new ByteWriter(16)
                .u8(GIVE_UP)
                .varint(sequence)
                .u8(reason.ordinal())
                .text(detail)
                .toBytes();
    }

    public static byte[] producer(long producer) {
        return new ByteWriter(9).u8(PRODUCER).int64(producer).toBytes();
    }

    public static byte[] renewProducer() {
        return new byte[] {RENEW};
    }

    public static byte[] settle(long number, DeadLetter.Outcome outcome) {
        return new ByteWriter(12)
                .u8(SETTLE)
                .varint(number)
                .u8(outcome.ordinal())
                .toBytes();
    }

    public static byte[] redrive(Redrive redrive) {
        ByteWriter out = new ByteWriter(128).u8(REDRIVE);
        redrive.write(out);
        return out.toBytes();
    }

    public static byte[] advance(Redrive.Progress progress, List<RedrivenMessage> messages) {
        ByteWriter out = new ByteWriter(128).u8(ADVANCE);
        progress.write(out);
        out.varint(messages.size());
        messages.forEach(message -> message.write(out));
        return out.toBytes();
    }

    /** @param done hears the stream sequences that the consumer is done with */
    public static void apply(ConsumerState consumer, int op, ByteReader in, LongConsumer done) {
        switch (op) {
            case GIVE_UP -> consumer.giveUp(in.varint(), DeadLetter.Reason.values()[in.u8()], in.text());
            case PRODUCER -> consumer.ownDeadLetters().producer(in.int64());
            case RENEW -> consumer.ownDeadLetters().renewProducerLater();
            case SETTLE -> settle(consumer, in.varint(), DeadLetter.Outcome.values()[in.u8()], done);
            case REDRIVE -> consumer.ownDeadLetters().begin(Redrive.read(in));
            case ADVANCE -> {
                consumer.ownDeadLetters().advance(Redrive.Progress.read(in));
                for (long left = in.varint(); left > 0; left--) {
                    consumer.addRedriven(RedrivenMessage.read(in));
                }
            }
            default -> throw new IllegalStateException("unknown consumer operation " + op);
        }
    }

    private static void settle(ConsumerState consumer, long number, DeadLetter.Outcome outcome, LongConsumer done) {
        DeadLetterState letters = consumer.ownDeadLetters();
        for (DeadLetter first = letters.firstWaiting();
                first != null && first.number() <= number;
                first = letters.firstWaiting()) {
            letters.settle(first, outcome);
            if (outcome == DeadLetter.Outcome.KEPT) {
                consumer.exhaust(first.sequence());
            } else if (consumer.ack(first.sequence(), consumer.ackedAt())
                    && first.sequence() < RedrivenMessage.FIRST_KEY) {
                done.accept(first.sequence());
            }
        }
    }
}
