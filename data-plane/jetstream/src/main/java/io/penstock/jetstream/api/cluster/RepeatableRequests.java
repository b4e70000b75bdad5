package io.penstock.jetstream.api.cluster;

import io.penstock.jetstream.api.cluster.SkippedRequests.Entry;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.ApiSubjects;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.InvalidJsonException;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells which of an account's kept requests do no harm if they run twice: reads, and the creation of a named ordered consumer. */
final class RepeatableRequests {
    private static final String CREATE = "$JS.API.CONSUMER.CREATE.";
    private static final String DELETE = "$JS.API.CONSUMER.DELETE.";
    private static final String PURGE_BUCKET = "$JS.API.STREAM.PURGE.OBJ_";

    private final Set<String> deletions;

    RepeatableRequests(Collection<Entry> kept) {
        this.deletions = kept.stream()
                .map(entry -> entry.call.subject())
                .filter(subject -> subject.startsWith(DELETE))
                .collect(Collectors.toSet());
    }

    boolean contains(ApiCall call) {
        return ApiSubjects.onlyReads(call.subject()) || (call.subject().startsWith(CREATE) && createsReader(call));
    }

    /** Whether it purges the chunks of one upload. Each has a subject of its own, which gets no messages after its purge. */
    static boolean purgesChunks(ApiCall call) {
        if (!call.subject().startsWith(PURGE_BUCKET)) {
            return false;
        }
        String chunks = "$O." + call.subject().substring(PURGE_BUCKET.length()) + ".C.";
        try {
            String filter = Calls.optional(call, Requests.Purge.class, false).filter();
            return filter != null && filter.startsWith(chunks) && Subjects.isValidLiteral(filter);
        } catch (InvalidJsonException _) {
            return false;
        }
    }

    /** A consumer that its client has deleted since must not come back. */
    private boolean createsReader(ApiCall call) {
        String[] names = call.subject().substring(CREATE.length()).split("\\.", 3);
        if (names.length < 2 || deletions.contains(DELETE + names[0] + "." + names[1])) {
            return false;
        }
        try {
            ConsumerConfig config =
                    Calls.optional(call, Requests.ConsumerCreate.class, false).config();
            return config != null && ConsumerRules.isOrderedReader(config);
        } catch (InvalidJsonException _) {
            return false;
        }
    }
}
