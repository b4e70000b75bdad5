package io.penstock.jetstream.mqtt.retained;

import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.RetainedPage;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Reads one page of retained messages, at a bounded cost. Owned by the stream's loop. */
final class RetainedScan {
    private static final int MAX_PAGE_MESSAGES = 256;
    private static final int MAX_PAGE_BYTES = 64 << 10;
    private static final int MAX_SCANNED = 4_096;

    private final StreamStore store;
    private final long upTo;
    private final TreeSet<Long> matches = new TreeSet<>();
    private final List<MqttMessage> messages = new ArrayList<>();

    /** Every match up to this sequence has been found. */
    private final long searchedTo;

    private int bytes;
    private long prefetched;

    RetainedScan(StreamStore store, String pattern, RetainedPage.Cursor from) {
        this.store = store;
        this.upTo = Math.min(from.upTo(), store.state().lastSequence());
        SubjectFilter filter = SubjectFilter.of(pattern);
        this.searchedTo = findInIndex(pattern, filter, from.after()) ? upTo : scan(filter, from.after());
    }

    /** A device usually asks for a few topics under one prefix, which the subject index finds without a scan. */
    private boolean findInIndex(String pattern, SubjectFilter filter, long after) {
        if (Subjects.isValidLiteral(pattern)) {
            note(store.subject(pattern), after);
            return true;
        }
        String rest = store.subjects(filter, "", null, MAX_PAGE_MESSAGES, (_, held) -> {
            note(held, after);
            return true;
        });
        return rest == null;
    }

    private void note(SubjectState held, long after) {
        if (held != null && held.lastSequence() > after && held.lastSequence() <= upTo) {
            matches.add(held.lastSequence());
        }
    }

    private long scan(SubjectFilter filter, long after) {
        matches.clear();
        long end = Math.min(upTo, store.sliceEnd(after + 1, MAX_SCANNED));
        long sequence = after;
        while (matches.size() < MAX_PAGE_MESSAGES) {
            sequence = store.nextSequence(filter, sequence + 1, end);
            if (sequence == 0) {
                return end;
            }
            matches.add(sequence);
        }
        return sequence;
    }

    /** Loads the page. Returns null when it is complete, or a disk read to run off the loop before the next call. */
    Runnable load() {
        while (!matches.isEmpty() && bytes < MAX_PAGE_BYTES) {
            long sequence = matches.first();
            Runnable read = sequence == prefetched ? null : store.prefetch(sequence);
            if (read != null) {
                prefetched = sequence;
                return read;
            }
            StoredMessage stored = store.load(matches.removeFirst());
            if (stored != null) {
                byte[] headers = HeaderEdits.without(stored.headers(), RetainedWire.TTL_HEADER);
                messages.add(new MqttMessage(stored.subject(), headers, stored.payload()));
                bytes += messages.getLast().size();
            }
        }
        return null;
    }

    RetainedPage page() {
        long after = matches.isEmpty() ? searchedTo : matches.first() - 1;
        return new RetainedPage(messages, after >= upTo ? null : new RetainedPage.Cursor(after, upTo));
    }
}
