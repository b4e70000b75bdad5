package io.penstock.controlplane.streams.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.protocol.InvalidTransformException;
import io.penstock.protocol.SubjectTransform;
import io.penstock.protocol.Subjects;
import io.penstock.schema.Binding;
import java.util.List;
import java.util.Optional;

/** Finds the binding of a stored message. A binding's filter sees the subject from before the stream's transform. Pure. */
public final class StoredSubjects {
    public static final StoredSubjects UNCHANGED = new StoredSubjects(null);

    /** Null without one. */
    private final SubjectTransform transform;

    private StoredSubjects(SubjectTransform transform) {
        this.transform = transform;
    }

    public static StoredSubjects of(StreamInfo stream) {
        JsonNode transform = stream.config().path("subject_transform");
        String destination = transform.path("dest").asText();
        try {
            return destination.isEmpty()
                    ? UNCHANGED
                    : new StoredSubjects(
                            SubjectTransform.of(transform.path("src").asText(), destination));
        } catch (InvalidTransformException e) {
            throw new IllegalStateException("the broker accepted an invalid transform", e);
        }
    }

    /** Empty too if the transform has dropped what tells two bindings apart. */
    public Optional<Binding> binding(List<Binding> bindings, String stored) {
        String origin = transform == null ? null : transform.origin(stored);
        if (origin != null) {
            List<Binding> possible = bindings.stream()
                    .filter(one -> Subjects.overlap(one.filter(), origin))
                    .toList();
            if (!possible.isEmpty()
                    && (possible.size() == 1
                            || Subjects.isSubset(origin, possible.getFirst().filter()))) {
                return Optional.of(possible.getFirst());
            }
            // A subject that the source matches cannot have passed unchanged.
            if (!possible.isEmpty() || Subjects.matches(transform.source(), stored)) {
                return Optional.empty();
            }
        }
        return bindings.stream()
                .filter(one -> Subjects.matches(one.filter(), stored))
                .findFirst();
    }
}
