package io.penstock.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.RemoteRead;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** What a store should do, in the plainest way. */
final class StoreModel {
    static final List<SubjectFilter> FILTERS = List.of(
            SubjectFilter.ALL,
            SubjectFilter.of("a.1"),
            SubjectFilter.of("a.*"),
            SubjectFilter.of("a.>"),
            SubjectFilter.of("*.2"),
            SubjectFilter.of("b.0", "b.1", "zz"),
            SubjectFilter.of("b.>", "a.3"),
            SubjectFilter.of("c.*.x"),
            SubjectFilter.of("none.>"));

    private static final List<String> PREFIXES = List.of("", "", "a", "a.1", "a.\u00e9", "b.", "c.1.x.2", "zzz");

    final TreeMap<Long, StoredMessage> messages = new TreeMap<>();
    long last;
    long lastTime;

    private final int overhead;
    private final int headersOverhead;

    StoreModel(boolean file) {
        overhead = file ? 30 : 16;
        headersOverhead = file ? 4 : 0;
    }

    private long size(StoredMessage message) {
        return (long) overhead
                + message.subject().length()
                + message.payload().length
                + (message.headers().length > 0 ? headersOverhead + message.headers().length : 0);
    }

    long first() {
        return messages.isEmpty() ? last + 1 : messages.firstKey();
    }

    List<Long> matching(SubjectFilter filter, long from, long upTo) {
        List<Long> found = new ArrayList<>();
        if (from <= upTo) {
            messages.subMap(Math.max(0, from), true, upTo, true).forEach((sequence, message) -> {
                if (filter.matches(message.subject())) {
                    found.add(sequence);
                }
            });
        }
        return found;
    }

    SortedMap<String, SubjectState> subjects(SubjectFilter filter) {
        TreeMap<String, SubjectState> states = new TreeMap<>();
        messages.forEach((sequence, message) -> {
            if (filter.matches(message.subject())) {
                states.merge(
                        message.subject(),
                        new SubjectState(1, sequence, sequence),
                        (a, b) -> new SubjectState(a.messages() + 1, a.firstSequence(), b.lastSequence()));
            }
        });
        return states;
    }

    List<Long> lastPerSubject(SubjectFilter filter, long upTo) {
        Map<String, Long> lasts = new TreeMap<>();
        for (long sequence : matching(filter, 0, upTo)) {
            lasts.put(messages.get(sequence).subject(), sequence);
        }
        return lasts.values().stream().sorted().toList();
    }

    long purge(SubjectFilter filter, long below, long keep) {
        List<Long> all = matching(filter, 0, last);
        List<Long> removing = new ArrayList<>(all.subList(0, (int) Math.max(0, all.size() - keep)));
        removing.removeIf(sequence -> below > 0 && sequence >= below);
        removing.forEach(messages::remove);
        return removing.size();
    }

    void assertSame(StreamStore store, Random random) {
        assertState(store);
        for (long sequence = 0; sequence <= last + 1; sequence++) {
            Runnable prefetch = sequence % 3 == 0 ? store.prefetch(sequence) : null;
            if (prefetch != null) {
                prefetch.run();
            }
            if (prefetch instanceof RemoteRead remote) {
                remote.release();
            }
            assertMessage(TestingUploader.load(store, sequence), messages.get(sequence));
            if (messages.containsKey(sequence) && store.prefetch(sequence) == null) {
                assertThat(store.view(sequence).payload())
                        .isEqualTo(ByteBuffer.wrap(messages.get(sequence).payload()));
            }
        }
        for (SubjectFilter filter : FILTERS) {
            assertSearches(store, filter, random.nextLong(last + 2));
            assertRange(store, filter, random.nextLong(last + 2), random.nextLong(last + 3));
            assertPages(store, filter, random);
            TreeMap<String, SubjectState> found = new TreeMap<>();
            List<String> order = new ArrayList<>();
            store.subjects(filter, (name, state) -> {
                order.add(name);
                found.put(name, state);
                return true;
            });
            assertThat(found).isEqualTo(subjects(filter));
            assertThat(order).isEqualTo(List.copyOf(found.keySet()));
        }
        List<Long> missing = new ArrayList<>();
        store.deleted(missing::add);
        List<Long> expected = new ArrayList<>();
        for (long sequence = first(); sequence <= last && !messages.isEmpty(); sequence++) {
            if (!messages.containsKey(sequence)) {
                expected.add(sequence);
            }
        }
        assertThat(missing).isEqualTo(expected);
        long time = random.nextLong(lastTime + 20);
        long at = messages.values().stream()
                .filter(message -> message.timestampNanos() >= time)
                .mapToLong(StoredMessage::sequence)
                .findFirst()
                .orElse(last + 1);
        assertThat(store.sequenceAt(time)).as("at time %d", time).isEqualTo(at);
    }

