package io.penstock.jetstream.api.stream;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.api.stream.SlicedRequest.Next;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.MessageGetRequest;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A direct get of the last message of many subjects. Without an upper bound in the request, it also reads what was
 * published between its steps. It loads all messages before it sends the first, so that the result is that of one moment.
 */
final class MultiLastGet implements SlicedRequest.Work {

    private static final int MOST_SUBJECTS = 1024;

    /** Subjects whose older messages are searched in one step. */
    private static final int SEARCHES = 64;

    private final AccountContext account;
    private final DirectReply reply;
    private final SubjectFilter filter;
    private final long lowest;
    private final boolean bounded;
    private final Map<String, Long> lasts = new HashMap<>();

    /** Subjects with messages on both sides of {@link #upTo}. */
    private final ArrayDeque<String> unresolved = new ArrayDeque<>();

    /** Messages loaded before the first is sent, by sequence. The account is charged for them. */
    private final Map<Long, StoredMessage> gathered = new HashMap<>();

    private long upTo;
    private String after;
    private boolean listed;
    private boolean anyMatch;

    /** Whether the account lacked the memory to hold all of the result. */
    private boolean unheld;

    /** The result in rising order; null while it is being collected. */
    private long[] sequences;

    private int position;

    /** @param upTo 0 for the end of the stream */
    MultiLastGet(AccountContext account, DirectReply reply, MessageGetRequest request, long upTo, StreamStore store) {
        this.account = account;
        this.reply = reply;
        this.filter = SubjectFilter.of(
                request.multiLast().stream().map(Subjects::fromUtf8).toList());
        this.lowest = request.seq();
        this.bounded = upTo != 0;
        this.upTo = bounded ? upTo : store.state().lastSequence();
    }

    @Override
    public Next step(StreamStore store, SlicedRequest request) {
        if (sequences == null) {
            boolean complete = collect(store);
            if (lasts.size() > MOST_SUBJECTS) {
                reply.status("413 Too Many Results");
                return Next.DONE;
            }
            if (!complete) {
                return Next.STEP;
            }
            // Results that all lie below the requested sequence are an empty last page.
            if (!anyMatch) {
                reply.status("404 No Results");
                return Next.DONE;
            }
            lasts.replaceAll((subject, last) -> store.storedSize(last) > 0 ? last : lastUpTo(store, subject));
            lasts.values().removeIf(last -> last == 0 || last < lowest);
            long[] sorted =
                    lasts.values().stream().mapToLong(Long::longValue).sorted().toArray();
            if (!gather(store, sorted)) {
                return Next.STEP;
            }
            sequences = sorted;
        }
        return send(store);
    }

    /**
     * Loads a slice of the result, and returns false if more is to be loaded. A slice grows by what was replaced since
     * the last one, so that writers cannot keep the request from ending.
     */
    private boolean gather(StreamStore store, long[] sorted) {
        long room = DirectReply.STEP_BYTES;
        for (long sequence : List.copyOf(gathered.keySet())) {
            if (Arrays.binarySearch(sorted, sequence) < 0) {
                room += DirectReply.size(release(sequence));
            }
        }
        long bytes = 0;
        for (int i = 0; i < sorted.length && !reply.isFull(i, bytes); i++) {
            StoredMessage message = gathered.get(sorted[i]);
            if (message == null) {
                if (room <= 0) {
                    return false;
                }
                if (account.memoryRefusal(store.storedSize(sorted[i])) != null) {
                    unheld = true;
                    return true;
                }
                message = store.load(sorted[i]);
                if (message == null) {
                    continue;
                }
                gathered.put(sorted[i], message);
                account.shared().memory().charge(DirectReply.size(message));
                room -= DirectReply.size(message);
            }
            bytes += DirectReply.size(message);
        }
        return true;
    }

    private StoredMessage release(long sequence) {
        StoredMessage message = gathered.remove(sequence);
        account.shared().memory().charge(-DirectReply.size(message));
        return message;
    }

    @Override
    public void close() {
        List.copyOf(gathered.keySet()).forEach(this::release);
    }

    private boolean collect(StreamStore store) {
        if (!listed && unresolved.isEmpty()) {
            int entries = filter.isLiteral() ? Slices.SUBJECTS : Math.min(Slices.SUBJECTS, Slices.messages(filter));
            after = store.subjects(filter, "", after, entries, this::visit);
            listed = after == null;
        }
        for (int i = 0; i < SEARCHES && !unresolved.isEmpty(); i++) {
            String subject = unresolved.remove();
            add(subject, lastUpTo(store, subject));
        }
        return listed && unresolved.isEmpty() && (bounded || catchUp(store));
    }

    private boolean visit(String subject, SubjectState state) {
        if (state.lastSequence() <= upTo) {
            add(subject, state.lastSequence());
        } else if (bounded && state.firstSequence() <= upTo) {
            unresolved.add(subject);
        }
        return lasts.size() <= MOST_SUBJECTS;
    }

    private long lastUpTo(StreamStore store, String subject) {
        SubjectFilter one = SubjectFilter.of(subject);
        long sequence = store.lastSequence(one, upTo);
        // A stored subject may contain a wildcard, and as a filter it then matches others too.
        while (!one.isLiteral() && sequence > 0 && !subject.equals(store.subjectOf(sequence))) {
            sequence = store.lastSequence(one, sequence - 1);
        }
        return sequence;
    }

    /** Reads one slice of what came since the request; true at the end of the stream. */
    private boolean catchUp(StreamStore store) {
        long last = store.state().lastSequence();
        long end = upTo >= last ? last : store.sliceEnd(upTo + 1, Slices.messages(filter));
        for (long sequence = store.nextSequence(filter, upTo + 1, end);
                sequence > 0;
                sequence = store.nextSequence(filter, sequence + 1, end)) {
            add(store.subjectOf(sequence), sequence);
        }
        upTo = end;
        return end >= last;
    }

    private void add(String subject, long sequence) {
        anyMatch |= sequence > 0;
        if (sequence > 0 && sequence >= lowest) {
            lasts.put(subject, sequence);
        }
    }

    private Next send(StreamStore store) {
        for (; position < sequences.length && !reply.isFull(); position++) {
            if (reply.endsStep()) {
                return Next.STEP;
            }
            long sequence = sequences[position];
            StoredMessage message = gathered.containsKey(sequence) ? release(sequence) : store.load(sequence);
            if (message != null) {
                reply.next(message, sequences.length - position - 1L);
            } else if (unheld) {
                reply.status("429 Too Many Requests");
                return Next.DONE;
            }
        }
        reply.end((long) sequences.length - position, "Nats-UpTo-Sequence: " + upTo + "\r\n");
        return Next.DONE;
    }

    @Override
    public void failed(ApiCall call, RuntimeException cause) {
        reply.failed(cause);
    }
}
