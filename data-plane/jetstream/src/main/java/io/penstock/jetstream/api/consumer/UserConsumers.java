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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * Bounds the consumers that an end user or a bucket's reader has on one stream, so that it cannot take all of the account's.
 * The bound follows from that on the user's connections. Owned by the loop.
 */
final class UserConsumers {
    /** A library may create an ordered consumer before the one that it replaces is gone. */
    private static final int PER_CONNECTION = 2;

    /** Less than the 5 s after which most libraries give up a request. */
    private static final long LONGEST_WAIT_NANOS = 4_000_000_000L;

    private static final long TURN_NANOS = 20_000_000L;
    private static final int MOST_WAITING_OF_USER = 256;
    private static final int MOST_WAITING_OF_ACCOUNT = 1_024;
    private static final int LARGEST_WAITING_BYTES = 4_096;

    private record User(StreamLeader stream, String id) {}

    private record Waiting(ApiCall call, Runnable again) {}

    /** The requests that wait for a place, the oldest first. Each queue has one timer. */
    private final Map<User, Queue<Waiting>> waiting = new HashMap<>();

    private final Map<String, Integer> waitingOfAccount = new HashMap<>();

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
        return taken(new User(stream, id), name) >= most(call);
    }

    private long taken(User user, String except) {
        Set<String> stored = user.stream().machine().consumerTable().ofUser(user.id());
        return stored.size()
                + coming.getOrDefault(user, Set.of()).stream()
                        .filter(other -> !other.equals(except) && !stored.contains(other))
                        .count();
    }

    /**
     * Lets a watcher of a user at its bound wait for a place, because a page may read many objects at once and each takes a watcher.
     *
     * @return whether the request waits, and {@code again} will be run
     */
    boolean waits(ApiCall call, StreamLeader stream, String name, ConsumerConfig config, Runnable again) {
        if (config.deliverSubject().isEmpty()
                || !ConsumerRules.isOrderedReader(config)
                || !exceeds(call, stream, name, config)
                || isOverdue(call)
                || call.body().length + call.headers().length > LARGEST_WAITING_BYTES
                || waitingOfAccount.getOrDefault(call.account().name(), 0) >= MOST_WAITING_OF_ACCOUNT) {
            return false;
        }
        User user = new User(stream, config.metadata().get(ConsumerRules.USER_KEY));
        Queue<Waiting> queue = waiting.computeIfAbsent(
                user,
                _ -> new PriorityQueue<>(
                        Comparator.comparingLong(one -> one.call().heard())));
        if (queue.size() == MOST_WAITING_OF_USER) {
            return false;
        }
        if (queue.isEmpty()) {
            scheduleTurn(user);
        }
        queue.add(new Waiting(call, again));
        waitingOfAccount.merge(call.account().name(), 1, Integer::sum);
        return true;
    }

    private static boolean isOverdue(ApiCall call) {
        return call.account().host().loop().steady() - call.heard() >= LONGEST_WAIT_NANOS;
    }

    private void scheduleTurn(User user) {
        user.stream().group().loop().schedule(TURN_NANOS, () -> turn(user));
    }

    /** Tries a request for each free place. Without one, the oldest request looks for consumers that can give way. */
    private void turn(User user) {
        Queue<Waiting> queue = waiting.get(user);
        long places = Math.max(1, most(queue.element().call()) - taken(user, ""));
        List<Waiting> due = new ArrayList<>();
        while (!queue.isEmpty()
                && (due.size() < places || isOverdue(queue.element().call()))) {
            due.add(queue.remove());
        }
        if (queue.isEmpty()) {
            waiting.remove(user);
        } else {
            scheduleTurn(user);
        }
        waitingOfAccount.computeIfPresent(
                due.getFirst().call().account().name(), (_, count) -> count == due.size() ? null : count - due.size());
        due.forEach(one -> one.again().run());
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
