package io.penstock.jetstream.config;

import static io.penstock.jetstream.config.MetadataFlag.LEADER_READS;
import static io.penstock.jetstream.config.MetadataFlag.SINGLE_REPLICA;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.state.source.ShownReplicas;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.PersistMode;
import io.penstock.protocol.jetstream.StreamConfig;

/**
 * Applies an account's default and minimum number of replicas to a request. An existing stream keeps its own number:
 * programs declare their streams at each start, and must neither fail nor scale them because of the account's settings.
 */
public final class ReplicaCount {
    private ReplicaCount() {}

    /** @param existing the stream's present configuration; null for a new stream */
    public static StreamConfig apply(JetStreamLimits limits, StreamConfig existing, StreamConfig asked) {
        int wanted = asked.numReplicas();
        int replicas = wanted < 0 ? wanted : of(limits, existing, asked);
        if (replicas > 1 && wanted <= 1 && limits.minReplicas() > 1 && asked.persistMode() == PersistMode.ASYNC) {
            throw JsError.STREAM_INVALID_CONFIG.raise("async persist mode is not supported on replicated streams, and"
                    + " the account's minimum is " + limits.minReplicas() + " replicas: set the stream metadata "
                    + SINGLE_REPLICA.key() + " to \"true\"");
        }
        return replicas == wanted
                ? asked
                : asked.toBuilder().numReplicas(replicas).build();
    }

    /** Whether the account's settings raise streams, or may have done so earlier. */
    public static boolean mayRaise(JetStreamLimits limits) {
        return limits != null && (limits.managed() || limits.raisesReplicas());
    }

    /** Whether a create may be the one that made a stream which was raised, whatever the minimum is now. */
    public static boolean repeats(JetStreamLimits limits, StreamConfig existing, StreamConfig asked) {
        int declared = DeclaredReplicas.of(existing);
        int wanted = asked.numReplicas();
        return wanted >= 0
                && wanted < existing.numReplicas()
                && !SINGLE_REPLICA.isSet(asked)
                && (declared == DeclaredReplicas.UNKNOWN ? mayRaise(limits) : declared == Math.max(1, wanted));
    }

    /** Whether a client's update only repeats the number that it read, and so must not take replicas away. */
    public static boolean sendsBack(StreamConfig before, StreamConfig asked) {
        return asked.numReplicas() > 0
                && asked.numReplicas() == ShownReplicas.of(before)
                && asked.numReplicas() < before.numReplicas()
                && (!SINGLE_REPLICA.isSet(asked) || SINGLE_REPLICA.isSet(before));
    }

    /**
     * Whether only the leader answers direct gets. The clients of a stream that was, or may have been, declared with one
     * replica expect the latest value.
     *
     * @param limits null while the account is not enabled
     */
    public static boolean readsAtLeader(JetStreamLimits limits, StreamConfig stream) {
        if (stream.metadata().containsKey(LEADER_READS.key())) {
            return LEADER_READS.isSet(stream);
        }
        int declared = DeclaredReplicas.of(stream);
        return declared == DeclaredReplicas.UNKNOWN ? mayRaise(limits) : declared == 1;
    }

    private static int of(JetStreamLimits limits, StreamConfig existing, StreamConfig asked) {
        int wanted = asked.numReplicas();
        int minimum = SINGLE_REPLICA.isSet(asked) ? 1 : limits.minReplicas();
        if (existing == null) {
            int usual = SINGLE_REPLICA.isSet(asked) ? 1 : limits.defaultReplicas();
            return Math.max(minimum, wanted == 0 ? usual : wanted);
        }
        if (wanted == 0) {
            // Without account settings, no number means one replica, as in nats-server.
            return limits.raisesReplicas() ? existing.numReplicas() : 1;
        }
        if (wanted >= minimum) {
            return wanted;
        }
        return wanted <= existing.numReplicas() ? existing.numReplicas() : minimum;
    }
}
