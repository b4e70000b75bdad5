package io.penstock.jetstream.state.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The paged collections against those of the JDK, on random operations. */
class TablesTest {
    private final Random random = new Random(16);

    private static Map<Long, Long> rows(LongTable table) {
        Map<Long, Long> rows = new LinkedHashMap<>();
        for (int at = table.first(); at != LongTable.NONE; at = table.next(at)) {
            rows.put(table.get(at, 0), table.get(at, 1));
        }
        return rows;
    }

    @Test
    void aLongTableIsASortedMapAndItsCopiesStayAsTheyWere() {
        LongTable table = LongTable.ofWidth(2);
        TreeMap<Long, Long> model = new TreeMap<>();
        for (int round = 0; round < 40; round++) {
            LongTable copy = table.copy();
            TreeMap<Long, Long> copied = new TreeMap<>(model);
            for (int i = 0; i < 2_000; i++) {
                boolean rising = round % 3 == 0 && !model.isEmpty();
                long key = rising ? model.lastKey() + 1 : random.nextLong(8_000);
                Long ceiling = model.ceilingKey(key);
                int at = table.ceiling(key);
                assertThat(at == LongTable.NONE ? null : table.get(at, 0)).isEqualTo(ceiling);
                if (random.nextInt(10) < (round % 8 < 4 ? 8 : 1)) {
                    table.set(table.add(key), 1, i);
                    model.put(key, (long) i);
                } else if (!model.isEmpty()) {
                    long victim = ceiling == null ? model.firstKey() : ceiling;
                    assertThat(table.removeKey(victim)).isTrue();
                    model.remove(victim);
                }
            }
            assertThat(List.copyOf(rows(table).entrySet())).isEqualTo(List.copyOf(model.entrySet()));
            assertThat(table.size()).isEqualTo(model.size());
            assertThat(rows(copy)).isEqualTo(copied);
        }
        model.keySet().forEach(table::removeKey);
        assertThat(table.memoryBytes()).isEqualTo(LongTable.ofWidth(2).memoryBytes());
    }

    @Test
    void aSequenceBitmapIsASortedSet() {
        for (long span : new long[] {4_000, 400_000, Long.MAX_VALUE}) {
            SequenceBitmap bitmap = new SequenceBitmap();
            TreeSet<Long> model = new TreeSet<>();
            for (int i = 0; i < 10_000; i++) {
                long sequence = random.nextLong(1, span);
                Long higher = model.higher(sequence);
                assertThat(bitmap.after(sequence)).isEqualTo(higher == null ? 0 : higher);
                assertThat(bitmap.contains(sequence)).isNotEqualTo(model.add(sequence));
                bitmap.add(sequence);
            }
            assertThat(bitmap.stream().boxed().toList()).isEqualTo(List.copyOf(model));
            assertThat(bitmap.size()).isEqualTo(model.size());
            assertThat(bitmap.memoryBytes()).isLessThan(SequenceBitmap.memoryBytesOf(model.size(), span));
        }
    }

    @Test
    void sortedPagesAreASortedSetAndTheirCopiesStayAsTheyWere() {
        SortedPages<Integer, Integer> pages = new SortedPages<>(value -> value);
        TreeSet<Integer> model = new TreeSet<>();
        for (int round = 0; round < 30; round++) {
            SortedPages<Integer, Integer> copy = pages.copy();
            List<Integer> copied = List.copyOf(model);
            for (int i = 0; i < 2_000; i++) {
                int key = random.nextInt(5_000);
                if (random.nextInt(10) < (round % 10 < 3 ? 9 : 0)) {
                    pages.put(key);
                    pages.tag(key, key);
                    model.add(key);
                } else {
                    assertThat(pages.removeKey(key) != null).isEqualTo(model.remove(key));
                }
                Iterator<Integer> behind = pages.from(key);
                assertThat(behind.hasNext() ? behind.next() : null).isEqualTo(model.ceiling(key));
            }
            int offset = random.nextInt(model.size() + 2);
            assertThat(pages.slice(offset, 300))
                    .isEqualTo(model.stream().skip(offset).limit(300).toList());
            assertThat(pages.foldTags(1, (sum, tag) -> sum * 31 + tag))
                    .isEqualTo(model.stream().mapToLong(i -> i).reduce(1, (sum, tag) -> sum * 31 + tag));
            assertThat(List.copyOf(copy)).isEqualTo(copied);
        }
    }

