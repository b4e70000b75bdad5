package io.penstock.jetstream.mqtt.leader;

import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.config.MqttStreamConfigs;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;

/** Keeps a queue's default {@code max_bytes} in step with the account's limits. Owned by the loop. */
final class QueueSize {
    /** A queue that refuses new messages keeps this free, for the empty records of messages that no session needs. */
    private static final int SPARE_BYTES = 256;

    private static final long RETRY_NANOS = 10_000_000_000L;

    private final StreamLeader stream;
    private long wanted;
    private long asked;
    private long askedAt;

    QueueSize(StreamLeader stream) {
        this.stream = stream;
    }

    /** Asks the catalog for another size if one is due. Returns whether the queue still lacks it. */
    boolean follow() {
        StreamConfig config = stream.machine().config();
        boolean follows = MqttStreamConfigs.hasDefaultSize(config)
                && Resources.limits(stream.account(), config.numReplicas()) != null
                && !stream.account().restriction().blocksGrowth();
        wanted = follows
                ? MqttStreamConfigs.queueBytes(
                        stream.account().limits(),
                        config.numReplicas(),
                        stream.group().options().maxStorage())
                : config.maxBytes();
        if (wanted == config.maxBytes()) {
            asked = 0;
            return false;
        }
        long now = stream.group().loop().steady();
        // A size below what is queued would drop messages that fit the account, or refuse even the empty records.
        boolean fits = stream.machine().store().bytes() <= wanted && !refuses(0);
        if (fits && (asked != wanted || now - askedAt >= RETRY_NANOS)) {
            asked = wanted;
            askedAt = now;
            stream.account()
                    .request(
                            "$JS.API.STREAM.UPDATE." + config.name(),
                            MqttStreamConfigs.RESIZE_REPLY,
                            Headers.NONE,
                            JetStreamJson.write(MqttStreamConfigs.withDefaultSize(config, wanted)));
        }
        return true;
    }

    /** Whether the queue has discard new and no room for this many bytes. */
    boolean refuses(int bytes) {
        return stream.machine().config().discard() == DiscardPolicy.NEW
                && wanted > 0
                && stream.machine().store().bytes() + stream.ingest().bytes() + bytes + SPARE_BYTES > wanted;
    }
}