    /** Checks the calls that archiving relies on. */
    void assertArchived(StreamStore store, long lastArchived, Random random) {
        assertThat(store.archivedBytes()).isEqualTo(bytesBetween(0, lastArchived));
        long from = random.nextLong(last + 1);
        long to = from + random.nextLong(last + 1);
        long bytes = bytesBetween(from, to);
        assertThat(store.bytesBetween(from, to)).isEqualTo(bytes);
        if (bytes > 0) {
            assertThat(store.rangeEnd(from, bytes)).isEqualTo(messages.floorKey(to));
        }
        try (FrozenMessages frozen = store.freeze(from, to)) {
            for (StoredMessage message : messages.subMap(from, to + 1).values()) {
                assertMessage(frozen.next(), message);
                assertThat(store.timestampOf(message.sequence())).isEqualTo(message.timestampNanos());
            }
            assertThat(frozen.next()).isNull();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long bytesBetween(long from, long to) {
        return messages.subMap(from, to + 1).values().stream()
                .mapToLong(this::size)
                .sum();
    }

    private void assertRange(StreamStore store, SubjectFilter filter, long from, long to) {
        String range = filter + " from " + from + " to " + to;
        List<Long> within = matching(filter, from, to);
        List<Long> lasts = lastPerSubject(SubjectFilter.ALL, last);
        assertThat(store.nextSequence(filter, from, to)).as(range).isEqualTo(within.isEmpty() ? 0 : within.getFirst());
        assertThat(store.lastSequence(filter, from, to)).as(range).isEqualTo(within.isEmpty() ? 0 : within.getLast());
        assertThat(store.pending(filter, from, to, false)).as(range).isEqualTo(within.size());
        assertThat(store.pending(filter, from, to, true))
                .as(range)
                .isEqualTo(within.stream().filter(lasts::contains).count());
        assertThat(store.isLastOfSubject(from)).as(range).isEqualTo(lasts.contains(from));
        List<Long> behind = matching(SubjectFilter.ALL, from, last);
        int slice = 1 + (int) to % 40;
        assertThat(store.sliceEnd(from, slice))
                .as(range)
                .isEqualTo(behind.size() < slice ? last : behind.get(slice - 1));
        List<Long> missing = new ArrayList<>();
        store.deleted(from, to, missing::add);
        assertThat(missing)
                .as(range)
                .isEqualTo(LongStream.rangeClosed(Math.max(from, first()), Math.min(to, last))
                        .filter(sequence -> !messages.containsKey(sequence))
                        .boxed()
                        .toList());
    }

    /** Pages that the bound or the visitor ends add up to the whole list. */
    private void assertPages(StreamStore store, SubjectFilter filter, Random random) {
        String prefix = PREFIXES.get(random.nextInt(PREFIXES.size()));
        List<Map.Entry<String, SubjectState>> found = new ArrayList<>();
        String after = null;
        do {
            int most = 1 + random.nextInt(40);
            int before = found.size();
            after = store.subjects(
                    filter,
                    prefix,
                    after,
                    most,
                    (name, state) -> found.add(Map.entry(name, state)) && random.nextInt(9) > 0);
            assertThat(found.size() - before).isLessThanOrEqualTo(most);
        } while (after != null);
        assertThat(found)
                .as("%s with prefix '%s'", filter, prefix)
                .isEqualTo(subjects(filter).entrySet().stream()
                        .filter(entry -> entry.getKey().startsWith(prefix))
                        .toList());
    }

    void assertState(StreamStore store) {
        long sum = messages.values().stream().mapToLong(this::size).sum();
        long count = messages.size();
        assertThat(store.state())
                .isEqualTo(new StreamState(
                        count,
                        sum,
                        first(),
                        messages.isEmpty()
                                ? 0
                                : messages.firstEntry().getValue().timestampNanos(),
                        last,
                        lastTime,
                        subjects(SubjectFilter.ALL).size(),
                        messages.isEmpty() ? 0 : last - first() + 1 - count));
    }

    private void assertSearches(StreamStore store, SubjectFilter filter, long at) {
        List<Long> behind = matching(filter, at, last);
        List<Long> before = matching(filter, 0, at);
        assertThat(store.nextSequence(filter, at))
                .as("next %s from %d", filter, at)
                .isEqualTo(behind.isEmpty() ? 0 : behind.getFirst());
        assertMessage(store.next(filter, at), behind.isEmpty() ? null : messages.get(behind.getFirst()));
        assertThat(store.lastSequence(filter, at))
                .as("last %s up to %d", filter, at)
                .isEqualTo(before.isEmpty() ? 0 : before.getLast());
        assertThat(store.pending(filter, at, false))
                .as("pending %s from %d", filter, at)
                .isEqualTo(behind.size());
        assertThat(store.pendingWithoutScan(filter, at)).isIn(-1L, (long) behind.size());
        assertThat(store.pending(filter, at, true))
                .as("pending last %s from %d", filter, at)
                .isEqualTo(lastPerSubject(filter, last).stream()
                        .filter(sequence -> sequence >= at)
                        .count());
        List<Long> lasts = new ArrayList<>();
        store.lastPerSubject(filter, at, lasts::add);
        assertThat(lasts).as("last per subject %s up to %d", filter, at).isEqualTo(lastPerSubject(filter, at));
    }

    private static void assertMessage(StoredMessage actual, StoredMessage expected) {
        if (expected == null) {
            assertThat(actual).isNull();
            return;
        }
        assertThat(actual).as("message %d", expected.sequence()).isNotNull();
        assertThat(actual.sequence()).isEqualTo(expected.sequence());
        assertThat(actual.timestampNanos()).isEqualTo(expected.timestampNanos());
        assertThat(actual.subject()).isEqualTo(expected.subject());
        assertThat(actual.headers()).isEqualTo(expected.headers());
        assertThat(actual.payload()).isEqualTo(expected.payload());
    }
}
