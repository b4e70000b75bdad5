package io.penstock.controlplane.monitoring.advisor;

import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.clients.broker.Parallel;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts an account's stored dead letters by subject. Empty streams cost no request. */
@ApplicationScoped
class DeadLetterCounts {
    /** The most streams made for dead letters, and the most dead-letter subjects in other streams. */
    private static final int MAX_PLACES = 100;

    private static final int MAX_SUBJECTS_PER_PLACE = 1_000;
    private static final Duration DEADLINE = Duration.ofSeconds(5);

    private final StreamSubjects subjects;

    DeadLetterCounts(StreamSubjects subjects) {
        this.subjects = subjects;
    }

    /** The dead letters that the stream {@code holder} has under one subject. */
    record Pile(String holder, String subject, long messages) {}

    /**
     * @param holders the streams that take dead letters, empty ones included
     * @param complete false when a stream could not be read
     */
    record Counted(Set<String> holders, List<Pile> piles, boolean complete) {}

    private record Place(StreamSample stream, String filter) {}

    Counted of(Sample sample) {
        List<Place> places = places(sample);
        List<Place> filled = places.stream()
                .filter(place -> place.stream().info().messages() > 0)
                .toList();
        List<Optional<List<Pile>>> answers =
                Parallel.asFarAsPossible(filled, place -> piles(sample.accountId(), place), DEADLINE);
        return new Counted(
                places.stream().map(place -> place.stream().name()).collect(Collectors.toSet()),
                answers.stream().flatMap(Optional::stream).flatMap(List::stream).toList(),
                sample.streamsComplete()
                        && places.stream().allMatch(place -> place.stream().hasState())
                        && answers.stream().allMatch(Optional::isPresent));
    }

    private List<Pile> piles(String account, Place place) {
        String holder = place.stream().name();
        return subjects.list(
                        new StreamSubjects.Query(account, holder, place.filter()),
                        null,
                        MAX_SUBJECTS_PER_PLACE,
                        subject -> Optional.of(new Pile(holder, subject.name(), subject.messages())))
                .rows();
    }

    private static List<Place> places(Sample sample) {
        List<StreamSample> marked = sample.streams().stream()
                .filter(StreamRules::keepsDeadLetters)
                .filter(stream -> !stream.info().isMirror())
                .limit(MAX_PLACES)
                .toList();
        Stream<Place> elsewhere = sample.streams().stream()
                .flatMap(stream -> stream.consumers().stream())
                .flatMap(consumer -> consumer.info().deadLetterSubject().stream())
                .distinct()
                .filter(subject -> SubjectPatterns.isPattern(subject)
                        && holder(marked, subject).isEmpty())
                .limit(MAX_PLACES)
                .flatMap(subject -> holder(sample.streams(), subject).map(one -> new Place(one, subject)).stream());
        return Stream.concat(marked.stream().map(stream -> new Place(stream, ">")), elsewhere)
                .toList();
    }

    private static Optional<StreamSample> holder(List<StreamSample> streams, String subject) {
        return streams.stream()
                .filter(stream ->
                        stream.info().subjects().stream().anyMatch(own -> SubjectPatterns.isWithin(subject, own)))
                .findFirst();
    }
}
