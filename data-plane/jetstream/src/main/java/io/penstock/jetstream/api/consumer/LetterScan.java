package io.penstock.jetstream.api.consumer;

import io.penstock.jetstream.consumer.deadletter.LetterHeaders;
import io.penstock.jetstream.consumer.deadletter.LetterPage;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.jetstream.state.consumer.Selection;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** Reads one {@link LetterPage} from the dead-letter stream, without holding its loop. Owned by the loop. */
final class LetterScan {
    /** How many messages one page looks through for those of its subject. */
    private static final int MOST_SEARCHED = 8_192;

    private final StreamLeader stream;
    private final LetterRequest.Read read;
    private final Consumer<LetterReply> reply;
    private final SubjectFilter filter;

    /** Dead letters from before a failover have a former name of the consumer's stream. */
    private final List<String> streamNames;

    private final long last;
    private final ArchiveFetch archive;
    private final Iterator<Long> named;
    private final List<RedrivenMessage> letters = new ArrayList<>();

    /** The message to look at next; 0 when it is yet to be found. */
    private long next;

    private long prefetched;
    private long upTo;
    private long scanned;
    private long skipped;
    private long bytes;
    private long loadedBytes;

    LetterScan(StreamLeader stream, LetterRequest.Read read, Consumer<LetterReply> reply) {
        Selection selection = read.selection();
        this.stream = stream;
        this.read = read;
        this.reply = reply;
        this.filter = SubjectFilter.of(Subjects.fromUtf8(selection.filter()));
        this.last = selection.last() == 0 ? stream.machine().store().state().lastSequence() : selection.last();
        this.named =
                selection.sequences().stream().filter(s -> s > read.after()).iterator();
        this.archive = ArchiveFetch.withDeadline(
                stream.group().loopContext(), stream.account().name());
        this.upTo = read.after();
        StreamConfig promoted = stream.account().remote().formerNames().holder(read.stream());
        this.streamNames = promoted == null ? List.of(read.stream()) : Failover.names(promoted);
    }

    void run() {
        if (stream.group().isStopped() || stream.group().streams().get(stream.id()) != stream.machine()) {
            return;
        }
        try {
            if (fill(stream.machine().store())) {
                sendPage();
            }
        } catch (NotCachedException miss) {
            if (scanned > 0) {
                // A page waits for the archive only once, so that it arrives before its request times out.
                sendPage();
            } else {
                archive.start(stream.machine().store(), miss, this::fetched);
            }
        } catch (StorageException e) {
            refuse();
        }
    }

    private void fetched(ReadFailedException failure) {
        if (failure == null) {
            run();
        } else {
            refuse();
        }
    }

    private void sendPage() {
        archive.release();
        LetterPage page = new LetterPage(stream.identity(), last, upTo, scanned, skipped, bytes, letters);
        reply.accept(LetterReply.ok(page.encode()));
    }

    private void refuse() {
        reply.accept(LetterReply.refused("message " + next + " of stream " + stream.name() + " can not be read"));
    }

    /** Answers false when it goes on after a read from the disk. */
    private boolean fill(StreamStore store) {
        while (letters.size() < read.limit()
                && scanned < LetterRequest.MOST_MESSAGES
                && loadedBytes < LetterRequest.MOST_BYTES) {
            if (next == 0 && !findNext(store)) {
                return true;
            }
            boolean exists = store.nextSequence(SubjectFilter.ALL, next, next) != 0;
            Runnable prefetch = exists && next != prefetched ? ArchiveFetch.diskRead(store, next) : null;
            if (prefetch != null) {
                prefetched = next;
                stream.ledConsumers().readCold(prefetch, this::run);
                return false;
            }
            take(exists ? store.load(next) : null);
            upTo = next;
            next = 0;
        }
        return true;
    }

    private boolean findNext(StreamStore store) {
        if (!read.selection().sequences().isEmpty()) {
            next = named.hasNext() ? named.next() : 0;
            upTo = next == 0 ? last : upTo;
        } else if (upTo < last) {
            long to = Math.min(last, store.sliceEnd(upTo + 1, MOST_SEARCHED));
            next = store.nextSequence(filter, upTo + 1, to);
            upTo = next == 0 ? Math.max(upTo + 1, to) : upTo;
        }
        return next != 0;
    }

    /** @param message null when a named one is not there */
    private void take(StoredMessage message) {
        scanned++;
        RedrivenMessage original =
                message == null ? null : LetterHeaders.original(message, stream.name(), streamNames, read.consumer());
        loadedBytes += message == null ? 0 : message.headers().length + message.payload().length;
        if (original != null && read.subjects().matches(original.subject())) {
            bytes += original.payload().length;
            letters.add(
                    read.contents()
                            ? original
                            : new RedrivenMessage(original.key(), 0, "", Headers.NONE, Headers.NONE));
        } else if (original != null || !read.selection().sequences().isEmpty()) {
            skipped++;
        }
    }
}
