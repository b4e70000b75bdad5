package io.penstock.jetstream.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.state.consumer.ProducerSequence;
import io.penstock.jetstream.state.consumer.ProducerSequences;
import io.penstock.jetstream.state.consumer.ProducerSequences.Verdict;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProducerSequencesTest {
    private final ProducerSequences producers = new ProducerSequences();

    @Test
    void takesAMessageOnlyBehindItsPredecessor() {
        producers.note(new ProducerSequence(1, 4, 0), 1);
        assertThat(producers.check(new ProducerSequence(1, 4, 0))).isEqualTo(Verdict.STORED_BEFORE);
        assertThat(producers.check(new ProducerSequence(1, 6, 5))).isEqualTo(Verdict.OUT_OF_ORDER);
        assertThat(producers.check(new ProducerSequence(1, 6, 4))).isEqualTo(Verdict.NEW);
        assertThat(producers.check(new ProducerSequence(2, 4, 0))).isEqualTo(Verdict.NEW);
    }

    @Test
    void forgetsTheProducerThatWasSilentLongestAndDecodesToTheSame() {
        for (long producer = 1; producer <= ProducerSequences.MOST_PRODUCERS; producer++) {
            producers.note(new ProducerSequence(-producer, 1, 0), producer);
        }
        producers.note(new ProducerSequence(-1, 2, 0), 100_000);
        producers.note(new ProducerSequence(1, 1, 0), 100_001);
        ByteWriter out = new ByteWriter(64);
        producers.freeze().accept(out);
        ProducerSequences decoded = new ProducerSequences();
        decoded.decode(new ByteReader(out.toBytes()));
        assertThat(decoded.digest(1)).isEqualTo(producers.digest(1));
        assertThat(LongStream.of(-1, -2, -3, 1)
                        .mapToObj(producer -> decoded.check(new ProducerSequence(producer, 1, 0))))
                .containsExactly(Verdict.STORED_BEFORE, Verdict.NEW, Verdict.STORED_BEFORE, Verdict.STORED_BEFORE);
    }
}
