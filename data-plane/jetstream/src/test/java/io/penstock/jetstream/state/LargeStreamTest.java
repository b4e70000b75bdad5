package io.penstock.jetstream.state;

import static io.penstock.jetstream.state.TestingRecords.CLEANUP;
import static io.penstock.jetstream.state.TestingRecords.SECOND;
import static io.penstock.jetstream.state.TestingRecords.START;
import static io.penstock.jetstream.state.TestingRecords.consumer;
import static io.penstock.jetstream.state.TestingRecords.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.state.TestingRecords.Entry;
import io.penstock.protocol.SubjectFilter;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a stream does in slices comes to the same as doing it at once, and what it holds is accounted for. */
class LargeStreamTest {
    private static final String EXPLICIT = "'ack_policy':'explicit'";

    private static void apply(StreamMachine stream, Entry record) {
        assertThat(TestingRecords.apply(stream, START, record)).isNotInstanceOf(ApplyResult.Refused.class);
    }

    private static void fill(StreamMachine stream, int messages, int subjects) {
        for (int i = 0; i < messages; i++) {
            apply(stream, publish("s." + i % 2 + "." + i % subjects, ""));
        }
    }

    private static long messages(StreamMachine stream) {
        return stream.store().state().messages();
    }

    /** Writes a checkpoint and opens another machine on it. */
    private static StreamMachine reopened(StreamMachine stream) throws IOException {
        stream.begin(1).write();
        return StreamMachine.recover(1, "A", stream.store(), null);
    }

    private static long cleanUp(StreamMachine from) throws IOException {
        StreamMachine stream = from;
        int records = 0;
        for (; stream.cleanupUnfinished(); records++) {
            long before = messages(stream);
            stream = reopened(stream);
            apply(stream, CLEANUP);
            assertThat(before - messages(stream)).isLessThanOrEqualTo(2L * Retention.SLICE);
        }
        return records;
    }

    @Test
    void deletingAConsumerOfAnInterestStreamRemovesItsMessagesOverSeveralRecordsAndRestarts() throws IOException {
        StreamMachine stream = TestingRecords.stream("'retention':'interest'", true);
        apply(stream, consumer("even", EXPLICIT + ",'filter_subject':'s.0.*'"));
        apply(stream, consumer("odd", EXPLICIT + ",'filter_subject':'s.1.*'"));
        fill(stream, 10_000, 100);

        apply(stream, TestingRecords.deleteConsumer("odd").deferred());

        assertThat(messages(stream)).isEqualTo(9_500);
        assertThat(cleanUp(stream)).isEqualTo(9);
        assertThat(stream.store().pending(SubjectFilter.of("s.0.*"), 1, false)).isEqualTo(5_000);
        assertThat(messages(stream)).isEqualTo(5_000);
    }

    @Test
    void loweredLimitsAreEnforcedInSlicesAndAPublishMeanwhileDoesNotPayForThem() throws IOException {
        StreamMachine stream = TestingRecords.stream("'max_msgs':-1", true);
        fill(stream, 12_000, 3_000);

        apply(
                stream,
                TestingRecords.update("'max_msgs':500,'max_msgs_per_subject':1").deferred());
        long before = messages(stream);
        apply(stream, publish("s.1.2999", ""));

        assertThat(before).isEqualTo(11_000);
        assertThat(before - messages(stream)).isBetween(0L, 8L);
        assertThat(cleanUp(stream)).isGreaterThan(8);
        assertThat(messages(stream)).isEqualTo(500);
        assertThat(stream.store().state().subjects()).isEqualTo(500);
        assertThat(stream.store().state().firstSequence()).isEqualTo(11_501);
    }

    @Test
    void aFenceCompletesADeferredRemoval() {
        StreamMachine stream = TestingRecords.stream("'max_msgs':-1", true);
        fill(stream, 5_000, 10);
        apply(stream, TestingRecords.update("'max_msgs':10").deferred());

        apply(stream, new Entry(RecordType.FENCE, new byte[] {1}));

        assertThat(messages(stream)).isEqualTo(10);
        assertThat(stream.cleanupUnfinished()).isFalse();
    }

