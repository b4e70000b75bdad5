package io.penstock.controlplane.streams.stream;

import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.StreamScans;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Reads pages of a stream without a consumer, in bounded time. The broker scans only forwards, so a page before a position is read in
 * windows, which grow while they are cheap and shrink when they hold too much.
 */
@ApplicationScoped
public class Browser {
    /** How long a plain page may take. It is short only after this time. */
    private static final Duration PAGE_TIME = Duration.ofSeconds(15);

    /** How long a search goes on without a match, and with one. The caller shows progress and asks again. */
    private static final Duration SEARCH_TIME = Duration.ofSeconds(1);

    private static final Duration FOUND_TIME = Duration.ofMillis(200);

    /** A search rests as long as each request took, up to this, which leaves the node's loop idle half of the time. */
    private static final Duration LONGEST_REST = Duration.ofMillis(20);

    /** Messages of a batch when the filter will discard most of them. */
    private static final int CANDIDATES = 4_000;

    /** A window that needs more requests is given up for a smaller one. */
    private static final int WINDOW_REQUESTS = 8;

    private final JetStream jetStream;
    private final StreamScans scans;

    Browser(JetStream jetStream, StreamScans scans) {
        this.jetStream = jetStream;
        this.scans = scans;
    }

    /** Which messages are wanted. */
    public interface Filter {
        /** Every match contains one of these, so the broker can leave out the rest. Empty when that is not known. */
        List<String> texts();

        boolean test(RawMessage message);

        /** Whether every message matches. */
        boolean isEmpty();
    }

    /** What to read. `subject` may have wildcards; `filter` may be null. */
    public record Query(
            String account,
            String stream,
            String subject,
            int preview,
            Filter filter,
            boolean lastPerSubject,
            Decoder decoder) {
        public Query(String account, String stream, String subject, int preview) {
            this(account, stream, subject, preview, null, false, Decoder.NONE);
        }

        /** Whether it may read many messages for each that it finds. */
        public boolean searches() {
            return filters() || lastPerSubject;
        }

        private boolean filters() {
            return filter != null && !filter.isEmpty();
        }

        public StreamScans.Query scan() {
            return new StreamScans.Query(
                    account, stream, subject, filters() ? filter.texts() : List.of(), lastPerSubject);
        }
    }

    /**
     * A page.
     *
     * @param next the position after it, or null at the end
     * @param examined how many of the stream's messages were looked at
     * @param remaining how many sequences lie between {@code next} and the end
     */
    public record Result(List<Messages.Message> messages, String next, long examined, long remaining) {
        public Result(List<Messages.Message> messages, String next) {
            this(messages, next, 0, 0);
        }
    }

    /** How far a walk came. {@code next} is the first sequence that it did not look at. */
    public record Walk(long next, long examined, int requests) {}

    public Result forward(Query query, long from, int size) {
        long began = System.nanoTime();
        StreamInfo info = jetStream.stream(query.account(), query.stream());
        long last = info.lastSeq();
        List<Messages.Message> out = new ArrayList<>();
        Walk walk = walk(
                query,
                new Range(Math.max(from, info.firstSeq()), last, size, Integer.MAX_VALUE),
                () -> isLate(query, began, !out.isEmpty()),
                message -> out.add(Messages.view(message, query.preview(), query.decoder())) && out.size() < size);
        long remaining = Math.max(0, last - walk.next() + 1);
        return new Result(out, remaining > 0 ? Long.toString(walk.next()) : null, walk.examined(), remaining);
    }

    /** The newest `size` messages before `before`; 0 starts at the end. */
    public Result backward(Query query, long before, int size) {
        long began = System.nanoTime();
        StreamInfo info = jetStream.stream(query.account(), query.stream());
        long first = Math.max(1, info.firstSeq());
        long last = info.lastSeq();
        long start = before == 0 ? last : Math.min(last, before - 1);
        int most = Math.max(4 * size, 200);
        List<Messages.Message> out = new ArrayList<>();
        long high = start;
        long width = size;
        long examined = 0;
        while (out.size() < size && high >= first && (high == start || !isLate(query, began, !out.isEmpty()))) {
            long low = Math.max(first, high - width + 1);
            List<Messages.Message> window = new ArrayList<>();
            Walk walk = walk(
                    query,
                    new Range(low, high, most, WINDOW_REQUESTS),
                    // A window that is cut short is lost, so it may run over.
                    () -> isLate(query, began + SEARCH_TIME.toNanos(), false),
                    message -> window.add(Messages.view(message, query.preview(), query.decoder()))
                            && window.size() < most);
            if (walk.next() <= high) {
                width = Math.max(1, (high - low + 1) / 4);
                continue;
            }
            List<Messages.Message> taken =
                    window.reversed().stream().limit(size - out.size()).toList();
            out.addAll(taken);
            long reached = taken.size() < window.size()
                    ? Long.parseLong(taken.getLast().seq())
                    : low;
            examined += Math.min(walk.examined(), high - reached + 1);
            high = reached - 1;
            width = nextWidth(Math.min(width, Long.MAX_VALUE / 4), walk.requests());
        }
        long remaining = Math.max(0, high - first + 1);
        return new Result(out, remaining > 0 ? Long.toString(high + 1) : null, examined, remaining);
    }

    private static long nextWidth(long width, int requests) {
        if (requests <= 1) {
            return width * 4;
        }
        return requests > WINDOW_REQUESTS / 2 ? Math.max(1, width / 2) : width;
    }

    /** Sequences, both ends included, with how many matches are expected to be taken and how many requests may be made. */
    public record Range(long from, long to, int matches, int requests) {}

    /** Gives the matches to {@code take} until it answers false or it is {@code late}. Always makes one request. */
    public Walk walk(Query query, Range range, BooleanSupplier late, Predicate<RawMessage> take) {
        StreamScans.Query scan = query.scan();
        long next = Math.max(1, range.from());
        long examined = 0;
        int requests = 0;
        while (next <= range.to() && requests < range.requests() && (requests == 0 || !late.getAsBoolean())) {
            long asked = System.nanoTime();
            StreamScans.Batch batch =
                    scans.read(scan, next, range.to(), query.filters() ? CANDIDATES : range.matches());
            long took = System.nanoTime() - asked;
            requests++;
            for (RawMessage message : batch.messages()) {
                boolean wanted = !query.filters() || query.filter().test(message);
                if ((wanted && !take.test(message)) || late.getAsBoolean()) {
                    long seen = Math.min(batch.examined(), message.seq() - next + 1);
                    return new Walk(message.seq() + 1, examined + seen, requests);
                }
            }
            next = batch.next();
            examined += batch.examined();
            if (query.searches()) {
                LockSupport.parkNanos(Math.min(took, LONGEST_REST.toNanos()));
            }
        }
        return new Walk(next, examined, requests);
    }

    private static boolean isLate(Query query, long began, boolean found) {
        Duration limit = !query.searches() ? PAGE_TIME : found ? FOUND_TIME : SEARCH_TIME;
        return System.nanoTime() - began > limit.toNanos();
    }
}
