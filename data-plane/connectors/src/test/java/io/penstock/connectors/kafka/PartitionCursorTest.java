package io.penstock.connectors.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectors.stream.InboundMessage;
import io.penstock.connectors.stream.Place;
import io.penstock.connectors.stream.TestingNats;
import io.penstock.protocol.jetstream.ProducerHeaders;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionCursorTest {
    private final PartitionCursor cursor = new PartitionCursor(3, "in.3", "p", 10);

    private PartitionCursor.Pending add(long offset) {
        return cursor.add(offset, new InboundMessage(Place.named("T"), "in.3", null));
    }

    @Test
    void thePositionPassesTransactionMarkersOnlyWhenAllIsSettled() {
        PartitionCursor.Pending first = add(10);
        PartitionCursor.Pending second = add(12);
        cursor.fetchedUpTo(15);
        assertThat(cursor.position()).isEqualTo(10);
        first.settle();
        assertThat(List.of(cursor.position(), cursor.lag(20), cursor.lag(0))).containsExactly(11L, 9L, 4L);
        second.settle();
        assertThat(List.of(cursor.position(), cursor.lag(0))).containsExactly(15L, 0L);
        assertThat(second.position()).isEqualTo("3:12");
    }

    @Test
    void aRecordFollowsItsPredecessorUnlessThatBecameADeadLetter() {
        PartitionCursor.Pending first = add(10);
        PartitionCursor.Pending dead = add(12);
        PartitionCursor.Pending last = add(13);
        assertThat(List.of(first.required(), dead.required(), last.required())).containsExactly(0L, 11L, 13L);
        first.markStored();
        first.settle();
        dead.settle();
        assertThat(TestingNats.headers(last.numbered()))
                .containsExactly(
                        ProducerHeaders.PRODUCER + ": p",
                        ProducerHeaders.SEQUENCE + ": 14",
                        ProducerHeaders.PREVIOUS + ": 11");
    }
}
