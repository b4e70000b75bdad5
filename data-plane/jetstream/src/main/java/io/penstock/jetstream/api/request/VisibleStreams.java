package io.penstock.jetstream.api.request;

import io.penstock.broker.internal.MessageOrigin;
import io.penstock.claims.PresetMarks;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.protocol.Subjects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Names often hold ids, so a preset's user learns only those of the streams that it may use. */
public final class VisibleStreams {
    private static final String ANY_INFO = "$JS.API.STREAM.INFO.*";

    private VisibleStreams() {}

    /** Whether the sender may learn a stream's name. */
    public static Predicate<String> to(ApiCall call) {
        MessageOrigin origin = call.origin();
        if (origin == null || !origin.rights().allow().contains(PresetMarks.OWN_STREAMS)) {
            return _ -> true;
        }
        Set<String> names = origin.rights().entriesFor(ANY_INFO).stream()
                .filter(entry -> Subjects.overlap(entry, ANY_INFO))
                .map(entry -> entry.substring(entry.lastIndexOf('.') + 1))
                .collect(Collectors.toSet());
        return name -> names.contains(Subjects.fromUtf8(name)) || names.contains("*") || names.contains(">");
    }
}
