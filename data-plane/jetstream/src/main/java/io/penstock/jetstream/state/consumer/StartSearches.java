package io.penstock.jetstream.state.consumer;

import io.penstock.jetstream.state.index.SequenceBitmap;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.DeliverPolicy;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Puts new consumers where their deliver policy says.
 *
 * <p>For the policies last and last_per_subject that can mean visiting every subject. The search then goes on in slices
 * while further records are applied, and still finds what the stream held at the consumer's creation: before a subject
 * changes that the search has not reached, its last sequence is taken. The outcome therefore does not depend on when the
 * slices run, and replicas may run them as they like. Whoever needs the outcome sooner calls {@link #finish}.
 */
public final class StartSearches {
    private static final int SUBJECTS_PER_SLICE = 1_000;

    /** What the record that creates the consumer looks at; an entry may hold many such records. */
    private static final int SUBJECTS_SEARCHED_AT_ONCE = 128;

    private static final int MESSAGES_SEARCHED_AT_ONCE = 256;
    private static final int PINNED_BYTES = 112;

    private static final class Search {
        private final SubjectFilter filter;

        /** The stream's last sequence at the consumer's creation. */
        private final long last;

        /** Null when only the highest is wanted. */
        private final SequenceBitmap sequences;

        /** Subjects ahead of the search that were taken before they changed. */
        private final Set<String> pinned = new HashSet<>();

        private long highest;
        private String after;

        Search(SubjectFilter filter, long last, boolean perSubject) {
            this.filter = filter;
            this.last = last;
            this.sequences = perSubject ? new SequenceBitmap() : null;
        }

        void take(long sequence) {
            highest = Math.max(highest, sequence);
            if (sequences != null) {
                sequences.add(sequence);
            }
        }
    }

    private final StreamStore store;
    private final ConsumerTable consumers;
    private final Consumer<ConsumerState> started;

    /** By the consumer's name, oldest first. */
    private final LinkedHashMap<String, Search> searches = new LinkedHashMap<>(2);

    /** @param started hears of each consumer once it has its start */
    public StartSearches(StreamStore store, ConsumerTable consumers, Consumer<ConsumerState> started) {
        this.store = store;
        this.consumers = consumers;
        this.started = started;
    }

    /** Gives a new consumer its start, or begins the search for it. */
    public void begin(ConsumerState consumer, StreamConfig stream) {
        StreamState state = store.state();
        ConsumerConfig config = consumer.config();
        long first = Math.max(1, state.firstSequence());
        long afterLast = state.lastSequence() + 1;
        long start = switch (config.deliverPolicy()) {
            case ALL -> first;
            case NEW -> afterLast;
            case LAST -> lastNearby(consumer.filter(), state);
            case BY_START_SEQUENCE -> Math.max(first, config.optStartSeq());
            case BY_START_TIME ->
                Math.min(afterLast, Math.max(first, store.sequenceAt(GoTime.nanos(config.optStartTime()))));
            case LAST_PER_SUBJECT -> stream.maxMsgsPerSubject() == 1 ? first : 0;
        };
        if (start > 0) {
            started.accept(consumers.edit(consumer, c -> c.startAt(start)));
            return;
        }
        boolean perSubject = config.deliverPolicy() == DeliverPolicy.LAST_PER_SUBJECT;
        searches.put(consumer.name(), new Search(consumer.filter(), state.lastSequence(), perSubject));
        advance(consumer.name(), SUBJECTS_SEARCHED_AT_ONCE);
    }

    /** The start of deliver policy last, or 0 when the newest messages do not tell. */
    private long lastNearby(SubjectFilter filter, StreamState state) {
        boolean fewSubjects = filter.isLiteral() && filter.patterns().size() <= SUBJECTS_SEARCHED_AT_ONCE;
        boolean cheap = filter.isAll() || fewSubjects || state.messages() <= MESSAGES_SEARCHED_AT_ONCE;
        long from = cheap ? 0 : state.lastSequence() - MESSAGES_SEARCHED_AT_ONCE;
        long found = store.lastSequence(filter, from, Long.MAX_VALUE);
        return found == 0 && cheap ? state.lastSequence() + 1 : found;
    }

    public boolean isEmpty() {
        return searches.isEmpty();
    }

    /** Whether this consumer has no start yet. */
    public boolean contains(String name) {
        return searches.containsKey(name);
    }

    /** Runs one slice of the oldest search; answers whether more is left. */
    public boolean advance() {
        if (!searches.isEmpty()) {
            advance(searches.firstEntry().getKey(), SUBJECTS_PER_SLICE);
        }
        return !searches.isEmpty();
    }

    private void advance(String name, int subjects) {
        Search search = searches.get(name);
        int most = Math.max(1, subjects / search.filter.cost());
        search.after = store.subjects(search.filter, "", search.after, most, (subject, state) -> {
            if (state.lastSequence() <= search.last && !search.pinned.contains(subject)) {
                search.take(state.lastSequence());
            }
            return true;
        });
        if (search.after != null) {
            return;
        }
        searches.remove(name);
        started.accept(consumers.edit(consumers.get(name), consumer -> {
            if (search.sequences != null) {
                consumer.startWith(search.sequences, search.last);
            } else {
                consumer.startAt(search.highest == 0 ? search.last + 1 : search.highest);
            }
        }));
    }

    /** Completes the search of one consumer, if it has one. */
    public void finish(String name) {
        while (searches.containsKey(name)) {
            advance(name, SUBJECTS_PER_SLICE);
        }
    }

    public void finishAll() {
        while (!searches.isEmpty()) {
            advance();
        }
    }

    /** Completes the searches on which it depends whether a consumer needs this message. */
    public void finishFor(long sequence) {
        if (!searches.isEmpty() && searches.lastEntry().getValue().last >= sequence) {
            finishAll();
        }
    }

    /** To be called before a message of this subject is stored or removed. */
    public void beforeChange(String subject) {
        if (searches.isEmpty() || subject == null) {
            return;
        }
        SubjectState held = store.subject(subject);
        for (Search search : searches.values()) {
            boolean ahead = search.after == null || subject.compareTo(search.after) > 0;
            boolean old = held != null && held.lastSequence() <= search.last;
            if (ahead && old && search.filter.matches(subject) && search.pinned.add(subject)) {
                search.take(held.lastSequence());
            }
        }
    }

    /** To be called before messages that match a filter are removed. */
    public void beforePurge(SubjectFilter filter) {
        if (filter.isLiteral()) {
            filter.patterns().forEach(this::beforeChange);
        } else {
            finishAll();
        }
    }

    /** The consumer was deleted. */
    public void cancel(String name) {
        searches.remove(name);
    }

    /** The store is closed. */
    public void cancelAll() {
        searches.clear();
    }

    public long memoryBytes() {
        long bytes = 0;
        for (Search search : searches.values()) {
            bytes += (long) search.pinned.size() * PINNED_BYTES;
            bytes += search.sequences == null ? 0 : search.sequences.memoryBytes();
        }
        return bytes;
    }
}
