package io.penstock.jetstream.config;

import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.Source;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamSource;
import io.penstock.protocol.jetstream.SubjectTransformConfig;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Finds out whether a stream would copy its own messages. It walks from the stream to its origins with the subjects that
 * can still reach the stream, so two streams may source different subjects from each other.
 */
final class SourceCycles {
    /** Bounds the walk. A cycle beyond it is not found. */
    private static final int MAX_STEPS = 20_000;

    /** So many sources or subjects are passed over in the time of a step. */
    private static final int CHEAP_PER_STEP = 16;

    private static final int CHARS_PER_STEP = 128;

    /** Messages on {@code subjects} in a stream reach the start, after passing it {@code laps} times. */
    private record Step(String stream, String subjects, int laps) {}

    private static final Pattern FUNCTION = Pattern.compile("(^|\\.)(\\{\\{|\\$[0-9]).*");

    private SourceCycles() {}

    static boolean closedBy(StreamConfig start, Function<String, StreamConfig> streams) {
        ArrayDeque<Step> open = new ArrayDeque<>(List.of(new Step(start.name(), ">", 0)));
        List<String> names = Failover.names(start);
        Set<Step> seen = new HashSet<>(open);
        for (int left = MAX_STEPS; left > 0 && !open.isEmpty(); left--) {
            Step step = open.remove();
            StreamConfig stream = names.contains(step.stream) ? start : streams.apply(step.stream);
            left -= stream == null ? 0 : stream.sources().size() / CHEAP_PER_STEP;
            for (StreamSource source : localOrigins(stream)) {
                boolean closes = names.contains(source.name());
                left -= steps(source) + (closes ? stream.subjects().size() / CHEAP_PER_STEP : 0);
                if (left < -MAX_STEPS) {
                    return false;
                }
                if (closes && takesOwnSubjects(stream, source)) {
                    return true;
                }
                for (String subjects : before(source, step.subjects)) {
                    Step next = new Step(source.name(), subjects, step.laps + (closes ? 1 : 0));
                    // What can go round twice goes round for ever.
                    if (next.laps == 2) {
                        return true;
                    }
                    if (seen.add(next)) {
                        open.add(next);
                    }
                }
            }
        }
        return false;
    }

    private static int steps(StreamSource source) {
        return 1
                + source.filterSubject().length() / CHARS_PER_STEP
                + source.subjectTransforms().stream()
                        .mapToInt(one -> 1 + (one.src().length() + one.dest().length()) / CHARS_PER_STEP)
                        .sum();
    }

    private static List<StreamSource> localOrigins(StreamConfig stream) {
        if (stream == null) {
            return List.of();
        }
        List<StreamSource> all = stream.mirror() == null ? stream.sources() : List.of(stream.mirror());
        return all.stream()
                .filter(source ->
                        source.external() == null || source.external().api().isEmpty())
                .toList();
    }

    /** The rule of nats-server for the source that closes a cycle. */
    private static boolean takesOwnSubjects(StreamConfig stream, StreamSource source) {
        return stream.mirror() != null
                || source.filterSubject().isEmpty()
                || stream.subjects().stream().anyMatch(subject -> Subjects.overlap(subject, source.filterSubject()));
    }

    /** Patterns that cover the origin's subjects which a source may store under {@code wanted}. */
    private static List<String> before(StreamSource source, String wanted) {
        List<SubjectTransformConfig> transforms = source.subjectTransforms().isEmpty()
                ? List.of(new SubjectTransformConfig(source.filterSubject(), ""))
                : source.subjectTransforms();
        List<String> patterns = new ArrayList<>();
        for (SubjectTransformConfig transform : transforms) {
            String filter = Source.orAll(transform.src());
            if (Subjects.overlap(transform.dest().isEmpty() ? filter : asPattern(transform.dest()), wanted)) {
                patterns.add(transform.dest().isEmpty() && Subjects.isSubset(wanted, filter) ? wanted : filter);
            }
        }
        return patterns;
    }

    /** Covers all that a destination can give: anything, from its first function on. */
    private static String asPattern(String destination) {
        return FUNCTION.matcher(destination).replaceFirst("$1>");
    }
}
