package io.penstock.jetstream.state.cut;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StreamStore;
import io.penstock.storage.store.MemoryStreamStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The tables of cuts, at sizes that the simulations do not reach. */
class CutTablesTest {
    private final Random random = new Random(1);
    private final StreamStore store = new MemoryStreamStore();

    private void append(long sequence) {
        store.append(sequence, sequence, "s", new byte[0], 0, 0, 0, 0);
    }

    private static List<Removal> read(byte[] entries) {
        List<Removal> removals = new ArrayList<>();
        for (ByteReader in = new ByteReader(entries); in.hasMore(); ) {
            removals.add(Removal.read(in));
        }
        return removals;
    }

    @Test
    void aScanInSlicesFindsEveryAbsentSequenceAndJumpsOverAGap() {
        long last = 1L << 40;
        LongStream.rangeClosed(3, 60_000)
                .filter(s -> s > 20_000 || random.nextBoolean())
                .forEach(this::append);
        append(last);
        RemovalLog log = new RemovalLog(last, new Erasures());
        int slices = 1;
        while (log.scan(store)) {
            slices++;
        }
        List<Removal> found = read(log.cutAt(last));
        assertThat(slices).isBetween(3, 30);
        assertThat(found).allMatch(r -> store.nextSequence(SubjectFilter.ALL, r.from(), r.to()) == 0);
        assertThat(found.stream().mapToLong(r -> r.to() - r.from() + 1).sum())
                .isEqualTo(last - store.state().messages());
    }

    @Test
    void aLogGivesUpAtItsBound() {
        RemovalLog log = new RemovalLog(Long.MAX_VALUE, new Erasures());
        for (long sequence = 1; sequence < RemovalLog.MAX_BYTES; sequence += 2) {
            log.add(Removal.Cause.DELETED, sequence, sequence, SubjectFilter.ALL);
        }
        assertThat(log.overflown()).isTrue();
        assertThat(log.memoryBytes()).isLessThanOrEqualTo(2L * RemovalLog.MAX_BYTES);
    }

    @Test
    void aNewLogKnowsTheLatestErasures() {
        Erasures erasures = new Erasures();
        long last = Erasures.MIN_KEPT + 1;
        LongStream.rangeClosed(1, last).forEach(erasures::add);
        erasures.forget(last);
        RemovalLog log = new RemovalLogs(erasures).open("M", last);
        assertThat(log.scan(store)).isFalse();
        assertThat(read(log.cutAt(last)))
                .first()
                .isEqualTo(new Removal(Removal.Cause.ERASED, 2, last, SubjectFilter.ALL));
    }

    @Test
    void aMirrorConfirmsErasuresOnlyWithThePageThatEndsTheLog() {
        Erasures erasures = new Erasures();
        LongStream.of(1, 3, 5).forEach(erasures::add);
        RemovalLogs logs = new RemovalLogs(erasures);
        RemovalLog log = logs.openForMirror("M", RemovalLog.Content.ERASURES, 5, new TreeMap<>());
        int first = log.page(1).length;
        int all = log.page(1 << 10).length;
        log.confirm(first);
        assertThat(logs.confirmedErasures("M")).isZero();

        erasures.add(7);
        logs.removed(Removal.Cause.ERASED, 7);
        log.confirm(all - first);
        assertThat(logs.confirmedErasures("M")).isEqualTo(3);
    }

    @Test
    void extraHistoryCountsEachMessageOnce() {
        TreeSet<Long> held = new TreeSet<>();
        LongStream.rangeClosed(1, 3_000).filter(_ -> random.nextInt(4) > 0).forEach(held::add);
        held.forEach(this::append);
        ExtraHistory history = new ExtraHistory();
        TreeSet<Long> expected = new TreeSet<>();
        for (int i = 0; i < 600; i++) {
            long from = random.nextLong(1, 2_990);
            long to = from + random.nextInt(10);
            history.add(store, from, to);
            expected.addAll(held.subSet(from, to + 1));
            if (i % 3 == 0 && !expected.isEmpty()) {
                long oldest = expected.removeFirst();
                assertThat(history.compact(store)).isEqualTo(oldest);
                store.remove(oldest, false);
                held.remove(oldest);
                history.removed(oldest);
            }
            assertThat(history.messages()).isEqualTo(expected.size());
        }
        assertThat(held.stream().filter(history::contains).toList()).isEqualTo(List.copyOf(expected));
    }

    @Test
    void theChangesOfATableRebuildIt() {
        LongTable table = LongTable.ofWidth(2);
        Map<Long, Long> expected = new HashMap<>();
        Map<Long, Long> rebuilt = new HashMap<>();
        LongTable base = null;
        for (int round = 0; round < 100; round++) {
            for (int left = round % 10 == 0 ? 2_000 : 5; left > 0; left--) {
                long key = random.nextInt(3_000);
                if (random.nextBoolean()) {
                    table.set(table.add(key), 1, round);
                    expected.put(key, (long) round);
                } else {
                    table.removeKey(key);
                    expected.remove(key);
                }
            }
            LongTable now = table.copy();
            ByteWriter out = new ByteWriter(64);
            now.writeChanges(base, out);
            LongTable.readChanges(
                    new ByteReader(out.toBytes()),
                    (present, key, value) -> rebuilt.compute(key, (_, _) -> present ? value : null));
            assertThat(rebuilt).isEqualTo(expected);
            base = now;
        }
    }
}