    @Test
    void theStartOfAConsumerIsWhatTheStreamHeldAtItsCreationWheneverTheSearchRuns() {
        List<Long> hashes = new ArrayList<>();
        for (int recordsPerSlice : new int[] {0, 100, 5_000}) {
            StreamMachine stream = TestingRecords.stream("'max_msgs':-1", true);
            apply(stream, publish("z.1", ""));
            fill(stream, 12_000, 6_000);
            apply(stream, consumer("each", EXPLICIT + ",'deliver_policy':'last_per_subject'"));
            apply(stream, consumer("last", EXPLICIT + ",'deliver_policy':'last','filter_subject':'z.*'"));
            assertThat(stream.isStarting("each")).isTrue();
            if (recordsPerSlice == 0) {
                stream.finishWork();
            }
            apply(stream, publish("z.1", "Nats-Rollup: sub\r\n"));
            Random random = new Random(1);
            for (int i = 1; i <= 3_000; i++) {
                int key = random.nextInt(6_100);
                String subject = "s." + key % 2 + "." + key;
                TestingRecords.apply(
                        stream, START, i % 2 == 0 ? publish(subject, "") : TestingRecords.remove(2L * key + i % 3));
                if (recordsPerSlice > 0 && i % recordsPerSlice == 0) {
                    stream.work();
                }
            }
            hashes.add(stream.stateHash());
            assertThat(stream.consumer("each").progress().initial()).hasSize(6_002);
            assertThat(stream.consumer("last").startSequence()).isEqualTo(1);
        }
        assertThat(Set.copyOf(hashes)).hasSize(1);
    }

    @Test
    void aFrozenStateDoesNotSeeLaterChanges() {
        StreamMachine stream = TestingRecords.stream("'duplicate_window':" + SECOND, true);
        for (int i = 0; i < 600; i++) {
            apply(stream, consumer("c" + i, EXPLICIT));
            apply(stream, publish("s", "Nats-Msg-Id: " + i + "\r\nNats-TTL: 1s\r\n"));
            apply(stream, TestingRecords.progress(stream.consumer("c0"), ops -> ops.deliver(1)));
        }
        byte[] before = stream.freeze().get();
        Supplier<byte[]> frozen = stream.freeze();

        apply(stream, TestingRecords.progress(stream.consumer("c0"), ops -> ops.ack(300)));
        apply(stream, consumer("c1", EXPLICIT + ",'description':'changed'"));
        apply(stream, TestingRecords.deleteConsumer("c2"));
        apply(stream, consumer("added", EXPLICIT));
        TestingRecords.apply(stream, START + 2 * SECOND, publish("s", "Nats-Msg-Id: new\r\n"));
        stream.expire(START + 2 * SECOND);

        assertThat(frozen.get()).isEqualTo(before);
        assertThat(stream.freeze().get()).isNotEqualTo(before);
        assertThat(stream.consumer("c0").pending().size()).isEqualTo(599);
    }

    @Test
    void aTickRemovesAsManyMessagesAsItsLimitSays() {
        StreamMachine stream = TestingRecords.stream("'allow_msg_ttl':true", true);
        for (int i = 0; i < 250; i++) {
            apply(stream, publish("s", "Nats-TTL: 1s\r\n"));
        }
        for (long left : new long[] {150, 50, 0}) {
            TestingRecords.apply(stream, START + 2 * SECOND, new Entry(RecordType.TICK, new byte[] {100}));
            assertThat(messages(stream)).isEqualTo(left);
        }
    }

    /** The Serial collector leaves some garbage in place in three of four full collections. */
    private static long heap() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }

    /** The estimate of what is added, over what the heap grew by. */
    private static double estimateOverHeap(String fields, Consumer<StreamMachine> grow) {
        StreamMachine stream = TestingRecords.stream(fields, true);
        apply(stream, consumer("first", EXPLICIT + ",'filter_subject':'other'"));
        long estimate = stream.memoryBytes();
        long heap = heap();
        try {
            grow.accept(stream);
            return (double) (stream.memoryBytes() - estimate) / (heap() - heap);
        } finally {
            Reference.reachabilityFence(stream);
        }
    }

    @Test
    void theEstimateOfMemoryIsNearTheHeap() {
        // An interest stream keeps the ids of messages that nobody wants, and not the messages.
        double ids = estimateOverHeap("'retention':'interest','duplicate_window':" + SECOND, stream -> {
            for (int i = 0; i < 100_000; i++) {
                apply(stream, publish("s", "Nats-Msg-Id: order-" + i + "\r\n"));
            }
        });
        double pending = estimateOverHeap("'max_msgs':-1", stream -> {
            Entry deliveries = TestingRecords.progress(
                    stream.consumer("first"), ops -> IntStream.range(0, 400_000).forEach(_ -> ops.deliver(1)));
            apply(stream, deliveries);
        });
        double consumers = estimateOverHeap("'max_msgs':-1", stream -> {
            for (int i = 0; i < 30_000; i++) {
                apply(stream, consumer("device-" + i, EXPLICIT + ",'filter_subject':'s." + i + "'"));
            }
        });

        assertThat(ids).isBetween(0.6, 1.7);
        assertThat(pending).isBetween(0.6, 1.7);
        assertThat(consumers).as("with the room for a checkpoint").isBetween(1.0, 2.5);
    }
}
