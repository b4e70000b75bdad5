package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.Subjects;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Reads a stream's subjects page by page, in byte order. Thread-safe.
 */
@ApplicationScoped
public class StreamSubjects {
    /** The most subjects that one listing looks at. Each may cost a request, as deleted keys are left out one by one. */
    static final int MAX_VISITED = 5_000;

    /** The most pages that one listing asks for. The broker's pages can be empty under a filter. */
    static final int MAX_PAGES_LISTED = 50;

    static final int MAX_PAGES_SUMMED = 500;

    private static final int LARGEST_PAGE = 10_000;
    private static final int SMALLEST_LATER_PAGE = 200;

    private final JetStream jetStream;

    StreamSubjects(JetStream jetStream) {
        this.jetStream = jetStream;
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
    }

    /** A subject and the number of messages that it has. */
    public record Subject(String name, long messages) {}

    /** {@code next} is the broker's cursor, usually a subject, or null at the end. A page can be short and still have one. */
    public record Page<T>(List<T> rows, String next) {}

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
        if (!query.contains().isEmpty()) {
            request.put("contains", query.contains());
        }
        JsonNode answer = jetStream.call(query.account(), "STREAM.SUBJECTS." + query.stream(), request);
        List<Subject> subjects = answer.path("subjects")
                .valueStream()
                .map(entry -> new Subject(
                        entry.path("subject").asText(), entry.path("messages").asLong()))
                .toList();
        return new Page<>(subjects, answer.path("next").textValue());
    }
}
