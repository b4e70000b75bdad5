package io.penstock.jetstream.api.consumer;

import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.OwnConsumers;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Keeps a user with {@link OwnConsumers} to its own consumers, and those to the subjects that it may subscribe to. */
final class EndUsers {
    private EndUsers() {}

    /**
     * Checks the configuration that a request asks for, and returns it with its owner.
     *
     * @param stored null for a new consumer
     */
    static ConsumerConfig admit(
            ApiCall call, StreamConfig stream, String name, ConsumerConfig stored, ConsumerConfig config) {
        String owner = requiredOwner(call, "CREATE", stream.name(), name);
        if (owner == null) {
            String kept = stored == null ? null : stored.metadata().get(OwnConsumers.KEY);
            return kept == null ? config : withOwner(config, kept);
        }
        if (owner.equals(OwnConsumers.NOBODY)) {
            throw refusal("this user lacks the tag that identifies it, so it may have no consumers");
        }
        if (stored != null && !OwnConsumers.isOpenTo(stored, owner)) {
            throw refusal("this user may change only the consumers that it created; choose another name");
        }
        boolean filtered =
                !config.filterSubject().isEmpty() || !config.filterSubjects().isEmpty();
        if (filtered) {
            requireReadable(
                    call, config.filterSubject().isEmpty() ? config.filterSubjects() : List.of(config.filterSubject()));
        } else if (!call.origin().subscribeRights().covers(">")) {
            if (stream.subjects().isEmpty() || !stream.sources().isEmpty() || stream.subjectTransform() != null) {
                throw refusal("the consumer needs a filter within the subjects that this user may subscribe to");
            }
            requireReadable(call, stream.subjects());
            // The stream may hold messages of subjects that it had earlier or gets later.
            return withOwner(
                    config.toBuilder().filterSubjects(stream.subjects()).build(), owner);
        }
        return withOwner(config, owner);
    }

    /** Another's consumer does not exist for the user. Libraries then replace an ordered consumer. */
    static void checkExisting(ApiCall call, String request, String stream, String name, ConsumerConfig config) {
        if (!OwnConsumers.isOpenTo(config, requiredOwner(call, request, stream, name))) {
            throw JsError.CONSUMER_NOT_FOUND.raise();
        }
    }

    private static void requireReadable(ApiCall call, List<String> subjects) {
        for (String subject : subjects) {
            if (!call.origin().subscribeRights().covers(Subjects.fromUtf8(subject))) {
                throw refusal("the consumer needs a filter within the subjects that this user may subscribe to, and "
                        + subject + " is not");
            }
        }
    }

    private static String requiredOwner(ApiCall call, String request, String stream, String name) {
        MessageOrigin origin = call.origin();
        return origin == null
                ? null
                : new OwnConsumers(origin.rights())
                        .requiredOwner(request, Subjects.fromUtf8(call.askedName(stream)), Subjects.fromUtf8(name));
    }

    private static ConsumerConfig withOwner(ConsumerConfig config, String owner) {
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.put(OwnConsumers.KEY, owner);
        return config.toBuilder().metadata(metadata).build();
    }

    private static JsException refusal(String reason) {
        return new JsException(new ApiError(403, JsError.BAD_REQUEST.code(), reason));
    }
}
