package io.penstock.jetstream.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.state.consumer.Receipts;
import io.penstock.jetstream.state.consumer.Receipts.Verdict;
import io.penstock.jetstream.state.consumer.Ticket;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReceiptsTest {
    private final Receipts receipts = new Receipts();

    @Test
    void takesAMessageOnlyBehindItsPredecessor() {
        receipts.note(new Ticket(1, 4, 0), 1);
        assertThat(receipts.check(new Ticket(1, 4, 0))).isEqualTo(Verdict.STORED_BEFORE);
        assertThat(receipts.check(new Ticket(1, 6, 5))).isEqualTo(Verdict.OUT_OF_ORDER);
        assertThat(receipts.check(new Ticket(1, 6, 4))).isEqualTo(Verdict.NEW);
        assertThat(receipts.check(new Ticket(2, 4, 0))).isEqualTo(Verdict.NEW);
    }

    @Test
    void forgetsTheSenderThatWasSilentLongestAndDecodesToTheSame() {
        for (long sender = 1; sender <= Receipts.MOST_SENDERS; sender++) {
            receipts.note(new Ticket(-sender, 1, 0), sender);
        }
        receipts.note(new Ticket(-1, 2, 0), 100_000);
        receipts.note(new Ticket(1, 1, 0), 100_001);
        ByteWriter out = new ByteWriter(64);
        receipts.freeze().accept(out);
        Receipts decoded = new Receipts();
        decoded.decode(new ByteReader(out.toBytes()));
        assertThat(decoded.digest(1)).isEqualTo(receipts.digest(1));
        assertThat(LongStream.of(-1, -2, -3, 1).mapToObj(sender -> decoded.check(new Ticket(sender, 1, 0))))
                .containsExactly(Verdict.STORED_BEFORE, Verdict.NEW, Verdict.STORED_BEFORE, Verdict.STORED_BEFORE);
    }
}
