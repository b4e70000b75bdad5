package io.penstock.jetstream.state;

import static io.penstock.jetstream.state.TestingRecords.SECOND;
import static io.penstock.jetstream.state.TestingRecords.START;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.state.TestingRecords.Entry;
import io.penstock.jetstream.state.consumer.ConsumerState;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Replicas of different releases apply one log. The expected numbers were computed by the state machine of commit 95f1794a
 * from the same random records: a chain of its digests, and of its state hashes, which cover the bytes of a checkpoint.
 */
class ReleaseAgreementTest {
    private static final int SUBJECTS = 4_000;
    private static final int RECORDS = 14_000;
    private static final int COMPARED_EVERY = 700;
    private static final long STEP = SECOND / 100;
    private static final List<String> FILTERS = List.of("", "s.>", "s.*.1", "s.7.*", "s.12.0", "s.*.2", "t.*");
    private static final List<String> POLICIES = List.of("all", "new", "last", "last_per_subject", "last_per_subject");

    @ParameterizedTest
    @CsvSource({
        "1, limits, 1254173188768423204",
        "2, limits, -3379481291880232612",
        "3, interest, 5911145928994290800",
        "4, interest, 1943145199749965146",
        "5, workqueue, 2687808982403943426"
    })
    void theSameRecordsGiveTheSameDigestsAndCheckpoints(long seed, String retention, long expected) {
        Random random = new Random(seed);
        Random slices = new Random(seed);
        String fields = "'duplicate_window':5000000000,'retention':'" + retention + "'";
        StreamMachine stream = TestingRecords.stream(fields, true);
        long chain = 0;
        for (int i = 0; i < RECORDS; i++) {
            Entry record = i == 0
                    ? TestingRecords.consumer("keeper", "'ack_policy':'explicit','filter_subject':'s.*.*'")
                    : i < RECORDS / 2 ? publish(random) : any(random, stream, fields);
            if (i == RECORDS - 1_000) {
                record = TestingRecords.publish(seed % 2 == 0 ? "s.1.1" : "unwanted", "Nats-Rollup: all\r\n");
            }
            TestingRecords.apply(stream, START + i * STEP, record);
            if (slices.nextInt(60) == 0) {
                stream.work();
            }
            if (i % COMPARED_EVERY == COMPARED_EVERY - 1) {
                chain = (chain * 31 + (stream.digest() & Long.MAX_VALUE)) * 31 + stream.stateHash();
            }
        }
        assertThat(chain).isEqualTo(expected);
    }

    private static String subject(Random random) {
        int key = random.nextInt(SUBJECTS);
        return "s." + key / 3 + "." + key % 3;
    }

    private static Entry publish(Random random) {
        String lines = switch (random.nextInt(20)) {
            case 0 -> "Nats-Rollup: sub\r\n";
            case 1 -> "Nats-TTL: " + (1 + random.nextInt(90)) + "s\r\n";
            case 2 -> "Nats-TTL: never\r\n";
            case 3, 4, 5, 6, 7, 8, 9, 10, 11, 12 -> "Nats-Msg-Id: " + random.nextInt(2_000) + "\r\n";
            default -> "";
        };
        return TestingRecords.publish(subject(random), lines);
    }

    private static Entry any(Random random, StreamMachine stream, String fields) {
        long sequence = 1 + random.nextLong(stream.store().state().lastSequence() + 1);
        String name = "c" + random.nextInt(30);
        ConsumerState consumer = stream.isStarting(name) ? null : stream.consumer(name);
        int kind = random.nextInt(1_000);
        if (kind < 30) {
            String filter = pick(random, FILTERS);
            String policy = consumer == null
                    ? pick(random, POLICIES)
                    : consumer.config().deliverPolicy().name().toLowerCase(Locale.ROOT);
            return TestingRecords.consumer(
                    name,
                    "'ack_policy':'explicit','filter_subject':'" + filter + "','deliver_policy':'" + policy + "'");
        } else if (kind < 45) {
            return TestingRecords.deleteConsumer(name);
        } else if (kind < 48) {
            return TestingRecords.reset(2 + random.nextInt(60), random.nextBoolean() ? 0 : sequence);
        } else if (kind < 50) {
            int perSubject = random.nextBoolean() ? -1 : 2;
            long most = random.nextInt(4) > 0 ? -1 : stream.store().state().messages() * 9 / 10 + 1;
            return TestingRecords.update(fields + ",'max_msgs':" + most + ",'max_msgs_per_subject':" + perSubject);
        } else if (kind < 70) {
            return TestingRecords.purge(kind == 50 && sequence % 3 == 0 ? "s.*.2" : subject(random), sequence);
        } else if (kind < 80) {
            return new Entry(RecordType.TICK_V2, new byte[0]);
        } else if (kind < 250) {
            return TestingRecords.remove(sequence);
        }
        consumer = consumer == null ? stream.consumer("keeper") : consumer;
        return kind < 500 ? progress(random, consumer) : publish(random);
    }

    private static Entry progress(Random random, ConsumerState consumer) {
        return TestingRecords.progress(consumer, ops -> {
            for (int left = random.nextInt(6); left > 0; left--) {
                long sequence = Math.max(1, consumer.deliveredStream() - random.nextInt(12));
                switch (random.nextInt(30)) {
                    case 0 -> ops.ackAll(sequence);
                    case 1, 2 -> ops.exhaust(sequence);
                    case 3 -> ops.skip(1);
                    case 4, 5 -> ops.defer(sequence, SECOND);
                    case 6, 7, 8 -> ops.redeliver(sequence);
                    case 9, 10, 11, 12, 13, 14, 15, 16 -> ops.ack(sequence);
                    default -> ops.deliver(1 + random.nextInt(2));
                }
            }
        });
    }

    private static String pick(Random random, List<String> values) {
        return values.get(random.nextInt(values.size()));
    }
}