    private String subject(boolean wildcards) {
        List<String> tokens = new ArrayList<>();
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            int kind = random.nextInt(wildcards ? 6 : 4);
            tokens.add(List.of("a", "ab", "a-", "b", "*", left == 1 ? ">" : "*").get(kind));
        }
        return String.join(".", tokens);
    }

    @Test
    void theFilterIndexFindsWhatTestingEachFilterFinds() {
        FilterIndex<Integer> index = new FilterIndex<>();
        List<String> patterns = new ArrayList<>();
        for (int id = 0; id < 300; id++) {
            patterns.add(subject(true));
            index.put(SubjectFilter.of(patterns.getLast()), id, id);
            String literal = subject(false);
            List<String> asked =
                    Stream.generate(() -> subject(true)).limit(1 + id % 12).toList();
            List<Integer> matching = new ArrayList<>();
            List<Integer> overlapping = new ArrayList<>();
            index.anyMatching(literal, found -> !matching.add(found));
            index.anyOverlapping(SubjectFilter.of(asked), found -> !overlapping.add(found));

            assertThat(matching.stream().sorted().toList())
                    .isEqualTo(ids(patterns, other -> Subjects.matches(other, literal)));
            assertThat(overlapping.stream().distinct().sorted().toList())
                    .isEqualTo(ids(patterns, other -> asked.stream().anyMatch(one -> Subjects.overlap(other, one))));
        }
    }

    /** Retention depends on these answers, so they must stay those of earlier releases. */
    @Test
    void aLargeFilterIndexFindsAnEmptyTokenOnlyUnderAStar() {
        FilterIndex<String> index = new FilterIndex<>();
        IntStream.range(0, 20).forEach(id -> index.put(SubjectFilter.of("other." + id), id, "other"));
        List.of("a.*.b", "a.>", ">").forEach(pattern -> index.put(SubjectFilter.of(pattern), 99, pattern));
        List<String> found = new ArrayList<>();

        index.anyMatching("a..b", pattern -> !found.add(pattern));

        assertThat(found).containsExactlyInAnyOrder("a.*.b", ">");
    }

    private static List<Integer> ids(List<String> patterns, Predicate<String> test) {
        return IntStream.range(0, patterns.size())
                .filter(id -> test.test(patterns.get(id)))
                .boxed()
                .toList();
    }

    @Test
    void aBurstOfIdsExpiresAtOnceAndIsFreedBitByBit() {
        DedupeWindow window = new DedupeWindow();
        for (int i = 1; i <= 10_000; i++) {
            window.add("id" + i, i, i);
        }
        Consumer<ByteWriter> frozen = window.freeze();

        assertThat(window.find("id9000", 10_000, 1_000)).isZero();
        assertThat(window.find("id9001", 10_000, 1_000)).isEqualTo(9_001);
        assertThat(window.find("id9000", 10_000, 1_000_000))
                .as("a longer window brings nothing back")
                .isZero();
        assertThat(window.held()).isBetween(9_900L, 9_999L);
        window.add("id100", 10_001, 10_000);
        for (int i = 0; i < 2_000; i++) {
            assertThat(window.find("id100", 10_000, 1_000)).isEqualTo(10_001);
        }
        assertThat(window.held()).isEqualTo(1_001);
        window.expire(11_000, 1_000);
        assertThat(window.memoryBytes()).isZero();

        ByteWriter out = new ByteWriter(16);
        frozen.accept(out);
        window.decode(new ByteReader(out.toBytes()));
        assertThat(window.held()).isEqualTo(10_000);
        assertThat(window.find("id100", 10_000, 1_000_000)).isEqualTo(100);
    }
}
