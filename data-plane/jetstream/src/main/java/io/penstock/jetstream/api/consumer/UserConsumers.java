package io.penstock.jetstream.api.consumer;

import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.OwnConsumers;
import io.penstock.broker.userbound.ConnectionBound;
import io.penstock.claims.PresetMarks;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Bounds the consumers that an end user or a bucket's reader has on one stream, so that it cannot take all of the account's.
 * The bound follows from that on the user's connections. Owned by the loop.
 */
final class UserConsumers {
    /** A library may create an ordered consumer before the one that it replaces is gone. */
    private static final int PER_CONNECTION = 2;

    private record User(StreamLeader stream, String id) {}

    /** The consumers that are proposed and not applied yet. */
    private final Map<User, Set<String>> coming = new HashMap<>();

    /** Names the user in a configuration that has its owner already, if the user is bounded. */
    static ConsumerConfig mark(ApiCall call, ConsumerConfig config) {
        if (most(call) < 0) {
            return config;
        }
        boolean reads = config.metadata().containsKey(ConsumerRules.READER_KEY);
        if (!reads && !config.metadata().containsKey(OwnConsumers.KEY)) {
            return config;
        }
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.put(ConsumerRules.USER_KEY, ConnectionBound.digest(identity(call.origin())));
        return config.toBuilder().metadata(metadata).build();
    }

    /** Nothing in the request counts, so a user cannot pass for another. */
    private static String identity(MessageOrigin origin) {
        return origin.issuerKey() + "\n"
                + PresetMarks.userIdentity(
                        origin.nameTag(),
                        origin.user(),
                        origin.subscribeRights().allow());
    }

    private static int most(ApiCall call) {
        int connections = call.origin() == null
                ? -1
                : PresetMarks.connectionsIn(call.origin().rights().deny());
        return connections < 0 ? -1 : PER_CONNECTION * connections;
    }

    /** Whether this is a new consumer of a user that has all its places. */
    private boolean exceeds(ApiCall call, StreamLeader stream, String name, ConsumerConfig config) {
        String id = config.metadata().get(ConsumerRules.USER_KEY);
        if (id == null || most(call) < 0 || stream.machine().consumer(name) != null) {
            return false;
        }
        Set<String> stored = stream.machine().consumerTable().ofUser(id);
        long proposed = coming.getOrDefault(new User(stream, id), Set.of()).stream()
                .filter(other -> !other.equals(name) && !stored.contains(other))
                .count();
        return stored.size() + proposed >= most(call);
    }

    /** Deletes the ordered consumers that a user at its bound has left behind; returns whether any is being deleted. */
    boolean evict(ApiCall call, StreamLeader stream, String name, ConsumerConfig config) {
        return exceeds(call, stream, name, config)
                && stream.ledConsumers()
                        .evict(stream.machine()
                                .consumerTable()
                                .ofUser(config.metadata().get(ConsumerRules.USER_KEY)));
    }

    /** @throws JsException 10026 if the user has no place for the consumer */
    void check(ApiCall call, StreamLeader stream, String name, ConsumerConfig config) {
        if (exceeds(call, stream, name, config)) {
            ApiError limit = JsError.MAXIMUM_CONSUMERS_LIMIT.of();
            throw new JsException(new ApiError(
                    limit.code(),
                    limit.errCode(),
                    limit.description() + ": this user may have " + most(call)
                            + " on a stream, twice the connections of its signing-key group"));
        }
    }

    /**
     * Takes a place for a consumer that is about to be proposed, so that requests that come at once do not share one.
     *
     * @return to be run when the proposal has its outcome
     */
    Runnable admit(ApiCall call, StreamLeader stream, String name, ConsumerConfig config) {
        check(call, stream, name, config);
        String id = config.metadata().get(ConsumerRules.USER_KEY);
        if (id == null) {
            return () -> {};
        }
        User user = new User(stream, id);
        coming.computeIfAbsent(user, _ -> new HashSet<>()).add(name);
        return () -> coming.computeIfPresent(user, (_, names) -> names.remove(name) && names.isEmpty() ? null : names);
    }
}
