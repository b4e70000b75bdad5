package io.penstock.jetstream.api.consumer;

import io.penstock.protocol.InvalidTransformException;
import io.penstock.protocol.SubjectTransform;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.Republish;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamSource;
import io.penstock.protocol.jetstream.SubjectTransformConfig;
import java.util.Objects;
import java.util.stream.Stream;

/** Follows a subject through the configurations of an account's streams. Subjects are wire bytes. Pure. */
final class SubjectPaths {
    /** A stream, and the subject under which it stores a message. */
    record Place(StreamConfig stream, String subject) {}

    private SubjectPaths() {}

    /** The subject after the stream's transform. Of a random one, the first outcome is taken. */
    static String storedAs(StreamConfig stream, String subject) {
        SubjectTransformConfig transform = stream.subjectTransform();
        String changed = transform == null ? null : apply(transform.src(), transform.dest(), subject);
        return changed == null ? subject : changed;
    }

    /** Where a stored message is republished; null for nowhere. */
    static String republished(Place place) {
        Republish republish = place.stream.republish();
        return republish == null ? null : apply(republish.src(), republish.dest(), place.subject);
    }

    /** Where another stream stores a message as a mirror or through its sources. */
    static Stream<Place> copies(Place place, StreamConfig other) {
        return Stream.concat(Stream.ofNullable(other.mirror()), other.sources().stream())
                .filter(source -> source.external() == null && source.name().equals(place.stream.name()))
                .map(source -> sourced(source, place.subject))
                .filter(Objects::nonNull)
                .map(subject -> new Place(other, storedAs(other, subject)));
    }

    private static String sourced(StreamSource source, String subject) {
        if (source.subjectTransforms().isEmpty()) {
            return apply(source.filterSubject(), "", subject);
        }
        return source.subjectTransforms().stream()
                .map(transform -> apply(transform.src(), transform.dest(), subject))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Null when the subject does not match. An empty source matches all, and an empty destination changes nothing. */
    private static String apply(String source, String destination, String subject) {
        String pattern = source.isEmpty() ? ">" : Subjects.fromUtf8(source);
        if (!Subjects.matches(pattern, subject)) {
            return null;
        }
        if (destination.isEmpty()) {
            return subject;
        }
        try {
            return SubjectTransform.of(pattern, Subjects.fromUtf8(destination)).apply(subject, _ -> 0);
        } catch (InvalidTransformException e) {
            return null;
        }
    }
}
