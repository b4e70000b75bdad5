package io.penstock.jetstream.api.consumer;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.MemoryLedger;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.DeliverPolicy;
import io.penstock.protocol.jetstream.JsError;

/**
 * Gives a watcher the place of its old consumer. After a lost leader, client libraries create their ordered consumer again,
 * before or after the old one is gone. If a limit of consumers refuses that, nats.go closes the watcher for good.
 */
final class ResumingReaders {
    private static final long RETRY_NANOS = 200_000_000L;

    /** The old consumer can be evicted after 1 s, and the Java client gives a request 2 s. */
    private static final long MAX_WAIT_NANOS = 1_500_000_000L;

    /** A watcher notices a new leader's repeats at its next heartbeat at the latest, which usually comes after 5 s. */
    private static final long NEW_LEADER_NANOS = 15_000_000_000L;

    /** The heap of a waiting request beside its headers and body. */
    private static final int FIXED_BYTES = 1_024;

    private ResumingReaders() {}

    /** A client has deleted a consumer. If it may be about to create it again, no other consumer gets the place. */
    static void deleted(StreamLeader stream, ConsumerState consumer) {
        if (isWatcher(consumer.config())
                && stream.group().replicated()
                && consumer.created() < stream.group().leaderSince()
                && stream.group().ledNanos() < NEW_LEADER_NANOS) {
            stream.ledConsumers().keptPlaces().keep();
        }
    }

    /** Whether a kept place is this consumer's. The caller must release it. */
    static boolean claimsPlace(StreamLeader stream, ConsumerConfig config) {
        return resumes(config) && stream.ledConsumers().keptPlaces().claim();
    }

    /** Puts a refused creation into the account's queue again after a pause. Returns false if the client is to get the error. */
    static boolean retry(ApiCall call, StreamLeader stream, ConsumerConfig config, ApiError error) {
        GroupLoop loop = stream.group().loop();
        long bytes = FIXED_BYTES + (long) call.headers().length + call.body().length;
        if (error.errCode() != JsError.MAXIMUM_CONSUMERS_LIMIT.code()
                || !resumes(config)
                || !stream.group().replicated()
                || loop.steady() - call.heard() > MAX_WAIT_NANOS
                || stream.account().memoryRefusal(bytes) != null) {
            return false;
        }
        // Not every library deletes its old consumer.
        stream.ledConsumers().evict();
        MemoryLedger.Share memory = stream.account().shared().memory();
        memory.charge(bytes);
        var _ = loop.schedule(RETRY_NANOS, () -> {
            memory.charge(-bytes);
            call.account().requests().submit(call);
        });
        return true;
    }

    private static boolean resumes(ConsumerConfig config) {
        return isWatcher(config) && config.deliverPolicy() == DeliverPolicy.BY_START_SEQUENCE;
    }

    private static boolean isWatcher(ConsumerConfig config) {
        return ConsumerRules.isOrderedReader(config) && !config.deliverSubject().isEmpty();
    }
}
