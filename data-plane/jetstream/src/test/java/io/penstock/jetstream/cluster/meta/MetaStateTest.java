package io.penstock.jetstream.cluster.meta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.protocol.jetstream.StorageType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The running totals of the metadata, and its versions. */
class MetaStateTest {
    private static final List<String> GROUPS = List.of("G", "H", "solo:n1");
    private static final List<String> ACCOUNTS = List.of("A", "B");

    private static final MetaListener NOBODY = new MetaListener() {
        @Override
        public void node(NodeEntry before, NodeEntry node) {}

        @Override
        public void group(GroupEntry before, GroupEntry group) {}

        @Override
        public void stream(StreamAssignment stream) {}

        @Override
        public void removed(String account, String stream, long generation) {}
    };

    private final MetaApplier applier = new MetaApplier(MetaState.EMPTY);
    private long index;

    private void apply(MetaRecord record) {
        applier.apply(++index, index, record, false, NOBODY);
    }

    private static byte[] config(String name, int replicas, long maxBytes, String storage, String tag) {
        return ("{\"name\":\"%s\",\"subjects\":[\"%s\"],\"num_replicas\":%d,\"max_bytes\":%d,\"storage\":\"%s\","
                        + "\"placement\":{\"tags\":[\"%s\"]}}")
                .formatted(name, name, replicas, maxBytes, storage, tag)
                .getBytes(StandardCharsets.UTF_8);
    }

    private MetaRecord randomRecord(Random random) {
        String account = ACCOUNTS.get(random.nextInt(2));
        String name = "S" + random.nextInt(8);
        String group = GROUPS.get(random.nextInt(3));
        byte[] config = config(
                name,
                1 + random.nextInt(3),
                random.nextInt(100) - 1,
                random.nextBoolean() ? "file" : "memory",
                "t" + random.nextInt(9));
        StreamAssignment stream = applier.state().stream(account, name);
        if (stream == null) {
            return new MetaRecord.StreamSet(account, name, 0, config, group, null);
        }
        return switch (random.nextInt(4)) {
            case 0 -> new MetaRecord.StreamDeleted(account, name, stream.generation());
            case 1 -> new MetaRecord.StreamMoved(account, name, stream.generation(), stream.version());
            case 2 -> new MetaRecord.StreamChanged(account, name, stream.generation(), "", config, 0, null);
            default -> new MetaRecord.StreamChanged(account, name, stream.generation(), group, config, 0, null);
        };
    }

    private static List<StreamAssignment> streams(MetaState state, String account) {
        List<StreamAssignment> all = new ArrayList<>();
        state.accountStreams(account).iterator().forEachRemaining(all::add);
        return all;
    }

    private static AccountIndex.Reserved walk(MetaState state, String account, int tier, String without) {
        int count = 0;
        long[] bytes = new long[2];
        for (StreamAssignment stream : streams(state, account)) {
            int replicas = stream.config().numReplicas();
            int desired = state.desired(stream).numReplicas();
            if ((tier == 0 || tier == replicas || tier == desired)
                    && !stream.stream().equals(without)) {
                count++;
                bytes[stream.config().storage() == StorageType.MEMORY ? 0 : 1] +=
                        Math.max(0, stream.config().maxBytes()) * (tier == 0 ? Math.max(replicas, desired) : 1);
            }
        }
        return new AccountIndex.Reserved(count, bytes[0], bytes[1]);
    }

    private static void checkGroup(MetaState state, String group) {
        List<StreamAssignment> expected = ACCOUNTS.stream()
                .flatMap(account -> streams(state, account).stream())
                .filter(s -> s.group().equals(group) || s.target().equals(group))
                .toList();
        GroupIndex actual = state.groupStreams(group);
        assertThat(Set.copyOf(actual.all())).isEqualTo(Set.copyOf(expected));
        assertThat(actual.hasAccount("A"))
                .isEqualTo(expected.stream().anyMatch(s -> s.account().equals("A")));
        assertThat(actual.reserved(StorageType.FILE))
                .isEqualTo(expected.stream()
                        .filter(s -> s.config().storage() == StorageType.FILE)
                        .mapToLong(s -> Math.max(0, s.config().maxBytes()))
                        .sum());
        assertThat(actual.tags())
                .isEqualTo(expected.stream()
                        .flatMap(s ->
                                (s.target().equals(group) ? state.desired(s) : s.config()).placement().tags().stream())
                        .distinct()
                        .sorted()
                        .toList());
    }

    @Test
    void totalsEqualAWalkOverAllStreamsAfterEveryChange() {
        Random random = new Random(1);
        for (int i = 0; i < 1000; i++) {
            apply(randomRecord(random));
            MetaState state = i % 50 == 0 ? MetaState.decode(applier.state().encode()) : applier.state();
            int tier = random.nextInt(4);
            String without = random.nextBoolean() ? null : "S" + random.nextInt(8);
            assertThat(state.accountStreams("A").reserved(tier, without)).isEqualTo(walk(state, "A", tier, without));
            GROUPS.forEach(group -> checkGroup(state, group));
        }
    }

    @Test
    void reservationsBeyondALongNeitherOverflowNorLinger() {
        for (int i = 0; i < 3; i++) {
            apply(new MetaRecord.StreamSet(
                    "A", "S" + i, 0, config("S" + i, 3, Long.MAX_VALUE, "file", "t"), "G", null));
        }
        apply(new MetaRecord.StreamSet("A", "SMALL", 0, config("SMALL", 3, 10, "file", "t"), "G", null));
        assertThat(applier.state().accountStreams("A").reserved(0, null).storage())
                .isEqualTo(QuotaKey.MAX_AMOUNT);
        for (int i = 0; i < 3; i++) {
            apply(new MetaRecord.StreamDeleted("A", "S" + i, i + 1));
        }
        assertThat(applier.state().accountStreams("A").reserved(0, null).storage())
                .isEqualTo(30);
    }

    @Test
    void aVersionStaysAsItWasWhileRecordsAreApplied() {
        Random random = new Random(2);
        IntStream.range(0, 50).forEach(i -> apply(randomRecord(random)));
        MetaState version = applier.state();
        byte[] before = version.encode();
        IntStream.range(0, 50).forEach(i -> apply(randomRecord(random)));
        assertThat(applier.state().encode()).isNotEqualTo(before);
        assertThat(version.encode()).isEqualTo(before);
    }

    @Test
    void twoNewStreamsInOneEntryBreakAnInvariant() {
        apply(new MetaRecord.StreamSet("A", "S", 0, config("S", 1, -1, "file", "t"), "G", null));
        MetaRecord second = new MetaRecord.StreamSet("A", "T", 0, config("T", 1, -1, "file", "t"), "G", null);

        assertThatThrownBy(() -> applier.apply(index, index, second, false, NOBODY))
                .isInstanceOf(AssertionError.class)
                .hasMessage("T has the generation of another stream");
    }
}
