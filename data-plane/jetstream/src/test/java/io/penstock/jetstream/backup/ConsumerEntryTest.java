package io.penstock.jetstream.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.DeadLetter;
import io.penstock.jetstream.state.consumer.DeadLetterOps;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.jetstream.state.consumer.Redrive;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.jetstream.state.consumer.Selection;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerConfig;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConsumerEntryTest {
    private static final long NOW = 1_800_000_000_000_000_000L;
    private static final ConsumerConfig CONFIG = ConsumerConfig.builder()
            .name("C")
            .durableName("C")
            .ackPolicy(AckPolicy.EXPLICIT)
            .ackWait(30_000_000_000L)
            .build();

    private static void apply(ConsumerState consumer, byte[] operation) {
        ByteReader in = new ByteReader(operation);
        DeadLetterOps.apply(consumer, in.u8(), in, _ -> {});
    }

    @Test
    void carriesHeldMessagesDeadLettersAndRedrivenMessagesButNoRedriveAndNoProducer() throws ArchiveException {
        ConsumerState before = new ConsumerState(1, "C", NOW, CONFIG);
        before.startAt(1);
        before.deliver(1, NOW, NOW);
        before.passOver(2);
        before.deliver(3, NOW, NOW);
        before.passOver(4);
        before.deliverWaiting(2, NOW, NOW);
        apply(before, DeadLetterOps.producer(7));
        apply(before, DeadLetterOps.giveUp(3, DeadLetter.Reason.TERMINATED, "größer"));
        apply(
                before,
                DeadLetterOps.redrive(
                        new Redrive(new Selection("DEAD", "id", "dead", 9, List.of()), "", 0, NOW, 2, 5)));
        long key = RedrivenMessage.FIRST_KEY + NOW;
        RedrivenMessage redriven =
                new RedrivenMessage(key, 9, Subjects.fromUtf8("ü"), Headers.of("A: b\r\n"), new byte[] {0, -1});
        apply(before, DeadLetterOps.advance(Redrive.Progress.START, List.of(redriven)));

        ConsumerState after = new ConsumerState(1, "C", NOW, CONFIG);
        after.take(
                ConsumerEntry.read(ConsumerEntry.write(before, NOW)).progress().within(4, AckPolicy.EXPLICIT));

        assertThat(Stream.iterate(after.pending().first(), Objects::nonNull, PendingSet.Entry::next)
                        .map(e -> e.streamSequence() + (e.waiting() ? " waiting" : e.dead() ? " dead" : "")))
                .containsExactly("1", "2", "3 dead", "4 waiting", key + " waiting");
        assertThat(after.deadLetters().waiting())
                .containsExactly(new DeadLetter(1, 3, DeadLetter.Reason.TERMINATED, "größer"));
        assertThat(after.redriven(key)).usingRecursiveComparison().isEqualTo(redriven);
        assertThat(after.deadLetters().producer()).isZero();
        assertThat(after.deadLetters().redrive()).isNull();
    }
}
