package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.protocol.SubjectFilter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What a stream has copied from an origin under filters and transforms that it has given up. The sources that replace them
 * pass over those messages, and copy the rest. Immutable.
 */
final class EarlierCopies {
    static final EarlierCopies NONE = new EarlierCopies(List.of());

    private record Copy(SourcePosition position, SubjectFilter filter) {}

    /** The furthest comes first. */
    private final Copy[] copies;

    private final long latestTime;

    private EarlierCopies(List<SourcePosition> positions) {
        copies = positions.stream()
                .sorted(Comparator.comparingLong(SourcePosition::time).reversed())
                .map(position -> new Copy(position, SubjectFilter.of(Source.filtersOf(position.key()))))
                .toArray(Copy[]::new);
        latestTime = copies.length == 0 ? 0 : copies[0].position.time();
    }

    /** By {@link Source#originOf}. */
    static Map<String, EarlierCopies> byOrigin(List<SourcePosition> positions, Map<String, Source> sources) {
        return positions.stream()
                .filter(position -> !sources.containsKey(position.key()) && Source.isKey(position.key()))
                .collect(Collectors.groupingBy(
                        position -> Source.originOf(position.key()),
                        Collectors.collectingAndThen(Collectors.toList(), EarlierCopies::new)));
    }

    /** A restored origin has another identity, so only its messages' times tell. */
    boolean has(String identity, long sequence, long time, String subject) {
        for (int i = 0; i < copies.length && time <= latestTime; i++) {
            SourcePosition last = copies[i].position;
            boolean passed = (last.sequence() > 0 && last.identity().equals(identity))
                    ? sequence <= last.sequence() && time <= last.time()
                    : time <= last.time();
            if (passed && copies[i].filter.matches(subject)) {
                return true;
            }
        }
        return false;
    }
}
