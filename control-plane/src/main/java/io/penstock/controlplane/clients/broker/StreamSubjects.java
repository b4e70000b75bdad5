package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.Subjects;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Reads a stream's subjects page by page, in byte order. A broker of the previous release does not answer {@code STREAM.SUBJECTS}; its
 * streams are listed whole through {@code STREAM.INFO} if they are small enough. Thread-safe.
 */
@ApplicationScoped
public class StreamSubjects {
    /** The most subjects that one listing looks at. Each may cost a request, as deleted keys are left out one by one. */
    static final int MAX_VISITED = 5_000;

    /** The most pages that one listing asks for. The broker's pages can be empty under a filter. */
    static final int MAX_PAGES_LISTED = 50;

    static final int MAX_PAGES_SUMMED = 500;

    /** The most subjects of a stream that is listed whole. The broker serves no other account while it sorts them. */
    static final int MAX_LISTED_WHOLE = 100_000;

    /** How long a stream is listed whole before its broker is asked for pages again. */
    static final Duration ASK_AGAIN_AFTER = Duration.ofMinutes(1);

    private static final int INVALID_JSON = 10025;
    private static final int LARGEST_PAGE = 10_000;
    private static final int SMALLEST_LATER_PAGE = 200;
    private static final Comparator<String> BYTE_ORDER =
            Comparator.comparing(text -> text.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    private final JetStream jetStream;
    private final Clock clock;
    private final Map<StreamId, Instant> listedWholeUntil = new ConcurrentHashMap<>();

    StreamSubjects(JetStream jetStream, Clock clock) {
        this.jetStream = jetStream;
        this.clock = clock;
    }

    /**
     * The subjects of one stream that match {@code filter}. An empty filter matches all, and an invalid one none.
     *
     * @param prefix plain text that they begin with
     * @param contains plain text that they have behind the prefix, in any case of ASCII letters; at most
     *     {@link StreamScans#MAX_TEXT_BYTES} bytes
     */
    public record Query(String account, String stream, String filter, String prefix, String contains) {
        public Query {
            filter = filter.isEmpty() ? ">" : filter;
        }

        public Query(String account, String stream, String filter) {
            this(account, stream, filter, "", "");
        }

        /** For what an older broker lists without knowing the prefix or the text. */
        private boolean takes(Subject subject) {
            return subject.name().startsWith(prefix)
                    && subject.name()
                            .substring(prefix.length())
                            .toLowerCase(Locale.ROOT)
                            .contains(contains.toLowerCase(Locale.ROOT));
        }
    }

    /** A subject and the number of messages that it has. */
    public record Subject(String name, long messages) {}

    /** {@code next} is the broker's cursor, usually a subject, or null at the end. A page can be short and still have one. */
    public record Page<T>(List<T> rows, String next) {}

    private record StreamId(String account, String stream) {}

    /**
     * Up to {@code size} rows from the subjects behind the cursor {@code after}, which is null at the start.
     *
     * @param row empty for a subject that is left out
     */
    public <T> Page<T> list(Query query, String after, int size, Function<Subject, Optional<T>> row) {
        List<T> rows = new ArrayList<>();
        String position = after;
        int visited = 0;
        for (int pages = 0; pages < MAX_PAGES_LISTED; pages++) {
            // One row more than the page holds proves that there is a next page.
            Page<Subject> page = read(query, position, pages == 0 ? size + 1 : Math.max(size + 1, SMALLEST_LATER_PAGE));
            for (int i = 0; i < page.rows().size(); i++) {
                if (++visited > MAX_VISITED) {
                    return new Page<>(rows, cursor(query, position, page, i));
                }
                Optional<T> found = row.apply(page.rows().get(i));
                if (found.isPresent() && rows.size() == size) {
                    return new Page<>(rows, cursor(query, position, page, i));
                }
                found.ifPresent(rows::add);
            }
            position = page.next();
            // A search shows what it has found before it goes through the rest.
            if (position == null || (!query.contains().isEmpty() && !rows.isEmpty())) {
                break;
            }
        }
        return new Page<>(rows, position);
    }

    /** The cursor behind the first {@code count} subjects of the page that was read from {@code start}. */
    private String cursor(Query query, String start, Page<Subject> page, int count) {
        if (count == 0) {
            return start;
        }
        String name = page.rows().get(count - 1).name();
        // A subject that is not UTF-8 arrives with replacement characters. Only the broker has its exact position.
        return name.contains("\uFFFD")
                ? Objects.requireNonNullElse(read(query, start, count).next(), name)
                : name;
    }

    /** The sum over all matching subjects; empty if they take more than {@link #MAX_PAGES_SUMMED} pages. */
    public OptionalLong sum(Query query, ToLongFunction<Subject> amount) {
        long sum = 0;
        String position = null;
        for (int pages = 0; pages < MAX_PAGES_SUMMED; pages++) {
            Page<Subject> page = read(query, position, LARGEST_PAGE);
            sum += page.rows().stream().mapToLong(amount).sum();
            position = page.next();
            if (position == null) {
                return OptionalLong.of(sum);
            }
        }
        return OptionalLong.empty();
    }

    private Page<Subject> read(Query query, String after, int limit) {
        if (!Subjects.isValidPattern(Subjects.fromUtf8(query.filter()))) {
            return new Page<>(List.of(), null);
        }
        StreamId id = new StreamId(query.account(), query.stream());
        if (clock.instant().isBefore(listedWholeUntil.getOrDefault(id, Instant.MIN))) {
            return readWhole(query, after);
        }
        try {
            return readPage(query, after, limit);
        } catch (ProblemException failed) {
            if (failed.code() != ErrorCode.BROKER_TIMEOUT) {
                throw failed;
            }
        }
        Page<Subject> whole = readWhole(query, after);
        Instant now = clock.instant();
        listedWholeUntil.values().removeIf(now::isAfter);
        listedWholeUntil.put(id, now.plus(ASK_AGAIN_AFTER));
        return whole;
    }

    private Page<Subject> readPage(Query query, String after, int limit) {
        ObjectNode request = JsonNodeFactory.instance
                .objectNode()
                .put("filter", query.filter())
                .put("limit", limit);
        if (after != null) {
            request.put("after", after);
        }
        if (!query.prefix().isEmpty()) {
            request.put("prefix", query.prefix());
        }
        JsonNode answer = query.contains().isEmpty() ? ask(query, request) : search(query, request);
        List<Subject> subjects = answer.path("subjects")
                .valueStream()
                .map(entry -> new Subject(
                        entry.path("subject").asText(), entry.path("messages").asLong()))
                .filter(query::takes)
                .toList();
        return new Page<>(subjects, answer.path("next").textValue());
    }

    private JsonNode search(Query query, ObjectNode request) {
        try {
            return ask(query, request.deepCopy().put("contains", query.contains()));
        } catch (ProblemException refused) {
            // A broker of the previous release does not know the field.
            if (!Integer.valueOf(INVALID_JSON).equals(refused.params().get("err_code"))) {
                throw refused;
            }
            return ask(query, request.put("limit", LARGEST_PAGE));
        }
    }

    private JsonNode ask(Query query, ObjectNode request) {
        return jetStream.call(query.account(), "STREAM.SUBJECTS." + query.stream(), request);
    }

    private Page<Subject> readWhole(Query query, String after) {
        long count = jetStream.stream(query.account(), query.stream()).numSubjects();
        if (count > MAX_LISTED_WHOLE) {
            throw ProblemException.of(
                    ErrorCode.UNAVAILABLE,
                    "The broker did not answer the request for a page of subjects: it is overloaded or not yet upgraded. The stream has "
                            + count + " subjects, and at most " + MAX_LISTED_WHOLE
                            + " can be listed without pages. Try again later.");
        }
        ObjectNode request = JsonNodeFactory.instance.objectNode().put("subjects_filter", query.filter());
        List<Subject> subjects = jetStream.stream(query.account(), query.stream(), request)
                .state()
                .path("subjects")
                .propertyStream()
                .filter(entry -> after == null || BYTE_ORDER.compare(entry.getKey(), after) > 0)
                .map(entry -> new Subject(entry.getKey(), entry.getValue().asLong()))
                .filter(query::takes)
                .sorted(Comparator.comparing(Subject::name, BYTE_ORDER))
                .toList();
        return new Page<>(subjects, null);
    }
}
