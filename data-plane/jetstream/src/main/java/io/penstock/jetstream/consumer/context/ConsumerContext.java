package io.penstock.jetstream.consumer.context;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerOrigin;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.storage.StreamStore;
import java.util.function.BooleanSupplier;

/**
 * What the consumers of one stream work with on its leader.
 *
 * @param moving whether the stream is on its way to another group, so that nothing is delivered or acknowledged
 * @param handingOver whether a failover mirror is being promoted, so that only mirrors and sources get messages
 */
public record ConsumerContext(
        ConsumerGroup shared,
        AccountContext account,
        StreamMachine machine,
        BooleanSupplier moving,
        BooleanSupplier handingOver,
        Handovers handovers,
        CopyHolds holds) {
    public GroupContext group() {
        return shared.context();
    }

    public GroupLoop loop() {
        return group().loop();
    }

    public StreamStore store() {
        return machine.store();
    }

    public ArchiveFetch archiveFetch() {
        return ArchiveFetch.withoutDeadline(group().loopContext(), account.name());
    }

    public String streamName() {
        return machine.config().name();
    }

    /** The name by which a consumer's application knows the stream. */
    public String streamName(ConsumerState consumer) {
        ConsumerOrigin origin = consumer.origin();
        return origin != null && Failover.formerNames(machine.config()).contains(origin.streamName())
                ? origin.streamName()
                : streamName();
    }

    /** The consumer's {@code max_ack_pending}, or the account's if that is lower. Zero or less sets no bound. */
    public int ackWindow(ConsumerConfig config) {
        JetStreamLimits tier = Resources.limits(account, machine.config().numReplicas());
        boolean bound =
                tier != null && tier.maxAckPending() > 0 && account.limits().bindsUse();
        return bound ? (int) Math.min(config.maxAckPending(), tier.maxAckPending()) : config.maxAckPending();
    }

    /** Charges the account for heap that only the leader holds; a negative amount gives it back. */
    public void charge(long bytes) {
        account.shared().memory().charge(bytes);
    }

    /** Sends a message that has only a status and header lines. */
    public void status(String subject, String status, String lines) {
        account.send(subject, null, Headers.status(status, lines), Headers.NONE);
    }

    /** Refuses a pull request for want of memory. Clients know this status as one after which they may ask again. */
    public void refusePull(String reply, ApiError reason) {
        status(reply, "409 Exceeded MaxWaiting - " + reason.description(), "");
    }

    /** Nanoseconds until a paused consumer goes on, 0 when it is not paused. */
    public long pauseRemaining(ConsumerConfig config) {
        if (config.pauseUntil() == null) {
            return 0;
        }
        long until = GoTime.nanos(config.pauseUntil());
        long now = loop().now();
        return until <= now ? 0 : until - now;
    }
}
