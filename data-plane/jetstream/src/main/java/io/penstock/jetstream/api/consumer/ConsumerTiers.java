package io.penstock.jetstream.api.consumer;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;

/**
 * Which of an account's limits hold for the consumers of a stream: the tier of the replicas a consumer counts for, or its
 * stream's where the account has no such tier. Clients ask for one replica by themselves, to watch a bucket.
 */
public record ConsumerTiers(JetStreamOptions options, HostedAccount account, StreamConfig stream) {
    /** @throws io.penstock.protocol.jetstream.JsException 10120 when there are none */
    JetStreamLimits limits(ConsumerConfig consumer) {
        JetStreamLimits limits = Resources.limits(account.context(), tier(ConsumerRules.replicas(consumer, stream)));
        if (limits == null) {
            throw JsError.NO_LIMITS.raise();
        }
        return limits;
    }

    private int tier(int own) {
        return tiered() && Resources.limits(account.context(), own) != null ? own : stream.numReplicas();
    }

    private boolean tiered() {
        return account.limits() != null && !account.limits().tiers().isEmpty();
    }

    /**
     * How many consumers the stream may have with this one, 0 for any number. Those of other tiers take none of its places.
     * For a resuming watcher, each limit counts twice.
     */
    int mostWith(StreamMachine machine, ConsumerConfig consumer) {
        int factor = ConsumerRules.isResumingWatcher(consumer) ? 2 : 1;
        long places = factor * Math.min(limits(consumer).consumers(), Integer.MAX_VALUE);
        if (places > 0 && tiered()) {
            int tier = tier(ConsumerRules.replicas(consumer, stream));
            places += machine.consumerTable().counted(stream, replicas -> tier(replicas) != tier);
        }
        return most(places, factor);
    }

    /** How many consumers the stream may have in all tiers together, 0 for any number. */
    public int mostInAll() {
        long places = 0;
        for (int replicas = tiered() ? 1 : stream.numReplicas(); replicas <= stream.numReplicas(); replicas++) {
            JetStreamLimits limits = Resources.limits(account.context(), replicas);
            if (limits != null) {
                if (limits.consumers() <= 0) {
                    return most(0, 1);
                }
                places += limits.consumers();
            }
        }
        return most(places, 1);
    }

    private int most(long places, long factor) {
        long limit = factor * stream.maxConsumers();
        if (limit <= 0 || (places > 0 && places < limit)) {
            limit = places;
        }
        if (limit <= 0) {
            limit = factor * options.defaultMaxConsumers();
        }
        return Math.clamp(limit, 0, Integer.MAX_VALUE);
    }
}
