package io.penstock.jetstream.state;

import static io.penstock.jetstream.state.TestingRecords.START;
import static io.penstock.jetstream.state.TestingRecords.consumer;
import static io.penstock.jetstream.state.TestingRecords.deleteConsumer;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.state.TestingRecords.Entry;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.feature.UnclaimedMessages;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Of six restored messages, the only restored consumer needs 4 and 6. */
class RestoredInterestTest {
    private static final String INTEREST = "'retention':'interest'";
    private static final String SNAPSHOT = INTEREST + ",'metadata':{'penstock.restored_from':'snap'}";
    private static final String EXPLICIT = "'ack_policy':'explicit'";

    private StreamMachine stream;

    private void restore(String fields) {
        stream = TestingRecords.stream(fields, true);
        apply(consumer("own", EXPLICIT + ",'filter_subject':'s.0'"));
        ConsumerState own = stream.consumer("own").copy();
        own.startAt(3);
        stream = TestingRecords.stream(fields, true);
        stream.place(new StreamPlacement(0, 0, Phase.IMPORTING, 0));
        RestoredStream restored = new RestoredStream("A", stream.config(), START);
        restored.consumer("own", own.config(), own.progress(), 6, 0);
        ByteWriter messages = new ByteWriter(64);
        for (int sequence = 1; sequence <= 6; sequence++) {
            String subject = "s." + sequence % 2;
            restored.message(sequence, START, subject, Headers.NONE);
            RestoredStream.addMessage(messages, sequence, START, subject, new byte[1], 0);
        }
        StreamCopy.takeMessages(stream, new ByteReader(messages.toBytes()));
        StreamCopy.takeRest(stream, new ByteReader(restored.end(stream.config(), 1, 6, START)));
    }

    /** Returns the sequences that are left. */
    private List<Long> apply(Entry record) {
        assertThat(TestingRecords.apply(stream, START, record)).isNotInstanceOf(ApplyResult.Refused.class);
        return LongStream.rangeClosed(1, 6)
                .filter(sequence -> stream.store().nextSequence(SubjectFilter.ALL, sequence) == sequence)
                .boxed()
                .toList();
    }

    private Entry reset(long sequence) {
        return TestingRecords.reset(stream.consumer("own").id(), sequence);
    }

    @Test
    void changesOfAConsumerRemoveOnlyItsOwnMessagesAlsoAfterARestart() throws IOException {
        restore(SNAPSHOT);
        assertThat(apply(reset(5))).containsExactly(1L, 2L, 3L, 5L, 6L);

        stream.begin(1).write();
        stream = StreamMachine.recover(1, "A", stream.store(), null);

        assertThat(apply(consumer("own", EXPLICIT + ",'filter_subject':'s.2'").deferred()))
                .containsExactly(1L, 2L, 3L, 5L);
        assertThat(apply(deleteConsumer("own"))).containsExactly(1L, 2L, 3L, 5L);
    }

    @Test
    void aNewConsumersAcksRemoveThemAndFreeTheList() {
        restore(SNAPSHOT);
        apply(deleteConsumer("own"));
        apply(consumer("new", EXPLICIT));
        for (long sequence : new long[] {1, 2, 3, 5}) {
            assertThat(stream.features().memoryBytes()).isPositive();
            ConsumerState reader = stream.consumer("new");
            Entry acked = TestingRecords.progress(reader, ops -> {
                ops.deliver(sequence - reader.deliveredStream());
                ops.ack(sequence);
            });
            assertThat(apply(acked)).doesNotContain(sequence);
        }
        assertThat(stream.features().memoryBytes()).isZero();
    }

    @Test
    void aPurgeOrALimitFreesTheList() {
        for (Entry removal : List.of(TestingRecords.purge(">", 0), TestingRecords.update(SNAPSHOT + ",'max_msgs':1"))) {
            restore(SNAPSHOT);
            apply(removal);
            assertThat(stream.features().memoryBytes()).isZero();
        }
    }

    @Test
    void aBacklogWithGapsTakesNoRoomAndOneStep() {
        UnclaimedMessages.Builder builder = new UnclaimedMessages.Builder();
        LongStream.rangeClosed(1, 2_000_000).forEach(i -> builder.add(7 * i, i > 1_000_000));
        UnclaimedMessages list = new UnclaimedMessages();
        builder.fill(list);
        assertThat(list.memoryBytes()).isLessThan(100);
        assertThat(list.skip(7)).isEqualTo(7_000_000);
    }

    @Test
    void theListSkipsExactlyTheUnclaimed() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            UnclaimedMessages.Builder builder = new UnclaimedMessages.Builder();
            NavigableMap<Long, Boolean> messages = new TreeMap<>();
            long last = 0;
            boolean claimed = random.nextBoolean();
            for (int i = 0; i < 500; i++) {
                last += random.nextInt(20) == 0 ? random.nextLong(1, 200) : 1;
                claimed ^= random.nextInt(seed + 1) == 0;
                messages.put(last, claimed);
                builder.add(last, claimed);
            }
            // This one is published after the restore.
            messages.put(last + 1, true);
            UnclaimedMessages list = new UnclaimedMessages();
            builder.fill(list);
            assertThat(messages.keySet())
                    .as("seed %d", seed)
                    .allMatch(s -> messages.get(s) == (list.skip(s) == s))
                    .noneMatch(s -> messages.subMap(s, list.skip(s)).containsValue(true));
        }
    }

    @Test
    void aLaterChangeToInterestRetentionRemovesThem() {
        restore(SNAPSHOT);
        apply(TestingRecords.update("'retention':'limits'"));
        assertThat(apply(TestingRecords.update(SNAPSHOT))).containsExactly(4L, 6L);
    }

    @Test
    void aClientsOwnBackupKeepsOnlyWhatConsumersNeed() {
        restore(INTEREST);
        assertThat(apply(reset(5))).containsExactly(6L);
    }
}
